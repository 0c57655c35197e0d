package io.ottla.broker.kafka;

import static io.ottla.broker.kafka.TestHandlers.principal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.common.http.Tls;
import io.ottla.common.security.Caller;
import java.io.IOException;
import java.security.PrivateKey;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.web.server.Ssl.ClientAuth;

@Tag("security")
class KafkaTlsTest {
  @Test
  void aListenerForCertificatesRequiresOneAndServesARenewedCertificate() throws Exception {
    TestCertificate old = TestCertificate.of("old");
    TestCertificate renewed = TestCertificate.of("renewed");
    TestCertificate carol = TestCertificate.of("carol");
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("web", bundle(old, carol));
    try (TestServer server = new TestServer(Map.of("ssl.bundle.client", "web", "authentication.mechanisms", "mtls"),
        new Tls("ssl.bundle.client", "web", bundles, ClientAuth.WANT), new TestHandlers().apis());
        TestClient silent = server.connect();
        TestClient plaintext = server.connect();
        TestClient anonymous = connect(server, old.trusted(), "TLSv1.3");
        TestClient stranger = connect(server, renewed.trusting(old), "TLSv1.3");
        TestClient before = connect(server, carol.trusting(old), "TLSv1.2")) {
      assertThat(principal(before.metadata())).isEqualTo("User:CN=carol");
      for (TestClient rejected : List.of(plaintext, anonymous, stranger)) {
        assertThatThrownBy(() -> rejected.call(TestClient.apiVersions("test"), 3))
            .isInstanceOfAny(IOException.class, RuntimeException.class);
      }
      server.advance(KafkaConnection.HANDSHAKE_TIMEOUT_MS + 1);
      assertThat(silent.isClosedByServer()).isTrue();

      bundles.updateBundle("web", bundle(renewed, carol));

      try (TestClient after = connect(server, carol.trusting(renewed), "TLSv1.3")) {
        assertThat(principal(after.metadata())).isEqualTo("User:CN=carol");
      }
      assertThat(principal(before.metadata())).isEqualTo("User:CN=carol");
    }
  }

  @Test
  void anIdentityEndsWithItsCertificateOnOpenAndResumedConnections() throws Exception {
    TestCertificate carol = TestCertificate.of("carol");
    SSLContext client = carol.trusting(carol);
    try (TestServer server = new TestServer(Map.of("ssl.bundle.client", "web", "authentication.mechanisms", "mtls"),
        new Tls("ssl.bundle.client", "web", new DefaultSslBundleRegistry("web", bundle(carol, carol)), ClientAuth.WANT),
        new TestHandlers().apis()); TestClient open = connect(server, client, "TLSv1.3")) {
      assertThat(principal(open.metadata())).isEqualTo("User:CN=carol");
      server.advance(carol.certificate().getNotAfter().toInstant().toEpochMilli());
      assertThat(open.isClosedByServer()).isTrue();
      assertThat(server.closed(CloseReason.CREDENTIALS_INVALID)).isOne();
      try (TestClient resumed = connect(server, client, "TLSv1.3")) {
        assertThatThrownBy(resumed::metadata).isInstanceOf(IOException.class);
      }
    }
  }

  @Test
  void aClientWithACertificateMayStayIdleBeforeItsFirstRequest() throws Exception {
    TestCertificate broker = TestCertificate.of("broker");
    TestCertificate carol = TestCertificate.of("carol");
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("web", bundle(broker, carol));
    try (TestServer server = new TestServer(Map.of("ssl.bundle.client", "web", "authentication.mechanisms", "mtls"),
        new Tls("ssl.bundle.client", "web", bundles, ClientAuth.WANT), new TestHandlers().apis());
        TestClient client = connect(server, carol.trusting(broker), "TLSv1.3")) {
      client.call(TestClient.apiVersions("test"), 3);
      server.advance(KafkaConnection.AUTHENTICATION_TIMEOUT_MS + 1);

      assertThat(principal(client.metadata())).isEqualTo("User:CN=carol");
    }
  }

  @Test
  void idleConnectionsWithACertificateCountTowardsItsUser() throws Exception {
    TestCertificate broker = TestCertificate.of("broker");
    TestCertificate carol = TestCertificate.of("carol");
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("web", bundle(broker, carol));
    try (TestServer server = new TestServer(Map.of("ssl.bundle.client", "web", "authentication.mechanisms", "mtls"),
        new Tls("ssl.bundle.client", "web", bundles, ClientAuth.WANT), new TestHandlers().apis())) {
      IntStream.range(0, 49).forEach(other -> server.server.services().admission()
          .claim(Caller.user("CN=carol", "127.0.0.2"), () -> other >= 0));
      try (TestClient last = connect(server, carol.trusting(broker), "TLSv1.3");
          TestClient excess = connect(server, carol.trusting(broker), "TLSv1.3")) {
        last.call(TestClient.apiVersions("test"), 3);
        excess.call(TestClient.apiVersions("test"), 3);
        server.advance(KafkaConnection.AUTHENTICATION_TIMEOUT_MS + 1);

        assertThat(server.closed(CloseReason.NOT_AUTHENTICATED)).isOne();
        assertThat(principal(last.metadata())).isEqualTo("User:CN=carol");
      }
    }
  }

  static SslBundle bundle(TestCertificate own, TestCertificate trusted) {
    return SslBundle.of(new PemSslStoreBundle(PemSslStore.of(List.of(own.certificate()), (PrivateKey) own.key()),
        PemSslStore.of(List.of(trusted.certificate()), null)));
  }

  private static TestClient connect(TestServer server, SSLContext context, String protocol) throws IOException {
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", server.server.port());
    socket.setEnabledProtocols(new String[] {protocol});
    return new TestClient(socket);
  }
}
