package io.ottla.broker.registry.format.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.ottla.seeds.SeedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A property test: after random changes that are judged compatible, Protobuf's own parser reads the writer's data, and
 * every field that both schemas have keeps its value. The rules allow changes of type and of enums that only some
 * values survive, so the values are 0, 1 or text, which every type of a group can represent.
 */
class CompatibleDataTest {
  private static final int MESSAGES = 3;
  private static final int FIELDS = 5;
  private static final List<String> TYPES = List.of("int32", "int64", "uint32", "uint64", "bool", "Small", "Large",
      "sint32", "sint64", "fixed32", "sfixed32", "fixed64", "sfixed64", "float", "double", "string", "bytes", "M0",
      "M1", "M2", "string>int32", "string>int64", "string>string", "int32>string", "string>M1", "string>M2");
  private static final List<String> MODIFIERS = List.of("", "", "optional", "repeated", "required", "@x", "@x", "@y");

  /** A field number of a message. An empty type means that the number is unused. */
  private record Slot(String name, String type, String modifier) {}

  @Tag("simulation")
  @Test
  void dataOfASchemaThatIsJudgedCompatibleCanBeRead() {
    SeedRange seeds = SeedRange.configured().times(20);
    LongAdder compatible = new LongAdder();
    seeds.forEach(seed -> {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      boolean proto2 = random.nextBoolean();
      List<Slot> slots = new ArrayList<>();
      for (int i = 0; i < MESSAGES * FIELDS; i++) {
        slots.add(new Slot("f", random.nextInt(5) == 0 ? "" : pick(TYPES, random), pick(MODIFIERS, random)));
      }
      FileDescriptor writer = file(slots, proto2);
      for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
        int index = random.nextInt(slots.size());
        slots.set(index, change(slots.get(index), random));
      }
      FileDescriptor reader = file(slots, proto2);
      if (DescriptorCompatibility.canRead(reader, writer).isEmpty()) {
        compatible.increment();
        readRandomData(writer, reader, random);
      }
    }, runs -> {
      assertThat(compatible.intValue()).isBetween(runs / 5, runs * 4 / 5);
    });
  }

  private static Slot change(Slot slot, Random random) {
    int neighbor = Math.floorMod(TYPES.indexOf(slot.type()) + (random.nextBoolean() ? 1 : -1), TYPES.size());
    return switch (random.nextInt(6)) {
      case 0 -> new Slot("renamed", slot.type(), slot.modifier());
      case 1 -> new Slot(slot.name(), "", slot.modifier());
      case 2 -> new Slot(slot.name(), pick(TYPES, random), slot.modifier());
      case 3 -> new Slot(slot.name(), TYPES.get(neighbor), slot.modifier());
      default -> new Slot(slot.name(), slot.type(), pick(MODIFIERS, random));
    };
  }

  private static FileDescriptor file(List<Slot> slots, boolean proto2) {
    List<String> messages = new ArrayList<>();
    for (int message = 0; message < MESSAGES; message++) {
      List<Slot> own = slots.subList(message * FIELDS, (message + 1) * FIELDS);
      messages.add(IntStream.range(0, FIELDS).filter(i -> !own.get(i).type().isEmpty())
          .mapToObj(i -> field(i + 1, own.get(i), proto2)).collect(Collectors.joining(",", "M" + message + ":", "")));
    }
    return FileSketch.build(proto2 ? "proto2" : "proto3", "shop", String.join(";", messages));
  }

  /** A required message could make every value infinite. */
  private static String field(int number, Slot slot, boolean proto2) {
    boolean invalid = slot.type().contains(">")
        || (slot.modifier().equals("required") && (!proto2 || slot.type().startsWith("M")));
    return number + " " + slot.name() + number + " " + slot.type() + " " + (invalid ? "" : slot.modifier());
  }

  private static void readRandomData(FileDescriptor writer, FileDescriptor reader, Random random)
      throws InvalidProtocolBufferException {
    for (Descriptor type : writer.getMessageTypes()) {
      for (int i = 0; i < 5; i++) {
        Message written = message(type, 0, random);
        assertKept(written,
            DynamicMessage.parseFrom(reader.findMessageTypeByName(type.getName()), written.toByteString()));
      }
    }
  }

  private static Message message(Descriptor type, int depth, Random random) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      boolean mayOmit = !field.isRequired() && !type.getOptions().getMapEntry();
      if (mayOmit && (random.nextInt(4) == 0 || (depth >= 2 && field.getJavaType() == JavaType.MESSAGE))) {
        continue;
      }
      if (!field.isRepeated()) {
        message.setField(field, value(field, depth, random));
      }
      for (int i = field.isRepeated() ? random.nextInt(3) : 0; i > 0; i--) {
        message.addRepeatedField(field, value(field, depth, random));
      }
    }
    return message.build();
  }

  private static Object value(FieldDescriptor field, int depth, Random random) {
    int number = random.nextInt(4) == 0 ? 0 : 1;
    return switch (field.getJavaType()) {
      case INT -> number;
      case LONG -> (long) number;
      case FLOAT -> (float) number;
      case DOUBLE -> (double) number;
      case BOOLEAN -> number == 1;
      case STRING -> "é" + random.nextInt(100);
      case BYTE_STRING -> ByteString.copyFromUtf8("é" + random.nextInt(100));
      case ENUM -> field.getEnumType().findValueByNumber(number);
      case MESSAGE -> message(field.getMessageType(), depth + 1, random);
    };
  }

  private static void assertKept(Message written, Message read) {
    for (Map.Entry<FieldDescriptor, Object> entry : written.getAllFields().entrySet()) {
      FieldDescriptor field = read.getDescriptorForType().findFieldByNumber(entry.getKey().getNumber());
      if (field == null) {
        continue;
      }
      List<?> expected = asList(entry.getValue());
      List<?> actual = asList(read.getField(field));
      assertThat(read.getUnknownFields().hasField(field.getNumber())).as("%s is unknown", field).isFalse();
      assertThat(actual).as("%s", field).hasSize(field.isRepeated() ? expected.size() : 1);
      if (field.getJavaType() != JavaType.MESSAGE) {
        // A singular field keeps the last of several values.
        assertThat(expected.stream().map(CompatibleDataTest::meaning).toList()).as("%s", field)
            .endsWith(actual.stream().map(CompatibleDataTest::meaning).toArray(String[]::new));
      } else if (actual.size() == expected.size()) {
        IntStream.range(0, actual.size()).forEach(i -> assertKept((Message) expected.get(i), (Message) actual.get(i)));
      }
    }
  }

  private static List<?> asList(Object value) {
    return value instanceof List<?> list ? list : List.of(value);
  }

  private static String meaning(Object value) {
    return switch (value) {
      case Boolean flag -> flag ? "1" : "0";
      case EnumValueDescriptor symbol -> String.valueOf(symbol.getNumber());
      case ByteString bytes -> bytes.toStringUtf8();
      default -> value.toString();
    };
  }

  private static String pick(List<String> options, Random random) {
    return options.get(random.nextInt(options.size()));
  }
}
