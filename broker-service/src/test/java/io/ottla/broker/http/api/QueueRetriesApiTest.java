package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.append;
import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.prepare;
import static io.ottla.broker.http.api.QueueFixtures.receipts;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The retry schedules of queues, and the options of a release. */
class QueueRetriesApiTest {
  private static final String QUEUE = "/queues/jobs";

  private final FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createTopics() {
    prepare(cluster);
  }

  private static HttpResponse<String> put(String settings) throws Exception {
    return send("PUT", QUEUE, "{'topic':'work','dead_letter_topic':'dead'," + settings + "}");
  }

  private static JsonNode receive() throws Exception {
    return json(send("POST", QUEUE + "/receive", ""));
  }

  private static HttpResponse<String> release(JsonNode records, String more) throws Exception {
    return send("POST", QUEUE + "/release", "{" + receipts(records) + more + "}");
  }

  private static String warnings(HttpResponse<String> response) {
    return String.join("\n", response.headers().allValues("Warning"));
  }

  @Test
  void eachFailedDeliveryHasItsOwnWaitAndTheLastWaitRepeats() throws Exception {
    put("'retry_ms':[600000,3600000]");
    append(cluster, 1);
    JsonNode held = receive();
    for (long waitMs : List.of(600_000L, 3_600_000L, 3_600_000L)) {
      json(release(held, ""));
      cluster.queues.skip(waitMs - 300_000);
      assertThat(receive()).isEmpty();
      cluster.queues.skip(300_000);
      held = receive();
    }
    assertThat(held.at("/0/delivery_count").asInt()).isEqualTo(4);
  }

  /** The queue has the waits 1 and 2 before the request. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'lease_ms':1000                        | 0 5               | ``
      'retry_ms':[]                          | 0 5               | ``
      'retry_ms':[1]                         | 1 5               | ``
      'retry_ms':[0,2,3,4,5,6]               | 0 7 [0,2,3,4,5,6] | ``
      'retry_ms':[3,4],'max_deliveries':2    | 3 2 [3,4]         | at least 3
      'retry_delay_ms':7                     | 7 5               | ``
      'retry_delay_ms':1,'max_deliveries':9  | 1 9               | ``
      'retry_delay_ms':1,'retry_ms':[1,2]    | 1 5 [1,2]         | ``
      """)
  void aClientMaySendEitherFieldOrADescription(String settings, String stored, String warning) throws Exception {
    put("'retry_ms':[1,2]");
    HttpResponse<String> response = put(settings);
    JsonNode queue = json(ApiServer.get(QUEUE));
    assertThat(queue.path("retry_delay_ms") + " " + queue.path("max_deliveries") + " " + queue.path("retry_ms"))
        .isEqualToIgnoringWhitespace(stored);
    assertThat(warnings(response)).contains(warning).matches(text -> text.isEmpty() == warning.isEmpty());

    json(put(settings));
    JsonNode repeated = json(ApiServer.get(QUEUE));
    for (String field : List.of("retry_delay_ms", "max_deliveries", "retry_ms")) {
      assertThat(repeated.path(field)).as(field).isEqualTo(queue.path(field));
    }
  }

  @Test
  void anInvalidScheduleIsNotStored() throws Exception {
    for (String settings : List.of("'retry_ms':[-1]", "'retry_ms':[null]", "'retry_ms':[604800001]",
        "'retry_ms':[1" + ",1".repeat(20) + "]", "'retry_delay_ms':7,'retry_ms':[1,2]",
        "'retry_delay_ms':0,'retry_ms':[1,2]")) {
      assertThat(outcome(put(settings))).as(settings).isEqualTo("422/422");
    }
    assertThat(cluster.changes).isEmpty();
  }

  @Test
  void theReasonOfTheLastReleaseIsInTheDeadLetter() throws Exception {
    put("'max_deliveries':1");
    append(cluster, 1);
    JsonNode held = receive();
    assertThat(outcome(release(held, ",'reason':'" + "a".repeat(1025) + "'"))).isEqualTo("422/422");
    json(release(held, ",'reason':'Exit code 3.'"));
    await().until(() -> cluster.deadLetters.size() == 1);
    assertThat(cluster.deadLetters.getFirst().headers()).filteredOn(one -> one.key().equals("__dlq.errors.message"))
        .map(one -> new String(one.value(), UTF_8)).containsExactly("Exit code 3.");
  }

  @Test
  void aReturnedRecordKeepsItsLastDelivery() throws Exception {
    put("'max_deliveries':1,'retry_delay_ms':600000");
    append(cluster, 1);
    JsonNode first = receive();
    json(release(first, ",'count_delivery':false"));
    assertThat(outcome(release(first, ",'count_delivery':false"))).isEqualTo("409/40912");
    JsonNode second = receive();
    assertThat(second.at("/0/delivery_count").asInt()).isEqualTo(1);

    String later = ",'count_delivery':false,'delay_ms':600000";
    json(release(second, later));
    cluster.queues.failOver();
    assertThat(receive()).isEmpty();
    cluster.queues.skip(600_000);
    assertThat(receive().at("/0/delivery_count").asInt()).isEqualTo(1);
  }

  @Test
  void eachNewUrlAndEachResumeIsStored() throws Exception {
    String hook = "{'topic':'work','url':'http://127.0.0.1:8000/";
    send("PUT", "/subscriptions/hook", hook + "a'}");
    assertThat(restarts()).isNull();

    send("PUT", "/subscriptions/hook", hook + "c'}");
    for (String action : List.of("pause", "resume", "resume", "rotate-secret")) {
      send("POST", "/subscriptions/hook/" + action, "");
    }
    send("PUT", "/subscriptions/hook", hook + "c','timeout_ms':2000}");
    assertThat(restarts()).isEqualTo(2);
  }

  private @Nullable Long restarts() {
    return requireNonNull(requireNonNull(cluster.image().queues().get("hook")).webhook()).restarts();
  }

  @Test
  void aQueueWithOnlyATopicOutlastsAnOutageOfItsWorkers() throws Exception {
    json(send("PUT", QUEUE, "{'topic':'work'}"));
    append(cluster, 1);
    for (int delivery = 1; delivery <= 7; delivery++) {
      JsonNode held = receive();
      assertThat(held.at("/0/delivery_count").asInt()).isEqualTo(delivery);
      json(release(held, ""));
      if (delivery >= 4) { // real time also passes, so only the long waits are certain to be observed
        assertThat(receive()).isEmpty();
      }
      cluster.queues.skip(600_000);
    }
    assertThat(json(ApiServer.get(QUEUE)).at("/counts/dead").asInt()).isZero();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'dead_letter_topic':null              | 1000 1000 [1000,5000,30000,120000,600000]
      'max_deliveries':2                    | 1000 2 [1000,5000,30000,120000,600000]
      'retry_ms':[]                         | 0 1000
      'retry_delay_ms':86400000             | 86400000 1000
      'retry_delay_ms':0,'max_deliveries':5 | 0 5
      """)
  void eachDefaultOfAQueueWithoutADeadLetterTopicCanBeOverridden(String settings, String stored) throws Exception {
    HttpResponse<String> response = send("PUT", QUEUE, "{'topic':'work'," + settings + "}");
    JsonNode queue = json(response);
    assertThat(queue.path("retry_delay_ms") + " " + queue.path("max_deliveries") + " " + queue.path("retry_ms"))
        .isEqualToIgnoringWhitespace(stored);
    assertThat(warnings(response)).isEmpty();
  }
}
