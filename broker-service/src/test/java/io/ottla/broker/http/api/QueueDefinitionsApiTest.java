package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Creating, changing and deleting queues and subscriptions. No test connects to a webhook's URL. */
class QueueDefinitionsApiTest {
  private static final String HOOK = "{'topic':'work','url':'http://127.0.0.1:8000/hook'";

  private final FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createTopics() {
    prepare(cluster);
  }

  @Test
  void aPutReplacesAllSettingsExceptTheStart() throws Exception {
    append(cluster, 2);
    assertThat(outcome(send("PUT", "/queues/jobs", "{'topic':'work','start':'latest','lease_ms':1000}")))
        .isEqualTo("201");
    append(cluster, 1);
    HttpResponse<String> again = send("PUT", "/queues/jobs", "{'topic':'work'}");

    assertThat(again.statusCode()).isEqualTo(200);
    assertThat(again.body().replace("\"", "")).isEqualTo("{name:jobs,topic:work,start:latest,lease_ms:30000,"
        + "max_deliveries:1000,retry_delay_ms:1000,retry_ms:[1000,5000,30000,120000,600000],dead_letter_topic:null,"
        + "max_in_flight:2000,ordering:none,filter:null,paused:false,"
        + "counts:{available:1,leased:0,delayed:0,dead:0,lost:0,pending_dead_letters:0,filtered:0,"
        + "cancelled:0,waiting_for_key:0}}");
    assertThat(json(ApiServer.get("/queues")).path("queues")).containsExactly(json(again));
    assertThat(outcome(send("POST", "/queues/jobs/redrive", "{}"))).isEqualTo("409/40903");
  }

  @Test
  void aFilterIsValidatedAndApplied() throws Exception {
    for (var invalid : List.of(send("PUT", "/queues/jobs", "{'topic':'work','filter':'a or'}"),
        send("PUT", "/subscriptions/hook", HOOK + ",'filter':'a or'}"))) {
      assertThat(outcome(invalid)).isEqualTo("400/400");
      assertThat(invalid.body()).contains("at position 4", "\"position\":4");
    }
    for (var ambiguous : List.of(send("PUT", "/queues/jobs", "{'topic':'work','filter':'not(a)'}"),
        send("PUT", "/subscriptions/hook", HOOK + ",'filter':'not(a)'}"))) {
      assertThat(outcome(ambiguous)).isEqualTo("400/400");
      assertThat(ambiguous.body()).contains("not ( a )", "\"position\":3");
    }
    append(cluster, 2);
    assertThat(send("PUT", "/queues/jobs", "{'topic':'work','filter':'( value = 7 )'}").statusCode()).isEqualTo(201);
    assertThat(json(send("POST", "/queues/jobs/receive", ""))).isEmpty();
    assertThat(json(ApiServer.get("/queues/jobs")).at("/counts/filtered").asInt()).isEqualTo(2);
  }

  @Test
  void onlyARestoredOrUnchangedFilterMayHaveAnUnquotedWord() throws Exception {
    for (String path : List.of("/queues/jobs", "/subscriptions/hook")) {
      String body = (path.startsWith("/queues") ? "{'topic':'work'" : HOOK) + ",'filter':'key = 1 or value.ref'";
      HttpResponse<String> rejected = send("PUT", path, body + "}");
      assertThat(outcome(rejected)).isEqualTo("400/400");
      assertThat(rejected.body()).contains("\"position\":11", "double quotes");

      assertThat(outcome(send("PUT", path, body + ",'start':'restore'}"))).isEqualTo("201");
      assertThat(outcome(send("PUT", path, body + ",'max_in_flight':3}"))).isEqualTo("200");
      assertThat(outcome(send("PUT", path, body.replace("ref", "id") + ",'start':'restore'}"))).isEqualTo("400/400");
    }
  }

  @Test
  void aFilterMatchesHeaderNamesInAnyCase() throws Exception {
    for (String name : List.of("x-github-event", "X-GITHUB-EVENT", "other")) {
      cluster.log.add(new Record(cluster.log.size(), FakeCluster.ARRIVAL, null, null,
          List.of(new Header(name, new byte[] {'1'}))));
    }
    json(send("PUT", "/queues/jobs", "{'topic':'work','filter':'header.X-GitHub-Event = 1'}"));
    assertThat(json(send("POST", "/queues/jobs/receive?max_records=3", "")).findValuesAsString("offset"))
        .containsExactly("0", "1");
  }

  @Test
  void aQueueThatIsCreatedAgainStartsOver() throws Exception {
    append(cluster, 1);
    send("PUT", "/queues/jobs", "{'topic':'work'}");
    JsonNode old = json(send("POST", "/queues/jobs/receive", ""));
    assertThat(outcome(send("DELETE", "/queues/jobs", ""))).isEqualTo("204");
    assertThat(outcome(send("DELETE", "/queues/jobs", ""))).isEqualTo("404/40410");
    assertThat(outcome(send("POST", "/queues/jobs/receive", ""))).isEqualTo("404/40410");

    send("PUT", "/queues/jobs", "{'topic':'work'}");
    assertThat(json(send("POST", "/queues/jobs/receive", "")).at("/0/delivery_count").asInt()).isEqualTo(1);
    assertThat(outcome(send("POST", "/queues/jobs/ack", "{" + receipts(old) + "}"))).isEqualTo("400/400");
  }

  @Test
  void queuesSubscriptionsAndGroupsShareTheirNames() throws Exception {
    send("PUT", "/queues/jobs", "{'topic':'work'}");
    send("PUT", "/subscriptions/hook", HOOK + "}");
    json(ApiServer.post("/consumers/readers", "application/vnd.kafka.v2+json", "{}"));

    assertThat(List.of(outcome(send("PUT", "/queues/jobs", "{'topic':'dead'}")),
        outcome(send("PUT", "/queues/hook", "{'topic':'work'}")),
        outcome(send("PUT", "/subscriptions/jobs", HOOK + "}")),
        outcome(ApiServer.post("/consumers/jobs", "application/vnd.kafka.v2+json", "{}")),
        outcome(send("PUT", "/queues/readers", "{'topic':'work'}")))).containsOnly("409/40902");
    assertThat(
        List.of(outcome(send("POST", "/queues/hook/receive", "")), outcome(ApiServer.get("/subscriptions/jobs"))))
        .containsOnly("404/40410");
  }

  @Test
  void aSecretAppearsOnlyInTheResponseThatCreatesIt() throws Exception {
    String secret = json(send("PUT", "/subscriptions/hook", HOOK + "}")).path("secret").asString();
    assertThat(secret).matches("whsec_[A-Za-z0-9+/]{43}=");
    assertThat(List.of(send("PUT", "/subscriptions/hook", HOOK + ",'timeout_ms':2000}"),
        ApiServer.get("/subscriptions/hook"), ApiServer.get("/subscriptions")))
        .allSatisfy(response -> assertThat(response.body()).contains("\"timeout_ms\":2000").doesNotContain("secret"));
    assertThat(webhook().secret()).isEqualTo(secret);

    String next = json(send("POST", "/subscriptions/hook/rotate-secret", "")).path("secret").asString();
    assertThat(List.of(webhook().secret(), webhook().oldSecret())).containsExactly(next, secret)
        .doesNotHaveDuplicates();
    assertThat(cluster.changes.toString()).doesNotContain(secret).doesNotContain(next);
  }

  private Webhook webhook() {
    return Objects.requireNonNull(Objects.requireNonNull(cluster.image().queues().get("hook")).webhook());
  }

  @Test
  void aPausedSubscriptionStaysPausedWhenItsSettingsChange() throws Exception {
    send("PUT", "/subscriptions/hook", HOOK + "}");
    assertThat(outcome(send("POST", "/subscriptions/hook/pause", ""))).isEqualTo("204");
    assertThat(json(send("PUT", "/subscriptions/hook", HOOK + ",'retry_ms':[]}")).path("state").asString())
        .isEqualTo("paused");
    send("POST", "/subscriptions/hook/resume", "");
    assertThat(json(ApiServer.get("/subscriptions/hook")).path("state").asString()).isEqualTo("active");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      queues/q        | {}                                                                   | 422/422
      queues/q        | {'topic':'nope'}                                                     | 404/40401
      queues/a%20b    | {'topic':'work'}                                                     | 422/422
      queues/q        | {'topic':'work','lease_ms':999}                                      | 422/422
      queues/q        | {'topic':'work','lease_ms':'long'}                                   | 400/400
      queues/q        | {'topic':'work','max_deliveries':0}                                  | 422/422
      queues/q        | {'topic':'work','max_in_flight':100001}                              | 422/422
      queues/q        | {'topic':'work','retry_delay_ms':604800001}                          | 422/422
      queues/q        | {'topic':'work','start':'first'}                                     | 422/422
      queues/q        | {'topic':'work','dead_letter_topic':'work'}                          | 422/422
      queues/q        | {'topic':'work','dead_letter_topic':'nope'}                          | 422/422
      subscriptions/s | {'topic':'work'}                                                     | 422/422
      subscriptions/s | {'topic':'work','url':'http://127.0.0.1:8001/'}                      | 422/42212
      subscriptions/s | {'topic':'work','url':'ftp://127.0.0.1:8000/'}                       | 422/42212
      subscriptions/s | {'topic':'work','url':'http://u@127.0.0.1:8000/'}                    | 422/42212
      subscriptions/s | {'topic':'work','url':'http://127.0.0.1:8000/','secret':'whsec_YQ=='} | 422/422
      subscriptions/s | {'topic':'work','url':'http://127.0.0.1:8000/','retry_ms':[99]}      | 422/422
      subscriptions/s | {'topic':'work','url':'http://127.0.0.1:8000/','retry_ms':[null]}    | 422/422
      """)
  void anInvalidDefinitionIsNotStored(String path, String body, String expected) throws Exception {
    assertThat(outcome(send("PUT", "/" + path, body))).isEqualTo(expected);
    assertThat(cluster.changes).isEmpty();
  }

  @Test
  void aForeignPageCannotTakeALease() throws Exception {
    append(cluster, 1);
    send("PUT", "/queues/jobs", "{'topic':'work'}");
    assertThat(outcome(ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/queues/jobs/receive"))
        .header("Origin", "https://other.example").POST(HttpRequest.BodyPublishers.noBody()).build())))
        .isEqualTo("403/40301");
    assertThat(json(ApiServer.get("/queues/jobs")).at("/counts/leased").asInt()).isZero();
  }

  /** Each example runs on a queue or subscription that has a dead-letter topic, and a receipt stands for RECEIPT. */
  @Test
  void everyExampleWorks() throws Exception {
    List<ApiDocument.Operation> operations =
        ApiServer.document().operations().stream().filter(QueueDefinitionsApiTest::isAboutQueues).toList();
    for (ApiDocument.Operation operation : operations) {
      // A seek needs every leader, and one partition of the examples' topic has none.
      String topic = operation.path().endsWith("/seek") ? "work" : "orders";
      send("DELETE", "/queues/jobs", "");
      send("DELETE", "/subscriptions/billing-hook", "");
      send("PUT", "/queues/jobs", "{'topic':'" + topic + "','dead_letter_topic':'dead'}");
      send("PUT", "/subscriptions/billing-hook", HOOK.replace("work", topic) + ",'dead_letter_topic':'dead'}");
      append(cluster, 2);
      String receipt = json(send("POST", "/queues/jobs/receive", "")).at("/0/receipt").asString();
      if (operation.node().path("operationId").asString().startsWith("restore")) {
        String queue = operation.example().replace("/checkpoint", "");
        send("DELETE", queue, "");
        send("PUT", queue, (queue.startsWith("/queues") ? "{'topic':'orders'" : HOOK.replace("work", "orders"))
            + ",'start':'restore'}");
      }
      String path = operation.example();
      if (operation.path().contains("{offset}")) { // the record must not be leased or settled
        send("POST", path.replaceAll("/records/.*", "/pause"), "");
        send("GET", path.replaceAll("/records/.*", ""), ""); // the coordinator responds once it has applied the pause
        append(cluster, 1);
        path = path.replace("/0/0/", "/0/" + (cluster.log.size() - 1) + "/");
      }
      String body = operation.bodies().isEmpty() ? "" : operation.bodies().getFirst().getValue();
      HttpResponse<String> response = send(operation.method(), path, body.replace("RECEIPT", receipt));
      assertThat(response.statusCode()).as(operation + " " + response.body()).isBetween(200, 299);
    }
    assertThat(operations).hasSize(34);
  }

  static boolean isAboutQueues(ApiDocument.Operation operation) {
    return operation.path().startsWith("/queues") || operation.path().startsWith("/subscriptions");
  }
}
