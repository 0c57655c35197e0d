package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.Record;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Topics, records and requests for the tests of queues. */
final class QueueFixtures {
  static final String JSON = "application/json";
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();

  private QueueFixtures() {
  }

  /** Creates the topics {@code work} and {@code dead} with one partition each. */
  static void prepare(FakeCluster cluster) {
    List<MetadataRecord> records = new ArrayList<>();
    PartitionState led = cluster.image().topic("orders").orElseThrow().partitions().getFirst();
    for (String name : List.of("work", FakeCluster.DEAD_LETTERS)) {
      UUID id = UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
      records.add(new MetadataRecord.TopicRecord(id, name));
      records.add(new MetadataRecord.PartitionRecord(id, 0, led));
    }
    cluster.change(records);
  }

  /** Appends records whose values are their offsets. */
  static void append(FakeCluster cluster, int count) {
    for (int i = 0; i < count; i++) {
      int offset = cluster.log.size();
      cluster.log.add(
          new Record(offset, FakeCluster.ARRIVAL + offset, null, Integer.toString(offset).getBytes(UTF_8), List.of()));
    }
  }

  /** Sends a body in which single quotes stand for double quotes. */
  static HttpResponse<String> send(String method, String path, String body) throws Exception {
    return ApiServer.send(method, path, JSON, body.replace('\'', '"'));
  }

  static JsonNode json(HttpResponse<String> response) throws IOException {
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return MAPPER.readTree(response.body());
  }

  /** Returns the status, and the error code if there is one. */
  static String outcome(HttpResponse<String> response) throws IOException {
    return response.statusCode() < 400 ? "" + response.statusCode()
        : response.statusCode() + "/" + MAPPER.readTree(response.body()).path("error_code");
  }

  static String receipts(JsonNode records) throws IOException {
    return "'receipts':" + MAPPER.writeValueAsString(records.findValuesAsString("receipt"));
  }
}
