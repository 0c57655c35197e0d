package io.ottla.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class OttlaClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  /** Blocks a command until the test creates the file {@code continue}. */
  private static final String BLOCK = "until [ -f \"$here/continue\" ] || [ ! -d \"$here\" ]; do sleep 0.05; done";

  private FakeLauncher launcher;

  @BeforeEach
  void createLauncher(@TempDir Path directory) throws IOException {
    launcher = new FakeLauncher(Files.createDirectory(directory.resolve("with space")));
  }

  @Test
  void theAddressesAreThoseOfTheBrokers() {
    try (OttlaCluster cluster = launcher.builder().start()) {
      assertThat(cluster.brokerIds()).containsExactly(101, 102);
      assertThat(cluster.bootstrapServers()).isEqualTo("127.0.0.1:2,127.0.0.1:4");
      assertThat(cluster.schemaRegistryUrl()).isEqualTo("http://127.0.0.1:1");
      assertThat(cluster.httpUrls()).containsExactly(cluster.httpUrl(), cluster.httpUrl(102))
          .containsExactly("http://127.0.0.1:1", "http://127.0.0.1:3");
      assertThatThrownBy(() -> cluster.killBroker(1))
          .hasMessage("There is no broker 1. The broker ids are [101, 102].");
    }
  }

  @Test
  void aUsersSettingsOverrideTheDefaultsAndReachTheLauncherUnchanged() throws IOException {
    launcher.builder().withSetting("auto.create.topics.enable", "false").withSetting("a", "$HOME  'x' *").start()
        .close();
    assertThat(launcher.commands().get(0)).contains("--set=a=$HOME  'x' * ", "--set=auto.create.topics.enable=false",
        "--set=group.initial.rebalance.delay.ms=0").doesNotContain("enable=true");
  }

  @Test
  void invalidOptionsAreRejected() {
    OttlaCluster.Builder builder = OttlaCluster.singleNode();
    assertThatThrownBy(() -> builder.withSetting("log.dirs", "/data")).hasMessageContaining("cannot be changed");
    assertThatThrownBy(() -> builder.withSetting("a=b", "c")).hasMessageContaining("not the name of a setting");
    assertThatThrownBy(() -> builder.withStartTimeout(Duration.ZERO)).hasMessageContaining("start timeout");
  }

  @Test
  void closeStopsTheNodesAndDeletesTheDirectoryOnce() throws IOException {
    OttlaCluster cluster = launcher.builder().start();
    assertThat(launcher.temporaryDirectory()).exists();
    cluster.close();
    cluster.close();
    assertThat(launcher.commandNames()).containsExactly("up", "down");
    assertThat(launcher.temporaryDirectory()).doesNotExist();
    assertThatThrownBy(() -> cluster.startBroker(101)).hasMessage("Cannot start broker 101: the cluster is closed.");
  }

  @Test
  void aFailedStartReportsTheLogAndCleansUp() throws IOException {
    launcher.on("up", """
        printf '%s\\n' '  starting' '{"error":{"exit_code":1,"message":"exited:\\n  \\"$1\\" \\\\ \\u0041","hint":""}}' >&2
        exit 1""");
    assertThatThrownBy(launcher.builder()::start).hasMessage("Ottla did not start: exited:\n  \"$1\" \\ A")
        .hasNoSuppressedExceptions();
    assertThat(launcher.commandNames()).containsExactly("up", "down");
    assertThat(launcher.temporaryDirectory()).doesNotExist();
  }

  @Test
  void aFailureToUnpackTheServerRunsNoCommandAndCleansUp() throws IOException {
    List<Path> directories = new ArrayList<>();
    OttlaCluster.Builder builder = launcher.builder().withLauncher(launcher.directory().resolve("java"), directory -> {
      directories.add(directory);
      throw new IllegalStateException("the disk is full");
    });
    assertThatThrownBy(builder::start).hasMessage("the disk is full").hasNoSuppressedExceptions();
    assertThat(launcher.commands()).isEmpty();
    assertThat(directories).singleElement().satisfies(directory -> assertThat(directory).doesNotExist());
  }

  @Test
  void aFailedCommandReportsTheLaunchersOutput() throws IOException {
    launcher.on("node", "echo 'ottla: port 1 is in use' >&2; exit 4");
    try (OttlaCluster cluster = launcher.builder().start()) {
      assertThatThrownBy(() -> cluster.startBroker(101))
          .hasMessage("Cannot start broker 101: the launcher exited with status 4\nottla: port 1 is in use");
    }
  }

  @Test
  void anInterruptedStartIsCleanedUpAfterItHasFinished() throws IOException {
    launcher.on("up", BLOCK);
    Thread.currentThread().interrupt();
    assertThatThrownBy(launcher.builder()::start).hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
    assertCleanupFollowsTheStart();
  }

  /** Starts a cluster with the fake launcher in the given directory. */
  public static final class Owner {
    private Owner() {
    }

    public static void main(String[] arguments) {
      new FakeLauncher(Path.of(arguments[0])).builder().start();
    }
  }

  @Test
  void theClusterIsRemovedIfTheJvmAndItsDescendantsAreKilledDuringTheStart() throws Exception {
    launcher.on("up", BLOCK);
    Process owner = Jvm.start(Owner.class, launcher.directory().toString());
    try {
      await().atMost(LIMIT).until(() -> !launcher.commands().isEmpty());
    } finally {
      List<ProcessHandle> descendants = owner.descendants().toList();
      descendants.forEach(ProcessHandle::destroyForcibly);
      owner.destroyForcibly().waitFor();
    }
    assertCleanupFollowsTheStart();
  }

  private void assertCleanupFollowsTheStart() throws IOException {
    await().atMost(LIMIT).until(() -> !launcher.commands().isEmpty());
    assertThat(launcher.commandNames()).containsExactly("up");
    Path temporary = launcher.temporaryDirectory();
    Files.createFile(launcher.directory().resolve("continue"));
    await().atMost(LIMIT).until(() -> Files.notExists(temporary));
    assertThat(launcher.commandNames()).containsExactly("up", "down");
  }

  @Test
  void theApplicationsEnvironmentDoesNotReachTheNodes() {
    Map<String, String> environment = new HashMap<>(Map.of("PATH", "/bin", "HOME", "/home/user", "JAVA_GC", "G1",
        "SPRING_PROFILES_ACTIVE", "test", "JAVA_TOOL_OPTIONS", "-XX:+UseG1GC", "OTTLA_SERVER", "http://server"));
    LauncherSession.prepare(environment, Path.of("/temporary"));
    assertThat(environment).containsEntry("PATH", "/bin").containsEntry("HOME", "/temporary")
        .containsOnlyKeys("PATH", "HOME", "OTTLA_NO_AOT", "JDK_JAVA_OPTIONS", "JAVA_GC");
  }
}
