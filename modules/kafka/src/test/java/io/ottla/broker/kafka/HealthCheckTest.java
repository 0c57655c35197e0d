package io.ottla.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ottla.broker.boot.TestCertificate;
import io.ottla.common.http.Tls;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.web.server.Ssl.ClientAuth;

/** A load balancer's TCP health check opens a connection and sends nothing. */
@Tag("clients")
class HealthCheckTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(ConnectionLog.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
  }

  private static TestServer server(boolean encrypted) throws Exception {
    Map<String, String> settings = new HashMap<>(KafkaAuthenticationTest.BEARER);
    if (!encrypted) {
      return new TestServer(settings, new TestHandlers().apis());
    }
    settings.put("ssl.bundle.client", "web");
    TestCertificate own = TestCertificate.of("broker");
    return new TestServer(settings, new Tls("ssl.bundle.client", "web",
        new DefaultSslBundleRegistry("web", KafkaTlsTest.bundle(own, own)), ClientAuth.NONE),
        new TestHandlers().apis());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCheckIsNotLoggedWhetherItClosesResetsOrStaysOpen(boolean encrypted) throws Exception {
    try (TestServer server = server(encrypted); TestClient open = server.connect()) {
      for (boolean resets : new boolean[] {false, true}) {
        try (Socket check = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
          check.setSoLinger(resets, 0);
        }
      }
      await().until(() -> server.closed(CloseReason.CLIENT) == 2);
      server.advance(KafkaConnection.AUTHENTICATION_TIMEOUT_MS + 1);
      assertThat(open.isClosedByServer()).isTrue();
      await().until(() -> server.closed(encrypted ? CloseReason.TLS_HANDSHAKE : CloseReason.NOT_AUTHENTICATED) == 1);
      assertThat(log.list).isEmpty();

      try (TestClient client = server.connect()) {
        client.send(new MetadataRequestData(), 9);
        await().untilAsserted(() -> assertThat(List.copyOf(log.list)).singleElement()
            .extracting(ILoggingEvent::getFormattedMessage).asString()
            .contains(encrypted ? "reason=tls_handshake" : "reason=not_authenticated"));
      }
    }
  }
}
