package io.ottla.common.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ottla.common.config.ConfigException;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.security.node.NodeAuthFailure;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.formats.security.CallerSession;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.netty.resources.LoopResources;

/** Who is answered on the internal listener, and whom a node calls, over real sockets. */
@Tag("tomcat")
@Tag("security")
class NodeCredentialsTest {
  private static final int CONNECTIONS = 8;
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String VOTE = "/raft/v1/vote";
  private static final String HEARTBEAT = "/cluster/v1/brokers/heartbeat";

  @TempDir
  private Path files;
  private final LoopResources loops = PeerClient.loops("test", 1);
  private final AtomicInteger served = new AtomicInteger();
  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : opened.reversed()) {
      one.close();
    }
    loops.dispose();
  }

  private Path secret(String name, String letters) {
    try {
      return Files.writeString(files.resolve(name),
          String.join("\n", letters.chars().mapToObj(one -> String.valueOf((char) one).repeat(40)).toList()));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Letters stand for secrets; without any the node has none. */
  private NodeCredentials node(String role, String controllers, String brokers, String... more) {
    Map<String, String> settings = new TreeMap<>(Map.of("process.roles", role, "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1"));
    if (!brokers.isEmpty()) {
      settings.put("broker.secret.file", secret("brokers-" + brokers, brokers).toString());
    }
    if (!controllers.isEmpty()) {
      settings.put("controller.secret.file", secret("controllers-" + controllers, controllers).toString());
    }
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return NodeCredentials.of(NodeSettings.read(settings));
  }

  private InternalServer serve(int port, NodeCredentials credentials) {
    InternalServer server = InternalServer.start("127.0.0.1", port, credentials);
    opened.add(server);
    for (String path : List.of(VOTE, HEARTBEAT)) {
      server.route("POST", path, (in, out) -> {
        DeleteTopicRequest request = InternalExchange.json(in, 10_000, DeleteTopicRequest.class);
        served.incrementAndGet();
        InternalExchange.reply(out, request);
      });
    }
    StreamLoop reading = new StreamLoop(NodeFaults.OFF, NodeCredentials.NONE);
    opened.add(reading);
    new StreamServer(MemoryBudget.unlimited(), reading)
        .route(1, MemoryUse.REPLICATION, 1_000, (call, body, held) -> call.respond(ByteBuffer.wrap(body)))
        .addTo(server);
    return server;
  }

  private PeerClient client(InternalServer to, NodeCredentials credentials) {
    PeerClient client = new PeerClient("test", "127.0.0.1", to.port(), CONNECTIONS, loops, NodeFaults.OFF, credentials);
    opened.add(client);
    opened.add(credentials);
    return client;
  }

  private static String outcome(CompletableFuture<PeerResponse> call) throws InterruptedException {
    try {
      return Integer.toString(PeerClient.await(call).status());
    } catch (PeerException e) {
      return e.mayHaveBeenSent() ? "unknown" : "refused";
    }
  }

  private static String call(PeerClient client, String path) throws InterruptedException {
    return outcome(client.postJson(path, new DeleteTopicRequest("x"), PATIENCE));
  }

  private static String stream(InternalServer to, NodeCredentials credentials) throws InterruptedException {
    try (StreamLoop loop = new StreamLoop(NodeFaults.OFF, credentials)) {
      return outcome(loop.to(new Endpoint("INTERNAL", "127.0.0.1", to.port())).call(1, PATIENCE,
          HeldMemory.unlimited(), ByteBuffer.allocate(3)));
    }
  }

  @Test
  void writingCredentialsNeedsTheControllersSecretAndReadingThemDoesNot() throws Exception {
    String path = "/cluster/v1/credentials";
    InternalServer server = serve(0, node("controller", "c", "b"));
    server.route("GET", path, (_, out) -> InternalExchange.reply(out, "hashes"));
    server.route("POST", path,
        (in, out) -> InternalExchange.reply(out, InternalExchange.json(in, 10_000, DeleteTopicRequest.class)));
    PeerClient broker = client(server, node("broker", "", "b"));
    assertThat(outcome(broker.get(path, PATIENCE))).isEqualTo("200");
    assertThat(call(broker, path)).isEqualTo("refused");
    assertThat(server.refused(NodeAuthFailure.ROLE)).isPositive();
    assertThat(call(client(server, node("controller", "c", "b")), path)).isEqualTo("200");
  }

  /**
   * Secrets of controllers and brokers here and there, and what becomes of a vote, a heartbeat, and a call on the
   * stream.
   */
  @ParameterizedTest
  @CsvSource(textBlock = """
      controller, c, b, false, controller, c, b, false, 200, 200, 200
      broker, '', b, false, controller, c, b, false, refused, 200, 200
      broker, '', b, false, broker, '', b, false, refused, 200, 200
      controller, c, b, false, broker, '', b, false, refused, 200, 200
      controller, x, b, false, controller, c, b, false, refused, 200, 200
      controller, x, y, false, controller, c, b, false, refused, refused, refused
      broker, '', '', false, controller, c, b, false, refused, refused, refused
      broker, '', b, false, broker, '', '', false, refused, refused, refused
      controller, '', '', false, controller, '', '', false, 200, 200, 200
      controller, '', '', false, controller, c, b, true, 200, 200, 200
      controller, c, b, true, controller, '', '', false, 200, 200, 200
      broker, '', b, true, controller, c, b, true, refused, 200, 200
      controller, c, b, true, controller, c, b, false, 200, 200, 200
      controller, x, y, true, controller, c, b, true, refused, refused, refused
      """)
  void nodesWithTheSameSecretsServeEachOther(String callerRole, String callerControllers, String callerBrokers,
      String callerOptional, String role, String controllers, String brokers, String optional, String vote,
      String heartbeat, String stream) throws Exception {
    InternalServer server = serve(0, node(role, controllers, brokers, "secret.optional", optional));
    NodeCredentials credentials = node(callerRole, callerControllers, callerBrokers, "secret.optional", callerOptional);
    PeerClient client = client(server, credentials);
    assertThat(call(client, VOTE)).isEqualTo(vote);
    assertThat(call(client, HEARTBEAT)).isEqualTo(heartbeat);
    assertThat(stream(server, credentials)).isEqualTo(stream);
    assertThat(served.get()).isEqualTo((vote.equals("200") ? 1 : 0) + (heartbeat.equals("200") ? 1 : 0));
  }

  /** Else whoever takes over a broker could answer votes in a controller's place. */
  @Test
  void aControllerIsNotAnsweredInThePlaceOfAnother() throws Exception {
    InternalServer broker = serve(0, node("broker", "", "b"));
    NodeCredentials credentials = node("controller", "c", "b");
    try (PeerClient client = PeerClient.betweenControllers("test", "127.0.0.1", broker.port(), 1, loops, NodeFaults.OFF,
        credentials)) {
      assertThat(call(client, VOTE)).isNotEqualTo("200");
    }
    assertThat(call(client(broker, credentials), HEARTBEAT)).isEqualTo("200");
    assertThat(served.get()).isEqualTo(1);
  }

  @Test
  void aPeerThatStartsAgainCostsNoCall() throws Exception {
    InternalServer first = serve(0, node("broker", "", "b"));
    PeerClient client = client(first, node("broker", "", "b"));
    assertThat(call(client, HEARTBEAT)).isEqualTo("200");
    int port = first.port();
    first.close();
    opened.remove(first);
    InternalServer second = serve(port, node("broker", "", "b"));
    List<CompletableFuture<PeerResponse>> calls = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      calls.add(client.postJson(HEARTBEAT, new DeleteTopicRequest("x"), PATIENCE));
    }
    assertThat(calls).allSatisfy(one -> assertThat(one.join().ok()).isTrue());
    assertThat(served.get()).isEqualTo(1 + CONNECTIONS);
    assertThat(second.refused(NodeAuthFailure.BAD_MAC)).isZero();
  }

  @Test
  void aRefusedStreamGivesItsConnectionBack() throws Exception {
    InternalServer server = serve(0, node("broker", "", "b"));
    server.route("GET", "/large", (in, out) -> out.getOutputStream().write(new byte[100_000]));
    PeerClient stranger = client(server, NodeCredentials.NONE);
    for (int i = 0; i < 20; i++) { // it has 8 connections
      assertThat(outcome(stranger.getStream("/large", PATIENCE, PATIENCE, PATIENCE)
          .thenApply(answer -> new PeerResponse(answer.status(), new byte[0])))).isEqualTo("refused");
    }
    try (PeerStream stream = PeerClient.await(client(server, node("broker", "", "b"))
        .getStream("/large", PATIENCE, PATIENCE, PATIENCE))) {
      assertThat(stream.body().readAllBytes()).hasSize(100_000);
    }
  }

  @Test
  void aRotationCostsNoCall() throws Exception {
    NodeCredentials callee = node("broker", "", "o");
    NodeCredentials caller = node("broker", "", "o", "log.dir", "other");
    Path file = files.resolve("brokers-o");
    InternalServer server = serve(0, callee);
    PeerClient client = client(server, caller);
    for (String step : List.of("on", "no", "n")) {
      secret(Objects.requireNonNull(file.getFileName()).toString(), step);
      callee.reload();
      assertThat(call(client, HEARTBEAT)).as(step).isEqualTo("200");
      caller.reload();
      assertThat(call(client, HEARTBEAT)).as(step).isEqualTo("200");
    }
    Files.writeString(file, "garbage");
    callee.reload();
    assertThat(call(client, HEARTBEAT)).as("what was read before stays in force").isEqualTo("200");
  }

  private static HttpResponse<String> send(InternalServer to, String method, String path, String credential,
      String body) throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to.port() + path))
        .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (!credential.isEmpty()) {
      request.header(NodeCredentials.HEADER, credential);
    }
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void strangersLearnAndChangeNothing() throws Exception {
    NodeCredentials credentials = node("controller", "c", "b", "cluster.id", "one");
    InternalServer server = serve(0, credentials);
    String body = "{\"name\":\"x\"}";
    for (String path : List.of(VOTE, HEARTBEAT, "/replica/v1/stream", "/nowhere", "/", "/session")) {
      HttpResponse<String> answer = send(server, "POST", path, "", body);
      assertThat(answer.statusCode()).as(path).isEqualTo(401);
      assertThat(answer.body()).isEmpty();
    }
    assertThat(server.refused(NodeAuthFailure.NO_CREDENTIAL)).isEqualTo(6);

    NodeCredentials other = node("controller", "c", "b", "cluster.id", "two");
    assertThat(send(server, "POST", "/session", other.hello().text(), "").statusCode()).isEqualTo(401);
    assertThat(server.refused(NodeAuthFailure.CLUSTER_ID)).isEqualTo(1);
    assertThat(send(server, "POST", "/session", node("controller", "x", "y").hello().text(), "").statusCode())
        .isEqualTo(401);
    assertThat(server.refused(NodeAuthFailure.BAD_MAC)).isEqualTo(1);
    assertThat(served.get()).isZero();

    CallerSession.Hello hello = credentials.hello();
    CallerSession session = Objects.requireNonNull(hello.complete(send(server, "POST", "/session", hello.text(), "")
        .headers().firstValue(NodeCredentials.HEADER).orElseThrow()));
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    String signature = session.sign("POST", VOTE, bytes).text();
    assertThat(send(server, "POST", VOTE, signature, body).statusCode()).isEqualTo(200);
    assertThat(send(server, "POST", VOTE, signature, body).statusCode()).as("sent again").isEqualTo(401);
    assertThat(server.refused(NodeAuthFailure.REPLAY)).isEqualTo(1);
    assertThat(send(server, "POST", VOTE, session.sign("POST", VOTE, bytes).text(), "{\"name\":\"y\"}").statusCode())
        .as("another body").isEqualTo(401);
    assertThat(send(server, "POST", HEARTBEAT, session.sign("POST", VOTE, bytes).text(), body).statusCode())
        .as("another path").isEqualTo(401);
    assertThat(server.refused(NodeAuthFailure.BAD_MAC)).isEqualTo(3);
    assertThat(served.get()).isEqualTo(1);
  }

  @Test
  void secretsThatProtectNothingAreRefusedAtTheStart() {
    Map<String, Runnable> wrong = Map.of(
        "the same secret", () -> node("controller", "b", "b"),
        "is set on a broker", () -> node("broker", "c", "b"),
        "needs both", () -> node("controller", "", "b"),
        "without a secret", () -> node("broker", "", "", "secret.optional", "true"),
        "cannot read", () -> node("broker", "", "", "broker.secret.file", files + "/missing"));
    wrong.forEach((message, start) -> assertThatExceptionOfType(ConfigException.class).isThrownBy(start::run)
        .withMessageContaining(message));
  }
}
