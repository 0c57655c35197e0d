package io.ottla.common.http;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.ottla.common.config.ConfigException;
import io.ottla.common.tomcat.TomcatListener;
import jakarta.servlet.ServletRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl.ClientAuth;
import org.springframework.util.function.SingletonSupplier;

/**
 * The TLS configuration from one Spring Boot SSL bundle, with hot reloading. When the certificate files are renewed,
 * new connections use the new certificate. If the new files are invalid, the old certificate stays in use. This class
 * is thread-safe.
 */
public final class Tls implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  private static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";
  private static final String FOR_CLIENTS = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USE = "2.5.29.37.0";
  /** Only ciphers with authenticated encryption and forward secrecy. */
  private static final Pattern CIPHERS = Pattern.compile("TLS_(ECDHE_\\w+_WITH_)?(AES_\\d+_GCM|CHACHA20)_\\w+");
  private static final int MAX_CACHED_SESSIONS = 1_000;

  private final String bundleName;
  private final ClientAuth clientAuth;
  private final List<TomcatListener> servers = new ArrayList<>();
  private final InstantSource clock;
  private final BiConsumer<Runnable, Duration> scheduler;
  private volatile Current current;
  /** Counts certificate file changes, so that a deferred renewal can detect that a newer one has superseded it. */
  private long updates;

  /** The bundle in use, with its certificate chain (leaf first) and its SSL contexts. */
  private record Current(SslBundle bundle, List<X509Certificate> chain, Supplier<SSLContext> serverContext,
      SslContext clientContext, ChainExpiry peers) {}

  /**
   * Loads the bundle.
   *
   * @param setting the setting that names the bundle, for error messages
   * @param clientAuth whether clients must present a certificate
   * @throws ConfigException if the bundle is missing or invalid
   */
  public Tls(String setting, String bundleName, SslBundles bundles, ClientAuth clientAuth) {
    this(setting, bundleName, bundles, clientAuth, InstantSource.system(),
        (task, delay) -> CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS).execute(task));
  }

  Tls(String setting, String bundleName, SslBundles bundles, ClientAuth clientAuth, InstantSource clock,
      BiConsumer<Runnable, Duration> scheduler) {
    this.clock = clock;
    this.scheduler = scheduler;
    this.bundleName = bundleName;
    this.clientAuth = clientAuth;
    try {
      current = checked(bundles.getBundle(bundleName));
      current.chain().stream().filter(one -> !isValid(one)).forEach(one -> LOG.warn(
          "event=certificate_not_valid bundle={} reason=\"{}\" remedy=\"renew it, or correct the clock\"", bundleName,
          validity(one)));
      bundles.addBundleUpdateHandler(bundleName, this::update);
    } catch (NoSuchSslBundleException e) {
      throw new ConfigException(setting + "=" + bundleName + " does not exist; set spring.ssl.bundle.pem." + bundleName
          + ".keystore.certificate and .private-key to files");
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      throw new ConfigException(setting + "=" + bundleName + " cannot be used: " + e.getMessage());
    }
  }

  public synchronized void secure(TomcatListener listener) {
    listener.useTls(current.bundle(), password(current.bundle()), clientAuth);
    servers.add(listener);
  }

  /**
   * Layers the server side of TLS over an accepted socket, with the current certificate and with the same protocol
   * versions and ciphers as an HTTP listener. The handshake has not started yet.
   *
   * @param consumed the bytes that the caller has already read from the socket
   */
  public SSLSocket secure(Socket accepted, byte[] consumed) throws IOException {
    SSLSocket socket = (SSLSocket) current.serverContext().get().getSocketFactory().createSocket(accepted,
        new ByteArrayInputStream(consumed), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setProtocols(TomcatListener.TLS_PROTOCOLS.toArray(String[]::new));
    parameters.setCipherSuites(
        Arrays.stream(parameters.getCipherSuites()).filter(CIPHERS.asMatchPredicate()).toArray(String[]::new));
    parameters.setUseCipherSuitesOrder(true);
    socket.setSSLParameters(parameters);
    return socket;
  }

  private static SSLContext serverContext(SslBundle bundle) {
    SSLContext context = bundle.createSslContext();
    context.getServerSessionContext().setSessionCacheSize(MAX_CACHED_SESSIONS);
    return context;
  }

  /**
   * Returns the client-side SSL context, which verifies that the peer's certificate matches its host name. A new
   * context is returned after a renewal.
   */
  SslContext clientContext() {
    return current.clientContext();
  }

  /** Returns when a peer's verified chain, leaf first, expires, in milliseconds since the epoch. */
  public long expiresMs(List<X509Certificate> chain) {
    return current.peers().of(chain);
  }

  /** Returns the certificates that the peer has sent, leaf first, or an empty list. */
  public static List<X509Certificate> peerChain(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }

  /** Returns the certificates that the client has sent, leaf first, or an empty list. */
  public static List<X509Certificate> peerChain(ServletRequest request) {
    return request.getAttribute("jakarta.servlet.request.X509Certificate") instanceof X509Certificate[] chain
        ? List.of(chain)
        : List.of();
  }

  /** Returns a cheap check of whether a peer's chain has expired. An empty chain never expires. */
  public BooleanSupplier expiryCheck(List<X509Certificate> chain) {
    long expiresMs = chain.isEmpty() ? Long.MAX_VALUE : expiresMs(chain);
    return () -> clock.millis() >= expiresMs;
  }

  /** Returns the failure for a server that has resumed a session although its chain has expired. */
  public static SSLHandshakeException peerExpired() {
    return new SSLHandshakeException("the peer's certificate chain has expired");
  }

  private long expiry() {
    return current.chain().getFirst().getNotAfter().toInstant().getEpochSecond();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    String name = "ottla.certificate.expiry.timestamp";
    // Clients and nodes may use the same bundle, and Micrometer logs a warning for a second gauge.
    if (registry.find(name).tag("bundle", bundleName).meter() == null) {
      TimeGauge.builder(name, this::expiry, TimeUnit.SECONDS).tag("bundle", bundleName)
          .description("When the certificate expires, in seconds since the Unix epoch").register(registry);
    }
  }

  private synchronized void update(SslBundle bundle) {
    updates++;
    renew(bundle, updates);
  }

  private synchronized void renew(SslBundle bundle, long update) {
    if (update != updates) {
      return;
    }
    try {
      Current renewed = checked(bundle);
      requireValid(renewed, () -> renew(bundle, update));
      servers.forEach(listener -> listener.useTls(bundle, password(bundle), clientAuth));
      current = renewed;
      LOG.info("event=certificate_renewed bundle={} expires={}", bundleName, expiry());
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      LOG.error(
          "event=certificate_not_renewed bundle={} reason=\"{}\" remedy=\"correct the files; the previous certificate "
              + "is used until then\"",
          bundleName, e.getMessage());
    }
  }

  /**
   * Rejects a chain with a certificate that is expired or not valid yet. A certificate that is already in use is
   * exempt, because keeping it makes nothing worse.
   *
   * @param retry runs when a certificate that is not valid yet becomes valid, because the files will not change again
   */
  private void requireValid(Current renewed, Runnable retry) throws GeneralSecurityException {
    for (X509Certificate certificate : renewed.chain()) {
      if (!isValid(certificate) && !current.chain().contains(certificate)) {
        Duration untilValid = Duration.between(clock.instant(), certificate.getNotBefore().toInstant());
        if (clock.instant().isBefore(certificate.getNotAfter().toInstant())) {
          scheduler.accept(retry, untilValid.plusSeconds(1));
          throw new GeneralSecurityException(validity(certificate) + "; it will be served when it becomes valid");
        }
        throw new GeneralSecurityException(validity(certificate) + ", and has expired");
      }
    }
  }

  private boolean isValid(X509Certificate certificate) {
    Instant now = clock.instant();
    return !now.isBefore(certificate.getNotBefore().toInstant()) && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  private static String validity(X509Certificate certificate) {
    return "the certificate of " + certificate.getSubjectX500Principal() + " is valid from "
        + certificate.getNotBefore().toInstant() + " to " + certificate.getNotAfter().toInstant();
  }

  /**
   * Loads and validates a bundle. Without this check, a key that belongs to another certificate would be noticed only
   * by peers, during the handshake.
   */
  private Current checked(SslBundle bundle) throws GeneralSecurityException, IOException {
    if (clientAuth != ClientAuth.NONE && bundle.getStores().getTrustStore() == null) {
      throw new GeneralSecurityException("verifying client certificates requires the bundle's truststore.certificate");
    }
    KeyStore keys = Objects.requireNonNull(bundle.getStores().getKeyStore(), "it has no certificate");
    String alias = bundle.getKey().getAlias() == null
        ? Collections.list(keys.aliases()).getFirst()
        : bundle.getKey().getAlias();
    PrivateKey key = (PrivateKey) keys.getKey(alias, password(bundle).toCharArray());
    X509Certificate certificate = (X509Certificate) keys.getCertificate(alias);
    if (!belongTogether(key, certificate.getPublicKey())) {
      throw new GeneralSecurityException("the private key does not belong to the certificate");
    }
    List<String> uses = certificate.getExtendedKeyUsage();
    if (clientAuth == ClientAuth.NEED && uses != null && !uses.contains(ANY_USE)
        && !uses.containsAll(List.of(FOR_SERVERS, FOR_CLIENTS))) {
      throw new GeneralSecurityException("the certificate must be valid for both server and client authentication "
          + "(extended key usage"
          + " serverAuth, clientAuth)");
    }
    return new Current(bundle,
        Arrays.stream(keys.getCertificateChain(alias)).map(X509Certificate.class::cast).toList(),
        SingletonSupplier.of(() -> serverContext(bundle)),
        new OffLoopSslContext(SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
            .protocols(TomcatListener.TLS_PROTOCOLS).endpointIdentificationAlgorithm("HTTPS")
            .keyManager(bundle.getManagers().getKeyManagerFactory())
            .trustManager(bundle.getManagers().getTrustManagerFactory()).build()),
        ChainExpiry.trusting(bundle.getStores().getTrustStore()));
  }

  private static boolean belongTogether(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
    String algorithm = switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> key.getAlgorithm();
    };
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    return signature.verify(signed);
  }

  private static String password(SslBundle bundle) {
    return Objects.requireNonNullElse(bundle.getKey().getPassword(),
        Objects.requireNonNullElse(bundle.getStores().getKeyStorePassword(), ""));
  }

  /**
   * Runs the handshake computations on separate virtual threads. By default, Netty runs them on the event loop, where
   * the first handshakes of a process would delay requests to all other peers, including heartbeats.
   */
  static final class OffLoopSslContext extends SslContext {
    private final SslContext context;

    OffLoopSslContext(SslContext context) {
      this.context = context;
    }

    @Override
    protected SslHandler newHandler(ByteBufAllocator buffers, String host, int port, boolean startTls) {
      return context.newHandler(buffers, host, port, task -> Thread.ofVirtual().name("tls-handshake").start(task));
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator buffers) {
      return context.newEngine(buffers);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
      return context.newEngine(buffers, host, port);
    }

    @Override
    public boolean isClient() {
      return context.isClient();
    }

    @Override
    public List<String> cipherSuites() {
      return context.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // There is no replacement for this method.
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
      return context.applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
      return context.sessionContext();
    }
  }
}
