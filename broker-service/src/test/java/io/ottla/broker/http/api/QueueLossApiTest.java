package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests that a likely loss of a queue's records is reported, and that an actual loss is counted. */
class QueueLossApiTest {
  private static final String QUEUE = "/queues/jobs";
  private static final String TOPICS = "/v3/clusters/c1/topics/";
  private static final String GRACE = "retention.queue.grace.ms";

  private final FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createQueue() throws Exception {
    prepare(cluster);
    assertThat(put("")).isEmpty();
  }

  private void configure(String topic, String name, Object value) {
    cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic(topic), name, value.toString())));
  }

  private static String warnings(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return String.join("\n", response.headers().allValues("Warning"));
  }

  private static String put(String settings) throws Exception {
    return warnings(send("PUT", QUEUE, "{'topic':'work','dead_letter_topic':'dead'" + settings + "}"));
  }

  private static String set(String topic, String name, Object value) throws Exception {
    return warnings(send("PUT", TOPICS + topic + "/configs/" + name, "{'value':'" + value + "'}"));
  }

  private static JsonNode receive() throws Exception {
    return json(send("POST", QUEUE + "/receive", ""));
  }

  private static String settle(String action, JsonNode records, String fields) throws Exception {
    return warnings(send("POST", QUEUE + "/" + action, "{" + receipts(records) + fields + "}"));
  }

  private static String trim(long offset) throws Exception {
    return warnings(send("POST", TOPICS + "work/partitions/0/records:delete", "{'before_offset':" + offset + "}"));
  }

  private static List<HttpResponse<String>> produceDelayed(String topic, long ageMs) throws Exception {
    long timestamp = System.currentTimeMillis() - ageMs;
    String fields = "'value':1,'delay_ms':600000,'timestamp':" + timestamp;
    return List.of(send("POST", "/topics/" + topic, "{'records':[{" + fields + "}]}"),
        send("POST", "/transactions", "{'records':[{'topic':'" + topic + "'," + fields + "}]}"),
        ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/topics/" + topic + "/records"))
            .header("Record-Timestamp", Long.toString(timestamp)).header("Record-Delay", "600000")
            .POST(HttpRequest.BodyPublishers.ofString("1")).build()));
  }

  @Test
  void aRecordThatIsDueAfterRetentionAndGracePeriodIsRejected() throws Exception {
    long ageMs = Duration.ofDays(7).minusMinutes(5).toMillis();
    assertThat(produceDelayed("work", ageMs)).map(HttpResponse::statusCode).containsOnly(200);

    configure("work", GRACE, 0);
    assertThat(produceDelayed("work", ageMs)).map(HttpResponse::body)
        .allSatisfy(body -> assertThat(body).contains("42215", "Record 0 of the request"));
    assertThat(produceDelayed("work", 0)).map(HttpResponse::statusCode).containsOnly(200);
    assertThat(produceDelayed("dead", ageMs)).as("without queues").map(HttpResponse::statusCode).containsOnly(200);
  }

  @Test
  void aReleaseIsReportedIfTheDelayAndTheRecordsAgeOutlastIt() throws Exception {
    configure("work", "retention.ms", 500_000);
    configure("work", GRACE, 500_000);
    for (int i = 0; i < 3; i++) {
      json(send("POST", "/topics/work",
          "{'records':[{'value':1,'timestamp':" + (System.currentTimeMillis() - 400_000) + "}]}"));
    }
    assertThat(settle("release", receive(), ",'delay_ms':300000")).isEmpty();
    assertThat(settle("release", receive(), ",'delay_ms':700000")).contains("A released record");

    JsonNode leased = receive();
    cluster.queues.failOver();
    assertThat(settle("release", leased, ",'delay_ms':1000001")).contains("A released record");
  }

  @Test
  void aScheduleThatOutlastsTheRecordsIsReported() throws Exception {
    String hook = "{'topic':'work','url':'http://127.0.0.1:8000/','dead_letter_topic':'dead','retry_ms':[30000]}";
    configure("work", "retention.ms", 10_000);
    assertThat(warnings(send("PUT", "/subscriptions/hook", hook))).isEmpty();
    assertThat(set("work", GRACE, 0)).contains("retry schedule of subscription hook").doesNotContain("jobs");
    assertThat(warnings(send("PUT", "/v3/clusters/c1/broker-configs/log." + GRACE, "{'value':0}")))
        .contains("retry schedule of subscription hook");

    configure("work", GRACE, 0);
    assertThat(warnings(send("PUT", "/subscriptions/hook", hook))).contains("retry schedule of this subscription");
    assertThat(set("work", "segment.ms", 1_000)).isEmpty();
  }

  @Test
  void aNewDeadLetterTopicMustNotTakeTheQuotesOfJsonKeysForText() throws Exception {
    String body = "{'topic':'work','dead_letter_topic':'dead'}";
    json(send("PUT", QUEUE, body));
    setKeyFormat("dead", "text");
    json(send("PUT", QUEUE, body));
    HttpResponse<String> rejected = send("PUT", "/queues/new", body);
    assertThat(rejected.statusCode()).isEqualTo(422);
    assertThat(rejected.body()).contains("created with key.format=json");

    setKeyFormat("work", "text");
    json(send("PUT", "/queues/new", body));
    setKeyFormat("dead", "json");
    json(send("PUT", "/queues/other", body));
  }

  private void setKeyFormat(String topic, String format) {
    cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic(topic), "key.format", format)));
  }

  @Test
  void onlyARestoredQueueMayRetryARecordUntilRetentionPreventsItsDeadLetter() throws Exception {
    configure("work", "retention.ms", 6_000);
    configure("work", GRACE, 4_000);
    assertThat(put(",'retry_delay_ms':2500")).isEmpty();
    String body = "{'topic':'work','dead_letter_topic':'dead','retry_delay_ms':2501";
    for (String path : List.of(QUEUE, "/queues/new")) {
      HttpResponse<String> rejected = send("PUT", path, body + "}");
      assertThat(rejected.statusCode()).isEqualTo(422);
      assertThat(rejected.body()).contains(GRACE);
    }
    assertThat(warnings(send("PUT", "/queues/new", body + ",'start':'restore'}"))).contains("retry schedule");
  }

  @Test
  void compactionThatDoesNotWaitIsReported() throws Exception {
    assertThat(set("dead", "cleanup.policy", "compact")).contains("dead-letter topic of queue jobs is compacted");
    configure("work", "cleanup.policy", "compact");
    assertThat(put("")).isEmpty();
    assertThat(set("work", "max.compaction.lag.ms", 3_600_000)).contains("Compaction does not wait");
    assertThat(set("work", "max.compaction.lag.ms", 604_800_000)).contains("Compaction does not wait");
    assertThat(set("work", "max.compaction.lag.ms", 604_800_001)).isEmpty();

    configure("work", GRACE, 0);
    assertThat(put("")).contains("Compaction does not wait long enough for this queue");
  }

  @Test
  void aLimitThatTheBacklogCanExceedIsReported() throws Exception {
    append(cluster, 1);
    assertThat(set("work", "retention.bytes", 1_000)).contains("retention.bytes does not wait for queue jobs");
    assertThat(set("work", "retention.ms", 1_000)).contains("Records that queue jobs has not settled");

    settle("ack", receive(), "");
    assertThat(set("work", "retention.ms", 1_000)).isEmpty();
  }

  @Test
  void deletedRecordsAreReportedAndCountedIfTheyWereNotSettled() throws Exception {
    append(cluster, 4);
    settle("ack", receive(), "");
    JsonNode leased = receive();
    assertThat(trim(1)).isEmpty();
    assertThat(trim(4)).contains("offset 1, which queue jobs had not settled");

    settle("reject", leased, "");
    await().until(() -> json(ApiServer.get(QUEUE)).at("/counts/lost").asLong() == 3);
    cluster.queues.failOver();
    assertThat(json(ApiServer.get(QUEUE)).path("counts").toString()).contains("\"dead\":1,\"lost\":3");
    assertThat(cluster.deadLetters).isEmpty();
  }

  @Test
  void deletingATopicThatQueuesUseIsReportedAndPendingDeadLettersShowTheirCause() throws Exception {
    assertThat(warnings(send("DELETE", TOPICS + "work", ""))).contains("also deleted queue jobs");
    assertThat(warnings(send("DELETE", "/topics/dead", ""))).contains("dead-letter topic of queue jobs");
    assertThat(warnings(send("DELETE", TOPICS + "orders", ""))).isEmpty();

    cluster.change(List.of(new MetadataRecord.RemoveTopic(cluster.image().topic("dead").orElseThrow().id())));
    append(cluster, 1);
    settle("reject", receive(), "");
    await().until(() -> json(ApiServer.get(QUEUE)).has("dead_letter_error"));
    JsonNode description = json(ApiServer.get(QUEUE));
    assertThat(description.at("/counts/pending_dead_letters").asLong()).isEqualTo(1);
    assertThat(description.path("dead_letter_error").asString()).contains("does not exist");
  }
}
