package io.ottla.benchmarks.cluster;

import io.ottla.cli.local.NodeSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A self-signed certificate for loopback, and the settings with which clients and replication use it. */
public final class Tls {
  private final Path certificate;
  private final Path key;
  private final Path keyAndCertificate;

  public Tls(Path directory) throws Exception {
    certificate = directory.resolve("tls.crt");
    key = directory.resolve("tls.key");
    Processes.run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "90", "-subj", "/CN=benchmarks",
        "-addext", "subjectAltName=DNS:localhost,IP:" + NodeSpec.HOST, "-addext",
        "extendedKeyUsage=serverAuth,clientAuth", "-keyout", key.toString(), "-out", certificate.toString());
    keyAndCertificate =
        Files.writeString(directory.resolve("tls.pem"), Files.readString(key) + Files.readString(certificate));
  }

  Map<String, String> ottlaSettings() {
    String bundle = "spring.ssl.bundle.pem.bench.";
    return Map.of("ssl.bundle.client", "bench", "ssl.bundle.internal", "bench", bundle + "keystore.certificate",
        certificate.toString(), bundle + "keystore.private-key", key.toString(), bundle + "truststore.certificate",
        certificate.toString());
  }

  /** Returns the properties of a Kafka broker. Its listener keeps the name {@code PLAINTEXT}. */
  List<String> kafkaSettings() {
    return List.of("listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT",
        "inter.broker.listener.name=PLAINTEXT", "ssl.keystore.type=PEM", "ssl.keystore.location=" + keyAndCertificate,
        "ssl.truststore.type=PEM", "ssl.truststore.location=" + certificate);
  }

  Map<String, String> clientSettings() {
    return Map.of("security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.location",
        certificate.toString());
  }

  SocketFactory sockets() throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(certificate)) {
      trusted.setCertificateEntry("nodes", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }
}
