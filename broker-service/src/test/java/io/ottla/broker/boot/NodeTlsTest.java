package io.ottla.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.util.TrustManagerFactoryWrapper;
import io.ottla.common.config.ConfigException;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.config.Role;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.http.Tls;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.security.node.NodeAuthFailure;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.netty.resources.LoopResources;

/** Nodes that show each other certificates, by requests and on the stream between brokers. */
@Tag("tomcat")
@Tag("security")
class NodeTlsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final int ECHO = 1;
  private static final int CLAIM = 2;
  private static final String PLAIN = "plain";
  private static final String CHANGING = "changing";
  private static final String TLS = "tls";

  @TempDir
  private Path directory;
  private final LoopResources loops = PeerClient.loops("test", 1);
  private final List<AutoCloseable> opened = new ArrayList<>();

  @BeforeEach
  void secret() throws IOException {
    Files.writeString(directory.resolve("secret"), "long enough for a secret between nodes");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : opened.reversed()) {
      one.close();
    }
    loops.dispose();
  }

  /** The certificate vouches for itself, and this node believes it alone. */
  private TestCertificate renew(String node, String... uris) throws Exception {
    TestCertificate certificate = TestCertificate.of("node", uris);
    certificate.writeTo(directory.resolve(node));
    Files.copy(directory.resolve(node).resolve("tls.crt"), directory.resolve(node).resolve("ca.crt"),
        StandardCopyOption.REPLACE_EXISTING);
    return certificate;
  }

  private SslBundles bundles(String node) {
    Path files = directory.resolve(node);
    ConfigurableApplicationContext context = new SpringApplicationBuilder(SslAutoConfiguration.class)
        .web(WebApplicationType.NONE).run("--spring.main.banner-mode=off",
            "--spring.ssl.bundle.watch.file.quiet-period=100ms",
            "--spring.ssl.bundle.pem.nodes.reload-on-update=true",
            "--spring.ssl.bundle.pem.nodes.keystore.certificate=" + files.resolve("tls.crt"),
            "--spring.ssl.bundle.pem.nodes.keystore.private-key=" + files.resolve("tls.key"),
            "--spring.ssl.bundle.pem.nodes.truststore.certificate=" + files.resolve("ca.crt"));
    opened.add(context);
    return context.getBean(SslBundles.class);
  }

  private NodeCredentials credentials(SslBundles bundles, String stage) {
    Map<String, String> settings = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "broker.secret.file",
        directory.resolve("secret").toString()));
    if (!stage.equals(PLAIN)) {
      settings.put("ssl.bundle.internal", "nodes");
      settings.put("ssl.internal.optional", Boolean.toString(stage.equals(CHANGING)));
    }
    NodeCredentials credentials = NodeCredentials.of(NodeSettings.read(settings), bundles);
    opened.add(credentials);
    return credentials;
  }

  private InternalServer serve(String host, NodeCredentials credentials) {
    InternalServer server = InternalServer.start(host, 0, credentials);
    opened.add(server);
    server.route("GET", "/caller", (in, out) -> {
      X509Certificate[] shown = (X509Certificate[]) in.getAttribute("jakarta.servlet.request.X509Certificate");
      InternalExchange.reply(out, shown == null ? "" : shown[0].getSerialNumber().toString());
    });
    server.route("POST", "/echo", (in, out) -> InternalExchange.reply(out, InternalExchange.body(in, 10_000_000)));
    server.route("GET", "/broker", (in, out) -> {
      InternalExchange.certified(in).require("c", Role.BROKER, Integer.parseInt(in.getParameter("id")));
      InternalExchange.reply(out, "");
    });
    StreamLoop reading = new StreamLoop(NodeFaults.OFF, NodeCredentials.NONE);
    opened.add(reading);
    new StreamServer(MemoryBudget.unlimited(), reading).route(CLAIM, MemoryUse.REPLICATION, 1, (call, body, _) -> {
      call.caller().require("c", Role.BROKER, body[0]);
      call.respond();
    }).route(ECHO, MemoryUse.REPLICATION, 10_000_000, (call, body, _) -> {
      assertThat(Thread.currentThread().getName()).isEqualTo("internal-stream");
      call.respond(ByteBuffer.wrap(body));
    }).addTo(server);
    return server;
  }

  private PeerClient client(String host, InternalServer to, NodeCredentials credentials) {
    PeerClient client = new PeerClient("test", host, to.port(), 2, loops, NodeFaults.OFF, credentials);
    opened.add(client);
    return client;
  }

  private static String outcome(CompletableFuture<PeerResponse> call) throws InterruptedException {
    try {
      return Integer.toString(PeerClient.await(call).status());
    } catch (PeerException e) {
      return e.mayHaveBeenSent() ? "unknown" : "refused";
    }
  }

  private CompletableFuture<PeerResponse> stream(String host, InternalServer to, NodeCredentials credentials) {
    StreamLoop loop = new StreamLoop(NodeFaults.OFF, credentials);
    opened.add(loop);
    return loop.to(new Endpoint(Endpoint.INTERNAL, host, to.port())).call(ECHO, PATIENCE, HeldMemory.unlimited(),
        ByteBuffer.allocate(7));
  }

  /** A cluster changes over one node at a time, and back. */
  @ParameterizedTest
  @CsvSource({"plain, plain, 200", "plain, changing, 200", "changing, plain, 200", "changing, changing, 200",
      "changing, tls, 200", "tls, changing, 200", "tls, tls, 200", "plain, tls, refused", "tls, plain, refused"})
  void nodesOfNeighbouringStagesCallEachOther(String caller, String callee, String expected) throws Exception {
    renew("a");
    SslBundles bundles = bundles("a");
    InternalServer server = serve("127.0.0.1", credentials(bundles, callee));
    NodeCredentials calling = credentials(bundles, caller);
    PeerClient client = client("127.0.0.1", server, calling);
    assertThat(outcome(client.get("/caller", PATIENCE))).isEqualTo(expected);
    assertThat(outcome(stream("127.0.0.1", server, calling))).isEqualTo(expected);
    if (expected.equals("200")) {
      boolean plain = caller.equals(PLAIN) || callee.equals(PLAIN);
      assertThat(PeerClient.await(client.get("/caller", PATIENCE)).json(String.class).isEmpty()).isEqualTo(plain);
    }
  }

  @Test
  void muchGoesBothWaysOnTheStreamAtOnce() throws Exception {
    renew("a");
    NodeCredentials credentials = credentials(bundles("a"), TLS);
    InternalServer server = serve("127.0.0.1", credentials);
    StreamLoop loop = new StreamLoop(NodeFaults.OFF, credentials);
    opened.add(loop);
    List<byte[]> bodies = new ArrayList<>();
    List<CompletableFuture<PeerResponse>> calls = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      byte[] body = new byte[i % 10 == 0 ? 1_000_000 + i : i];
      Arrays.fill(body, (byte) i);
      bodies.add(body);
      calls.add(loop.to(new Endpoint(Endpoint.INTERNAL, "127.0.0.1", server.port())).call(ECHO, PATIENCE,
          HeldMemory.unlimited(), ByteBuffer.wrap(body)));
    }
    for (int i = 0; i < calls.size(); i++) {
      assertThat(calls.get(i).get().body()).isEqualTo(bodies.get(i));
    }
  }

  /** Else a busy machine would begin one handshake after the other, and never end one. */
  @Test
  void aHandshakeGoesOnWhenTheCallsThatNeedItAreGivenUp() throws Exception {
    renew("a");
    NodeCredentials credentials = credentials(bundles("a"), TLS);
    InternalServer server = serve("127.0.0.1", credentials);
    AtomicInteger connections = new AtomicInteger();
    Semaphore handshakes = new Semaphore(0);
    try (ServerSocket slow = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> {
        while (!slow.isClosed()) {
          try {
            Socket from = slow.accept();
            Socket to = new Socket(InetAddress.getLoopbackAddress(), server.port());
            connections.incrementAndGet();
            Thread.ofVirtual().start(() -> relay(from, to, handshakes));
            Thread.ofVirtual().start(() -> relay(to, from, new Semaphore(1)));
          } catch (IOException e) {
            return; // the test is over
          }
        }
      });
      for (int i = 1; i <= 2; i++) { // the second one has the session that the first began
        PeerClient client = new PeerClient("test", "127.0.0.1", slow.getLocalPort(), 1, loops, NodeFaults.OFF,
            credentials);
        opened.add(client);
        for (int call = 0; call < 2; call++) {
          assertThat(outcome(client.get("/caller", Duration.ofMillis(100)))).isEqualTo("refused");
        }
        handshakes.release();
        await().atMost(PATIENCE).until(() -> outcome(client.get("/caller", PATIENCE)).equals("200"));
        assertThat(connections).hasValue(i);
      }
    }
  }

  /** Holds back what comes first, which is the beginning of a handshake. */
  private static void relay(Socket from, Socket to, Semaphore first) {
    try (from; to) {
      byte[] some = new byte[100_000];
      int bytes = from.getInputStream().read(some);
      first.acquire();
      while (bytes >= 0) {
        to.getOutputStream().write(some, 0, bytes);
        bytes = from.getInputStream().read(some);
      }
    } catch (IOException | InterruptedException e) {
      // the other side has closed it
    }
  }

  /** All peers share an event loop, and a leader's heartbeats to them must not wait for one that has just started. */
  @Test
  void aSlowHandshakeHoldsUpNoOtherCall() throws Exception {
    renew("a");
    SslBundles bundles = bundles("a");
    NodeCredentials credentials = credentials(bundles, TLS);
    InternalServer server = serve("127.0.0.1", credentials);
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch enough = new CountDownLatch(1);
    SslBundle bundle = bundles.getBundle("nodes");
    SslBundles thinking = new DefaultSslBundleRegistry("nodes",
        SslBundle.of(bundle.getStores(), bundle.getKey(), bundle.getOptions(), bundle.getProtocol(),
            SslManagerBundle.of(bundle.getManagers().getKeyManagerFactory(),
                new TrustManagerFactoryWrapper(new Thinking(begun, enough)))));
    CompletableFuture<PeerResponse> slow = client("127.0.0.1", server, credentials(thinking, TLS)).get("/caller",
        PATIENCE);
    try {
      assertThat(begun.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(outcome(client("127.0.0.1", server, credentials).get("/caller", PATIENCE))).isEqualTo("200");
    } finally {
      enough.countDown();
    }
    outcome(slow); // given up by now, if the other call took long
  }

  /** Takes long to believe a peer. */
  private record Thinking(CountDownLatch begun, CountDownLatch enough) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
      begun.countDown();
      try {
        enough.await();
      } catch (InterruptedException e) {
        throw new CertificateException(e);
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
      throw new CertificateException("it only calls");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  /** By requests and on the stream: both say which broker the caller claims to be. */
  @Test
  void aCertificateThatNamesANodeIsGoodForThatOneOnly() throws Exception {
    renew("a", "ottla://c/broker/101", "https://example.org/");
    NodeCredentials credentials = credentials(bundles("a"), TLS);
    InternalServer server = serve("127.0.0.1", credentials);
    PeerClient client = client("127.0.0.1", server, credentials);
    StreamLoop loop = new StreamLoop(NodeFaults.OFF, credentials);
    opened.add(loop);
    for (int id : List.of(101, 102)) {
      for (PeerResponse answer : List.of(PeerClient.await(client.get("/broker?id=" + id, PATIENCE)),
          loop.to(new Endpoint(Endpoint.INTERNAL, "127.0.0.1", server.port()))
              .call(CLAIM, PATIENCE, HeldMemory.unlimited(), ByteBuffer.wrap(new byte[] {(byte) id})).get())) {
        assertThat(answer.ok()).isEqualTo(id == 101);
        if (!answer.ok()) {
          assertThat(answer.error().code()).isEqualTo(ErrorCode.NOT_AUTHORIZED);
          assertThat(answer.error().message()).contains("ottla://c/broker/101", "ottla://c/broker/102")
              .doesNotContain("example");
        }
      }
    }
    assertThat(server.refused(NodeAuthFailure.CERTIFICATE)).isEqualTo(2);
  }

  @Test
  void strangersAreRefused() throws Exception {
    TestCertificate certificate = renew("a");
    TestCertificate other = renew("b");
    SslBundles bundles = bundles("a");
    InternalServer server = serve("127.0.0.1", credentials(bundles, TLS));
    NodeCredentials stranger = credentials(bundles("b"), TLS);
    assertThat(outcome(client("127.0.0.1", server, stranger).get("/caller", PATIENCE))).isEqualTo("refused");
    assertThat(outcome(stream("127.0.0.1", server, stranger))).isEqualTo("refused");
    HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port() + "/caller")).build();
    try (HttpClient none = HttpClient.newBuilder().sslContext(certificate.trusted()).build();
        HttpClient another = HttpClient.newBuilder().sslContext(other.trusting(certificate)).build()) {
      for (HttpClient client : List.of(none, another)) {
        assertThatThrownBy(() -> client.send(request, HttpResponse.BodyHandlers.discarding()))
            .isInstanceOf(IOException.class);
      }
    }
    InternalServer elsewhere = serve("127.0.0.2", credentials(bundles, TLS));
    NodeCredentials known = credentials(bundles, TLS);
    assertThat(outcome(client("127.0.0.2", elsewhere, known).get("/caller", PATIENCE))).as("a name that is not in it")
        .isEqualTo("refused");
    assertThat(outcome(stream("127.0.0.2", elsewhere, known))).isEqualTo("refused");
  }

  @Test
  void renewedCertificatesAreShownByCallersAndCallees() throws Exception {
    BigInteger serial = renew("a").certificate().getSerialNumber();
    SslBundles bundles = bundles("a");
    NodeCredentials calling = credentials(bundles, TLS);
    InternalServer server = serve("127.0.0.1", credentials(bundles, TLS));
    PeerClient client = client("127.0.0.1", server, calling);
    for (int i = 0; i < 3; i++) {
      String expected = serial.toString();
      await().atMost(PATIENCE).ignoreExceptions()
          .until(() -> PeerClient.await(client.get("/caller", PATIENCE)).json(String.class).equals(expected));
      assertThat(outcome(stream("127.0.0.1", server, calling))).isEqualTo("200");
      serial = renew("a").certificate().getSerialNumber(); // which believes nothing from before
    }
    try (LogLines log = new LogLines(Tls.class)) {
      Files.writeString(directory.resolve("a/tls.crt"), "garbage");
      log.await("event=certificate_not_renewed");
    }
    assertThat(PeerClient.await(client.get("/caller", PATIENCE)).ok()).as("the last good one stays").isTrue();
  }

  @Test
  void settingsThatProtectNothingAreRefused() {
    Map<String, String> broker = Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1");
    Map.of("broker.secret.file", Map.of("ssl.bundle.internal", "nodes"), "without TLS",
        Map.of("ssl.internal.optional", "true")).forEach((message, more) -> {
          Map<String, String> settings = new HashMap<>(broker);
          settings.putAll(more);
          assertThatExceptionOfType(ConfigException.class).isThrownBy(() -> NodeSettings.read(settings))
              .withMessageContaining(message);
        });
  }
}
