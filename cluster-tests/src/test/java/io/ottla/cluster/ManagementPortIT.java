package io.ottla.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The management port needs no credentials, and the memory budget does not cover it. */
@Tag("security")
class ManagementPortIT {
  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(1, 1);

  /** The body never arrives, so a node that reads it does not respond. */
  @Test
  void noNodeReadsAForm() throws IOException {
    for (Node node : cluster.nodes()) {
      URI management = URI.create(node.managementUrl());
      for (String method : List.of("POST", "PUT", "PATCH", "DELETE")) {
        try (Socket socket = new Socket(management.getHost(), management.getPort())) {
          socket.setSoTimeout(15_000);
          socket.getOutputStream().write((method + " /actuator/health HTTP/1.1\r\nHost: localhost\r\n"
              + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: 2000000\r\n\r\n")
              .getBytes(US_ASCII));
          assertThat(socket.getInputStream().readNBytes(12)).asString(US_ASCII).as(method + " at " + node)
              .isEqualTo("HTTP/1.1 405");
        }
      }
    }
  }
}
