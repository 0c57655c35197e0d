package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Release;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node that cannot start says why in one line, also when it is Spring Boot that cannot go on, and ends with status 1.
 */
@Tag("operations")
class RefusedStartIT {
  private static final int LIMIT_SECONDS = 60;

  @TempDir
  private Path directory;

  @Test
  void aMalformedFileOfSettings() throws Exception {
    Path file = Files.writeString(directory.resolve("application.yml"), "node.id: 1\nlog.dirs: [/a, /b\nx: 3\n");

    assertThat(refusal()).startsWith("ottla: " + file.toRealPath() + ", line 3: ");
  }

  @Test
  void anUnknownLogLevel() throws Exception {
    assertThat(refusal("--logging.level.root=loud")).startsWith("ottla: logging.level.root=loud must be one of trace,");
  }

  @Test
  void aLogLevelThatExposesCredentials() throws Exception {
    assertThat(refusal("--logging.level.org.apache.coyote=trace")).contains("coyote=trace would log credentials");
  }

  @Test
  void aPortInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(refusal("--management.server.address=127.0.0.1", "--management.server.port=" + taken.getLocalPort()))
          .contains("port " + taken.getLocalPort() + " is in use");
    }
  }

  /** What a controller says that does not start, but for its log. */
  private String refusal(String... arguments) throws IOException, InterruptedException {
    Path jar = Release.executableJar("controller-service");
    List<String> command = new ArrayList<>(List.of(ProcessHandle.current().info().command().orElseThrow(),
        "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
        "-jar", jar.toString(), "--process.roles=controller", "--node.id=1", "--log.dir=" + directory.resolve("data"),
        "--listeners=INTERNAL://127.0.0.1:0", "--controller.quorum.initial.voters=1@127.0.0.1:1"));
    command.addAll(List.of(arguments));
    Path output = directory.resolve("output");
    Process process = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true)
        .redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).as("ended").isTrue();
    } finally {
      process.destroyForcibly();
    }
    List<String> said = Files.readString(output, StandardCharsets.UTF_8).lines()
        .filter(line -> !line.contains(" INFO "))
        .toList();
    assertThat(said).hasSize(1);
    assertThat(process.exitValue()).isEqualTo(1);
    return said.getFirst();
  }
}
