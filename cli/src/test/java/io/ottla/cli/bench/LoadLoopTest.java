package io.ottla.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.terminal.CommandFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every answer counts once, and one failure ends the run. */
class LoadLoopTest {
  private static final String ACKNOWLEDGED = "{\"partition\":0,\"offset\":1,\"error_code\":null,\"error\":null}";
  private static final String REFUSED = "{\"partition\":null,\"offset\":null,\"error_code\":50003,\"error\":\"no\"}";

  private final AtomicInteger requests = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile String answer = "";
  private volatile int secondStatus = 200;
  private volatile boolean retryAfter;
  private HttpServer server;

  LoadLoopTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  }

  @BeforeEach
  void startServer() {
    server.setExecutor(threads);
    server.createContext("/", exchange -> {
      exchange.getRequestBody().readAllBytes();
      int status = requests.incrementAndGet() == 2 ? secondStatus : 200;
      if (retryAfter) {
        exchange.getResponseHeaders().set("Retry-After", "1");
      }
      byte[] body = answer.getBytes(StandardCharsets.US_ASCII);
      if (status == 503) { // as Tomcat does
        exchange.getResponseHeaders().set("Connection", "close");
      }
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
      exchange.close();
    });
    server.start();
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
    threads.shutdownNow();
  }

  @Test
  void everyAnsweredRequestIsCountedOnce() {
    answer = "{\"offsets\":[" + ACKNOWLEDGED + "," + ACKNOWLEDGED + "]}";

    Measured measured = LoadLoop.run(List.of(script(2, 7), script(2, 7), script(2, 7)), Schedule.untilDone());

    assertThat(measured.requests()).isEqualTo(21).isEqualTo(requests.get());
    assertThat(measured.records()).isEqualTo(42);
    assertThat(measured.latencies().getTotalCount()).isEqualTo(21);
  }

  @Test
  void atAFixedRateAsManyRequestsBeginAsHaveTheirTimeInTheRun() {
    answer = "{\"offsets\":[" + ACKNOWLEDGED + "]}";

    Measured measured = LoadLoop.run(List.of(script(1, 1000), script(1, 1000)), Schedule.lasting(200_000_000, 100));

    assertThat(measured.latencies().getTotalCount()).isEqualTo(20);
    assertThat(measured.requests()).isEqualTo(requests.get()).isLessThanOrEqualTo(20);
  }

  @Test
  void aRecordThatIsNotAcknowledgedEndsTheRun() {
    answer = "{\"offsets\":[" + ACKNOWLEDGED + "," + REFUSED + "]}";

    assertThatThrownBy(() -> LoadLoop.run(List.of(script(2, 5)), Schedule.untilDone()))
        .isInstanceOf(CommandFailure.class).hasMessageContaining("50003");
    assertThat(requests).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void underOverloadARefusalIsCountedApart(int status) {
    answer = "{\"offsets\":[" + ACKNOWLEDGED + "]}";
    secondStatus = status;
    retryAfter = true;

    Measured measured = LoadLoop.run(List.of(new ProduceScript(script(1, 5), 0, true)), Schedule.untilDone());

    assertThat(measured.refused()).isEqualTo(1);
    assertThat(measured.records()).isEqualTo(4).isEqualTo(measured.requests())
        .isEqualTo(measured.latencies().getTotalCount());
  }

  @Test
  void underOverloadARequestWithRecordsThatFoundNoRoomCountsAsRefused() {
    answer = "{\"offsets\":[" + ACKNOWLEDGED + "," + REFUSED.replace("50003", "50302") + "]}";

    Measured measured = LoadLoop.run(List.of(new ProduceScript(script(2, 3), 0, true)), Schedule.untilDone());

    assertThat(List.of(measured.refused(), measured.records())).containsExactly(3L, 0L);
  }

  @ParameterizedTest
  @CsvSource({"false, 503, true", "true, 503, false", "true, 500, true"})
  void anyOtherRefusalEndsTheRun(boolean overload, int status, boolean saysWhen) {
    answer = "{\"offsets\":[" + ACKNOWLEDGED + "]}";
    secondStatus = status;
    retryAfter = saysWhen;

    assertThatThrownBy(() -> LoadLoop.run(List.of(new ProduceScript(script(1, 5), 0, overload)), Schedule.untilDone()))
        .isInstanceOf(CommandFailure.class).hasMessageContaining("status " + status);
  }

  @Test
  void anUnknownOutcomeIsNoRefusal() {
    answer = "{\"offsets\":[" + ACKNOWLEDGED + "],\"outcome\":\"unknown\"}";
    secondStatus = 503;
    retryAfter = true;

    assertThatThrownBy(() -> LoadLoop.run(List.of(new ProduceScript(script(1, 5), 0, true)), Schedule.untilDone()))
        .isInstanceOf(CommandFailure.class).hasMessageContaining("status 503");
  }

  @Test
  void aRejectionThatArrivesBeforeTheBodyIsSentIsCounted() {
    server.createContext("/topics/t", exchange -> {
      exchange.getResponseHeaders().set("Retry-After", "1");
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(429, -1);
      exchange.close();
    });
    ProduceScript large = new ProduceScript(endpoint(), "t", RecordFormat.JSON, 1, new SampleRecords(8 << 20, 1), 2);

    assertThat(LoadLoop.run(List.of(new ProduceScript(large, 0, true)), Schedule.untilDone()).refused()).isEqualTo(2);
  }

  @Test
  void aConnectionThatClosesWithoutAResponseEndsTheRun() {
    server.createContext("/topics/t", HttpExchange::close);

    assertThatThrownBy(() -> LoadLoop.run(List.of(script(1, 5), script(1, 5)), Schedule.untilDone()))
        .isInstanceOf(CommandFailure.class).hasMessageContaining("the connection to 127.0.0.1");
  }

  @Test
  void aDrainThatGetsNothingEndsTheRun() {
    answer = "[]";

    assertThatThrownBy(() -> LoadLoop.run(List.of(new DrainScript(endpoint(), "t", 0, ReadFormat.JSON, 5)),
        Schedule.untilDone())).isInstanceOf(CommandFailure.class).hasMessageContaining("at offset 0 of 5");
  }

  @Test
  void aRequestBodyHoldsTheAskedForRecordsAndSizes() {
    String body = ProduceScript.body(RecordFormat.JSON, 3, new SampleRecords(100, 1));

    assertThat(body.split("\"key\":")).hasSize(4);
    int start = body.indexOf("\"value\":") + "\"value\":".length();
    assertThat(body.indexOf('}', start) + 1 - start).isEqualTo(100);
  }

  private Endpoint endpoint() {
    return Endpoint.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort()), ClientCredentials.NONE);
  }

  private ProduceScript script(int records, int requestCount) {
    return new ProduceScript(endpoint(), "t", RecordFormat.JSON, records, new SampleRecords(100, 1), requestCount);
  }
}
