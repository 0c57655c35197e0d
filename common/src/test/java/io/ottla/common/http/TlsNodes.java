package io.ottla.common.http;

import io.ottla.common.config.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.web.server.Ssl.ClientAuth;

/** Creates the credentials of nodes that share a secret and a certificate, which expires in 2048. */
record TlsNodes(Path directory, KeyPair key) {
  X509Certificate certificate(String subject, String issuer, int toYear) throws GeneralSecurityException {
    return PemContent.of(DatedCertificates.certificate(key, subject, issuer, 2020, toYear)).getCertificates()
        .getFirst();
  }

  NodeCredentials node(Supplier<Instant> clock) throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "long enough for a secret between nodes");
    SslBundle bundle = SslBundle.of(new PemSslStoreBundle(
        PemSslStore.of(List.of(certificate("localhost", "root", 2048)), key.getPrivate()),
        PemSslStore.of(List.of(certificate("root", "root", 2049)), null)));
    return NodeCredentials.load(
        NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
            "127.0.0.1:1", "broker.secret.file", secret.toString(), "ssl.bundle.internal", "nodes")),
        name -> new Tls("ssl.bundle.internal", name, new DefaultSslBundleRegistry(name, bundle), ClientAuth.NEED,
            clock::get, (_, _) -> {}));
  }
}
