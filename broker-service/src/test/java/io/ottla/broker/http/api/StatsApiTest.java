package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.replica.TrafficReport;
import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The traffic statistics, with authentication and ACLs. Broker 1 serves the requests. */
@Tag("console")
class StatsApiTest {
  private static final String STATS = "/ottla/v1/stats";
  private static ClosedServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    server.reset();
    server.cluster
        .change(List.of(ClosedServer.allow("bob", AclOperation.DESCRIBE, ResourceType.CLUSTER, Acl.CLUSTER_NAME)));
  }

  private static void reports(int broker, long records) {
    TrafficReport.Step step = new TrafficReport.Step(records, 100, 200, Map.of(24, 10L));
    server.cluster.nodes.traffic.put(broker,
        CompletableFuture.completedFuture(new TrafficReport(Collections.nCopies(360, step), step)));
  }

  private static JsonNode stats(String query) throws Exception {
    HttpResponse<String> response = server.get("bob", STATS + query);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JsonDefaults.mapper().build().readTree(response.body());
  }

  @Test
  void theBrokersThatRespondAreSummedAndTheOthersAreMissing() throws Exception {
    reports(2, 10);
    reports(3, 40);
    server.cluster.nodes.traffic.put(4, new CompletableFuture<>());

    JsonNode stats = stats("");

    assertThat(stats.propertyNames()).containsExactly("step_ms", "end", "series", "current", "missing");
    assertThat(stats.path("end").asLong() % stats.path("step_ms").asLong()).isZero();
    assertThat(stats.path("series").propertyNames()).containsExactlyInAnyOrder("records_in", "bytes_in",
        "bytes_out", "produce_p50_ms", "produce_p99_ms");
    assertThat(stats.path("series")).allMatch(series -> series.size() == 360);
    assertThat(stats.at("/series/records_in/359").asDouble()).isEqualTo(5);
    assertThat(stats.at("/series/produce_p50_ms/359").asDouble()).isBetween(1.0, 1.3);
    assertThat(stats.path("current")).hasToString("{\"records_in\":10.0,\"bytes_in\":40.0,\"bytes_out\":80.0}");
    assertThat(stats.path("missing")).hasToString("[4]");
  }

  @Test
  void oneBrokerIsReportedAloneAndAsUnknownIfItIsDown() throws Exception {
    reports(2, 10);
    assertThat(stats("?broker=2").at("/series/records_in/0").asDouble()).isEqualTo(1);
    assertThat(stats("?broker=1&topic=b1").path("missing")).isEmpty();
    JsonNode down = stats("?broker=3");
    assertThat(down.at("/series/records_in")).hasSize(360).allMatch(JsonNode::isNull);
    assertThat(down.at("/current/records_in").isNull()).isTrue();
    assertThat(down.path("missing")).hasToString("[3]");
  }

  @ParameterizedTest
  @CsvSource({"'', '', 401", "alice, '', 403", "alice, ?topic=a-1, 403", "bob, ?topic=a-1, 403",
      "bob, ?topic=none, 403", "admin, ?topic=none, 404",
      "admin, ?broker=9, 404", "admin, ?broker=x, 400"})
  void theCallerMustDescribeTheClusterAndTheTopic(String user, String query, int status) throws Exception {
    assertThat(server.get(user, STATS + query).statusCode()).isEqualTo(status);
  }

  @Test
  void aBrokerWithoutTheConsoleHasNoStatistics() throws Exception {
    try (ClosedServer disabled = new ClosedServer(Map.of("console.enabled", "false"))) {
      assertThat(disabled.get("admin", STATS).statusCode()).isEqualTo(404);
    }
  }
}
