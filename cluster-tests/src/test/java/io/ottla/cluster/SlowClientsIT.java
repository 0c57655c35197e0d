package io.ottla.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that do not read harm only themselves, on one node with the heap that {@code ottla dev} gives it. */
@Tag("faults")
class SlowClientsIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int SMALL_RECORDS = 20_000;
  private static final int LARGE_RECORDS = 24;
  private static final String NDJSON = "application/x-ndjson";
  private static final Pattern OFFSET = Pattern.compile("\"offset\":(\\d+)");
  private static final Pattern EVENT_ID = Pattern.compile("\"id\":\"([^\"]+)\"");

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.combined(1));

  private static final ClusterHarness CLUSTER = SHARED.cluster();

  private final List<Client> clients = new ArrayList<>();

  /** A client that reads only on request. HTTP/1.0 keeps the body free of chunk headers. */
  private final class Client {
    private final Socket socket = new Socket();
    private final BufferedReader lines;
    private int records;
    private String lastId = "";

    Client(String path, String accept) throws IOException {
      clients.add(this);
      URI at = URI.create(node().clientUrl());
      socket.setReceiveBufferSize(16 * 1024);
      socket.setSoTimeout((int) LIMIT.toMillis());
      socket.connect(new InetSocketAddress(at.getHost(), at.getPort()));
      socket.getOutputStream()
          .write(("GET " + path + " HTTP/1.0\r\nAccept: " + accept + "\r\n\r\n").getBytes(US_ASCII));
      lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    }

    /** Reads the response headers, and returns the status line. */
    String status() throws IOException {
      String status = lines.readLine();
      while (!lines.readLine().isEmpty()) {
        // skips a header
      }
      return status;
    }

    /** Reads until the client has this many records, or the connection ends. Each record must be the next one. */
    int readUpTo(int count) throws IOException {
      for (String line; records < count && (line = lines.readLine()) != null;) {
        Matcher offset = OFFSET.matcher(line);
        if (line.startsWith("{\"topic\"") && line.endsWith("}") && offset.find()) {
          assertThat(Integer.parseInt(offset.group(1))).isEqualTo(records++);
          Matcher id = EVENT_ID.matcher(line);
          lastId = id.find() ? id.group(1) : lastId;
        }
      }
      return records;
    }
  }

  private static Node node() {
    return CLUSTER.brokers().getFirst();
  }

  @BeforeAll
  static void fill() {
    fill("small", SMALL_RECORDS / 100, 100, 200);
    fill("large", LARGE_RECORDS, 1, 1_000_000);
    fill("other", 1, 100, 200);
    fill("written", 0, 0, 0);
  }

  private static void fill(String topic, int requests, int records, int bytes) {
    assertThat(CLUSTER.api(node()).createTopic(topic, 1, 1, LIMIT).kind()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    CLUSTER.awaitHealthy(node(), topic, 1, 1, LIMIT);
    List<KeyedValue> batch = Collections.nCopies(records, KeyedValue.text("k", "x".repeat(bytes)));
    for (int i = 0; i < requests; i++) {
      assertThat(CLUSTER.api(node()).produce(topic, batch, LIMIT))
          .hasOnlyElementsOfType(WriteOutcome.Acknowledged.class);
    }
  }

  @AfterEach
  void closedClientsReleaseTheirMemory() throws IOException {
    for (Client client : clients) {
      client.socket.close();
    }
    Waiting.until("reads hold no memory", LIMIT, () -> metric("ottla_request_memory_bytes", "\"read\"") == 0);
    assertThat(node().isRunning()).isTrue();
  }

  private static long metric(String name, String label) {
    return (long) CLUSTER.internal().metric(node(), name, label);
  }

  private Client open(String path) throws IOException {
    Client client = new Client(path, NDJSON);
    assertThat(client.status()).as(path).contains(" 200");
    return client;
  }

  private Client tail(String topic, String query) throws IOException {
    return open("/topics/" + topic + "/records?offset=earliest&control=true" + query);
  }

  private Client groupTail(String topic, String group) throws IOException {
    return open("/consumers/" + group + "/records?offset=earliest&commit=auto&topics=" + topic);
  }

  private static String get(String path) {
    String url = node().clientUrl() + path;
    return Http.answered(url, CLUSTER.clientHttp().get(url, "application/json", LIMIT)).text();
  }

  private static int committed(String group) {
    Matcher offset = OFFSET.matcher(get("/consumers/" + group + "/offsets"));
    return offset.find() ? Integer.parseInt(offset.group(1)) : 0;
  }

  private static void assertOtherRequestsSucceed() {
    assertThat(get("/topics")).contains("\"other\"");
    assertThat(get("/topics/other/records?offset=earliest")).contains("\"offset\":99");
    assertThat(CLUSTER.api(node()).produce("other", List.of(KeyedValue.text("k", "v")), LIMIT))
        .hasOnlyElementsOfType(WriteOutcome.Acknowledged.class);
  }

  /** Reads about 15 kB/s until the future completes, and then the remaining records. */
  private static int readSteadily(Client client, Future<?> slowUntil) throws IOException {
    for (int count = 5; count < SMALL_RECORDS && !slowUntil.isDone(); count += 5) {
      assertThat(client.readUpTo(count)).isEqualTo(count);
      Waiting.pause(100);
    }
    return client.readUpTo(SMALL_RECORDS);
  }

  @Test
  void asManyTailsAsTheNodeAllowsStopReadingAndEveryOtherClientKeepsWorking() throws Exception {
    long limit = metric("ottla_tails_limit", "");
    assertThat(limit).isGreaterThan(1_900);
    CompletableFuture<Void> checked = new CompletableFuture<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      List<Future<Integer>> steady = new ArrayList<>();
      try {
        for (Client client : List.of(tail("small", ""), groupTail("small", "steady"))) {
          steady.add(threads.submit(() -> readSteadily(client, checked)));
        }
        var _ = open("/ottla/v1/topics/small/search?offset=earliest&max_hits=10000&timeout=60000");
        while (clients.size() < limit - 3) {
          var _ = clients.size() % 10 == 0 ? groupTail("small", "paused-" + clients.size()) : tail("small", "");
          if (clients.size() % 100 == 0) {
            assertOtherRequestsSucceed();
          }
        }
        Client paused = tail("small", "");
        Client pausedGroup = groupTail("small", "paused");
        assertThat(tail("small", "").readUpTo(SMALL_RECORDS)).as("a healthy tail").isEqualTo(SMALL_RECORDS);
        assertOtherRequestsSucceed();
        assertThat(committed("paused")).as("the socket's buffers hold fewer records").isLessThan(2_000);

        assertThat(paused.readUpTo(SMALL_RECORDS)).isEqualTo(SMALL_RECORDS);
        assertThat(pausedGroup.readUpTo(SMALL_RECORDS)).isEqualTo(SMALL_RECORDS);
        Waiting.until("the group has committed", LIMIT, () -> committed("paused") == SMALL_RECORDS);
      } finally {
        checked.complete(null);
      }
      for (Future<Integer> records : steady) {
        assertThat(records.get()).isEqualTo(SMALL_RECORDS);
      }
    }
  }

  @Test
  void tailsThatStallInALargeRecordAreClosedAndResumeWithoutAGap() throws IOException {
    long stalledBefore = metric("ottla_tails_ended_total", "\"stalled\"");
    for (int i = 0; i < 16; i++) {
      var _ = tail("large", ""); // fills the share in which tails keep their pages
    }
    Client closed = tail("large", "");
    Client closedGroup = groupTail("large", "closed");
    assertThat(List.of(closed.readUpTo(2), closedGroup.readUpTo(2))).containsOnly(2);
    Waiting.pause(2_000); // the tails that stall first are closed first
    for (int i = 0; i < 150; i++) {
      var _ = tail("large", "");
    }
    assertOtherRequestsSucceed();
    Waiting.until("stalled tails are closed", LIMIT,
        () -> metric("ottla_tails_ended_total", "\"stalled\"") > stalledBefore + 30);
    assertThat(node().logTail(1_000)).contains("event=stalled_clients_closed");

    assertThat(closedGroup.readUpTo(LARGE_RECORDS)).isLessThan(LARGE_RECORDS);
    assertThat(committed("closed")).isEqualTo(closedGroup.records);
    assertThat(closed.readUpTo(LARGE_RECORDS)).isLessThan(LARGE_RECORDS);
    Client resumed = tail("large", "&last_event_id=" + closed.lastId);
    resumed.records = closed.records;
    assertThat(resumed.readUpTo(LARGE_RECORDS)).isEqualTo(LARGE_RECORDS);
  }

  @Test
  void pagesThatAreNotReadLoseTheirConnectionsWhenAWriteNeedsTheMemory() throws IOException {
    long closedBefore = closings();
    for (int i = 0; i < 12; i++) {
      assertThat(new Client("/topics/large/records?offset=earliest&max_bytes=32000000", "application/json").status())
          .contains(" 200");
    }
    assertOtherRequestsSucceed();
    String record = "{\"value\":\"" + "x".repeat(1_000_000) + "\"}";
    Waiting.until("the largest write succeeds", LIMIT, () -> {
      Waiting.pause(1_000);
      return produce(record, 32).contains("\"offsets\"");
    });
    assertThat(closings()).isGreaterThan(closedBefore);
  }

  private static long closings() {
    return node().logTail(1_000).lines().filter(line -> line.contains("event=stalled_clients_closed")).count();
  }

  private static String produce(String record, int count) {
    String body = "{\"records\":[" + String.join(",", Collections.nCopies(count, record)) + "]}";
    return Http
        .text(CLUSTER.clientHttp().post(node().clientUrl() + "/topics/written", "application/json", body, LIMIT));
  }

  @Test
  void aRequestWhoseHeadersCanNeverFitIntoTheMemoryIsTooLarge() {
    String record = IntStream.range(10, 100).mapToObj(i -> "\"h" + i + "\":\"abc\"")
        .collect(Collectors.joining(",", "{\"value\":1,\"headers\":{", "}}"));
    assertThat(produce(record, 10_000)).contains("\"error_code\":413", "Split it");
    assertThat(produce(record, 2_500)).contains("\"offsets\"");
  }
}
