package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.FakeQueues;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.broker.runtime.TransactionWriter;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The HTTP readers against a real leader. Offset 0 is committed, 1 and 2 are aborted, 3 and 4 are markers, and 5
 * belongs to an open transaction, which hides the plain record at 6.
 */
@Tag("tomcat")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TransactionalReadsApiTest {
  private static final UUID ID = new UUID(1, 1);
  private static final String PARTITION = "/topics/orders/partitions/0";
  private static final String CONSUMER = "/consumers/g/instances/c";

  @TempDir
  private Path root;
  private SingleBroker broker;
  private FakeCluster cluster;
  private TransactionWriter log;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    log = broker.transactional(ID).send(1, 1).send(2, 2).commit(1).abort(2).send(1, 1).plain(1);
    cluster = ApiServer.freshCluster();
    TopicImage fake = cluster.image().topic("orders").orElseThrow();
    cluster.change(List.of(new MetadataRecord.RemoveTopic(fake.id())));
    cluster.change(List.of(new MetadataRecord.TopicRecord(ID, "orders"),
        new MetadataRecord.PartitionRecord(ID, 0, fake.partitions().getFirst())));
    cluster.gateway = broker.gateway();
    cluster.queues.close();
    cluster.queues = new FakeQueues(cluster, broker.gateway(), cluster, cluster::change);
  }

  @AfterEach
  void stop() {
    cluster.reset();
    broker.close();
  }

  private static HttpResponse<String> post(String path, String body) throws Exception {
    return ApiServer.post(path, "application/json", body.replace('\'', '"'));
  }

  private static String header(HttpResponse<String> response, String name) {
    return response.headers().firstValue(name).orElse("absent");
  }

  private static List<Long> offsets(Object text) {
    return Pattern.compile("\"offset\":(\\d+)").matcher(text.toString()).results()
        .map(found -> Long.valueOf(found.group(1))).toList();
  }

  @Test
  void aReadEndsAtTheLastStableOffsetUnlessItAsksForUncommittedRecords() throws Exception {
    HttpResponse<String> page = ApiServer.get(PARTITION + "/records?offset=earliest");
    assertThat(offsets(page.body())).containsExactly(0L);
    assertThat(Stream.of("Next-Offset", "Last-Stable-Offset", "High-Watermark").map(name -> header(page, name)))
        .containsExactly("5", "5", "7");
    HttpResponse<String> empty = ApiServer.get("/topics/orders/records?cursor=1@" + ID);
    assertThat(List.of(empty.body(), header(empty, "Next-Cursor"))).containsExactly("[]", "0:5@" + ID);
    for (String path : List.of(PARTITION, "/topics/orders")) {
      HttpResponse<String> all = ApiServer.get(path + "/records?offset=earliest&isolation=read_uncommitted");
      assertThat(offsets(all.body())).containsExactly(0L, 1L, 2L, 5L, 6L);
      assertThat(header(all, "Link")).contains("isolation=read_uncommitted");
      assertThat(ApiServer.get(path + "/records?isolation=dirty").statusCode()).isEqualTo(400);
    }
  }

  @Test
  void theChoiceOfTheReplicaIsValidatedAndKeptInTheLink() throws Exception {
    for (String path : List.of(PARTITION, "/topics/orders")) {
      HttpResponse<String> page = ApiServer.get(path + "/records?offset=earliest&replica=nearest");
      assertThat(offsets(page.body())).containsExactly(0L);
      assertThat(header(page, "Link")).contains("replica=nearest");
      assertThat(header(page, "Warning")).isEqualTo("absent");
      assertThat(ApiServer.get(path + "/records?replica=any").statusCode()).isEqualTo(400);
    }
  }

  @Test
  void aSingleRecordIsFoundOnlyIfItIsCommitted() throws Exception {
    List<Integer> committed = new ArrayList<>();
    List<Integer> uncommitted = new ArrayList<>();
    for (int offset = 0; offset <= 7; offset++) {
      committed.add(ApiServer.get(PARTITION + "/records/" + offset).statusCode());
      uncommitted.add(ApiServer.get(PARTITION + "/records/" + offset + "?isolation=read_uncommitted").statusCode());
    }
    assertThat(committed).containsExactly(200, 404, 404, 404, 404, 416, 416, 416);
    assertThat(uncommitted).containsExactly(200, 200, 200, 404, 404, 200, 200, 416);
    assertThat(ApiServer.get(PARTITION + "/records/6").body()).contains("starts at offset 5 is still open");
  }

  private static int writeIfUnchanged() throws Exception {
    return ApiServer.send(HttpRequest.newBuilder(ApiServer.uri(PARTITION)).header("Content-Type", "application/json")
        .header("If-Match", header(ApiServer.get(PARTITION + "/offsets"), "ETag"))
        .POST(HttpRequest.BodyPublishers.ofString("{\"records\":[{\"value\":1}]}")).build()).statusCode();
  }

  @Test
  void aConditionalWriteFailsWhileRecordsAreHiddenAndSucceedsAfterAMarker() throws Exception {
    HttpResponse<String> range = ApiServer.get(PARTITION + "/offsets");
    assertThat(range.body()).isEqualTo("{\"beginning_offset\":0,\"end_offset\":5}");
    assertThat(header(range, "High-Watermark")).isEqualTo("7");
    assertThat(writeIfUnchanged()).isEqualTo(412);
    log.commit(1);
    assertThat(writeIfUnchanged()).isEqualTo(200);
  }

  @Test
  void finiteTailsEndAlthoughTheLastOffsetsHaveNoRecords() throws Exception {
    for (String path : List.of(PARTITION + "/records?", "/topics/orders/records?",
        "/consumers/%s/records?topics=orders&commit=auto&")) {
      String query = "offset=earliest&follow=false";
      assertThat(offsets(OpenTail.ndjson(path.formatted("a") + query).rest())).as(path).containsExactly(0L);
      assertThat(offsets(OpenTail.ndjson(path.formatted("b") + query + "&isolation=read_uncommitted").rest())).as(path)
          .containsExactly(0L, 1L, 2L, 5L, 6L);
    }
    assertThat(offsets(ApiServer.get("/consumers/a/offsets").body())).containsExactly(5L);
  }

  @Test
  void aLiveTailReportsItsPositionAfterAnAbortAndSendsTheRecordsAfterACommit() throws Exception {
    try (OpenTail tail = OpenTail.sse(PARTITION + "/records")) {
      assertThat(tail.until("\"caught_up\":true")).contains("id: 5@");
      log.send(2, 1).abort(1);
      assertThat(offsets(tail.event())).containsExactly(6L);
      log.commit(2);
      assertThat(offsets(tail.event())).containsExactly(7L);
      assertThat(tail.event()).startsWith("event: position\nid: 10@");
    }
  }

  @Test
  void aSearchCompletesAtTheLastStableOffset() throws Exception {
    String events = ApiServer.get("/ottla/v1/topics/orders/search").body();
    assertThat(offsets(events)).containsExactly(0L);
    assertThat(events).contains("\"complete\":true");
  }

  private static void subscribe(String settings) throws Exception {
    assertThat(post("/consumers/g", "{'name':'c','auto.offset.reset':'earliest'" + settings + "}").statusCode())
        .isEqualTo(200);
    post(CONSUMER + "/subscription", "{'topics':['orders']}");
  }

  private static HttpResponse<String> poll() throws Exception {
    return ApiServer.get(CONSUMER + "/records?timeout=0");
  }

  @Test
  void aGroupMovesOverMarkersAndAbortedRecordsAlsoInAnEmptyPoll() throws Exception {
    subscribe("");
    HttpResponse<String> first = poll();
    assertThat(offsets(first.body())).containsExactly(0L);
    assertThat(header(first, "Offset-Skip")).isEqualTo("orders-0;from=1;to=5");
    assertThat(header(poll(), "Offset-Skip")).isEqualTo("absent");
    log.commit(1);
    assertThat(offsets(poll().body())).containsExactly(5L, 6L);
    log.send(2, 1).abort(2);
    HttpResponse<String> empty = poll();
    assertThat(List.of(empty.body(), header(empty, "Offset-Skip"))).containsExactly("[]", "orders-0;from=8;to=10");
    poll();
    assertThat(offsets(ApiServer.get("/consumers/g/offsets").body())).containsExactly(10L);
  }

  @Test
  void aLagHasTheHighWatermarkOnlyWhileATransactionHoldsRecordsBack() throws Exception {
    String lags = "/v3/clusters/" + cluster.clusterId() + "/consumer-groups/g/lags";
    subscribe("");
    poll();
    assertThat(ApiServer.get(lags).body()).contains("\"log_end_offset\":5", "\"high_watermark\":7");
    log.commit(1);
    assertThat(ApiServer.get(lags).body()).contains("\"log_end_offset\":8").doesNotContain("high_watermark");
  }

  @Test
  void aConsumerCanAskForUncommittedRecords() throws Exception {
    subscribe(",'isolation.level':'read_uncommitted'");
    assertThat(offsets(poll().body())).containsExactly(0L, 1L, 2L, 5L, 6L);
  }

  @Test
  void aPositionBetweenTheLastStableOffsetAndTheHighWatermarkIsNotReset() throws Exception {
    ApiServer.send("PUT", "/consumers/g/offsets", "application/json",
        "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":6}]}");
    subscribe("");
    HttpResponse<String> waiting = poll();
    assertThat(List.of(waiting.body(), header(waiting, "Offset-Reset"))).containsExactly("[]", "absent");
    log.commit(1);
    assertThat(offsets(poll().body())).containsExactly(6L);
  }

  @Test
  void aQueueDeliversOnlyCommittedRecordsAndCountsNoMarkersAfterwards() throws Exception {
    assertThat(
        ApiServer.send("PUT", "/queues/jobs", "application/json", "{\"topic\":\"orders\",\"start\":\"earliest\"}")
            .statusCode())
        .isEqualTo(201);
    assertThat(offsets(post("/queues/jobs/receive?max_records=10", "").body())).containsExactly(0L);
    assertThat(ApiServer.get("/queues/jobs").body()).contains("\"available\":0,\"leased\":1");
    log.abort(1);
    assertThat(offsets(post("/queues/jobs/receive?max_records=10", "").body())).containsExactly(6L);
    assertThat(ApiServer.get("/queues/jobs").body()).contains("\"available\":0,\"leased\":2");
  }
}
