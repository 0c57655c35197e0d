package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.security.NodeCertificate;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** The command line speaks to nodes that answer only those who know a secret. */
@Tag("security")
class CommandSecretsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @TempDir
  private Path place;

  private static String outcome(HttpTransport transport, InternalServer node, String path) throws InterruptedException {
    URI url = URI.create("http://127.0.0.1:" + node.port());
    Call post = new Call("POST", path, "*/*", "application/json", "{}".getBytes(StandardCharsets.UTF_8));
    return switch (transport.exchange(url, post, PATIENCE)) {
      case Result.Responded(var reply) -> Integer.toString(reply.status());
      case Result.NotSent(var reason) -> reason;
      case Result.NoResponse(var reason) -> "unknown: " + reason;
    };
  }

  /**
   * What a command asks with is what a node would be told; while a cluster changes over, nodes with and without TLS
   * answer.
   */
  @ParameterizedTest
  @CsvSource({"'', '', 200", "'', changing, 200", "'', tls, the server requires TLS", "changing, '', 200",
      "changing, tls, 200",
      "tls, changing, 200", "tls, tls, 200", "tls, '', unrecognized"})
  void commandsShowACertificateWhereNodesTalkTls(String asked, String stage, String expected) throws Exception {
    TestCertificate.of("node").writeTo(place);
    String certificate = place.resolve("tls.crt").toString();
    String key = place.resolve("tls.key").toString();
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("nodes", SslBundle.of(new PemSslStoreBundle(
        PemSslStoreDetails.forCertificate(certificate).withPrivateKey(key),
        PemSslStoreDetails.forCertificate(certificate))));
    DataDirectory directory = new DataDirectory(place);
    directory.createSecrets();
    Map<String, String> settings = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "broker.secret.file",
        place.resolve("secrets/broker").toString()));
    settings.putAll(tls(stage));
    Map<String, String> ours = new HashMap<>(Map.of("spring.ssl.bundle.pem.nodes.keystore.certificate", certificate,
        "spring.ssl.bundle.pem.nodes.keystore.private-key", key,
        "spring.ssl.bundle.pem.nodes.truststore.certificate", certificate));
    ours.putAll(tls(asked));
    try (InternalServer node = InternalServer.start("127.0.0.1", 0,
        NodeCredentials.of(NodeSettings.read(settings), bundles))) {
      node.route("POST", "/x", (in, out) -> InternalExchange.reply(out, InternalExchange.body(in, 10)));
      HttpTransport transport = new HttpTransport(directory::secrets,
          NodeCertificate.of(name -> ours.getOrDefault(name, "")));
      assertThat(outcome(transport, node, "/x")).containsIgnoringCase(expected);
    }
  }

  private static Map<String, String> tls(String stage) {
    return stage.isEmpty() ? Map.of()
        : Map.of("ssl.bundle.internal", "nodes", "ssl.internal.optional", Boolean.toString(stage.equals("changing")));
  }

  @Test
  void commandsKnowTheSecretsOfALocalCluster() throws Exception {
    DataDirectory directory = new DataDirectory(place);
    assertThat(directory.secretFiles()).isEmpty();
    directory.createSecrets();
    Map<String, String> settings = new HashMap<>(Map.of("process.roles", "controller", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1"));
    directory.secretFiles().forEach((role, file) -> settings.put(role + ".secret.file", file.toString()));
    try (InternalServer node = InternalServer.start("127.0.0.1", 0, NodeCredentials.of(NodeSettings.read(settings)))) {
      node.route("POST", "/raft/v1/transfer", (in, out) -> InternalExchange.reply(out, InternalExchange.body(in, 10)));
      HttpTransport ours = new HttpTransport(directory::secrets);
      for (String path : List.of("/raft/v1/transfer?to=2", "/raft/v1/transfer")) {
        assertThat(outcome(ours, node, path)).isEqualTo("200");
      }
      assertThat(outcome(new HttpTransport(), node, "/raft/v1/transfer")).contains("OTTLA_CONTROLLER_SECRET_FILE");
    }
  }
}
