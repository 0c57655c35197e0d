package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.queue.ShareQueues;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Record;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The queues that share consumers create, and how HTTP clients select them. */
@Tag("always")
class ShareQueuesApiTest {
  private final FakeCluster cluster = ApiServer.freshCluster();
  private final ShareQueues shares = ApiServer.anonymousQueueAdmin().shareQueues();

  @BeforeEach
  void createTopics() {
    prepare(cluster);
  }

  private UUID id(String topic) {
    return cluster.image().topic(topic).orElseThrow().id();
  }

  private QueueDefinition join(String group, String topic) {
    return shares.ensure(group, id(topic), 0);
  }

  private void set(String group, String name, String value) {
    cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.group(group), name, value)));
  }

  @Test
  void aQueueStartsAtTheEndUnlessTheGroupOrTheSubscriptionIsOlder() {
    append(cluster, 3);
    set("earliest", "share.auto.offset.reset", "earliest");
    set("recent", "share.auto.offset.reset", "by_duration:PT0S");
    set("all", "share.auto.offset.reset", "by_duration:P100000D");

    assertThat(List.of(join("g", "work"), join("earliest", "work"), join("recent", "work"), join("all", "work"),
        shares.ensure("waiting", id("work"), Long.MAX_VALUE))).extracting(queue -> queue.startOffset(0))
        .containsExactly(3L, 0L, 3L, 0L, 0L);
    QueueDefinition first = join("g", "work");
    append(cluster, 1);
    assertThat(shares.ensure("g", id("work"), Long.MAX_VALUE)).isEqualTo(first);
    assertThat(first.startOffset(1)).as("a partition that is added later").isZero();
  }

  @Test
  void aQueueIncludesTheRecordsOfALookBack() {
    append(cluster, 3);
    long ageMs = join("g", "work").createdMs() - FakeCluster.ARRIVAL;

    assertThat(shares.ensure("waited", id("work"), Math.max(0, ageMs) + 3_600_000).startOffset(0)).isZero();
  }

  @Test
  void latestSkipsARecordWhoseTimestampIsAhead() {
    cluster.log.add(new Record(0, Long.MAX_VALUE / 2, null, null, List.of()));
    append(cluster, 49);

    assertThat(join("g", "work")).extracting(QueueDefinition::start, queue -> queue.startOffset(0))
        .containsExactly("latest", 50L);
  }

  @Test
  void aJoinDoesNotWaitForTheLeaderOfAPartition() {
    assertThatThrownBy(() -> join("g", "orders")).hasMessageContaining("so its start position is unknown");
    set("g", "share.auto.offset.reset", "earliest");
    assertThat(join("g", "orders").start()).isEqualTo("earliest");
  }

  @ParameterizedTest
  @CsvSource({"work,dead", "dead,work"})
  void aNameSelectsItsOldestQueue(String first, String second) throws Exception {
    join("g", first);
    join("g", second);

    assertThat(json(ApiServer.get("/queues/g")).path("topic").asString()).isEqualTo(first);
    assertThat(json(ApiServer.get("/queues")).findValuesAsString("topic")).as("the order of a restore")
        .containsExactly(first, second);
  }

  @Test
  void severalQueuesOfAGroupAreSelectedByTopic() throws Exception {
    join("g", "work");
    assertThat(outcome(ApiServer.get("/queues/g"))).isEqualTo("200");
    join("g", "dead");
    append(cluster, 1);

    assertThat(json(ApiServer.get("/queues")).findValuesAsString("topic")).containsExactlyInAnyOrder("work", "dead");
    assertThat(outcome(send("DELETE", "/queues/g", ""))).isEqualTo("400/400");
    assertThat(outcome(ApiServer.get("/queues/g?topic=orders"))).isEqualTo("404/40410");
    JsonNode received = json(send("POST", "/queues/g/receive", "{'topic':'work'}"));
    assertThat(outcome(send("POST", "/queues/g/ack?topic=dead", "{" + receipts(received) + "}"))).isEqualTo("400/400");
    HttpResponse<String> ack = send("POST", "/queues/g/ack?topic=work", "{" + receipts(received) + "}");
    assertThat(outcome(ack)).isEqualTo("200");
    assertThat(ack.headers().allValues("Warning")).isEmpty();

    assertThat(outcome(send("DELETE", "/queues/g?topic=work", ""))).isEqualTo("204");
    assertThat(json(ApiServer.get("/queues/g")).path("topic").asString()).isEqualTo("dead");
    assertThat(List.of(shares.delete("g", id("work")), shares.delete("g", id("dead")))).containsExactly(false, true);
  }

  @Test
  void aConsumerOfAnotherTopicLeavesAQueueAndItsWorkersAlone() throws Exception {
    json(send("PUT", "/queues/jobs", "{'topic':'work','dead_letter_topic':'dead','lease_ms':1000}"));
    QueueDefinition before = cluster.image().queues().get("jobs");
    append(cluster, 1);

    assertThat(shares.ensure("jobs", id("orders"), Long.MAX_VALUE).settings().deadLetterTopic()).isNull();
    assertThat(join("jobs", "work")).isEqualTo(before);
    assertThat(outcome(send("PUT", "/queues/jobs", "{'topic':'orders'}"))).isEqualTo("200");
    assertThat(cluster.image().queues().get("jobs")).isEqualTo(before);
    assertThat(json(send("POST", "/queues/jobs/receive", "")).findValuesAsString("topic")).containsExactly("work");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"a/b c\\ä|a%2Fb%20c%5C%C3%A4", "a;b%?#|a%3Bb%25%3F%23", "/../x|%2F..%2Fx",
      "q/receive|q%2Freceive", "..|%2E%2E"})
  void anyGroupIdCanBeDescribedSavedAndRestored(String group, String path) throws Exception {
    assertThat(outcome(send("PUT", "/queues/" + path, "{'topic':'work'}"))).startsWith("422/");
    assertThat(outcome(send("PUT", "/queues/" + path + "?share_group=true", "{'topic':'work'}"))).isEqualTo("201");
    assertThat(outcome(send("PUT", "/queues/" + path, "{'topic':'dead'}"))).isEqualTo("409/40902");
    assertThat(outcome(send("PUT", "/queues/" + path + "?share_group=true", "{'topic':'dead'}"))).isEqualTo("201");
    assertThat(outcome(send("PUT", "/queues/" + path, "{'topic':'work','share_group':true}"))).isEqualTo("200");

    JsonNode described = json(ApiServer.get("/queues/" + path + "?topic=work"));
    assertThat(described.path("name").asString()).isEqualTo(group);
    assertThat(described.path("share_group").asBoolean()).isTrue();
    assertThat(shares.deleteAll(group)).isEqualTo(2);
  }

  @Test
  void aSubscriptionOrAConsumerGroupKeepsItsName() throws Exception {
    json(send("PUT", "/subscriptions/hook", "{'topic':'work','url':'http://127.0.0.1:8000/hook'}"));
    json(ApiServer.post("/consumers/readers", "application/vnd.kafka.v2+json", "{}"));

    assertThatThrownBy(() -> join("hook", "work")).hasMessageContaining("belongs to a subscription");
    assertThatThrownBy(() -> join("hook", "dead")).hasMessageContaining("belongs to a subscription");
    assertThatThrownBy(() -> join("readers", "work")).hasMessageContaining("belongs to a consumer group");
    assertThat(outcome(send("PUT", "/queues/hook?share_group=true", "{'topic':'dead'}"))).isEqualTo("409/40902");
    assertThatThrownBy(() -> shares.deleteAll("hook")).hasMessageContaining("was created over HTTP");
  }

  @Test
  void aPutThatOverridesASettingOfTheGroupHasAWarning() throws Exception {
    set("g", "share.record.lock.duration.ms", "3000");
    assertThat(join("g", "work").settings().leaseMs()).isEqualTo(3000);

    assertThat(send("PUT", "/queues/g", "{'topic':'work','dead_letter_topic':'dead'}").headers().allValues("Warning"))
        .singleElement().asString().contains("share.record.lock.duration.ms");
  }

  private static String warnings(String method, String path, String body) throws Exception {
    HttpResponse<String> response = send(method, path, body);
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return String.join("\n", response.headers().allValues("Warning"));
  }

  @Test
  void aJoinKeepsTheHoldOfAnExistingQueueAndGivesANewQueueNone() throws Exception {
    json(send("PUT", "/queues/held?share_group=true", "{'topic':'work'}"));

    assertThat(join("held", "work").holdsRetention()).isTrue();
    assertThat(join("new", "work").holdsRetention()).isFalse();
  }

  @Test
  void anyPutMakesAConsumersQueueHoldRetention() throws Exception {
    join("g", "work");
    assertThat(outcome(send("POST", "/queues/g/seek", "{'to':'earliest'}"))).isEqualTo("204");
    assertThat(outcome(send("POST", "/queues/g/pause", ""))).isEqualTo("204");
    assertThat(json(ApiServer.get("/queues/g")).path("holds_retention")).hasToString("false");

    assertThat(warnings("PUT", "/queues/g?share_group=true", "{'topic':'work','holds_retention':false}"))
        .contains("'holds_retention' is ignored");
    assertThat(json(ApiServer.get("/queues/g")).has("holds_retention")).isFalse();
  }

  @Test
  void aRestoreCreatesAQueueWithoutAHold() throws Exception {
    String body = "{'topic':'work','start':'restore','holds_retention':false}";
    assertThat(warnings("PUT", "/queues/plain", body)).contains("'holds_retention' is ignored");
    assertThat(warnings("PUT", "/queues/g?share_group=true", body)).doesNotContain("holds_retention");
    assertThat(join("g", "work").holdsRetention()).isFalse();
  }

  @Test
  void theWarningsOfLossesAssumeNoGracePeriodForAQueueWithoutAHold() throws Exception {
    join("g", "work");
    long timestamp = System.currentTimeMillis() - 3_600_000;
    String configs = "/v3/clusters/c1/topics/work/configs/";

    assertThat(send("POST", "/topics/work", "{'records':[{'value':1,'delay_ms':604000000,'timestamp':" + timestamp
        + "}]}").body()).contains("42215", "no grace period");
    assertThat(warnings("POST", "/topics/work", "{'records':[{'value':1,'timestamp':" + timestamp + "}]}")).isEmpty();
    assertThat(warnings("PUT", configs + "retention.ms", "{'value':'5000'}")).contains("queue g", "no grace period");
    assertThat(warnings("PUT", configs + "cleanup.policy", "{'value':'compact'}")).contains("do not wait for queue g");
  }
}
