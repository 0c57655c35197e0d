package io.ottla.broker.registry.format.protobuf;

import static io.ottla.broker.registry.format.protobuf.Protos.decode;
import static io.ottla.broker.registry.format.protobuf.Protos.encode;
import static io.ottla.broker.registry.format.protobuf.Protos.parse;
import static io.ottla.broker.registry.format.protobuf.Protos.validate;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.DynamicMessage;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.formats.json.JsonDefaults;
import io.ottla.seeds.SeedRange;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** Random schemas and values. */
final class ProtobufPropertyTest {
  private static final SeedRange SEEDS = SeedRange.configured();
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();

  @Tag("simulation")
  @Test
  void bothMappingsPreserveAValue() {
    SEEDS.forEach(seed -> {
      Random random = random(seed);
      ProtobufSchema schema = parse(new RandomSchema(random, true).text());
      for (int i = 0; i < 5; i++) {
        assertRoundTrip(schema.codec(List.of(0)), new RandomMessages(random).next(schema.file().getMessageType(0)));
      }
    });
  }

  static void assertRoundTrip(PayloadCodec codec, DynamicMessage message) throws IOException {
    byte[] payload = message.toByteArray();
    validate(codec, payload);
    String plain = decode(codec, payload);
    String proxy = decode(codec, payload, JsonMapping.PROXY);
    assertThat(DynamicMessage.parseFrom(message.getDescriptorForType(), encode(codec, plain))).isEqualTo(message);
    assertThat(decode(codec, encode(codec, plain))).isEqualTo(plain);
    assertThat(encode(codec, proxy)).isEqualTo(encode(codec, plain));
  }

  @Tag("simulation")
  @Test
  void everyFormOfASchemaHasTheSameMessagePaths() {
    SEEDS.forEach(seed -> {
      ProtobufSchema schema = parse(new RandomSchema(random(seed), true).text());
      ProtobufFormatTest.assertAllFormsAgree(schema, Map.of());
      ProtobufSchema normalized = parse(schema.normalizedText());
      for (Descriptor message : schema.file().getMessageTypes()) {
        message.getNestedTypes().stream().filter(nested -> !nested.getOptions().getMapEntry())
            .forEach(nested -> assertThat(normalized.messagePath(nested.getFullName()))
                .containsExactly(message.getIndex(), nested.getIndex()));
      }
    });
  }

  @Tag("simulation")
  @Test
  void aCompatibleSchemaReadsTheData() {
    LongAdder compatible = new LongAdder();
    SeedRange seeds = SEEDS.times(4);
    seeds.forEach(seed -> {
      Random random = random(seed);
      RandomSchema source = new RandomSchema(random, false);
      ProtobufSchema before = parse(source.text());
      source.evolve();
      ProtobufSchema after = parse(source.text());
      for (List<ProtobufSchema> pair : List.of(List.of(before, after), List.of(after, before))) {
        if (pair.getFirst().canRead(pair.getLast(), false).isEmpty()) {
          compatible.increment();
          assertReads(pair.getFirst(), new RandomMessages(random).next(pair.getLast().file().getMessageType(0)));
        }
      }
    }, runs -> {
      assertThat(compatible.sum()).isBetween(runs / 2L, 2L * runs - Math.min(10, runs / 10));
    });
  }

  /** The reader decodes the data, and finds every scalar whose declaration has not changed. */
  private static void assertReads(ProtobufSchema reader, DynamicMessage written) throws IOException {
    Descriptor type = reader.file().getMessageType(0);
    assertThat(JSON.readTree(decode(reader.codec(List.of(0)), written.toByteArray())).isObject()).isTrue();
    DynamicMessage read = DynamicMessage.newBuilder(type).mergeFrom(written.toByteArray()).buildPartial();
    written.getAllFields().forEach((field, value) -> {
      FieldDescriptor same = type.findFieldByNumber(field.getNumber());
      if (same != null && same.getType() == field.getType() && same.isRepeated() == field.isRepeated()
          && field.getJavaType() != JavaType.MESSAGE && field.getJavaType() != JavaType.ENUM) {
        assertThat(read.getField(same)).as(field.getName()).isEqualTo(value);
      }
    });
  }

  @Tag("simulation")
  @Test
  void aCorruptValueIsRejectedOrPreserved() {
    SEEDS.forEach(seed -> {
      Random random = random(seed);
      ProtobufSchema schema = parse(new RandomSchema(random, false).text());
      PayloadCodec codec = schema.codec(List.of(0));
      Descriptor type = schema.file().getMessageType(0);
      byte[] payload = new RandomMessages(random).next(type).toByteArray();
      byte[] json = decode(codec, payload).getBytes(UTF_8);
      for (int i = 0; i < 20; i++) {
        byte[] corrupt = corrupt(payload, random);
        boolean decodes = isAccepted(() -> decode(codec, corrupt));
        if (isAccepted(() -> validate(codec, corrupt))) {
          assertThat(decodes).isTrue();
          assertRoundTrip(codec, DynamicMessage.parseFrom(type, corrupt));
        }
        String text = new String(corrupt(json, random), UTF_8);
        if (isAccepted(() -> encode(codec, text))) {
          validate(codec, encode(codec, text));
        }
      }
    });
  }

  @Tag("simulation")
  @Test
  void aCorruptSchemaIsRejectedOrHasAStableText() {
    SEEDS.forEach(seed -> {
      Random random = random(seed);
      ProtobufSchema schema = parse(new RandomSchema(random, false).text());
      byte[] descriptor = Base64.getDecoder().decode(schema.serializedText());
      for (int i = 0; i < 10; i++) {
        String text = random.nextBoolean() ? Base64.getEncoder().encodeToString(corrupt(descriptor, random))
            : new String(corrupt(schema.canonicalText().getBytes(UTF_8), random), UTF_8);
        if (isAccepted(() -> parse(text))) {
          ProtobufFormatTest.assertAllFormsAgree(parse(text), Map.of());
        }
      }
    });
  }

  /** Any exception other than a rejection fails the test. */
  private static boolean isAccepted(Runnable operation) {
    try {
      operation.run();
      return true;
    } catch (InvalidPayloadException | InvalidSchemaException e) {
      assertThat(e).as("the checks find every error before the library").hasMessageNotContaining("be converted");
      return false;
    }
  }

  private static byte[] corrupt(byte[] valid, Random random) {
    if (valid.length == 0 || random.nextInt(5) == 0) {
      return Arrays.copyOf(valid, random.nextInt(valid.length + 3));
    }
    byte[] corrupt = valid.clone();
    int index = random.nextInt(valid.length);
    corrupt[index] = random.nextBoolean() ? valid[random.nextInt(valid.length)]
        : (byte) (valid[index] ^ (1 << random.nextInt(8)));
    return corrupt;
  }

  /** The first values of {@code Random} are similar for consecutive seeds. */
  private static Random random(long seed) {
    return new Random(seed * 0x9E3779B97F4A7C15L);
  }
}
