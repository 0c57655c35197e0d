package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.boot.TestCertificate;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that log in with certificates. */
@Tag("security")
class ClientCertificatesTest {
  @Test
  void aCertificateIsALogin(@TempDir Path directory) throws Exception {
    TestCertificate alice = TestCertificate.of("alice");
    alice.writeTo(directory);
    try (ClosedServer server = new ClosedServer(Map.of("authentication.mechanisms", "mtls,basic",
        "ssl.principal.mapping.rules", "RULE:CN=(alice|bob)/$1/"),
        "--spring.ssl.bundle.pem.web.truststore.certificate=" + directory.resolve("tls.crt"))) {
      assertThat(get(server, alice).body()).isEqualTo("[\"a-1\",\"a-2\"]");
      assertThat(server.get("", "/topics").statusCode()).as("without one").isEqualTo(401);
      assertThat(server.get("bob", "/topics").body()).as("with a password").isEqualTo("[\"b1\"]");
      assertThatThrownBy(() -> get(server, TestCertificate.of("alice"))).as("of somebody else")
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void nobodyIsKnownByANameWithoutARule(@TempDir Path directory) throws Exception {
    TestCertificate crafted = TestCertificate.of("x,OU=CN\\=admin");
    crafted.writeTo(directory);
    try (ClosedServer server = new ClosedServer(
        Map.of("authentication.mechanisms", "mtls", "ssl.principal.mapping.rules", "RULE:CN=(\\w+)/$1/"),
        "--spring.ssl.bundle.pem.web.truststore.certificate=" + directory.resolve("tls.crt"))) {
      assertThat(get(server, crafted).statusCode()).isEqualTo(401);
    }
  }

  @Test
  void anExpiredCertificateIsRejectedAlthoughTheHandshakeSucceeds(@TempDir Path directory) throws Exception {
    TestCertificate alice = TestCertificate.expired("alice");
    alice.writeTo(directory);
    try (ClosedServer server = new ClosedServer(Map.of("authentication.mechanisms", "mtls"),
        "--spring.ssl.bundle.pem.web.truststore.certificate=" + directory.resolve("tls.crt"))) {
      HttpResponse<String> response = get(server, alice);
      assertThat(response.statusCode()).isEqualTo(401);
      assertThat(response.body()).contains("expired at");
      assertThat(response.headers().firstValue("Connection")).contains("close");
    }
  }

  private static HttpResponse<String> get(ClosedServer server, TestCertificate own) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().sslContext(own.trusting(server.certificate)).build()) {
      return client.send(HttpRequest.newBuilder(server.uri("/topics")).build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}
