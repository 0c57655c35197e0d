package io.ottla.common.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.common.config.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.web.server.Ssl.ClientAuth;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Certificate files as operators and tools write them. One key signs every certificate, because only names and dates
 * matter here.
 */
class CertificateRenewalTest {
  private static final Instant NOW = Instant.parse("2030-06-01T00:00:00Z");

  @TempDir
  private Path directory;
  private final DefaultSslBundleRegistry registry = new DefaultSslBundleRegistry("web",
      SslBundle.of(SslStoreBundle.NONE));
  private final List<Runnable> retries = new ArrayList<>();
  private Instant now = NOW;
  private KeyPair key;
  private SslBundles bundles;

  @BeforeEach
  void configure() throws Exception {
    key = KeyPairGenerator.getInstance("EC").generateKeyPair();
    Files.writeString(directory.resolve("tls.key"),
        DatedCertificates.pem("PRIVATE KEY", key.getPrivate().getEncoded()));
    StandardEnvironment environment = new StandardEnvironment();
    String prefix = "spring.ssl.bundle.pem.web.";
    environment.getPropertySources().addFirst(new MapPropertySource("test",
        Map.of(prefix + "keystore.certificate", directory.resolve("tls.crt").toString(),
            prefix + "truststore.certificate", directory.resolve("tls.crt").toString(),
            prefix + "keystore.private-key", directory.resolve("tls.key").toString())));
    bundles = new PemBundles(registry, environment);
  }

  private Tls start(String certificates) throws Exception {
    Files.writeString(directory.resolve("tls.crt"), certificates);
    return new Tls("ssl.bundle.client", "web", bundles, ClientAuth.NONE, () -> now,
        (Runnable retry, Duration _) -> retries.add(retry));
  }

  private void renew(String certificates) throws Exception {
    Files.writeString(directory.resolve("tls.crt"), certificates);
    registry.updateBundle("web", SslBundle.of(SslStoreBundle.NONE));
  }

  private static int expiryYear(Tls tls) {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    tls.bindTo(meters);
    long seconds = (long) meters.get("ottla.certificate.expiry.timestamp").timeGauge().value(TimeUnit.SECONDS);
    return Instant.ofEpochSecond(seconds).atZone(ZoneOffset.UTC).getYear();
  }

  @Test
  void anExpiredRenewalLeavesTheOldCertificateInPlace() throws Exception {
    Tls tls = start(certificate("leaf", "ca", 2030, 2031));
    renew(certificate("leaf", "ca", 2028, 2029));
    assertThat(expiryYear(tls)).isEqualTo(2031);
    renew(certificate("leaf", "ca", 2030, 2032) + certificate("ca", "root", 2020, 2029));
    assertThat(expiryYear(tls)).as("with an expired intermediate").isEqualTo(2031);
    renew(certificate("leaf", "ca", 2030, 2033));
    assertThat(expiryYear(tls)).isEqualTo(2033);
    assertThat(retries).isEmpty();
  }

  @Test
  void anExpiredCaCertificateThatIsAlreadyServedDoesNotBlockARenewal() throws Exception {
    String crossSigned = certificate("ca", "root", 2020, 2029);
    Tls tls = start(certificate("leaf", "ca", 2030, 2031) + crossSigned);
    renew(certificate("leaf", "ca", 2030, 2032) + crossSigned);
    assertThat(expiryYear(tls)).isEqualTo(2032);
  }

  @Test
  void aCertificateThatIsNotValidYetIsServedWhenItBecomesValid() throws Exception {
    Tls tls = start(certificate("leaf", "ca", 2030, 2032));
    renew(certificate("leaf", "ca", 2031, 2033));
    assertThat(expiryYear(tls)).isEqualTo(2032);
    now = Instant.parse("2031-01-01T00:00:01Z");
    retries.removeFirst().run();
    assertThat(expiryYear(tls)).isEqualTo(2033);
  }

  @Test
  void aDeferredCertificateDoesNotReplaceALaterRenewal() throws Exception {
    Tls tls = start(certificate("leaf", "ca", 2030, 2032));
    renew(certificate("leaf", "ca", 2031, 2033));
    renew(certificate("leaf", "ca", 2030, 2034));
    now = Instant.parse("2031-01-01T00:00:01Z");
    retries.removeFirst().run();
    assertThat(expiryYear(tls)).isEqualTo(2034);
  }

  @ParameterizedTest
  @ValueSource(strings = {"012", "102", "021", "210", "0112"})
  void aChainIsServedWholeInAnyOrderAndWithoutLineEndsBetweenCertificates(String order) throws Exception {
    List<String> chain = List.of(certificate("leaf", "ca", 2030, 2031), certificate("ca", "root", 2030, 2040),
        certificate("root", "root", 2030, 2040));
    start(String.join("", order.chars().mapToObj(at -> chain.get(at - '0').strip()).toList()));
    SslStoreBundle stores = bundles.getBundle("web").getStores();
    KeyStore keys = Objects.requireNonNull(stores.getKeyStore());
    assertThat(Arrays.stream(keys.getCertificateChain(keys.aliases().nextElement()))
        .map(one -> ((X509Certificate) one).getSubjectX500Principal().getName()))
        .containsExactly("CN=leaf", "CN=ca", "CN=root");
    assertThat(Objects.requireNonNull(stores.getTrustStore()).size()).isEqualTo(order.length());
  }

  @Test
  void aFileWithAGapInTheChainOrHalfACertificateIsRejectedWithTheCause() throws Exception {
    String leaf = certificate("leaf", "ca", 2030, 2031);
    String root = certificate("root", "root", 2030, 2040);
    assertThatThrownBy(() -> start(leaf + root)).isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("CN=leaf issued by CN=ca", "leaf first, then each one's issuer");
    assertThatThrownBy(() -> start(leaf + root.substring(0, 100))).isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("tls.crt", "incomplete");
  }

  private String certificate(String subject, String issuer, int fromYear, int toYear) throws GeneralSecurityException {
    return DatedCertificates.certificate(key, subject, issuer, fromYear, toYear);
  }
}
