package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.QueuePartition;
import io.ottla.common.record.Record;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Tag("queues")
class QueueOrderApiTest {
  private static final String QUEUE = "/queues/jobs";
  private static final int LIMIT = QueuePartition.MAX_WAITING;

  private final FakeCluster cluster = ApiServer.freshCluster();

  @Test
  void aHotKeyIsLeasedOnceDescribedAndBackedUpBackwards() throws Exception {
    prepare(cluster);
    cluster.log.addAll(IntStream.range(0, LIMIT + 10)
        .mapToObj(offset -> new Record(offset, FakeCluster.ARRIVAL, new byte[] {'k'}, null, List.of())).toList());
    JsonNode created = json(send("PUT", QUEUE, "{'topic':'work','ordering':'key','lease_ms':600000}"));
    assertThat(created.has("key_backlogs")).isFalse();
    JsonNode first = json(send("POST", QUEUE + "/receive?max_records=10", ""));
    assertThat(first.findValuesAsString("offset")).containsExactly("0");
    for (int i = 0; i < 100 && !json(ApiServer.get(QUEUE)).has("key_backlogs"); i++) {
      assertThat(json(send("POST", QUEUE + "/receive", ""))).isEmpty();
    }

    JsonNode description = json(ApiServer.get(QUEUE));
    assertThat(description.path("key_backlogs"))
        .hasToString("[{\"partition\":0,\"offset\":0,\"waiting\":" + LIMIT + "}]");
    assertThat(description.path("counts").path("waiting_for_key").asInt()).isEqualTo(LIMIT);
    ObjectNode settings = ((ObjectNode) description).remove(List.of("name", "counts"));
    assertThat(outcome(send("PUT", QUEUE, settings.toString()))).isEqualTo("200");

    String page = json(ApiServer.get(QUEUE + "/checkpoint")).path("next_page").asString();
    assertThat(json(ApiServer.get(QUEUE + "/checkpoint?page=" + page)).path("unsettled").path(0).path("offset").asInt())
        .isEqualTo(LIMIT + 1 - 2 * Checkpoint.MAX_UNSETTLED);

    json(send("POST", QUEUE + "/ack", "{" + receipts(first) + "}"));
    assertThat(json(send("POST", QUEUE + "/receive?max_records=10", "")).findValuesAsString("offset"))
        .containsExactly("1");
  }
}
