package io.ottla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code ottla bench} against a server that keeps nothing but the number of records in each topic, which has one
 * partition.
 */
@Tag("always")
class BenchCommandTest {
  private static final String PASSWORD = "changeit";
  private static final String BATCHES = "application/vnd.kafka.records.v1+octet-stream";

  @TempDir
  private Path home;
  private final HttpServer server;
  private final Map<String, AtomicInteger> topics = new ConcurrentHashMap<>();
  private final List<String> keys = Collections.synchronizedList(new ArrayList<>());
  private volatile int metadataLevel = 5;

  BenchCommandTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  }

  @BeforeEach
  void startServer() {
    server.createContext("/", this::handle);
    server.start();
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    byte[] answer = answer(exchange.getRequestMethod(), exchange.getRequestURI().getPath(),
        "" + exchange.getRequestURI().getQuery(), body).getBytes(StandardCharsets.UTF_8);
    if (body.startsWith("{\"records\""))
      keys.add(String.join(",", exchange.getRequestHeaders().getOrDefault("Idempotency-Key", List.of())));
    exchange.getResponseHeaders().set("Metadata-Level", Integer.toString(metadataLevel));
    exchange.sendResponseHeaders(answer.length == 0 ? 404 : 200, answer.length == 0 ? -1 : answer.length);
    exchange.getResponseBody().write(answer);
    exchange.close();
  }

  private String answer(String method, String path, String query, String body) throws IOException {
    if (path.equals("/ottla/v1/overview"))
      return "{\"metadata_level\":" + metadataLevel + "}";
    if (path.equals("/v3/clusters"))
      return "{\"data\":[{\"cluster_id\":\"c1\"}]}";
    if (path.equals("/v3/clusters/c1/broker-configs/durability"))
      return "{\"value\":\"sync\"}";
    if (method.equals("POST") && path.equals("/v3/clusters/c1/topics")) {
      topics.put(Json.parse(body.getBytes(StandardCharsets.UTF_8)).path("topic_name").asString(), new AtomicInteger());
      return "{}";
    }
    if (method.equals("DELETE"))
      return topics.remove(path.substring("/v3/clusters/c1/topics/".length())) == null ? "" : "{}";
    AtomicInteger count = topics.get(path.split("/")[2]);
    if (count == null)
      return "";
    if (method.equals("POST")) {
      List<String> offsets = new ArrayList<>();
      for (int i = body.split("\"key\":", -1).length - 1; i > 0; i--) {
        offsets.add("{\"partition\":0,\"offset\":" + count.getAndIncrement() + ",\"error_code\":null,\"error\":null}");
      }
      return "{\"offsets\":[" + String.join(",", offsets) + "]}";
    }
    if (path.endsWith("/offsets"))
      return "{\"beginning_offset\":0,\"end_offset\":" + count + "}";
    if (path.endsWith("/records"))
      return records(query, count.get());
    return "{\"partitions\":[{\"partition\":0,\"leader\":1,\"replicas\":[{\"broker\":1,\"in_sync\":true}]}]}";
  }

  private static String records(String query, int end) {
    int from = query.contains("earliest") ? 0 : Integer.parseInt(query.replaceAll(".*offset=([0-9]+).*", "$1"));
    List<String> records = new ArrayList<>();
    for (int offset = from; offset < Math.min(end, from + 1000); offset++) {
      records.add("{\"offset\":" + offset + ",\"value\":\"" + "x".repeat(100) + "\"}");
    }
    return "[" + String.join(",", records) + "]";
  }

  private Outcome bench(String... more) {
    return benchAt("http://127.0.0.1:" + server.getAddress().getPort(), more);
  }

  private Outcome benchAt(String url, String... more) {
    List<String> arguments = new ArrayList<>(List.of("bench", "--url", url, "--partitions", "1", "--replicas", "1",
        "--warmup", "0", "--seconds", "0.02"));
    arguments.addAll(List.of(more));
    return new Cli(home).run(arguments.toArray(String[]::new));
  }

  private static List<String> withoutFigures(String text) {
    return text.lines().map(line -> line.replaceAll("(?<=\\| |: |p50 |p99 )[0-9][0-9.,]*", "N")).toList();
  }

  @Test
  void everyIdempotentRequestHasOneUniqueKeyEvenIfConnectionsShareTheirRequests() {
    Outcome outcome = bench("--idempotent", "--records", "1", "--connections", "34", "--repeat", "2", "--drain", "0");
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    assertThat(outcome.out()).contains("each with an idempotency key");
    assertThat(keys).hasSizeGreaterThan(1).doesNotHaveDuplicates().allMatch(key -> key.matches("[0-9a-f-]+"));
  }

  @Test
  void idempotentRequestsAreNotMeasuredOnAClusterThatWouldIgnoreTheKeys() {
    metadataLevel = 4;
    Outcome outcome = bench("--idempotent");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(outcome.err()).contains("ottla features upgrade");
    assertThat(topics).isEmpty();
  }

  @Test
  void everyRowIsMeasuredAndTheTopicsAreGoneAfterwards() throws IOException {
    Path json = home.resolve("figures.json");
    Outcome outcome = bench("--records", "1,2", "--connections", "3", "--repeat", "2", "--drain", "100", "--json",
        json.toString());

    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    List<String> lines = withoutFigures(outcome.out());
    assertThat(lines).contains("| durability | sync |", "| topic | N partitions, 1 replicas |");
    assertThat(lines.subList(lines.indexOf(""), lines.size())).containsExactly("",
        "| work | at once | records/s | min | max | requests/s | p50 ms | p99 ms |",
        "|---|---|---|---|---|---|---|---|",
        "| produce, 1 record | N | N | N | N | N | N | N |", "| produce, 2 records | N | N | N | N | N | N | N |",
        "| drain, binary | N | N | N | N | N | N | N |", "| drain, json | N | N | N | N | N | N | N |");
    assertThat(withoutFigures(outcome.err())).startsWith(
        "produce, 1 record, 3 at once: N records/s, p50 N ms, p99 N ms",
        "produce, 2 records, 3 at once: N records/s, p50 N ms, p99 N ms",
        "drain, binary, 1 at once: N records/s, p50 N ms, p99 N ms").hasSize(8);
    assertThat(Json.parse(Files.readAllBytes(json)).path("rows")).hasSize(4);
    assertThat(topics).isEmpty();
  }

  @Test
  void aServerThatGivesRecordBatchesIsDrainedInThemToo() {
    server.removeContext("/");
    server.createContext("/", exchange -> {
      if (BATCHES.equals(exchange.getRequestHeaders().getFirst("Accept"))) {
        answerWithOneBatch(exchange);
      } else {
        handle(exchange);
      }
    });

    Outcome outcome = bench("--records", "1", "--connections", "1", "--repeat", "1", "--drain", "100");

    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(withoutFigures(outcome.out())).contains("| drain, batches | N | N | N | N | N | N | N |");
  }

  private void answerWithOneBatch(HttpExchange exchange) throws IOException {
    AtomicInteger count = topics.getOrDefault(exchange.getRequestURI().getPath().split("/")[2], new AtomicInteger());
    ByteBuffer batch = MemoryRecords.withRecords(Compression.NONE,
        Collections.nCopies(count.get(), new SimpleRecord(1, new byte[100])).toArray(SimpleRecord[]::new)).buffer();
    exchange.getResponseHeaders().set("Content-Type", BATCHES);
    exchange.sendResponseHeaders(200, batch.hasRemaining() ? batch.remaining() : -1);
    Channels.newChannel(exchange.getResponseBody()).write(batch);
    exchange.close();
  }

  @Test
  void aServerWithTlsAndLoginsIsMeasuredLikeAnyOther() throws Exception {
    KeyStore keys = keys();
    Path authority = Files.writeString(home.resolve("ca"), "-----BEGIN CERTIFICATE-----\n"
        + Base64.getMimeEncoder().encodeToString(keys.getCertificate("one").getEncoded())
        + "\n-----END CERTIFICATE-----\n");
    String secret = Files.writeString(home.resolve("secret"), "geheim\n").toString();
    HttpsServer closed = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    closed.setHttpsConfigurator(new HttpsConfigurator(tls(keys)));
    closed.createContext("/", exchange -> {
      if (ClientCredentials.basic("alice", "geheim").equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
        handle(exchange);
      } else {
        exchange.sendResponseHeaders(401, -1);
        exchange.close();
      }
    });
    String url = "https://127.0.0.1:" + closed.getAddress().getPort();
    ExecutorService threads = Executors.newCachedThreadPool(); // each waits for a request on its connection
    closed.setExecutor(threads);
    closed.start();
    try {
      Outcome outcome = benchAt(url, "--records", "100", "--connections", "3", "--repeat", "1", "--drain", "100",
          "--user",
          "alice", "--password-file", secret, "--ca-file", authority.toString());
      assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
      assertThat(outcome.out()).contains("| produce, 100 records |", "| drain, json |");
      assertThat(benchAt(url, "--ca-file", authority.toString()).exitCode()).isEqualTo(ExitCode.DENIED);
      assertThat(benchAt(url, "--user", "alice", "--password-file", secret).exitCode())
          .as("an authority that nobody named").isEqualTo(ExitCode.UNREACHABLE);
    } finally {
      closed.stop(0);
      threads.shutdownNow();
    }
  }

  /** With a certificate for this host that signs itself. */
  private KeyStore keys() throws Exception {
    Path store = home.resolve("keys");
    assertThat(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair",
        "-keyalg", "EC", "-alias", "one", "-dname", "CN=test", "-ext", "san=ip:127.0.0.1", "-keystore",
        store.toString(), "-storepass", PASSWORD).inheritIO().start().waitFor()).isZero();
    return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
  }

  private static SSLContext tls(KeyStore keys) throws GeneralSecurityException {
    KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(keys, PASSWORD.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(managers.getKeyManagers(), null, null);
    return context;
  }

  @Test
  void aTopicThatExistsIsWrittenToAndStays() {
    topics.put("mine", new AtomicInteger());
    Outcome outcome = bench("--topic", "mine", "--records", "5", "--connections", "1", "--repeat", "1", "--rate", "100",
        "--format", "binary");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out()).contains("100 a second").doesNotContain("drain");
    assertThat(topics.get("mine")).hasPositiveValue();
  }

  @Test
  void aTopicThatIsMissingEndsTheRun() {
    Outcome outcome = bench("--topic", "other", "--json", home.resolve("figures.json").toString());
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(outcome.err()).startsWith("ottla: a produce request failed, status 404");
    assertThat(outcome.out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--records 0", "--connections 0", "--repeat 0", "--seconds 0", "--rate -1", "--rate x",
      "--drain -1", "--format xml", "--brokers 3"})
  void numbersThatMakeNoSenseAreUsageErrorsBeforeAnythingIsDone(String options) {
    Outcome outcome = bench(options.split(" "));
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(outcome.err()).contains(options.split(" ")[0]);
    assertThat(topics).isEmpty();
  }

  @Test
  void aServerThatIsNotThereIsSaidToBe() {
    server.stop(0);
    assertThat(bench().exitCode()).isEqualTo(ExitCode.UNREACHABLE);
  }
}
