package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The requests of workers, on the real coordinator. */
class QueueMessagesApiTest {
  /** The end of the counts of a queue without a filter, cancellations and order. */
  private static final String NONE = ",filtered:0,cancelled:0,waiting_for_key:0}";
  private static final String QUEUE = "/queues/jobs";

  private final FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createQueue() throws Exception {
    prepare(cluster);
    put("");
  }

  private static void put(String settings) throws Exception {
    json(send("PUT", QUEUE, "{'topic':'work','dead_letter_topic':'dead'" + settings + "}"));
  }

  private static JsonNode receive(String query) throws Exception {
    return json(send("POST", QUEUE + "/receive?" + query, ""));
  }

  /** Returns the offset and the delivery count of each record. */
  private static List<String> deliveries(JsonNode records) {
    return records.valueStream().map(record -> record.path("offset") + "#" + record.path("delivery_count")).toList();
  }

  private static List<String> receiveAll() throws Exception {
    return deliveries(receive("max_records=1000"));
  }

  private static HttpResponse<String> settle(String action, JsonNode records, String more) throws Exception {
    return send("POST", QUEUE + "/" + action, "{" + receipts(records) + more + "}");
  }

  private static String counts() throws Exception {
    return json(ApiServer.get(QUEUE)).path("counts").toString().replace("\"", "");
  }

  private static Map<String, String> headers(Record record) {
    return record.headers().stream()
        .collect(Collectors.toMap(Header::key, header -> new String(header.value(), UTF_8)));
  }

  @Test
  void workersShareAPartitionAndAnAcknowledgementCanBeRepeated() throws Exception {
    assertThat(receiveAll()).isEmpty();
    append(cluster, 4);
    JsonNode first = receive("");
    assertThat(deliveries(first)).containsExactly("0#1");
    assertThat(first.get(0).path("value").toString()).isEqualTo("0");
    assertThat(first.get(0).path("receipt").asString()).matches("[\\w-]{1,200}");
    assertThat(deliveries(receive("max_records=2"))).containsExactly("1#1", "2#1");
    assertThat(counts()).isEqualTo("{available:1,leased:3,delayed:0,dead:0,lost:0,pending_dead_letters:0" + NONE);

    for (String action : List.of("ack", "ack", "reject")) {
      assertThat(json(settle(action, first, "")).at("/results/0/error_code").isNull()).isTrue();
    }
    assertThat(outcome(settle("release", first, ""))).isEqualTo("409/40912");
    assertThat(outcome(settle("extend", first, ""))).isEqualTo("409/40912");
    assertThat(counts()).isEqualTo("{available:1,leased:2,delayed:0,dead:0,lost:0,pending_dead_letters:0" + NONE);
    assertThat(json(ApiServer.get(QUEUE + "/positions")).toString()).isEqualTo("{\"positions\":[1]}");
  }

  @Test
  void theCoordinatorReadsWhileWaitingWorkersHoldAllMemoryForClientReads() throws Exception {
    append(cluster, 1);
    try (HeldMemory held = cluster.queues.exhaustClientReads()) {
      assertThat(held.tryHold(held.bytes() + 1)).isFalse();
      assertThat(receiveAll()).containsExactly("0#1");
    }
  }

  @Test
  void aLeaseExpiresUnlessItIsExtended() throws Exception {
    append(cluster, 2);
    JsonNode expiring = receive("lease_ms=600000");
    JsonNode extended = receive("lease_ms=600000");
    assertThat(json(settle("extend", extended, ",'lease_ms':3600000")).at("/results/0/lease_expires_at").asLong())
        .isGreaterThanOrEqualTo(extended.get(0).path("lease_expires_at").asLong() + 3_000_000);
    cluster.queues.skip(601_000);

    assertThat(receiveAll()).containsExactly("0#2");
    assertThat(outcome(settle("ack", expiring, ""))).isEqualTo("409/40912");
    assertThat(outcome(settle("ack", extended, ""))).isEqualTo("200");
  }

  @Test
  void leasesReceiptsAndCountsSurviveAFailover() throws Exception {
    append(cluster, 3);
    JsonNode held = receive("");
    json(settle("ack", receive(""), ""));
    json(settle("release", receive(""), ""));
    cluster.queues.failOver();

    assertThat(receiveAll()).containsExactly("2#2");
    assertThat(outcome(settle("ack", held, ""))).isEqualTo("200");
  }

  @Test
  void aReleaseWaitsForItsOwnDelayOrTheQueues() throws Exception {
    put(",'retry_delay_ms':600000");
    append(cluster, 3);
    JsonNode[] held = {receive(""), receive(""), receive("")};
    json(settle("release", held[0], ""));
    json(settle("release", held[1], ",'delay_ms':7200000"));
    json(settle("release", held[2], ",'delay_ms':0"));
    assertThat(deliveries(receive("max_records=9&lease_ms=43200000"))).containsExactly("2#2");
    assertThat(counts()).isEqualTo("{available:0,leased:1,delayed:2,dead:0,lost:0,pending_dead_letters:0" + NONE);
    cluster.queues.skip(601_000);
    assertThat(receiveAll()).containsExactly("0#2");
  }

  @Test
  void deadLettersNameTheirOriginAndAreRedrivenOnce() throws Exception {
    put(",'max_deliveries':1");
    append(cluster, 2);
    json(settle("reject", receive(""), ",'reason':'Größe <0>'"));
    json(settle("release", receive(""), ""));
    await().until(() -> counts().equals("{available:0,leased:0,delayed:0,dead:2,lost:0,pending_dead_letters:0" + NONE)
        && cluster.deadLetters.size() == 2);

    assertThat(headers(cluster.deadLetters.getFirst())).containsAllEntriesOf(Map.of("__dlq.errors.topic", "work",
        "__dlq.errors.partition", "0", "__dlq.errors.offset", "0", "__dlq.errors.group", "jobs",
        "__dlq.errors.delivery.count", "1", "__dlq.errors.message", "Größe <0>", "__dlq.errors.cause", "rejected"));
    assertThat(headers(cluster.deadLetters.getLast())).containsEntry("__dlq.errors.cause", "max_deliveries");
    assertThat(cluster.deadLetters.getLast().value()).asString().isEqualTo("1");

    cluster.logStart = 1;
    assertThat(send("POST", QUEUE + "/redrive", "{}").body()).isEqualTo("{\"redriven\":2,\"missing\":0}");
    assertThat(send("POST", QUEUE + "/redrive", "").body()).isEqualTo("{\"redriven\":0,\"missing\":0}");
    assertThat(receiveAll()).containsExactlyInAnyOrder("0#1", "1#1");
  }

  @Test
  void aSeekReplaysOrPurgesAndInvalidatesReceipts() throws Exception {
    append(cluster, 3);
    JsonNode held = receive("");
    assertThat(outcome(send("POST", QUEUE + "/seek", "{'to':'latest'}"))).isEqualTo("204");
    assertThat(receiveAll()).isEmpty();
    assertThat(outcome(settle("ack", held, ""))).isEqualTo("409/40912");

    send("POST", QUEUE + "/seek", "{'to':" + (FakeCluster.ARRIVAL + 1) + "}");
    assertThat(receiveAll()).containsExactly("1#1", "2#1");
    send("POST", QUEUE + "/seek", "{'positions':[2]}");
    assertThat(receiveAll()).containsExactly("2#1");
    send("POST", QUEUE + "/seek", "{'to':'earliest'}");
    assertThat(receiveAll()).containsExactly("0#1", "1#1", "2#1");
  }

  @Test
  void aWaitingWorkerGetsANewRecordOrAFreeSlot() throws Exception {
    put(",'max_in_flight':1");
    try (ExecutorService worker = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<JsonNode> first = worker.submit(() -> receive("timeout=30000&max_records=5"));
      append(cluster, 2);
      assertThat(deliveries(first.get())).containsExactly("0#1");
      assertThat(receiveAll()).isEmpty();

      Future<JsonNode> second = worker.submit(() -> receive("timeout=30000"));
      json(settle("ack", first.get(), ""));
      assertThat(deliveries(second.get())).containsExactly("1#1");
    }
  }

  @Test
  void eachReceiptHasItsOwnResult() throws Exception {
    append(cluster, 1);
    json(send("PUT", "/queues/other", "{'topic':'work'}"));
    String foreign = json(send("POST", "/queues/other/receive", "")).get(0).path("receipt").asString();
    String own = receive("").get(0).path("receipt").asString();

    JsonNode mixed = json(send("POST", QUEUE + "/ack", "{'receipts':['" + foreign + "','" + own + "','','%']}"));
    assertThat(mixed.findValuesAsString("error_code")).containsExactly("400", "", "400", "400");
    assertThat(mixed.findValuesAsString("receipt")).containsExactly(foreign, own, "", "%");
    HttpResponse<String> none = send("POST", QUEUE + "/ack", "{'receipts':['" + foreign + "']}");
    assertThat(outcome(none)).isEqualTo("400/400");
    assertThat(none.body()).contains("\"results\":[{");
  }

  @Test
  void aReceiptWithAChangedByteSettlesNoOtherRecord() throws Exception {
    append(cluster, 3);
    byte[] receipt = Base64.getUrlDecoder().decode(receive("").get(0).path("receipt").asString());
    receive("");
    for (int i = 0; i < receipt.length; i++) {
      for (int bit : new int[] {1, 2, 128}) {
        byte[] changed = receipt.clone();
        changed[i] ^= (byte) bit;
        String text = Base64.getUrlEncoder().withoutPadding().encodeToString(changed);
        assertThat(outcome(send("POST", QUEUE + "/reject", "{'receipts':['" + text + "']}"))).isIn("400/400",
            "409/40912");
      }
    }
    assertThat(counts()).isEqualTo("{available:1,leased:2,delayed:0,dead:0,lost:0,pending_dead_letters:0" + NONE);
  }

  @Test
  void aDelayedRecordWaitsWithoutHoldingUpOthers() throws Exception {
    assertThat(ApiServer.post("/topics/work", "application/vnd.kafka.json.v2+json",
        "{\"records\":[{\"value\":0,\"delay_ms\":600000},{\"value\":1,\"deliver_at\":1700000000000}]}").statusCode())
        .isEqualTo(200);
    assertThat(postDelayed("work", "Record-Delay", "7200000")).isEqualTo("200");
    assertThat(headers(cluster.log.get(1))).containsExactly(Map.entry("ottla-deliver-at", "1700000000000"));
    assertThat(json(ApiServer.get("/topics/work/partitions/0/records?offset=0"))).hasSize(3);

    assertThat(deliveries(receive("max_records=9&lease_ms=43200000"))).containsExactly("1#1");
    cluster.queues.failOver();
    cluster.queues.skip(601_000);
    assertThat(receiveAll()).containsExactly("0#1");
  }

  private static String postDelayed(String topic, String header, String value) throws Exception {
    return outcome(ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/topics/" + topic + "/records"))
        .headers("Content-Type", "text/plain", header, value).POST(HttpRequest.BodyPublishers.ofString("a")).build()));
  }

  @Test
  void aDelayMustEndWithinSevenDaysAndTheRetention() throws Exception {
    assertThat(postDelayed("work", "Record-Delay", "604800001")).isEqualTo("422/422");
    assertThat(postDelayed("work", "Record-Deliver-At", "2200-01-01T00:00:00Z")).isEqualTo("422/422");
    assertThat(postDelayed("orders", "Record-Delay", "1001")).isEqualTo("422/422");
    assertThat(cluster.log).isEmpty();
    assertThat(postDelayed("orders", "Record-Delay", "1000")).isEqualTo("200");
  }

  @Test
  void aWorkerGetsJsonWithWhiteSpaceAsJsonAndAReadKeepsItsBytes() throws Exception {
    String indented = " {\n  \"amount\": 5\n}\n";
    cluster.log.add(new Record(0, FakeCluster.ARRIVAL, "1\n".getBytes(UTF_8), indented.getBytes(UTF_8), List.of()));
    JsonNode record = receive("format=auto").get(0);

    assertThat(record.path("value").path("amount").asInt()).isEqualTo(5);
    assertThat(record.has("value_encoding")).isFalse();
    assertThat(record.path("key").asString()).isEqualTo("1\n");
    assertThat(ApiServer.get("/topics/orders/partitions/0/records/0?format=auto").body())
        .contains("\"value\":\" {\\n  \\\"amount\\\": 5\\n}\\n\",\"value_encoding\":\"text\"");
  }

  @Test
  void aRecordThatTheFormatCannotRepresentDoesNotBlockTheQueue() throws Exception {
    cluster.log.add(new Record(0, FakeCluster.ARRIVAL, null, new byte[] {-1}, List.of()));
    JsonNode record = receive("format=json").get(0);
    assertThat(record.path("value").asString() + " " + record.path("value_encoding").asString())
        .isEqualTo("/w== base64");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      receive?max_records=0    |                                        | 400/400
      receive?lease_ms=999     |                                        | 400/400
      receive?timeout=-1       |                                        | 400/400
      ack                      | {}                                     | 422/422
      ack                      | {'receipts':[]}                        | 422/422
      ack                      | {'receipts':[null]}                    | 400/400
      ack                      | {'receipts':'a'}                       | 400/400
      release                  | {'receipts':['a'],'delay_ms':-1}       | 422/422
      extend                   | {'receipts':['a'],'lease_ms':43200001} | 422/422
      seek                     | {}                                     | 422/422
      seek                     | {'to':'middle'}                        | 422/422
      seek                     | {'positions':[0,0]}                    | 422/422
      redrive                  | {'max_records':0}                      | 422/422
      """)
  void anInvalidRequestLeasesNothing(String path, String body, String expected) throws Exception {
    append(cluster, 1);
    assertThat(outcome(send("POST", QUEUE + "/" + path, Objects.requireNonNullElse(body, "")))).isEqualTo(expected);
    assertThat(receiveAll()).containsExactly("0#1");
  }
}
