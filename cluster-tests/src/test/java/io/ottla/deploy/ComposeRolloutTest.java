package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code docker/rollout} with a {@code docker} that keeps the state of its containers in files. */
class ComposeRolloutTest {
  private static final Path ROOT = Path.of(System.getProperty("ottla.root", "..")).toAbsolutePath().normalize();
  /** {@code config} is the file itself, in the layout that Compose gives it. */
  private static final String DOCKER = """
      #!/bin/bash
      cd PLACE
      case "$*" in
        "compose -p logs config") cat config ;;
        "compose -p logs ps --format {{.Service}} {{.Health}}") cat health ;;
        "compose -p logs exec -T "*" ottla brokers restart-check "*)
          echo "$6 ${*: -1}" >> asked
          ! grep -qx "${*: -1}" needed ;;
        "compose -p logs up "*"--force-recreate"*) echo "${*: -1}" >> restarted; sed -i "s/^${*: -1} .*/${*: -1} healthy/" health ;;
        *) echo "unexpected: $*"; exit 9 ;;
      esac
      """;

  @TempDir
  private Path place = Path.of(".");

  @BeforeEach
  void containers() throws IOException {
    StringBuilder config = new StringBuilder("name: logs\nservices:\n");
    StringBuilder health = new StringBuilder();
    for (String service : List.of("broker-1 101", "broker-2 102", "controller-1 1", "controller-2 2", "prometheus")) {
      String[] parts = service.split(" ");
      config.append("  ").append(parts[0]).append(":\n    environment:\n");
      if (parts.length > 1) {
        config.append("      OTTLA_NODE_ID: \"").append(parts[1]).append("\"\n      OTTLA_PROCESS_ROLES: ")
            .append(parts[0].replaceAll("-.*", "\n"));
      }
      health.append(parts[0]).append(" healthy\n");
    }
    write("config", config.toString());
    write("health", health.toString());
    write("needed", "");
    write("docker", DOCKER.replace("PLACE", place.toString()));
    Files.setPosixFilePermissions(place.resolve("docker"), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private void write(String file, String text) throws IOException {
    Files.writeString(place.resolve(file), text);
  }

  private List<String> lines(String file) throws IOException {
    return Files.exists(place.resolve(file)) ? Files.readAllLines(place.resolve(file)) : List.of();
  }

  private int rollout() throws Exception {
    ProcessBuilder builder = new ProcessBuilder(ROOT.resolve("docker/rollout").toString(), "-p", "logs")
        .redirectErrorStream(true).redirectOutput(place.resolve("said").toFile());
    builder.environment().putAll(Map.of("PATH", place + ":/usr/bin:/bin", "ROLLOUT_POLL_SECONDS", "0",
        "ROLLOUT_PATIENCE_SECONDS", "3"));
    return builder.start().waitFor();
  }

  @Test
  void everyNodeIsRestartedOnceAndAskedForFirst() throws Exception {
    assertThat(rollout()).as(lines("said").toString()).isZero();
    assertThat(lines("restarted")).containsExactly("broker-1", "broker-2", "controller-1", "controller-2");
    assertThat(lines("asked")).containsExactly("broker-1 101", "broker-1 102", "broker-1 1", "broker-1 2");
  }

  @Test
  void oneThatIsAwayGoesFirstAndTheOthersWaitForIt() throws Exception {
    write("health", Files.readString(place.resolve("health")).replace("controller-2 healthy", "controller-2 starting"));
    assertThat(rollout()).as(lines("said").toString()).isZero();
    assertThat(lines("restarted")).containsExactly("controller-2", "broker-1", "broker-2", "controller-1");
  }

  @Test
  void itStopsBeforeANodeThatIsNeeded() throws Exception {
    write("needed", "102\n");
    assertThat(rollout()).isEqualTo(1);
    assertThat(lines("restarted")).containsExactly("broker-1");
    assertThat(lines("said")).contains("rollout: gave up waiting to restart broker-2");
  }
}
