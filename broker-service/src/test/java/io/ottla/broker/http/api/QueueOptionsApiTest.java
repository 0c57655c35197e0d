package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.OptionCheckApiTest.warnings;
import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.common.memory.MemoryUse;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;
import tools.jackson.databind.JsonNode;

/** A worker may send its options in the query or in the body. */
class QueueOptionsApiTest {
  private static final String QUEUE = "/queues/jobs";

  private final FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createQueue() throws Exception {
    prepare(cluster);
    json(send("PUT", QUEUE, "{'topic':'work','dead_letter_topic':'dead'}"));
    append(cluster, 5);
  }

  private static JsonNode receive(int records) throws Exception {
    return json(send("POST", QUEUE + "/receive?max_records=" + records, ""));
  }

  private static long expiry(JsonNode response) {
    return response.findValue("lease_expires_at").asLong();
  }

  @Test
  void receiveTakesItsParametersFromTheBodyWhateverItsType() throws Exception {
    long usual = expiry(receive(1));
    HttpResponse<String> response = ApiServer.post(QUEUE + "/receive?max_records=3",
        "application/x-www-form-urlencoded",
        "{\"max_records\":3,\"lease_ms\":600000,\"format\":\"text\",\"timeout\":null}");
    assertThat(json(response).findValues("value")).map(JsonNode::toString).containsExactly("\"1\"", "\"2\"", "\"3\"");
    assertThat(expiry(json(response))).isGreaterThanOrEqualTo(usual + 570_000);
    assertThat(warnings(response)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      ?max_records=2 | {'max_records':3}              | 2 | 'max_records' has no effect. The query has another value
      ``             | {'max_records':2,'leaseMs':1}  | 2 | 'leaseMs' has no effect. Did you mean 'lease_ms'?
      ``             | {'max_records':2,'lease_ms':5} | 2 | 'lease_ms' has no effect. It must be a whole number of at least 1000.
      ``             | {'max_records':[2]}            | 1 | 'max_records' has no effect. It must be a whole number
      ``             | {'format':'avro'}              | 1 | 'format' has no effect. It must be one of auto,
      ``             | max_records=2                  | 1 | The request body has no effect
      ``             | [2]                            | 1 | The request body has no effect
      ``             | {'max_records':2PADDING}       | 1 | The request body has no effect
      """)
  void receiveReportsWhatItCannotApply(String query, String body, int records, String warning) throws Exception {
    HttpResponse<String> response = send("POST", QUEUE + "/receive" + query, body.replace("PADDING", " ".repeat(2000)));
    assertThat(json(response)).hasSize(records);
    assertThat(warnings(response)).singleElement().asString().contains(warning);
  }

  @Test
  void aWaitingWorkerHoldsNoMemoryOfProducers() {
    MockHttpServletRequest request = new MockHttpServletRequest("POST", QUEUE + "/receive/");
    request.setContent(new byte[20]);
    assertThat(AdmissionFilter.use(request)).isEqualTo(MemoryUse.READ);
  }

  @Test
  void extendTakesTheLeaseFromTheQueryUnlessTheBodyHasOne() throws Exception {
    JsonNode received = receive(1);
    HttpResponse<String> extended = send("POST", QUEUE + "/extend?lease_ms=600000", "{" + receipts(received) + "}");
    assertThat(expiry(json(extended))).isGreaterThanOrEqualTo(expiry(received) + 570_000);
    assertThat(warnings(extended)).isEmpty();

    HttpResponse<String> both =
        send("POST", QUEUE + "/extend?lease_ms=1000", "{" + receipts(received) + ",'lease_ms':6000000}");
    assertThat(expiry(json(both))).isGreaterThanOrEqualTo(expiry(received) + 5_970_000);
    assertThat(warnings(both)).containsExactly(
        "The query parameter 'lease_ms' has no effect. The body has another value, which takes precedence.");
  }

  @ParameterizedTest
  @CsvSource({"600000, 1, 0", "999999999999, 1, 0", "soon, 0, 1", "-1, 0, 1"})
  void releaseTakesAValidDelayFromTheQuery(String delay, int delayed, int warnings) throws Exception {
    HttpResponse<String> released =
        send("POST", QUEUE + "/release?delay_ms=" + delay, "{" + receipts(receive(1)) + "}");
    assertThat(released.statusCode()).isEqualTo(200);
    assertThat(warnings(released)).filteredOn(text -> text.contains("no effect")).hasSize(warnings);
    assertThat(json(ApiServer.get(QUEUE)).at("/counts/delayed").asInt()).isEqualTo(delayed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"redrive?max_records=1", "rotate-secret?keep_old_ms=0"})
  void aSubscriptionTakesItsOptionsFromTheQuery(String action) throws Exception {
    json(send("PUT", "/subscriptions/hook",
        "{'topic':'work','url':'http://127.0.0.1:8000/hook','dead_letter_topic':'dead'}"));
    HttpResponse<String> response = send("POST", "/subscriptions/hook/" + action, "");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(warnings(response)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"one | ``", "1 | {'max_records':3}"})
  void redriveRejectsALimitThatItWouldNotApply(String limit, String body) throws Exception {
    HttpResponse<String> response = send("POST", QUEUE + "/redrive?max_records=" + limit, body);
    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("'max_records' would have no effect");
  }

  /** A retried purge would otherwise discard the jobs that have arrived since its first attempt. */
  @Test
  void onlyTheRequestsOfWorkersRunWithAnIdempotencyKeyThatTheyIgnore() throws Exception {
    List<ApiDocument.Operation> changes = ApiServer.document().operations().stream()
        .filter(one -> QueueDefinitionsApiTest.isAboutQueues(one) && !one.method().equals("get")
            && !one.path().matches(".*/(receive|ack|release|reject|extend)"))
        .toList();
    assertThat(changes).extracting(ApiDocument.Operation::path).contains("/queues/{queue}/seek",
        "/queues/{queue}/redrive", "/subscriptions/{subscription}/seek", "/subscriptions/{subscription}/rotate-secret");
    for (ApiDocument.Operation change : changes) {
      String body = change.path().endsWith("/seek") ? "{\"to\":\"latest\"}"
          : change.bodies().isEmpty() ? "" : change.bodies().getFirst().getValue();
      HttpResponse<String> response = ApiServer.send(HttpRequest.newBuilder(ApiServer.uri(change.example()))
          .headers("Content-Type", QueueFixtures.JSON, "Idempotency-Key", "purge-1")
          .method(change.method().toUpperCase(Locale.ROOT), HttpRequest.BodyPublishers.ofString(body)).build());
      assertThat(response.statusCode()).as("%s", change).isEqualTo(400);
      assertThat(response.body()).contains("'Idempotency-Key'");
    }
    assertThat(receive(9)).hasSize(5);
  }

  @Test
  void redriveTakesItsLimitFromTheQuery() throws Exception {
    json(send("POST", QUEUE + "/reject?reason=bad", "{" + receipts(receive(3)) + "}"));
    await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(60))
        .until(() -> cluster.deadLetters.size() == 3);
    assertThat(json(send("POST", QUEUE + "/redrive?max_records=1", "")).path("redriven").asInt()).isEqualTo(1);
  }
}
