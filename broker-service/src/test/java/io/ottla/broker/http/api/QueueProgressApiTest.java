package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The requests that read or set a queue's progress: seeks and checkpoints. */
class QueueProgressApiTest {
  private static final String QUEUE = "/queues/jobs";
  private static final String SETTINGS = "{'topic':'work','dead_letter_topic':'dead'";

  private final FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createTopics() {
    prepare(cluster);
  }

  private static JsonNode receive(int records) throws Exception {
    return json(send("POST", QUEUE + "/receive?max_records=" + records, ""));
  }

  private static String warnings(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return String.join("\n", response.headers().allValues("Warning"));
  }

  @Test
  void aSeekLeavesAnUnlistedPartitionAtItsPositionAndSaysSo() throws Exception {
    append(cluster, 3);
    send("PUT", QUEUE, SETTINGS + "}");
    assertThat(warnings(send("POST", QUEUE + "/seek", "{'positions':[2]}"))).isEmpty();

    assertThat(warnings(send("POST", QUEUE + "/seek", "{'positions':[]}"))).contains("has 0 offsets");
    assertThat(json(ApiServer.get(QUEUE + "/positions")).path("positions")).hasToString("[2]");
  }

  @Test
  void onlyAPurgeDiscardsRedrivenCopies() throws Exception {
    append(cluster, 2);
    send("PUT", QUEUE, SETTINGS + "}");
    json(send("POST", QUEUE + "/reject", "{" + receipts(receive(1)) + "}"));
    await().until(() -> json(ApiServer.get(QUEUE + "/positions")).at("/positions/0").asLong() == 1);
    cluster.logStart = 1;
    json(send("POST", QUEUE + "/redrive", ""));
    for (String seek : List.of("{'to':'earliest'}", "{'positions':[1]}")) {
      assertThat(warnings(send("POST", QUEUE + "/seek", seek))).isEmpty();
      assertThat(json(ApiServer.get(QUEUE)).at("/counts/available").asLong()).isEqualTo(2);
    }
    send("POST", QUEUE + "/seek", "{'to':'latest'}");
    assertThat(json(ApiServer.get(QUEUE)).at("/counts/available").asLong()).isZero();
  }

  @Test
  void aSeekIsRejectedUntilTheCoordinatorHasAppliedTheDeletions() throws Exception {
    append(cluster, 1);
    send("PUT", QUEUE, SETTINGS + "}");
    json(send("POST", QUEUE + "/reject", "{" + receipts(receive(1)) + "}"));
    await().until(() -> json(ApiServer.get(QUEUE + "/positions")).at("/positions/0").asLong() == 1);
    json(send("POST", QUEUE + "/redrive", ""));
    append(cluster, 2);
    cluster.logStart = 3;

    cluster.queues.setFailing(true);
    int whileFailing = send("POST", QUEUE + "/seek", "{'to':'earliest'}").statusCode();
    cluster.queues.setFailing(false);
    assertThat(warnings(send("POST", QUEUE + "/seek", "{'to':'earliest'}"))).isEmpty();

    JsonNode counts = json(ApiServer.get(QUEUE)).path("counts");
    assertThat(counts.path("available").asLong()).as("the redriven copy").isOne();
    assertThat(counts.path("lost").asLong()).isEqualTo(2);
    assertThat(whileFailing).isEqualTo(503);
  }

  @Test
  void aSeekNeedsTheLeadersOfItsPartitions() throws Exception {
    json(send("PUT", QUEUE, "{'topic':'orders'}"));

    HttpResponse<String> all = send("POST", QUEUE + "/seek", "{'to':'earliest'}");
    assertThat(all.statusCode()).isEqualTo(503);
    assertThat(all.body()).contains("was not repositioned", "orders-1");
    assertThat(send("POST", QUEUE + "/seek", "{'positions':[0]}").statusCode()).isEqualTo(204);
  }

  @Test
  void aPurgeNeedsNoCoordinator() throws Exception {
    json(send("PUT", QUEUE, SETTINGS + "}"));
    cluster.queues.setFailing(true);
    assertThat(send("POST", QUEUE + "/seek", "{'to':'latest'}").statusCode()).isEqualTo(204);
  }

  @Test
  void aSeekRepeatsNoRecordOfAnUnlistedPartition() throws Exception {
    append(cluster, 3);
    send("PUT", QUEUE, SETTINGS + "}");
    JsonNode first = receive(1);
    json(send("POST", QUEUE + "/ack", "{" + receipts(receive(2)) + "}"));

    assertThat(warnings(send("POST", QUEUE + "/seek", "{'positions':[]}"))).contains("are unchanged");
    assertThat(receive(3)).isEmpty();
    json(send("POST", QUEUE + "/ack", "{" + receipts(first) + "}"));
  }

  @Test
  void aTimeThatLooksLikeAnOffsetIsRejected() throws Exception {
    append(cluster, 3);
    assertThat(outcome(send("PUT", QUEUE, SETTINGS + ",'start':2}"))).isEqualTo("422/422");
    assertThat(outcome(send("PUT", QUEUE, SETTINGS + ",'start':'latest'}"))).isEqualTo("201");
    assertThat(outcome(send("PUT", QUEUE, SETTINGS + ",'start':2}"))).as("has no effect").isEqualTo("200");
    for (String to : List.of("2", "'2'", "5000000", "99999999999")) {
      HttpResponse<String> response = send("POST", QUEUE + "/seek", "{'to':" + to + "}");
      assertThat(outcome(response)).isEqualTo("422/422");
      assertThat(response.body()).contains("'to' is a time", "'positions'");
    }
    assertThat(receive(3)).isEmpty();
    for (String to : List.of("0", "1700000000000", "'earliest'")) {
      assertThat(warnings(send("POST", QUEUE + "/seek", "{'to':" + to + "}"))).isEmpty();
    }
  }

  @Test
  void aTopicGetsMorePartitionsOnlyAfterItsOrderedQueuesAreDrained() throws Exception {
    String topic = "/v3/clusters/c1/topics/work";
    json(send("PUT", QUEUE, SETTINGS + ",'ordering':'key'}"));
    json(send("PUT", "/queues/unordered", SETTINGS + "}"));
    assertThat(outcome(send("PATCH", topic, "{'partitions_count':2}"))).isEqualTo("200");

    append(cluster, 1);
    JsonNode leased = receive(1);
    cluster.changes.clear();
    assertThat(outcome(send("PATCH", topic, "{'partitions_count':2,'replication_factor':3}"))).isEqualTo("409/40901");
    assertThat(cluster.changes).isEmpty();

    json(send("POST", QUEUE + "/ack", "{" + receipts(leased) + "}"));
    assertThat(outcome(send("PATCH", topic, "{'partitions_count':2}"))).isEqualTo("200");

    cluster.queues.setFailing(true);
    HttpResponse<String> unknown = send("PATCH", topic, "{'partitions_count':2}");
    assertThat(outcome(unknown)).isEqualTo("409/40901");
    assertThat(unknown.body()).contains("may have unsettled records");
  }

  @Test
  void aCheckpointRestoresTheUnsettledRecordsAndTheDeadLetters() throws Exception {
    append(cluster, 4);
    send("PUT", QUEUE, SETTINGS + "}");
    json(send("POST", QUEUE + "/reject", "{" + receipts(receive(1)) + "}"));
    await().until(() -> json(ApiServer.get(QUEUE + "/positions")).at("/positions/0").asLong() == 1);
    receive(1);
    json(send("POST", QUEUE + "/ack", "{" + receipts(receive(2)) + "}"));
    ObjectNode checkpoint = (ObjectNode) json(ApiServer.get(QUEUE + "/checkpoint"));
    assertThat(checkpoint.path("unsettled")).hasToString("[{\"partition\":0,\"offset\":1}]");

    send("DELETE", QUEUE, "");
    cluster.logStart = 1;
    assertThat(json(send("PUT", QUEUE, SETTINGS + ",'start':'restore'}")).path("restoring").asBoolean()).isTrue();
    assertThat(receive(9)).isEmpty();
    checkpoint.withObject("/dead_letters").putArray("end_offsets").add(1);
    checkpoint.withObject("/dead_letters/signers/0").putArray("end_offsets").add(1);
    checkpoint.withObject("/dead_letters").putArray("late").addObject().put("serial", 99)
        .set("signer", checkpoint.at("/dead_letters/signers/0/queue_id"));
    assertThat(send("POST", QUEUE + "/checkpoint", checkpoint.toString()).body()).isEqualTo("{\"accepted\":1}");

    assertThat(json(ApiServer.get(QUEUE)).has("restoring")).isFalse();
    assertThat(json(ApiServer.get(QUEUE + "/checkpoint")).at("/dead_letters/late"))
        .isEqualTo(checkpoint.at("/dead_letters/late"));
    assertThat(receive(9).findValuesAsString("offset")).containsExactly("1");
    assertThat(send("POST", QUEUE + "/redrive", "").body()).isEqualTo("{\"redriven\":1,\"missing\":0}");
    assertThat(receive(9).toString()).startsWith("[{\"topic\":\"work\",\"key\":null,\"value\":0,\"partition\":0,"
        + "\"offset\":-1,\"timestamp\":" + FakeCluster.ARRIVAL + ",\"receipt\"");
  }

  @Test
  void anInvalidCheckpointIsRejected() throws Exception {
    append(cluster, 2);
    send("PUT", QUEUE, SETTINGS + ",'start':'restore'}");
    for (String body : List.of("{'unsettled':[null]}", "{'unsettled':[{'partition':1073741824,'offset':0}]}",
        "{'unsettled':[{'partition':0,'offset':1},{'partition':0,'offset':0}]}", "{'next_offsets':[-1]}",
        "{'dead_letters':{}}", "{'next_offsets':[],'dead_letters':{'signers':[{'public_key':''}]}}",
        "{'next_offsets':[],'dead_letters':{'late':[{'serial':1}]}}")) {
      assertThat(outcome(send("POST", QUEUE + "/checkpoint", body))).as(body).isEqualTo("422/422");
    }
    assertThat(outcome(ApiServer.get(QUEUE + "/checkpoint?page=1"))).isEqualTo("400/400");
    assertThat(outcome(send("POST", QUEUE + "/seek", "{'to':'restore'}"))).isEqualTo("422/422");
  }
}
