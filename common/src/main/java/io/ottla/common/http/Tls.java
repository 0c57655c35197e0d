package io.ottla.common.http;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ottla.common.config.ConfigException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.tomcat.util.net.SSLHostConfig;
import org.apache.tomcat.util.net.SSLHostConfig.CertificateVerification;
import org.apache.tomcat.util.net.SSLHostConfigCertificate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * TLS with one of Spring Boot's bundles. A certificate that is renewed in its files holds for connections that begin
 * from then on; with files that cannot be used, the old one stays. Any thread.
 */
public final class Tls implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  /** Only ciphers that also protect against changes, and none that lets a stolen key open what was recorded. */
  private static final String CIPHERS = "ECDHE+AESGCM:ECDHE+CHACHA20";
  private static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";
  private static final String FOR_CLIENTS = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USE = "2.5.29.37.0";
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final String bundleName;
  private final CertificateVerification callers;
  private final List<AbstractHttp11Protocol<?>> servers = new CopyOnWriteArrayList<>();
  private final InstantSource clock;
  private final BiConsumer<Runnable, Duration> scheduler;
  private volatile Current current;
  /** Counts the changes of the files, so that a deferred renewal can tell whether it is still the latest. */
  private long updates;

  /** @param chain leaf first */
  private record Current(SslBundle bundle, List<X509Certificate> chain, SslContext calls) {}

  /**
   * Loads the bundle.
   *
   * @param setting that names it
   * @param callers whether those who connect show a certificate, too
   * @throws ConfigException when it cannot be used
   */
  public Tls(String setting, String bundleName, SslBundles bundles, CertificateVerification callers) {
    this(setting, bundleName, bundles, callers, InstantSource.system(),
        (task, delay) -> CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS).execute(task));
  }

  Tls(String setting, String bundleName, SslBundles bundles, CertificateVerification callers, InstantSource clock,
      BiConsumer<Runnable, Duration> scheduler) {
    this.clock = clock;
    this.scheduler = scheduler;
    this.bundleName = bundleName;
    this.callers = callers;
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

  /** Has a connector talk TLS. */
  public void secure(Connector connector) {
    if (connector.getProtocolHandler() instanceof AbstractHttp11Protocol<?> http) {
      connector.setScheme("https");
      connector.setSecure(true);
      http.setSSLEnabled(true);
      http.addSslHostConfig(hostConfig(current.bundle()));
      servers.add(http);
    }
  }

  /**
   * For calls to others, who must have a certificate for the name by which they are called. Another one once the
   * certificate is renewed.
   */
  SslContext calls() {
    return current.calls();
  }

  private long expiry() {
    return current.chain().getFirst().getNotAfter().toInstant().getEpochSecond();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    TimeGauge.builder("ottla.certificate.expiry.timestamp", this::expiry, TimeUnit.SECONDS).tag("bundle", bundleName)
        .description("When the certificate ends, in seconds since 1970").register(registry);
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
      servers.forEach(http -> http.addSslHostConfig(hostConfig(bundle), true));
      current = renewed;
      LOG.info("event=certificate_renewed bundle={} expires={}", bundleName, expiry());
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      LOG.error(
          "event=certificate_not_renewed bundle={} reason=\"{}\" remedy=\"correct the files; the certificate from "
              + "before is used until then\"",
          bundleName, e.getMessage());
    }
  }

  /**
   * Rejects a chain with a certificate that is expired or not valid yet. A certificate that is already being served
   * makes nothing worse, and passes.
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

  /** Others would notice only during the handshake that a key belongs to another certificate. */
  private Current checked(SslBundle bundle) throws GeneralSecurityException, IOException {
    if (callers != CertificateVerification.NONE && bundle.getStores().getTrustStore() == null) {
      throw new GeneralSecurityException("certificates of callers need its truststore.certificate");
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
    if (callers == CertificateVerification.REQUIRED && uses != null && !uses.contains(ANY_USE)
        && !uses.containsAll(List.of(FOR_SERVERS, FOR_CLIENTS))) {
      throw new GeneralSecurityException("the certificate must be good for servers and for clients (extended key usage"
          + " serverAuth, clientAuth)");
    }
    return new Current(bundle,
        Arrays.stream(keys.getCertificateChain(alias)).map(X509Certificate.class::cast).toList(),
        new OffLoopSslContext(SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
            .protocols(PROTOCOLS).endpointIdentificationAlgorithm("HTTPS")
            .keyManager(bundle.getManagers().getKeyManagerFactory())
            .trustManager(bundle.getManagers().getTrustManagerFactory()).build()));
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

  private SSLHostConfig hostConfig(SslBundle bundle) {
    SSLHostConfig host = new SSLHostConfig();
    if (callers != CertificateVerification.NONE) {
      host.setCertificateVerification(callers.name());
      host.setTrustStore(bundle.getStores().getTrustStore());
    }
    host.setProtocols(String.join("+", PROTOCOLS));
    host.setCiphers(CIPHERS);
    host.setHonorCipherOrder(true);
    SSLHostConfigCertificate certificate = new SSLHostConfigCertificate(host, SSLHostConfigCertificate.Type.UNDEFINED);
    certificate.setCertificateKeystore(bundle.getStores().getKeyStore());
    certificate.setCertificateKeystorePassword(password(bundle));
    certificate.setCertificateKeyPassword(password(bundle));
    certificate.setCertificateKeyAlias(bundle.getKey().getAlias());
    host.addCertificate(certificate);
    return host;
  }
}
