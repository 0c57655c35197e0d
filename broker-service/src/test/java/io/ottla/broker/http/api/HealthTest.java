package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.lifecycle.BrokerState;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.availability.ReadinessState;

/** What probes and operators are told, on the management server and on the client port. */
class HealthTest {
  private static final ApiServer.FakeHealth HEALTH = ApiServer.HEALTH;

  @BeforeEach
  @AfterEach
  void well() {
    ApiServer.freshCluster();
    HEALTH.state = BrokerState.RUNNING;
    HEALTH.logDirOnline = true;
    HEALTH.heartbeatAgeMs = 10;
    HEALTH.fullLogDirs = List.of();
  }

  private static HttpResponse<String> management(String path) throws Exception {
    return ApiServer.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ApiServer.managementPort() + path)).build());
  }

  @ParameterizedTest
  @CsvSource({"RUNNING, 200, UP", "RECOVERING, 503, REGISTERING", "REGISTERING, 503, REGISTERING",
      "FENCED, 503, FENCED", "STOPPING, 503, DRAINING", "FAILED, 503, DOWN"})
  void readinessFollowsTheStateOfThisBroker(BrokerState state, int status, String judged) throws Exception {
    HEALTH.state = state;
    for (HttpResponse<String> response : List.of(management("/actuator/health/readiness"),
        ApiServer.get("/readyz"), ApiServer.get("/ready"), ApiServer.get("/status/ready"))) {
      assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
      assertThat(response.body()).startsWith("{\"status\":\"" + judged + "\"");
    }
  }

  /** Spring itself turns readiness off while it stops; a load balancer should still read the reason. */
  @Test
  void aBrokerThatLeavesSaysThatItDrains() throws Exception {
    HEALTH.state = BrokerState.STOPPING;
    ApiServer.acceptTraffic(ReadinessState.REFUSING_TRAFFIC);
    try {
      assertThat(ApiServer.get("/readyz").body()).startsWith("{\"status\":\"DRAINING\"");
    } finally {
      ApiServer.acceptTraffic(ReadinessState.ACCEPTING_TRAFFIC);
    }
  }

  @Test
  void aFullLogDirectoryIsNamedAndLeavesTheBrokerReady() throws Exception {
    HEALTH.fullLogDirs = List.of("/data");

    assertThat(management("/actuator/health/logDirs").body()).contains("DEGRADED", "\"/data\":\"full\"");
    HttpResponse<String> readiness = management("/actuator/health/readiness");
    assertThat(readiness.statusCode()).isEqualTo(200);
    assertThat(readiness.body()).contains("\"fullLogDirs\":[\"/data\"]");
  }

  @Test
  void livenessDependsOnNothingButTheProcess() throws Exception {
    HEALTH.state = BrokerState.FENCED;
    HEALTH.logDirOnline = false;
    assertThat(management("/actuator/health/liveness").statusCode()).isEqualTo(200);
    assertThat(ApiServer.get("/livez").statusCode()).isEqualTo(200);
    assertThat(ApiServer.get("/healthy/").statusCode()).isEqualTo(200);
    HEALTH.heartbeatAgeMs = 60_001;
    assertThat(management("/actuator/health/liveness").statusCode()).isEqualTo(503);
    assertThat(ApiServer.get("/livez").statusCode()).isEqualTo(503);
    assertThat(ApiServer.get("/_health").statusCode()).isEqualTo(503);
  }

  @Test
  void aFailedLogDirectoryTakesTheBrokerOutOfService() throws Exception {
    HEALTH.logDirOnline = false;
    assertThat(management("/actuator/health/readiness").statusCode()).isEqualTo(503);
    assertThat(management("/actuator/health").body()).contains("\"logDirs\":{\"status\":\"DOWN\"");
  }

  @Test
  void detailsAreShown() throws Exception {
    HttpResponse<String> response = management("/actuator/health");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).contains("\"registration\":{\"status\":\"UP\"").contains("\"brokerEpoch\":7")
        .contains("\"replicas\":{\"status\":\"UP\"").contains("\"leaders\":1").doesNotContain("diskSpace");
  }

  @ParameterizedTest
  @CsvSource({"page.example, Mozilla/5.0 Gecko/2010, 403", "localhost, Mozilla/5.0 Gecko/2010, 200",
      "broker.example, Prometheus/3.5.0, 200"})
  void aBrowserNeedsAnAllowedHostNameOnTheManagementPort(String host, String agent, int status) throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ApiServer.managementPort())) {
      socket.getOutputStream().write("GET /actuator/info HTTP/1.1\r\nHost: %s\r\nUser-Agent: %s\r\n\r\n"
          .formatted(host, agent).getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().readNBytes(12)).asString(StandardCharsets.US_ASCII)
          .isEqualTo("HTTP/1.1 " + status);
    }
  }

  @Test
  void anInvalidQueryIsRejected() throws Exception {
    assertThat(management("/actuator/health?x=%FF").statusCode()).isEqualTo(400);
  }

  @Test
  void onlyHealthMetricsAndInfoAreShown() throws Exception {
    for (String path : new String[] {"env", "heapdump", "beans", "loggers", "configprops", "shutdown", "threaddump",
        "mappings", "metrics"}) {
      assertThat(management("/actuator/" + path).statusCode()).as(path).isEqualTo(404);
    }
    assertThat(management("/actuator/info").statusCode()).isEqualTo(200);
    assertThat(management("/topics").statusCode()).isEqualTo(404);
    assertThat(ApiServer.get("/actuator/health").statusCode()).isEqualTo(404);
  }

  @Test
  void metricsNameRequestsByTheirTemplatesAndShowTheBroker() throws Exception {
    ApiServer.get("/topics/orders/");
    ApiServer.get("/topics/orders/partitions/0/records");
    String metrics = management("/actuator/prometheus").body();
    assertThat(metrics).contains("uri=\"/topics/{topic}\"")
        .contains("uri=\"/topics/{topic}/partitions/{partition}/records\"")
        .contains("ottla_replicas{state=\"leader\"} 1.0").contains("ottla_replicas{state=\"follower\"} 2.0")
        .contains("ottla_producers 0.0").contains("ottla_produce_duplicates_total 0.0")
        .contains("ottla_idempotency_keys 0.0").contains("ottla_idempotency_oldest_key_age_seconds 0.0")
        .contains("ottla_metadata_lag_entries 2.0").contains("ottla_log_dir_online 1.0")
        .contains("ottla_broker_state{state=\"running\"} 1.0").contains("jvm_memory_used_bytes")
        .doesNotContain("uri=\"/topics/orders").doesNotContain("NaN");
  }

  @Test
  void metricsShowPartitionsLedHereAndWhatClientsWereToldThatWentWrong() throws Exception {
    double before = metric("ottla_errors_total{code=\"40401\"}");
    ApiServer.get("/topics/nowhere/partitions/0/records");
    assertThat(metric("ottla_errors_total{code=\"40401\"}")).isEqualTo(before + 1);
    assertThat(metric("ottla_replicas{state=\"under_replicated\"}")).isEqualTo(1);
    assertThat(management("/actuator/prometheus").body()).contains("logback_events_total{level=\"error\"}")
        .contains("ottla_errors_total{code=\"50003\"}").contains("ottla_log_dir_bytes{dir=");
  }

  private static double metric(String series) throws Exception {
    return management("/actuator/prometheus").body().lines().filter(line -> line.startsWith(series))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length()))).findFirst().orElseThrow();
  }
}
