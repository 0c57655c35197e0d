package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.DynamicMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Random values of any message type that JSON can represent. Bytes are UTF-8, so that a string can read them. */
final class RandomMessages {
  private static final int MAX_DEPTH = 4;
  private static final List<String> STRINGS = List.of("", "a", "é€\uD83D\uDE00", "\"\\/\n\0\u001f", "x".repeat(130));
  private static final long[] LONGS = {0, 1, -1, 127, 128, Integer.MIN_VALUE, Integer.MAX_VALUE, Long.MIN_VALUE,
      Long.MAX_VALUE};
  private static final double[] DOUBLES = {0, -0.0, 0.1, Double.NaN, Double.NEGATIVE_INFINITY, Double.MIN_VALUE,
      Float.MAX_VALUE};

  private final Random random;

  RandomMessages(Random random) {
    this.random = random;
  }

  DynamicMessage next(Descriptor type) {
    return message(type, 0);
  }

  private DynamicMessage message(Descriptor type, int depth) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    switch (type.getFullName()) {
      case "google.protobuf.Timestamp", "google.protobuf.Duration" -> {
        int sign = type.getName().equals("Duration") && random.nextBoolean() ? -1 : 1;
        message.setField(type.getField(0), sign * (long) random.nextInt(3) * 1_000_000_007L);
        message.setField(type.getField(1), sign * (random.nextInt(1_000_000_000) / (random.nextBoolean() ? 1 : 1000)));
      }
      case "google.protobuf.Value" -> {
        FieldDescriptor kind = type.getField(random.nextInt(depth < MAX_DEPTH ? 6 : 4));
        message.setField(kind, kind.getJavaType() == JavaType.DOUBLE ? random.nextGaussian() : value(kind, depth));
      }
      case "google.protobuf.Any", "google.protobuf.FieldMask" -> {
        // Random strings are no type URLs or paths.
      }
      default -> type.getFields().forEach(field -> fill(message, field, depth));
    }
    return message.build();
  }

  private void fill(DynamicMessage.Builder message, FieldDescriptor field, int depth) {
    boolean needed = field.isRequired() || field.getContainingType().getOptions().getMapEntry();
    if (!needed && (random.nextInt(4) == 0 || (depth >= MAX_DEPTH && field.getJavaType() == JavaType.MESSAGE))) {
      return;
    }
    if (!field.isRepeated()) {
      message.setField(field, value(field, depth));
      return;
    }
    Set<Object> keys = new HashSet<>();
    for (int count = random.nextInt(3); count > 0; count--) {
      Object value = value(field, depth);
      if (!field.isMapField() || keys.add(((DynamicMessage) value).getField(field.getMessageType().getField(0)))) {
        message.addRepeatedField(field, value);
      }
    }
  }

  private Object value(FieldDescriptor field, int depth) {
    long integer = random.nextBoolean() ? LONGS[random.nextInt(LONGS.length)] : random.nextLong();
    double real = random.nextBoolean() ? DOUBLES[random.nextInt(DOUBLES.length)] : random.nextGaussian() * 1e9;
    String text = STRINGS.get(random.nextInt(STRINGS.size()));
    return switch (field.getJavaType()) {
      case INT -> Integer.valueOf((int) integer);
      case LONG -> Long.valueOf(integer);
      case FLOAT -> Float.valueOf((float) real);
      case DOUBLE -> Double.valueOf(real);
      case BOOLEAN -> Boolean.valueOf(random.nextBoolean());
      case STRING -> text;
      case BYTE_STRING -> ByteString.copyFromUtf8(text);
      // An alias is read back as the first value with its number.
      case ENUM -> field.getEnumType().findValueByNumber(
          field.getEnumType().getValue(random.nextInt(field.getEnumType().getValueCount())).getNumber());
      case MESSAGE -> message(field.getMessageType(), depth + 1);
    };
  }
}
