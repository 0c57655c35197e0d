package io.ottla.common.tomcat;

import io.ottla.common.config.Listener;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.ProtocolHandler;
import org.apache.tomcat.util.net.SSLHostConfig;
import org.apache.tomcat.util.net.SSLHostConfigCertificate;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.tomcat.TomcatProtocolHandlerCustomizer;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.Ssl.ClientAuth;

/** A facade for the Tomcat connector of one port. */
public final class TomcatListener {
  /** The TLS versions of all listeners, and of requests to other nodes. */
  public static final List<String> TLS_PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");
  /** Only ciphers with authenticated encryption and forward secrecy. */
  private static final String CIPHERS = "ECDHE+AESGCM:ECDHE+CHACHA20";

  private final Connector connector;
  private final AnyHostProtocol http;

  TomcatListener(Connector connector) {
    this.connector = connector;
    this.http = (AnyHostProtocol) connector.getProtocolHandler();
  }

  /**
   * Gives Spring Boot's server a connector for each client listener. Spring Boot configures only its main connector,
   * which serves the first listener, so this method applies the same customizers to the others.
   */
  public static void addAll(TomcatServletWebServerFactory factory, List<Listener> listeners,
      BiConsumer<TomcatListener, Listener> configure) {
    BiConsumer<Connector, Listener> prepare = (connector, listener) -> {
      // The names of consumers and groups may contain slashes. The API's filter rejects them elsewhere.
      connector.setEncodedSolidusHandling("passthrough");
      connector.setEncodedReverseSolidusHandling("passthrough");
      // A form is a body like any other. Tomcat would consume it as soon as any code reads a query parameter.
      connector.setParseBodyMethods("");
      TomcatListener added = new TomcatListener(connector);
      // A client that sends "Expect: 100-continue" can then be rejected before it sends the body.
      added.http.setContinueResponseTiming("onRead");
      configure.accept(added, listener);
    };
    factory.setProtocol(AnyHostProtocol.class.getName());
    for (Listener listener : listeners.subList(1, listeners.size())) {
      Connector connector = new Connector(new AnyHostProtocol());
      connector.setThrowOnFailure(true);
      connector.setPort(listener.port());
      connector.setProperty("address", listener.host());
      factory.getProtocolHandlerCustomizers().forEach(one -> customize(one, connector.getProtocolHandler()));
      factory.getConnectorCustomizers().forEach(one -> one.customize(connector));
      prepare.accept(connector, listener);
      factory.addAdditionalConnectors(connector);
    }
    factory.addConnectorCustomizers(connector -> prepare.accept(connector, listeners.getFirst()));
  }

  @SuppressWarnings("unchecked") // all of Spring Boot's customizers accept an HTTP/1.1 protocol
  private static <T extends ProtocolHandler> void customize(TomcatProtocolHandlerCustomizer<T> customizer,
      ProtocolHandler protocol) {
    customizer.customize((T) protocol);
  }

  /**
   * Limits the connections and the concurrent requests.
   *
   * @param permits the number of concurrent requests for which Tomcat keeps buffers
   * @param limiter runs a connection's task on another thread once a permit is available, and passes the permit, which
   *     becomes the request attribute {@link AnyHostProtocol#PERMIT}
   */
  public void limit(int connections, int permits, BiConsumer<Object, Consumer<Object>> limiter) {
    http.setMaxConnections(connections);
    http.setProcessorCache(permits + permits / 4); // some requests release their permit early
    http.admission().limitBy(limiter);
  }

  /** Limits one address to half of the {@linkplain #limit connections} until they have authenticated. */
  public void limitUnauthenticated() {
    http.admission().limitUnauthenticated();
  }

  /** Enables TLS, or replaces the certificate for new connections. */
  public void useTls(SslBundle bundle, String keyPassword, ClientAuth clients) {
    SSLHostConfig host = new SSLHostConfig();
    if (clients != ClientAuth.NONE) {
      host.setCertificateVerification(clients == ClientAuth.NEED ? "required" : "optional");
      host.setTrustStore(bundle.getStores().getTrustStore());
    }
    host.setProtocols(String.join("+", TLS_PROTOCOLS));
    host.setCiphers(CIPHERS);
    host.setHonorCipherOrder(true);
    SSLHostConfigCertificate certificate = new SSLHostConfigCertificate(host, SSLHostConfigCertificate.Type.UNDEFINED);
    certificate.setCertificateKeystore(bundle.getStores().getKeyStore());
    certificate.setCertificateKeystorePassword(keyPassword);
    certificate.setCertificateKeyPassword(keyPassword);
    certificate.setCertificateKeyAlias(bundle.getKey().getAlias());
    host.addCertificate(certificate);
    connector.setScheme("https");
    connector.setSecure(true);
    http.setSSLEnabled(true);
    http.addSslHostConfig(host, true);
  }

  public int port() {
    return connector.getLocalPort();
  }

  public long connections() {
    return Math.max(0, http.getConnectionCount());
  }

  /** Closes the server socket and leaves the open connections alone. */
  public void stopAccepting() {
    http.closeServerSocketGraceful();
  }

  public void awaitConnectionsClosed(long timeoutMs) {
    http.awaitConnectionsClose(timeoutMs);
  }
}
