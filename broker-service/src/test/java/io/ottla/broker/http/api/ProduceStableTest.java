package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.common.metadata.registry.StoredSchema;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * The bytes that the REST API stores for JSON bodies, and the fingerprints of their idempotency keys. The expected
 * values are those of release 0.4.0 and must never change.
 */
class ProduceStableTest {
  private static final String JSON = "application/json";
  private static final String NUMBERS = """
      [1.0, 1e3, 1E+400, -0.0, 123456789012345678901234567890, 0.12345678901234567890120]""";
  private static final String TEXT = """
      "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F\"""";

  private final FakeCluster cluster = ApiServer.freshCluster();

  private static void post(String path, String type, String body, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri(path)).header("Content-Type", type)
        .POST(HttpRequest.BodyPublishers.ofString(body.replace("NUMBERS", NUMBERS).replace("TEXT", TEXT)));
    HttpResponse<String> response = ApiServer.send((headers.length == 0 ? request : request.headers(headers)).build());
    assertThat(response.statusCode()).as(response.body()).isIn(200, 207);
  }

  /** Returns a line with the key, the value and the headers of each record, and a line with the fingerprint. */
  private String produce(String path, String type, String body) throws Exception {
    cluster.log.clear();
    post(path, type, body, "Idempotency-Key", "k");
    ProduceGuard.IdempotencyKey key = cluster.atomicWrites.isEmpty()
        ? (ProduceGuard.IdempotencyKey) requireNonNull(cluster.produced.getLast().guard()).identity()
        : cluster.atomicWrites.getLast().key();
    return stored() + "fingerprint " + requireNonNull(key).fingerprint() + "\n";
  }

  private String stored() {
    return cluster.log.stream().map(one -> text(one.key()) + " -> " + text(one.value())
        + one.headers().stream().map(header -> " " + header.key() + "=" + text(header.value())).collect(joining())
        + "\n").collect(joining());
  }

  private static String text(byte @Nullable [] bytes) {
    return bytes == null ? "(null)" : new String(bytes, UTF_8);
  }

  @Test
  void envelope() throws Exception {
    assertThat(produce("/topics/orders", "application/vnd.kafka.json.v2+json", """
        {"records": [{"key": NUMBERS, "value": NUMBERS}, {"key": TEXT, "value": TEXT},
          {"key": "\\uD800", "value": "\\uD800"}, {"value": 1.0 , "key": 1.0, "headers": {"é😀": \
        "\\uD83D\\uDE00\\/"}},
          {"key": {"b": 1, "a": null}, "value": {"b": 1, "a": null, "b": 2}}]}
        """)).isEqualTo("""
        [1,1000,1E400,0,123456789012345678901234567890,0.1234567890123456789012] -> [1.0,1e3,1E+400,-0.0,\
        123456789012345678901234567890,0.12345678901234567890120]
        "é😀😀//<LS>\\u0000\\b\\u001f" -> "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F"
        "\\ud800" -> "\\uD800"
        1 -> 1.0 é😀=😀/
        {"a":null,"b":1} -> {"b":1,"a":null,"b":2}
        fingerprint 3239050078118449786
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void envelopeWithTextKeys() throws Exception {
    assertThat(produce("/topics/orders/partitions/0?text_keys=true", "application/vnd.kafka.json.v2+json", """
        {"records": [{"key": TEXT, "value": null}, {"key": 1e3, "value": 1e3}]}
        """)).isEqualTo("""
        é😀😀//<LS>\u0000\u0008\u001f -> (null)
        1000 -> 1e3
        fingerprint -5972612955325835620
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void bodiesWithoutEnvelope() throws Exception {
    assertThat(produce("/topics/orders/records?key_field=id", "application/x-ndjson", """
        {"id": NUMBERS}
        {"id": TEXT, "z": "\\uD800"}
        """) + produce("/topics/orders/records?key_field=a.id", JSON, """
        [{"z": 1, "z": 2, "a": {"id": {"b": 1.50, "a": null}}} , {"a": {"id": -0.0}}]
        """) + produce("/topics/orders/records", JSON, """
        { "b": 1.0, "a": TEXT, "b": 1e3 }""")).isEqualTo("""
        [1,1000,1E400,0,123456789012345678901234567890,0.1234567890123456789012] -> {"id": [1.0, 1e3, 1E+400, \
        -0.0, 123456789012345678901234567890, 0.12345678901234567890120]} content-type=application/json
        "é😀😀//<LS>\\u0000\\b\\u001f" -> {"id": "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F", "z": \
        "\\uD800"} content-type=application/json
        fingerprint -171203201851331650
        {"a":null,"b":1.5} -> {"z":1,"z":2,"a":{"id":{"b":1.50,"a":null}}} content-type=application/json
        0 -> {"a":{"id":-0.0}} content-type=application/json
        fingerprint -7994705287039329385
        (null) -> {"b":1.0,"a":"é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F","b":1e3} \
        content-type=application/json
        fingerprint 6054158846740306603
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void cloudEvents() throws Exception {
    assertThat(produce("/topics/orders/records", "application/cloudevents-batch+json", """
        [{"specversion": "1.0", "id": "1", "source": "\\/s", "type": "t", "partitionkey": "é\\uD83D\\uDE00",
          "count": 10, "data": {"b": NUMBERS, "a": TEXT}}]
        """)).isEqualTo("""
        é😀 -> {"specversion":"1.0","id":"1","source":"\\/s","type":"t","partitionkey":"é\\uD83D\\uDE00",\
        "count":10,"data":{"b":[1.0,1e3,1E+400,-0.0,123456789012345678901234567890,0.12345678901234567890120],\
        "a":"é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F"}} content-type=application/cloudevents+json
        fingerprint 5988522445708365325
        """);
  }

  @Test
  void v3Records() throws Exception {
    assertThat(produce("/v3/clusters/c1/topics/orders/records:batch", JSON, """
        {"entries": [{"id": "1", "key": {"type": "JSON", "data": NUMBERS}, "value": {"type": "JSON", "data": \
        NUMBERS}},
          {"id": "2", "key": {"type": "STRING", "data": TEXT}, "value": {"data": TEXT}}]}
        """) + produce("/v3/clusters/c1/topics/orders/records", JSON, """
        {"key": {"data": {"b": 1.0, "a": "\\uD800"}}, "value": {"data": {"b": 1.0, "a": "\\uD800", "b": 2}}}
        """)).isEqualTo("""
        [1,1000,1E400,0,123456789012345678901234567890,0.1234567890123456789012] -> [1.0,1e3,1E+400,-0.0,\
        123456789012345678901234567890,0.12345678901234567890120]
        é😀😀//<LS>\u0000\u0008\u001f -> "é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F"
        fingerprint 1179584304800188677
        {"a":"\\ud800","b":1} -> {"b":1.0,"a":"\\uD800","b":2}
        fingerprint 7561738911901290293
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void atomicWrite() throws Exception {
    assertThat(produce("/transactions", JSON, """
        {"records": [{"topic": "orders", "key": NUMBERS, "value": NUMBERS},
          {"key": {"b": TEXT, "a": "\\uD800"}, "value": {"b": TEXT, "a": "\\uD800", "b": 2}, "topic": "orders"}]}
        """)).isEqualTo("""
        [1,1000,1E400,0,123456789012345678901234567890,0.1234567890123456789012] -> [1.0,1e3,1E+400,-0.0,\
        123456789012345678901234567890,0.12345678901234567890120]
        {"a":"\\ud800","b":"é😀😀//<LS>\\u0000\\b\\u001f"} -> \
        {"b":"é😀\\uD83D\\uDE00/\\/\\u2028\\u0000\\b\\u001F","a":"\\uD800","b":2}
        fingerprint 657377518542883308
        """.replace("<LS>", "\u2028"));
  }

  /** The text of the metadata is part of a schema's fingerprint and guid. */
  @Test
  void schemaMetadata() throws Exception {
    post("/subjects/s/versions", JSON, """
        {"schema": "\\"int\\"", "metadata": {"tags": {}, "sensitive": null,
          "properties": {"z": TEXT, "😀": NUMBERS, "\\uFB01": 100.0, "a": {"y": 1, "x": null}}}}
        """);
    StoredSchema schema = cluster.image().registry().schemas().values().iterator().next();
    assertThat(schema.content().metadata() + "\n" + schema.guid() + "\n").isEqualTo("""
        {"properties":{"a":{"x":null,"y":1},"z":"é😀😀//<LS>\\u0000\\b\\u001F","😀":[1,1E+3,1E+400,0,\
        123456789012345678901234567890,0.1234567890123456789012],"ﬁ":1E+2}}
        1ec3155f-ce74-6a80-f770-7597a2d47da1
        """.replace("<LS>", "\u2028"));
  }
}
