package io.ottla.common.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.core.env.Environment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * A decorator of Spring Boot's SSL bundles that normalizes PEM certificate files. Spring Boot silently skips a
 * certificate that starts on the last line of the previous one, and rejects a chain that is not in order. Other bundles
 * pass through unchanged.
 */
public final class PemBundles implements SslBundles {
  private final SslBundles bundles;
  private final Environment environment;

  /** @param environment holds the {@code spring.ssl.bundle.pem.*} settings that {@code bundles} was created from */
  public PemBundles(SslBundles bundles, Environment environment) {
    this.bundles = bundles;
    this.environment = environment;
  }

  @Override
  public SslBundle getBundle(String name) {
    return normalized(name, bundles.getBundle(name));
  }

  @Override
  public void addBundleUpdateHandler(String name, Consumer<SslBundle> handler) {
    bundles.addBundleUpdateHandler(name, bundle -> handler.accept(normalized(name, bundle)));
  }

  @Override
  public void addBundleRegisterHandler(BiConsumer<String, SslBundle> handler) {
    bundles.addBundleRegisterHandler((name, bundle) -> handler.accept(name, normalized(name, bundle)));
  }

  @Override
  public List<String> getBundleNames() {
    return bundles.getBundleNames();
  }

  private SslBundle normalized(String name, SslBundle original) {
    PemSslBundleProperties settings = Binder.get(environment)
        .bindOrCreate("spring.ssl", SslProperties.class).getBundle().getPem().get(name);
    return settings == null ? original : new LazyBundle(SingletonSupplier.of(() -> load(settings)));
  }

  private static SslBundle load(PemSslBundleProperties settings) {
    String chain = settings.getKeystore().getCertificate();
    if (StringUtils.hasText(chain)) {
      settings.getKeystore().setCertificate(pem(leafFirst(read(chain))));
    }
    String trusted = settings.getTruststore().getCertificate();
    if (StringUtils.hasText(trusted)) {
      settings.getTruststore().setCertificate(pem(read(trusted)));
    }
    return PropertiesSslBundle.get(settings);
  }

  /** @param source PEM text, or the location of a file */
  private static List<X509Certificate> read(String source) {
    boolean inline = source.contains("-----BEGIN");
    try {
      String text = inline ? source
          : ApplicationResourceLoader.get(new DefaultResourceLoader(), true).getResource(source)
              .getContentAsString(StandardCharsets.UTF_8);
      List<X509Certificate> certificates = PemContent.of(text.replace("-----BEGIN", "\n-----BEGIN")).getCertificates();
      if (certificates.size() < StringUtils.countOccurrencesOf(text, "-----BEGIN CERTIFICATE")) {
        throw new IllegalStateException("a certificate is incomplete");
      }
      return certificates;
    } catch (IOException | IllegalStateException e) {
      throw new IllegalStateException(
          "cannot read the certificates in " + (inline ? "the PEM text" : source) + ": " + e.getMessage(), e);
    }
  }

  /** Sorts a chain so that each certificate is followed by its issuer's. */
  private static List<X509Certificate> leafFirst(List<X509Certificate> certificates) {
    List<X509Certificate> rest = new ArrayList<>(certificates.stream().distinct().toList());
    if (IntStream.range(1, rest.size()).allMatch(at -> issued(rest.get(at), rest.get(at - 1)))) {
      return rest;
    }
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = rest.stream()
        .filter(one -> rest.stream().noneMatch(other -> !other.equals(one) && issued(one, other))).findFirst();
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      rest.remove(last);
      next = rest.stream().filter(one -> issued(one, last)).findFirst();
    }
    if (!rest.isEmpty()) {
      throw new IllegalStateException("the certificates do not form one chain: "
          + certificates.stream()
              .map(one -> one.getSubjectX500Principal() + " issued by " + one.getIssuerX500Principal())
              .toList()
          + "; the file must have the leaf first, then each one's issuer");
    }
    return chain;
  }

  private static boolean issued(X509Certificate issuer, X509Certificate certificate) {
    return issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }

  private static String pem(List<X509Certificate> certificates) {
    StringBuilder text = new StringBuilder();
    for (X509Certificate certificate : certificates) {
      try {
        text.append("-----BEGIN CERTIFICATE-----\n")
            .append(Base64.getMimeEncoder().encodeToString(certificate.getEncoded()))
            .append("\n-----END CERTIFICATE-----\n");
      } catch (CertificateEncodingException e) {
        throw new IllegalStateException("cannot encode a parsed certificate", e);
      }
    }
    return text.toString();
  }

  /**
   * An SSL bundle that reads its files on first use, as Spring Boot's bundles do, so that an update handler sees a read
   * failure and can keep the old certificate.
   */
  private record LazyBundle(SingletonSupplier<SslBundle> loaded) implements SslBundle {
    @Override
    public SslStoreBundle getStores() {
      return loaded.obtain().getStores();
    }

    @Override
    public SslBundleKey getKey() {
      return loaded.obtain().getKey();
    }

    @Override
    public SslOptions getOptions() {
      return loaded.obtain().getOptions();
    }

    @Override
    public String getProtocol() {
      return loaded.obtain().getProtocol();
    }

    @Override
    public SslManagerBundle getManagers() {
      return loaded.obtain().getManagers();
    }
  }
}
