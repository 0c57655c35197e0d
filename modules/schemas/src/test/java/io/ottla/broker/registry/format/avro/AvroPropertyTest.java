package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.seeds.SeedRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;

/** Checks random schemas and values, with Apache Avro's writer, reader and compatibility check as oracles. */
class AvroPropertyTest {
  private static final SeedRange SEEDS = SeedRange.configured().times(10);
  private static final int VALUES = 10;

  @Tag("simulation")
  @Test
  void decodingAndEncodingAgainPreservesAValue() {
    SEEDS.forEach(seed -> checkRoundTrips(RandomSchemas.schema(seed, 0), RandomSchemas.random(seed)));
  }

  static void checkRoundTrips(String text, Random random) throws IOException {
    ParsedSchema schema = new AvroFormat().parse(text, new LinkedHashMap<>(), true);
    Schema library = new Schema.Parser().parse(schema.canonicalText());
    assertThat(library.toString()).isEqualTo(schema.canonicalText());
    for (int i = 0; i < VALUES; i++) {
      byte[] payload = write(library, RandomSchemas.value(library, random));
      Avro.validate(schema, payload);
      // FALLBACK is only for input, and rejects some base64 on purpose.
      for (JsonMapping mapping : EnumSet.complementOf(EnumSet.of(JsonMapping.FALLBACK))) {
        String json = Avro.decode(schema, mapping, payload);
        assertThat(SchemaPrecheck.JSON.readTree(json)).isNotNull();
        assertThat(Avro.encode(schema, mapping, json)).as("%s as %s", json, text).isEqualTo(payload);
      }
      String proxy = Avro.decode(schema, JsonMapping.PROXY, payload);
      assertThat(new GenericDatumReader<>(library).read(null, DecoderFactory.get().jsonDecoder(library, proxy)))
          .isEqualTo(read(library, library, payload));
    }
  }

  @Tag("simulation")
  @Test
  void dataOfACompatibleSchemaCanBeRead() {
    int[] verdicts = new int[2];
    SEEDS.forEach(seed -> {
      String writerText = RandomSchemas.schema(seed, 1);
      String readerText = RandomSchemas.schema(seed, 2);
      Schema writer = new Schema.Parser().parse(writerText);
      Schema reader = new Schema.Parser().parse(readerText);
      List<Incompatibility> problems = Avro.parse(readerText).canRead(Avro.parse(writerText), false);
      verdicts[problems.isEmpty() ? 0 : 1]++;
      if (problems.stream().anyMatch(problem -> !problem.rule().equals("TIME_UNIT_CHANGED"))) {
        assertThat(SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType()).as("%s", problems)
            .isEqualTo(SchemaCompatibility.SchemaCompatibilityType.INCOMPATIBLE);
      }
      Random random = RandomSchemas.random(seed);
      for (int i = 0; problems.isEmpty() && i < VALUES; i++) {
        Object value = read(writer, reader, write(writer, RandomSchemas.value(writer, random)));
        assertThat(GenericData.get().validate(reader, value)).isTrue();
      }
    }, runs -> {
      assertThat(Math.min(verdicts[0], verdicts[1])).isGreaterThan(runs / 10);
    });
  }

  @Test
  void anArrayCanBeReadWithAWiderItemType() throws IOException {
    Schema writer = Schema.createArray(Schema.create(Schema.Type.INT));
    Schema reader = Schema.createArray(Schema.create(Schema.Type.DOUBLE));

    assertThat(Avro.parse(reader.toString()).canRead(Avro.parse(writer.toString()), false)).isEmpty();
    assertThat(read(writer, reader, write(writer, List.of(1, 2)))).hasToString("[1.0, 2.0]");
  }

  @Tag("simulation")
  @Test
  void aCorruptedPayloadIsEitherRejectedOrReadable() {
    SEEDS.forEach(seed -> {
      ParsedSchema schema = Avro.parse(RandomSchemas.schema(seed, 0));
      Schema library = new Schema.Parser().parse(schema.canonicalText());
      Random random = RandomSchemas.random(seed);
      for (int i = 0; i < VALUES; i++) {
        byte[] valid = write(library, RandomSchemas.value(library, random));
        byte[] payload = corrupted(valid, random);
        String rejection = rejection(() -> Avro.validate(schema, payload));
        if (rejection == null) {
          assertThat(read(library, library, payload)).isNotNull();
          String json = Avro.decode(schema, JsonMapping.PLAIN, payload);
          if (hasRepeatedKey(json)) {
            assertThat(rejection(() -> Avro.encode(schema, JsonMapping.PLAIN, json))).contains("key occurs twice");
          } else {
            assertThat(Avro.decode(schema, JsonMapping.PLAIN, Avro.encode(schema, JsonMapping.PLAIN, json)))
                .isEqualTo(json);
          }
        } else if (!rejection.contains("the decimal has")) { // an empty or too large decimal is still decoded
          assertThat(succeeds(() -> Avro.decode(schema, JsonMapping.PLAIN, payload))).isFalse();
        }
        byte[] validJson = Avro.decode(schema, JsonMapping.PLAIN, valid).getBytes(UTF_8);
        String json = new String(corrupted(validJson, random), UTF_8);
        if (succeeds(() -> Avro.encode(schema, JsonMapping.PLAIN, json))) {
          assertThat(SchemaPrecheck.JSON.readTree(json).isObject()).isTrue();
          Avro.validate(schema, Avro.encode(schema, JsonMapping.PLAIN, json));
        }
      }
    });
  }

  private static byte[] corrupted(byte[] valid, Random random) {
    byte[] bytes = Arrays.copyOf(valid, random.nextInt(4) == 0 ? random.nextInt(valid.length + 2) : valid.length);
    if (bytes.length > 0) {
      int index = random.nextInt(bytes.length);
      bytes[index] = (byte) (bytes[index] ^ (1 << random.nextInt(Byte.SIZE)));
    }
    return bytes;
  }

  private static boolean succeeds(Runnable conversion) {
    return rejection(conversion) == null;
  }

  private static @Nullable String rejection(Runnable conversion) {
    try {
      conversion.run();
      return null;
    } catch (InvalidPayloadException e) {
      return e.getMessage();
    }
  }

  private static boolean hasRepeatedKey(String json) {
    try {
      SchemaPrecheck.JSON.reader().with(StreamReadFeature.STRICT_DUPLICATE_DETECTION).readTree(json);
      return false;
    } catch (StreamReadException e) {
      assertThat(e).hasMessageContaining("Duplicate Object property");
      return true;
    }
  }

  private static byte[] write(Schema schema, @Nullable Object value) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new GenericDatumWriter<>(schema).write(value, EncoderFactory.get().directBinaryEncoder(out, null));
    return out.toByteArray();
  }

  private static Object read(Schema writer, Schema reader, byte[] payload) throws IOException {
    GenericData data = new GenericData().setFastReaderEnabled(false);
    // If the decoder knows the payload's length, Avro 1.12.2 compares it with the item size in the reader's schema, and
    // rejects valid arrays that were written with smaller items. The direct decoder does not know the length.
    Decoder decoder = DecoderFactory.get().directBinaryDecoder(new ByteArrayInputStream(payload), null);
    return new GenericDatumReader<>(writer, reader, data).read(null, decoder);
  }
}
