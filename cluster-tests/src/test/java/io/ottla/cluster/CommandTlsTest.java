package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.ottla.broker.boot.TestCertificate;
import io.ottla.cli.security.Pem;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.InProcessCli;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the CLI connects to brokers: client certificates, the connect timeout, and errors. */
@Tag("security")
class CommandTlsTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  @TempDir
  private Path place;

  private InProcessCli list(String servers, String... options) {
    return InProcessCli.run(place, Map.of(),
        Stream.concat(Stream.of("topics", "list", "--server", servers), Stream.of(options)).toArray(String[]::new));
  }

  private String file(String name) {
    return place.resolve(name).toString();
  }

  @Test
  void aClientCertificateIsPresented() throws Exception {
    for (String name : new String[] {"broker", "alice"}) {
      TestCertificate.of(name).writeTo(Files.createDirectory(place.resolve(name)));
    }
    HttpsServer server = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(
        Pem.context(place.resolve("alice/tls.crt"), place.resolve("broker/tls.crt"), place.resolve("broker/tls.key"))) {
      @Override
      public void configure(HttpsParameters parameters) {
        SSLParameters tls = getSSLContext().getDefaultSSLParameters();
        tls.setNeedClientAuth(true);
        parameters.setSSLParameters(tls);
      }
    });
    server.createContext("/", exchange -> {
      byte[] body = """
          {"metadata_level":5,"data":[{"cluster_id":"c","topic_name":"orders"}]}""".getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
      exchange.close();
    });
    server.start();
    try {
      String url = "https://127.0.0.1:" + server.getAddress().getPort();
      String ca = Files.writeString(place.resolve("ca saved on Windows"),
          "\uFEFF" + Files.readString(place.resolve("broker/tls.crt")), StandardCharsets.UTF_16LE).toString();
      InProcessCli accepted = list(url, "--ca-file", ca, "--cert", file("alice/tls.crt"), "--key",
          file("alice/tls.key"));
      assertThat(accepted.out()).as(accepted.err()).contains("orders");
      assertThat(list(url, "--ca-file", ca).exitCode()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(list(url).err()).contains("TLS handshake failed", "--ca-file");
      assertThat(list(url, "--cert", file("alice/tls.crt"), "--key", file("broker/tls.key")).err())
          .contains("does not belong to");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void theErrorOfEveryBrokerIsReported() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, LOOPBACK)) {
      String stalled = "127.0.0.1:" + silent.getLocalPort();
      String closed = "127.0.0.1:" + new FreePorts().next();
      InProcessCli outcome = list("https://" + stalled + ",https://" + closed, "--connect-timeout", "1");
      assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(outcome.err()).contains(stalled + ": connect timed out", closed + ": connect", "--connect-timeout");
    }
  }
}
