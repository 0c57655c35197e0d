package io.ottla.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Programs;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A page in headless Chromium tails a topic at each of three brokers, with nothing but the reconnection of
 * {@code EventSource}. The page posts the text that it displays back to the test.
 */
@Tag("console")
class BrowserTailIT {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String PAGE = """
      <!doctype html><body><script>
      [BROKERS].forEach((broker, number) => {
        const show = text => document.body.appendChild(document.createElement('div')).append(number + ' ' + text);
        const source = new EventSource(broker + '/topics/orders/records');
        source.onmessage = event => {
          const record = JSON.parse(event.data);
          show('record ' + record.partition + ' ' + record.offset);
        };
        source.addEventListener('position', event => JSON.parse(event.data).caught_up && show('connected'));
        source.addEventListener('gap', event => show('problem ' + event.data));
        source.onerror = () => source.readyState === EventSource.CLOSED && show('problem: gave up');
      });
      const report = () => fetch('/shown', {method: 'POST', body: document.body.innerText})
          .finally(() => setTimeout(report, 250));
      report();
      </script>""";

  private final HttpServer site = site();
  private final String origin = "http://127.0.0.1:" + site.getAddress().getPort();
  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(3).with("http.cors.allowed.origins", origin);

  private final AtomicInteger acknowledged = new AtomicInteger();
  private volatile String shown = "";
  private volatile boolean producing = true;

  @BeforeAll
  static void requireChromium() {
    Programs.require("chromium");
  }

  private static HttpServer site() {
    try {
      return HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void stopSite() {
    producing = false;
    site.stop(0);
  }

  @Test
  void aPageShowsEveryRecordOnceAndInOrderWhileEachBrokerIsRestarted() throws Exception {
    List<Node> brokers = cluster.brokers();
    BrokerApi api = cluster.api(brokers.getFirst());
    var _ = api.createTopic(TOPIC, PARTITIONS, 3, LIMIT);
    cluster.awaitHealthy(brokers.getFirst(), TOPIC, PARTITIONS, 3, LIMIT);
    Process browser = openPage(brokers);
    try {
      for (int tail = 0; tail < brokers.size(); tail++) {
        awaitConnections(tail, 1);
      }
      CompletableFuture<Void> producer = CompletableFuture.runAsync(() -> produce(brokers), Thread::startVirtualThread);
      for (int tail = 0; tail < brokers.size(); tail++) {
        awaitMoreRecords();
        Node broker = brokers.get(tail);
        if (tail == 1) {
          broker.kill();
        } else {
          broker.terminate();
        }
        awaitMoreRecords();
        broker.start();
        cluster.awaitReady(broker);
        cluster.awaitHealthy(broker, TOPIC, PARTITIONS, 3, LIMIT);
        awaitConnections(tail, 2);
      }
      awaitMoreRecords();
      producing = false;
      producer.join();

      for (int tail = 0; tail < brokers.size(); tail++) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
          String prefix = tail + " record " + partition + " ";
          List<String> stored = LongStream.range(0, api.endOffset(TOPIC, partition)).mapToObj(one -> prefix + one)
              .toList();
          Waiting.until("the page shows " + stored.getLast(), LIMIT, () -> lines(prefix).contains(stored.getLast()));
          assertThat(lines(prefix)).isEqualTo(stored);
        }
        assertThat(lines(tail + " record ")).hasSizeGreaterThanOrEqualTo(acknowledged.get());
        assertThat(lines(tail + " connected")).as("only the restart of its own broker ends a tail").hasSize(2);
      }
      assertThat(shown).doesNotContain("problem");
    } finally {
      browser.descendants().forEach(ProcessHandle::destroyForcibly);
      browser.destroyForcibly().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private Process openPage(List<Node> brokers) throws IOException {
    byte[] page = PAGE
        .replace("BROKERS", brokers.stream().map(one -> "'" + one.clientUrl() + "'").collect(Collectors.joining(",")))
        .getBytes(UTF_8);
    site.createContext("/", exchange -> {
      try (exchange) {
        exchange.getResponseHeaders().set("Content-Type", "text/html");
        exchange.sendResponseHeaders(200, page.length);
        exchange.getResponseBody().write(page);
      }
    });
    site.createContext("/shown", exchange -> {
      try (exchange) {
        shown = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        exchange.sendResponseHeaders(204, -1);
      }
    });
    site.start();
    Path home = Files.createTempDirectory(brokers.getFirst().logFile().getParent(), "chromium");
    // Chromium's sandbox does not start as root or in most containers. The resolver rule keeps it on loopback.
    return new ProcessBuilder("chromium", "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
        "--no-first-run", "--no-proxy-server", "--disable-background-networking", "--disable-component-update",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--user-data-dir=" + home, origin + "/")
        .redirectErrorStream(true).redirectOutput(home.resolve("output.log").toFile()).start();
  }

  private void produce(List<Node> brokers) {
    for (int number = 0; producing; number++) {
      List<WriteOutcome> outcomes = cluster.api(brokers.get(number % brokers.size())).produce(TOPIC,
          List.of(KeyedValue.text("key-" + number, "value-" + number)), LIMIT);
      if (outcomes.getFirst() instanceof WriteOutcome.Acknowledged) {
        acknowledged.incrementAndGet();
      }
      Waiting.pause(25);
    }
  }

  private void awaitMoreRecords() {
    int wanted = acknowledged.get() + 20;
    Waiting.until("more records are acknowledged", LIMIT, () -> acknowledged.get() >= wanted);
  }

  private void awaitConnections(int tail, int count) {
    Waiting.until("tail " + tail + " has connected " + count + " times", LIMIT,
        () -> lines(tail + " connected").size() >= count, () -> "the page shows " + lines(tail + " problem"));
  }

  private List<String> lines(String prefix) {
    return shown.lines().filter(line -> line.startsWith(prefix)).toList();
  }
}
