package io.ottla.common.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.ottla.common.fault.NodeFaults;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JDK selects its hosts file and its cache policy once, so the client runs in a process of its own. */
@Tag("always")
class HostNamesTest {
  private static final String HOSTS_FILE = "jdk.net.hosts.file";
  private static final String NAME = "host-1.invalid";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @Test
  void aPeerClientFollowsAnAddedAndAChangedLineOfTheHostsFile(@TempDir Path directory) throws Exception {
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
    Path output = directory.resolve("output");
    Process client = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-D" + HOSTS_FILE + "=" + hosts, "-cp", System.getProperty("java.class.path"),
        Client.class.getName()).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(client.waitFor(5, TimeUnit.MINUTES)).isTrue();
      assertThat(client.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      client.destroyForcibly();
    }
  }

  static final class Client {
    private Client() {
    }

    static void main() throws Exception {
      HostNames.expireSoon();
      Path hosts = Path.of(System.getProperty(HOSTS_FILE));
      HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
      server.start(); // responds with 404
      try (PeerClient client = new PeerClient("test", NAME, server.getAddress().getPort(), 1,
          PeerClient.loops("test", 1), NodeFaults.OFF, NodeCredentials.NONE)) {
        awaitOutcome(client, "Unable to resolve host " + NAME);
        Files.writeString(hosts, "127.0.0.2 " + NAME + "\n");
        awaitOutcome(client, "127.0.0.2");
        Files.writeString(hosts, "127.0.0.1 " + NAME + "\n");
        awaitOutcome(client, "status 404");
      } finally {
        server.stop(0);
      }
    }

    private static void awaitOutcome(PeerClient client, String expected) {
      await().atMost(PATIENCE).untilAsserted(() -> assertThat(client.get("/", PATIENCE)
          .handle((response, failure) -> failure == null ? "status " + response.status() : failure.getMessage()).join())
          .contains(expected));
    }
  }
}
