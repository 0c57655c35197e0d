package io.ottla.cli.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.json.StoredAs;
import io.ottla.formats.text.Utf8;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Compares the streaming parser and the formatter with a reference that uses Jackson's tree and generator. */
final class RecordLineTest {
  private static final List<String> PIECES = List.of("{", "}", "[", "]", ",", ":", " ", "\"", "\\", "/", "\n", "\r",
      "\t", "\b", "\f", "\0", "\u001f", "\u007f", "\u2028", "\ufeff", "é", "😀", "null", "true", "1.50", "-0", "1e400",
      "\"a\"", "\"\\ud800\"", "{\"a\":1}", "{\"a\":1,\"a\":2}", "[1, {\"é\":\"😀\\n\"}]");

  @Test
  void linesEqualThoseOfTheReference() throws IOException {
    for (int seed = 0; seed < 1000; seed++) {
      Random random = new Random(seed);
      ArrayNode page = Json.array();
      for (int left = random.nextInt(8); left > 0; left--) {
        page.add(record(random));
      }
      String body = random.nextBoolean() ? Json.compact(page) : Json.pretty(page);
      Reply reply = reply(random.nextBoolean() ? body : body.replace("/", "\\/").replace("=", "\\u003d"));
      List<FetchedRecord> parsed = FetchedRecord.listOf(reply);
      assertThat(parsed).as("seed %d", seed).hasSize(page.size());
      for (int i = 0; i < parsed.size(); i++) {
        byte[] expected = reference(page.get(i)).getBytes(StandardCharsets.UTF_8);
        assertThat(RecordLine.of(parsed.get(i), false)).as("seed %d", seed).isEqualTo(expected);
        assertThat(RecordLine.of(FetchedRecord.of(page.get(i)), false)).as("seed %d", seed).isEqualTo(expected);
      }
    }
  }

  @Test
  void pagesInTheBrokersLayoutEqualTheReference() throws IOException {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      ArrayNode page = Json.array();
      for (int left = random.nextInt(8); left > 0; left--) {
        ObjectNode other = record(random);
        ObjectNode record = page.addObject().put("topic", "t" + random.nextInt(3));
        List.of("key", "value", "partition").forEach(name -> record.set(name, other.get(name)));
        record.put("offset", random.nextLong(1L << 50)).put("timestamp", random.nextInt(3) * 1_800_000_000_000L - 1);
        for (int header = random.nextInt(3); header > 0; header--) {
          record.withArrayProperty("headers").addObject().put("key", "é😀]}" + header).set("value", other.get("key"));
        }
      }
      List<FetchedRecord> parsed = FetchedRecord.listOf(reply(Json.compact(page)));
      assertThat(parsed).hasSize(page.size());
      for (int i = 0; i < parsed.size(); i++) {
        assertThat(RecordLine.of(parsed.get(i), false)).as("seed %d", seed)
            .isEqualTo(reference(page.get(i)).getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  @Test
  void aPageThatIsTruncatedOrHasTrailingBytesYieldsNoRecords() {
    String record = "{\"topic\":\"t\",\"key\":null,\"value\":\"Yg==\",\"partition\":0,\"offset\":12,\"timestamp\":5,"
        + "\"headers\":[{\"key\":\"h\",\"value\":null}]}";
    String page = "[" + record + "," + record + "]";
    assertThat(FetchedRecord.listOf(reply(page))).hasSize(2);
    for (int length = 1; length <= page.length(); length++) {
      Reply reply = reply(length < page.length() ? page.substring(0, length) : page + "[]");
      assertThatThrownBy(() -> FetchedRecord.listOf(reply)).isInstanceOf(CommandFailure.class)
          .hasMessageContaining("http://broker:8082");
    }
  }

  private static Reply reply(String body) {
    return new Reply(URI.create("http://broker:8082"), 200, HttpHeaders.of(Map.of(), (_, _) -> true),
        body.getBytes(StandardCharsets.UTF_8));
  }

  private static ObjectNode record(Random random) {
    ObjectNode record = Json.object().put("topic", text(random));
    put(record, "key", random);
    put(record, "value", random);
    if (random.nextInt(4) == 0)
      record.putObject("unknown").put("offset", 1).putArray("value").add("YQ==");
    record.put("partition", random.nextInt(1000)).put("offset", random.nextLong(Long.MAX_VALUE));
    if (random.nextInt(4) > 0)
      record.put("timestamp", random.nextLong(-1, 1L << 42));
    if (random.nextBoolean()) {
      ArrayNode headers = record.putArray("headers");
      for (int left = random.nextInt(3); left > 0; left--) {
        put(headers.addObject().put("key", text(random)), "value", random);
      }
    }
    return record;
  }

  private static void put(ObjectNode record, String field, Random random) {
    byte[] bytes = text(random).repeat(random.nextInt(50) == 0 ? 3000 : 1).getBytes(StandardCharsets.UTF_8);
    if (bytes.length > 0 && random.nextInt(5) == 0)
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
    int choice = random.nextInt(10);
    if (choice > 0)
      record.put(field, choice == 1 ? null : Base64.getEncoder().encodeToString(bytes));
  }

  private static String text(Random random) {
    StringBuilder text = new StringBuilder();
    for (int left = random.nextBoolean() ? 1 : random.nextInt(6); left > 0; left--) {
      text.append(PIECES.get(random.nextInt(PIECES.size())));
    }
    return text.toString();
  }

  private static String reference(JsonNode fetched) throws IOException {
    StringWriter line = new StringWriter();
    try (JsonGenerator json = Json.mapper().createGenerator(line)) {
      json.writeStartObject();
      json.writeStringProperty("topic", fetched.path("topic").asString());
      json.writeNumberProperty("partition", fetched.path("partition").asInt());
      json.writeNumberProperty("offset", fetched.path("offset").asLong());
      if (fetched.has("timestamp"))
        json.writeNumberProperty("timestamp", fetched.path("timestamp").asLong());
      reference(json, "key", fetched.path("key"));
      reference(json, "value", fetched.path("value"));
      JsonNode headers = fetched.path("headers").deepCopy();
      for (JsonNode header : headers) {
        if (header.path("value").isString() && !Utf8.isValid(header.path("value").binaryValue()))
          ((ObjectNode) header).put("value_encoding", "base64");
      }
      if (!headers.isEmpty())
        json.writePOJOProperty("headers", headers);
      json.writeEndObject();
    }
    return line + "\n";
  }

  private static void reference(JsonGenerator json, String field, JsonNode base64) throws IOException {
    if (!base64.isString()) {
      json.writeNullProperty(field);
      return;
    }
    byte[] bytes = Base64.getDecoder().decode(base64.asString());
    StoredAs kind = StoredAs.of(bytes);
    if (kind == StoredAs.JSON) {
      json.writeName(field);
      json.writeRawValue(new String(bytes, StandardCharsets.UTF_8));
    } else {
      json.writeStringProperty(field,
          kind == StoredAs.TEXT ? new String(bytes, StandardCharsets.UTF_8) : base64.asString());
      json.writeStringProperty(field + "_encoding", kind.encoding());
    }
  }
}
