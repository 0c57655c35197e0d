package io.ottla.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.admission.ClientCapacity;
import io.ottla.broker.admission.ConcurrencyLimiter.Permit;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.ConfigException;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.http.PemBundles;
import io.ottla.common.http.Tls;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServer;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("tomcat")
@Tag("always")
class ClientTlsTest {
  private static final Listener LISTENER = new Listener(Listener.CLIENT, "127.0.0.1", 0);

  @TempDir
  Path directory;

  private static ClientSecurity settings(String bundle) {
    return NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
        "127.0.0.1:1", "ssl.bundle.client", bundle)).security();
  }

  private ConfigurableApplicationContext bundles() {
    return new SpringApplicationBuilder(SslAutoConfiguration.class).web(WebApplicationType.NONE).run(
        "--spring.main.banner-mode=off", "--spring.ssl.bundle.watch.file.quiet-period=100ms",
        "--spring.ssl.bundle.pem.web.reload-on-update=true",
        "--spring.ssl.bundle.pem.web.keystore.certificate=" + directory.resolve("tls.crt"),
        "--spring.ssl.bundle.pem.web.keystore.private-key=" + directory.resolve("tls.key"));
  }

  private static ClientServer server(String bundle, SslBundles bundles) {
    return new ClientServer(List.of(LISTENER), settings(bundle), bundles, new ClientCapacity(1L << 30, 10_000, 1),
        MemoryBudget.unlimited());
  }

  private static WebServer start(ClientServer clients) {
    TomcatServletWebServerFactory factory = new TomcatServletWebServerFactory(0);
    factory.setAddress(InetAddress.getLoopbackAddress());
    factory.addProtocolHandlerCustomizers(handler -> handler.setExecutor(Runnable::run));
    clients.customize(factory);
    WebServer server = factory.getWebServer();
    server.start();
    return server;
  }

  /** Requests take memory before any filter can reject them. */
  @Test
  void aListenerLimitsItsRequestsAndReservesMemoryForItsConnections() throws IOException {
    MemoryBudget memory = MemoryBudget.unlimited();
    TomcatServletWebServerFactory factory = new TomcatServletWebServerFactory(0);
    factory.setAddress(InetAddress.getLoopbackAddress());
    new ClientServer(List.of(LISTENER), settings(""), new DefaultSslBundleRegistry(),
        new ClientCapacity(1L << 30, 10_000, 1), memory).customize(factory);
    WebServer server = factory.getWebServer(context -> context.addServlet("probe", new HttpServlet() {
      @Override
      protected void doGet(HttpServletRequest request, HttpServletResponse response) {
        response.setHeader("Limited", "" + (request.getAttribute(AnyHostProtocol.PERMIT) instanceof Permit));
        response.setHeader("Reserved", "" + (memory.connectionBytes() >= ClientCapacity.BYTES_PER_CONNECTION));
      }
    }).addMapping("/"));
    server.start();
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
      client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

      assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
          .contains("Limited: true", "Reserved: true");
    } finally {
      server.stop();
      server.destroy();
    }
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void anAddressGetsHalfOfTheConnectionsUntilTheyAuthenticate() throws IOException {
    ClientSecurity security = NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "authorizer", "none", "authentication.mechanisms",
        "basic",
        "listener.security.protocol.map", "CLIENT:PLAINTEXT")).security();
    TomcatServletWebServerFactory factory = new TomcatServletWebServerFactory(0);
    factory.setAddress(InetAddress.getLoopbackAddress());
    new ClientServer(List.of(LISTENER), security, new DefaultSslBundleRegistry(), new ClientCapacity(1L << 30, 200, 1),
        MemoryBudget.unlimited()).customize(factory);
    WebServer server = factory.getWebServer(context -> context.addServlet("login", new HttpServlet() {
      @Override
      protected void doGet(HttpServletRequest request, HttpServletResponse response) {
        AnyHostProtocol.authenticated(request);
      }
    }).addMapping("/"));
    server.start();
    byte[] request = "GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    List<Socket> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 51; i++) {
        clients.add(new Socket(InetAddress.getLoopbackAddress(), server.getPort()));
      }
      assertThat(clients.getLast().getInputStream().read()).isEqualTo(-1);

      clients.getFirst().getOutputStream().write(request);
      assertThat(clients.getFirst().getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
      clients.add(new Socket(InetAddress.getLoopbackAddress(), server.getPort()));
      clients.getLast().getOutputStream().write(request);
      assertThat(clients.getLast().getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    } finally {
      for (Socket client : clients) {
        client.close();
      }
      server.stop();
      server.destroy();
    }
  }

  private static SSLSocket connect(int port, TestCertificate trusted, String... protocols)
      throws IOException, GeneralSecurityException {
    SSLSocket socket = (SSLSocket) trusted.trusted().getSocketFactory().createSocket("127.0.0.1", port);
    if (protocols.length > 0) {
      socket.setEnabledProtocols(protocols);
    }
    socket.startHandshake();
    return socket;
  }

  private void awaitServed(int port, TestCertificate expected) {
    await().atMost(Duration.ofSeconds(15)).ignoreExceptions().untilAsserted(() -> {
      try (SSLSocket socket = connect(port, expected)) {
        assertThat(((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber())
            .isEqualTo(expected.certificate().getSerialNumber());
      }
    });
  }

  /** As Kubernetes does it: the files are links into a directory that is itself a link. */
  private void publish(TestCertificate certificate, String version) throws IOException, GeneralSecurityException {
    certificate.writeTo(directory.resolve(version));
    link(version);
  }

  private void link(String version) throws IOException {
    Path next = Files.createSymbolicLink(directory.resolve("..next"), Path.of(version));
    Files.move(next, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void renewedCertificatesAreServedAndBrokenOnesNot() throws Exception {
    TestCertificate first = TestCertificate.of("first");
    publish(first, "..1");
    Files.createSymbolicLink(directory.resolve("tls.crt"), Path.of("..data/tls.crt"));
    Files.createSymbolicLink(directory.resolve("tls.key"), Path.of("..data/tls.key"));
    try (ConfigurableApplicationContext context = bundles()) {
      WebServer server = start(
          server("web", new PemBundles(context.getBean(SslBundles.class), context.getEnvironment())));
      try (LogLines log = new LogLines(Tls.class); SSLSocket early = connect(server.getPort(), first)) {
        for (int version = 2; version <= 3; version++) {
          TestCertificate next = TestCertificate.of("next");
          publish(next, ".." + version);
          awaitServed(server.getPort(), next);
          first = next;
        }
        Files.writeString(Files.createDirectories(directory.resolve("..4")).resolve("tls.crt"), "garbage");
        TestCertificate.of("another").writeTo(directory.resolve("..5"));
        Files.copy(directory.resolve("..3/tls.crt"), directory.resolve("..5/tls.crt"),
            StandardCopyOption.REPLACE_EXISTING);
        link("..4");
        log.await("event=certificate_not_renewed");
        awaitServed(server.getPort(), first);
        link("..5");
        log.await("the private key does not belong to the certificate");
        awaitServed(server.getPort(), first);
        early.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(early.getInputStream().read()).as("answered on the old connection").isEqualTo('H');
        TestCertificate last = TestCertificate.of("last");
        publish(last, "..6");
        awaitServed(server.getPort(), last);
      } finally {
        server.stop();
        server.destroy();
      }
    }
  }

  @Test
  void onlyProtocolsThatHoldAreTalked() throws Exception {
    TestCertificate certificate = TestCertificate.of("one");
    certificate.writeTo(directory);
    try (ConfigurableApplicationContext context = bundles()) {
      WebServer server = start(
          server("web", new PemBundles(context.getBean(SslBundles.class), context.getEnvironment())));
      try (SSLSocket older = connect(server.getPort(), certificate, "TLSv1.2");
          SSLSocket newer = connect(server.getPort(), certificate, "TLSv1.3")) {
        assertThat(older.getSession().getCipherSuite()).startsWith("TLS_ECDHE_").contains("GCM");
        assertThat(newer.getSession().getCipherSuite()).startsWith("TLS_AES_");
      } finally {
        server.stop();
        server.destroy();
      }
    }
  }

  @Test
  void aBundleThatCannotBeUsedStopsTheStart() throws Exception {
    TestCertificate.of("one").writeTo(directory);
    Files.writeString(directory.resolve("tls.crt"), "garbage");
    try (ConfigurableApplicationContext context = bundles()) {
      SslBundles bundles = new PemBundles(context.getBean(SslBundles.class), context.getEnvironment());
      assertThatThrownBy(() -> server("web", bundles))
          .isInstanceOf(ConfigException.class).hasMessageContaining("ssl.bundle.client=web");
      assertThatThrownBy(() -> server("wbe", bundles))
          .isInstanceOf(ConfigException.class).hasMessageContaining("spring.ssl.bundle.pem.wbe");
    }
  }
}
