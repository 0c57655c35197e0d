package io.ottla.broker.http.api.records.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.formats.json.JsonDefaults;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A response has exactly its declared length, and contains the data of its records. */
class RecordsJsonTest {
  private static final List<String> JSON = List.of("1", "null", " {\"a\":\n[\t]}", "\"é\\\\\"",
      '"' + "x".repeat(40_000) + '"');

  private final Random random = new Random(5);

  private byte @Nullable [] part(EmbeddedFormat format) {
    byte[] bytes = new byte[random.nextInt(40)];
    random.nextBytes(bytes);
    return switch (random.nextInt(format == EmbeddedFormat.JSON ? 2 : format == EmbeddedFormat.TEXT ? 3 : 4)) {
      case 0 -> null;
      case 1 -> JSON.get(random.nextInt(JSON.size())).getBytes(UTF_8);
      case 2 -> new String(bytes, StandardCharsets.ISO_8859_1).getBytes(UTF_8);
      default -> bytes;
    };
  }

  @ParameterizedTest
  @EnumSource(value = EmbeddedFormat.class, names = {"JSON", "BINARY", "TEXT", "AUTO"})
  void anyRecordsInAnyFormat(EmbeddedFormat format) throws IOException {
    List<Record> records = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      records.add(new Record(Long.MAX_VALUE >> i, i - 1, part(format), part(format),
          i % 5 == 0 ? List.of(new Header("h\"é", part(EmbeddedFormat.BINARY)), new Header("", null)) : List.of()));
    }
    RecordsJson response = RecordsJson.of("orders", List.of(new PartitionRecords(0, List.of()),
        new PartitionRecords(1, records.subList(0, 7)), new PartitionRecords(10, records.subList(7, 500))),
        new RecordFormat(format, true, _ -> false), null,
        HeldMemory.unlimited());
    ByteArrayOutputStream client = new ByteArrayOutputStream();
    response.writeTo(client);

    assertThat((long) client.size()).isEqualTo(response.length());
    ObjectMapper mapper = JsonDefaults.mapper().build();
    JsonNode shown = mapper.readTree(client.toByteArray());
    assertThat(shown).hasSameSizeAs(records);
    for (int i = 0; i < records.size(); i++) {
      assertThat(shown.get(i).get("offset").longValue()).isEqualTo(records.get(i).offset());
      byte[] stored = records.get(i).value();
      String encoding = shown.get(i).path("value_encoding").asString(format.shortName());
      assertThat(shown.get(i).get("value")).isEqualTo(stored == null ? mapper.nullNode() : switch (encoding) {
        case "text" -> mapper.getNodeFactory().stringNode(new String(stored, UTF_8));
        case "binary", "base64" -> mapper.getNodeFactory().stringNode(Base64.getEncoder().encodeToString(stored));
        default -> mapper.readTree(stored);
      });
    }
  }
}
