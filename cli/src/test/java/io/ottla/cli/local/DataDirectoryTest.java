package io.ottla.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir
  private Path root;

  private DataDirectory directory() {
    return new DataDirectory(root.resolve("cluster"));
  }

  @Test
  void theDirectoryIsClosedToOtherAccountsOrAWarningNamesIt() throws IOException {
    assertThat(directory().restrict().orElseThrow()).startsWith("warning: ").contains(directory().root().toString());
    Path created = Files.createDirectory(directory().root());
    assertThat(directory().restrict()).isEmpty();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(created))).isEqualTo("rwx------");
  }

  @Test
  void aLayoutComesBackAsItWasStored() {
    ClusterSpec spec = ClusterSpec.cluster(3, 2, 20_000, Map.of("durability", "os"));
    directory().store(spec);
    assertThat(directory().load()).contains(spec);
    directory().store(ClusterSpec.combined(0, Map.of()));
    assertThat(directory().load()).contains(ClusterSpec.combined(0, Map.of()));
  }

  @Test
  void kafkaPortsAreStoredAndMayBeAbsentFromTheFileOfAnEarlierRelease() throws IOException {
    ClusterSpec spec = ClusterSpec.combined(0, Map.of());
    directory().store(spec.withKafkaPorts(Map.of(1, 9092)));
    assertThat(directory().require().kafkaPorts()).isEqualTo(Map.of(1, 9092));
    Files.writeString(root.resolve("cluster/cluster.json"), """
        {"version": 1, "basePort": 0, "settings": {},
         "nodes": [{"id": 1, "app": "COMBINED", "clientPort": 8080, "internalPort": 9080, "managementPort": 9280}]}
        """);
    assertThat(directory().load()).contains(spec);
  }

  @Test
  void authenticationThatAnEarlierReleaseStoredWithoutAnAuthorizerEnforcesNoAcls() throws IOException {
    ClusterSpec spec = ClusterSpec.combined(0, Map.of("authentication.mechanisms", "basic"));
    directory().store(spec.withSettings(Map.of("authorizer", "acl")));
    assertThat(directory().require().settings()).containsEntry("authorizer", "acl");
    directory().store(spec);
    assertThat(directory().require().settings()).containsEntry("authorizer", "none");

    Files.writeString(directory().root().resolve("application.yml"), "authorizer: acl");
    assertThat(directory().require().settings()).doesNotContainKey("authorizer");
  }

  @Test
  void anEmptyDirectoryHoldsNoCluster() {
    assertThat(directory().load()).isEmpty();
    assertThatThrownBy(() -> directory().require()).isInstanceOfSatisfying(CommandFailure.class,
        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.NOT_FOUND));
  }

  @Test
  void aStateFileOfAnotherVersionIsNotGuessedAt() throws IOException {
    directory().store(ClusterSpec.combined(0, Map.of()));
    Path file = root.resolve("cluster/cluster.json");
    Files.writeString(file, Files.readString(file).replace("\"version\" : 1", "\"version\" : 2"));
    assertThatThrownBy(() -> directory().load()).hasMessageContaining("version 2");
  }

  @Test
  void wipingRemovesEverything() throws IOException {
    directory().store(ClusterSpec.combined(0, Map.of()));
    Files.createDirectories(root.resolve("cluster/node-1/deep"));
    Files.writeString(root.resolve("cluster/node-1/deep/file"), "x");
    directory().wipe();
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void wipingRefusesADirectoryThatIsNoCluster() throws IOException {
    Files.createDirectories(root.resolve("cluster"));
    Files.writeString(root.resolve("cluster/precious"), "x");
    assertThatThrownBy(() -> directory().wipe()).hasMessageContaining("nothing removed");
    assertThat(root.resolve("cluster/precious")).exists();
  }

  @Test
  void twoCommandsDoNotWorkOnOneDirectoryAtOnce() throws InterruptedException {
    directory().exclusively(
        () -> assertThatThrownBy(() -> directory().exclusively(() -> {})).isInstanceOfSatisfying(CommandFailure.class,
            failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.CONFLICT)));
    boolean[] ran = {false};
    directory().exclusively(() -> ran[0] = true);
    assertThat(ran[0]).isTrue();
  }

  @Test
  void aCommandThatWaitsForTheLockRunsAfterItsHolder() throws Exception {
    List<String> order = new CopyOnWriteArrayList<>();
    CountDownLatch waiting = new CountDownLatch(1);
    FutureTask<Boolean> second = new FutureTask<>(() -> {
      directory().exclusively(Duration.ofMinutes(1), waiting::countDown, () -> order.add("second"));
      return true;
    });

    directory().exclusively(() -> {
      Thread.startVirtualThread(second);
      assertThat(waiting.await(1, TimeUnit.MINUTES)).isTrue();
      order.add("first");
    });
    second.get();

    assertThat(order).containsExactly("first", "second");
  }

  @Test
  void aCorruptStateFileIsReportedWithItsName() throws IOException {
    directory().store(ClusterSpec.combined(0, Map.of()));
    Path file = Files.writeString(directory().root().resolve("cluster.json"), "{\"version\":");

    assertThatThrownBy(directory()::load).isInstanceOf(CommandFailure.class)
        .hasMessageStartingWith("cannot read " + file);
  }
}
