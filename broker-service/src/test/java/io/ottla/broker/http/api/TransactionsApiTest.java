package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests listing, describing and aborting transactions. */
class TransactionsApiTest {
  private FakeCluster cluster = ApiServer.freshCluster();

  private static Producer init(FakeCluster cluster, String id) {
    return cluster.transactions.call(new TransactionCall.Init(id, "", 60_000, null));
  }

  /** Starts a transaction on orders-1 and the group billing. */
  static Producer begin(FakeCluster cluster, String id) {
    Producer producer = init(cluster, id);
    UUID orders = cluster.image().topic("orders").orElseThrow().id();
    cluster.transactions.call(new TransactionCall.Join(id, producer,
        Participants.of(List.of(new TopicIdPartition(orders, 1)), List.of("billing")), true));
    return producer;
  }

  private static List<String> ids(String query) throws Exception {
    return json(ApiServer.get("/transactions" + query)).findValuesAsString("transactional_id");
  }

  private static HttpResponse<String> abort(String segment) throws Exception {
    return ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/transactions/" + segment + "/abort"))
        .POST(HttpRequest.BodyPublishers.noBody()).build());
  }

  private static String state(String segment) throws Exception {
    return json(ApiServer.get("/transactions/" + segment)).path("state").asString();
  }

  @Test
  void theListStartsWithTheOldestTransactionAndHasIdleIdsOnlyOnRequest() throws Exception {
    init(cluster, "a");
    begin(cluster, "c");
    cluster.transactions.skip(1);
    begin(cluster, "b");
    assertThat(ids("")).containsExactly("c", "b");
    assertThat(ids("?all=true")).containsExactly("c", "b", "a");
    assertThat(ids("?limit=1")).containsExactly("c");
    assertThat(json(ApiServer.get("/transactions?all=true&limit=1")).path("total").asInt()).isEqualTo(3);
    assertThat(outcome(ApiServer.get("/transactions?limit=0"))).isEqualTo("400/400");
  }

  @Test
  void aDescriptionHasTheStartAndTheParticipantsOfTheOpenTransaction() throws Exception {
    Producer producer = begin(cluster, "a");
    assertThat(ApiServer.get("/transactions/a").body().replaceAll("\"age_ms\":[1-9]\\d*,", "")).isEqualTo("""
        {"transactional_id":"a","state":"Ongoing","producer_id":0,"producer_epoch":0,"timeout_ms":60000,\
        "start_timestamp":1700000000000,"partitions":[{"topic":"orders","partition":1}],"groups":["billing"]}""");
    cluster.transactions.call(new TransactionCall.End("a", producer, true, false));
    cluster.transactions.complete();
    assertThat(ApiServer.get("/transactions/a").body()).contains("CompleteCommit")
        .endsWith("\"start_timestamp\":null,\"age_ms\":null,\"partitions\":[],\"groups\":[]}");
  }

  @Test
  void anAbortEndsTheTransactionAndFailsItsCommit() throws Exception {
    Producer producer = begin(cluster, "a");
    assertThat(abort("a").body()).isEqualTo("{\"aborted\":true}");
    assertThat(state("a")).isEqualTo("PrepareAbort");
    assertThat(abort("a").body()).isEqualTo("{\"aborted\":false}");
    assertThatThrownBy(() -> cluster.transactions.call(new TransactionCall.End("a", producer, true, false)))
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PRODUCER_FENCED));
  }

  @Test
  void aDecidedCommitIsNotAborted() throws Exception {
    cluster.transactions.call(new TransactionCall.End("a", begin(cluster, "a"), true, false));
    assertThat(abort("a").body()).isEqualTo("{\"aborted\":false}");
    assertThat(state("a")).isEqualTo("PrepareCommit");
  }

  @Test
  void anUnknownIdIsNotFound() throws Exception {
    assertThat(outcome(ApiServer.get("/transactions/a"))).isEqualTo("404/40414");
    assertThat(outcome(abort("a"))).isEqualTo("404/40414");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/abort", "a\\b", "a;b=c?d#e", "100% é+", "a.json", "..", ".", "../../topics"})
  void anIdMayContainAnyCharacter(String id) throws Exception {
    begin(cluster, id);
    String segment = URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20").replace(".", "%2E");
    assertThat(json(ApiServer.get("/transactions/" + segment)).path("transactional_id").asString()).isEqualTo(id);
    assertThat(json(abort(segment)).path("aborted").asBoolean()).isTrue();
  }

  @Test
  void aForeignWebPageCannotAbort() throws Exception {
    begin(cluster, "a");
    assertThat(outcome(ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/transactions/a/abort"))
        .header("Origin", "https://other.example").POST(HttpRequest.BodyPublishers.noBody()).build())))
        .isEqualTo("403/40301");
    assertThat(state("a")).isEqualTo("Ongoing");
  }
}
