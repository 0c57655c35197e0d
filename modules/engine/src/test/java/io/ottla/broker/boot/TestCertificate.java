package io.ottla.broker.boot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** A key and a certificate for this host that signs itself, made by the JDK's keytool. */
public record TestCertificate(Key key, X509Certificate certificate) {
  private static final String PASSWORD = "changeit";

  /** Made anew, with {@code CN=name} and further names that are URIs. */
  public static TestCertificate of(String name, String... uris)
      throws IOException, GeneralSecurityException, InterruptedException {
    return create(name, "-1M", uris);
  }

  /** Returns a certificate that has expired. The JDK still accepts it if it is in the trust store itself. */
  public static TestCertificate expired(String name)
      throws IOException, GeneralSecurityException, InterruptedException {
    return create(name, "-1y");
  }

  private static TestCertificate create(String name, String start, String... uris)
      throws IOException, GeneralSecurityException, InterruptedException {
    Path store = Files.createTempDirectory("certificate").resolve("store.p12");
    Process keytool = new ProcessBuilder(List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
        "-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1", "-alias", "one", "-dname", "CN=" + name, "-ext",
        "san=dns:localhost,ip:127.0.0.1" + Stream.of(uris).map(",uri:"::concat).collect(Collectors.joining()),
        "-startdate", start, "-storetype", "PKCS12", "-keystore", store.toString(), "-storepass",
        PASSWORD)).inheritIO().start();
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool failed");
    }
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream file = Files.newInputStream(store)) {
      keys.load(file, PASSWORD.toCharArray());
    }
    Files.delete(store);
    return new TestCertificate(keys.getKey("one", PASSWORD.toCharArray()),
        (X509Certificate) keys.getCertificate("one"));
  }

  /** Of a client that trusts this certificate only. */
  public SSLContext trusted() throws IOException, GeneralSecurityException {
    return context(certificate, null);
  }

  /** Of a client that shows this certificate to a server with the other one. */
  public SSLContext trusting(TestCertificate server) throws IOException, GeneralSecurityException {
    KeyStore own = KeyStore.getInstance("PKCS12");
    own.load(null, null);
    own.setKeyEntry("one", key, new char[0], new Certificate[] {certificate});
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own, new char[0]);
    return context(server.certificate, keys.getKeyManagers());
  }

  private static SSLContext context(X509Certificate trusted, KeyManager @Nullable [] keys)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("one", trusted);
    TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, trust.getTrustManagers(), null);
    return context;
  }

  /** Writes {@code tls.crt} and {@code tls.key}. */
  public void writeTo(Path directory) throws IOException, GeneralSecurityException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("tls.crt"), pem("CERTIFICATE", certificate.getEncoded()));
    Files.writeString(directory.resolve("tls.key"), pem("PRIVATE KEY", key.getEncoded()));
  }

  private static String pem(String type, byte[] content) {
    return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type
        + "-----\n";
  }
}
