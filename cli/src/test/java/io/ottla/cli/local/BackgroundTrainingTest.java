package io.ottla.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs shell scripts in place of {@code ottla train}. A script reports through a named pipe, so no test polls. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("always")
class BackgroundTrainingTest {
  @TempDir
  Path root;

  private BackgroundTraining training() {
    return new BackgroundTraining(new DataDirectory(root));
  }

  @BeforeEach
  void createPipe() throws Exception {
    assertThat(new ProcessBuilder("mkfifo", root.resolve("pipe").toString()).start().waitFor()).isZero();
  }

  @AfterEach
  void stop() throws InterruptedException {
    training().stop();
  }

  @Test
  void stoppingKillsEveryDescendantAndDeletesTheWorkDirectory() throws Exception {
    start("mkdir \"${1#*=}\"; sh -c 'sleep 100 & echo $PPID $$ $! >\"$PIPE\"; wait' & wait");
    List<ProcessHandle> processes = report().stream().map(pid -> ProcessHandle.of(pid).orElseThrow()).toList();
    assertThat(root.resolve("ottla-training")).isDirectory();

    training().stop();

    assertThat(processes).hasSize(3).allMatch(BackgroundTrainingTest::hasExited);
    assertThat(root.resolve("ottla-training")).doesNotExist();
  }

  @Test
  void theProcessHasTheLowestPriority() throws Exception {
    start("nice >\"$PIPE\"");

    assertThat(report()).containsExactly(19L);
  }

  @Test
  void aSecondStartKeepsTheRunningProcess() throws Exception {
    start("echo $$ >\"$PIPE\"; sleep 100; true");
    long first = report().getFirst();

    start("sleep 100; true");

    assertThat(root.resolve("training.pid")).hasContent(Long.toString(first));
    assertThat(hasExited(ProcessHandle.of(first).orElseThrow())).isFalse();
  }

  @Test
  void stoppingKillsTheNodesOfATrainingProcessThatHasCrashed() throws Exception {
    DataDirectory work = new DataDirectory(root.resolve("ottla-training"));
    ClusterSpec spec = ClusterSpec.combined(31_000, Map.of());
    work.store(spec);
    NodeProcess node = new NodeProcess(work, spec.nodes().getFirst());
    ProcessHandle orphan = node.start(
        List.of("sh", "-c", "read -r line <\"$0\"", root.resolve("pipe").toString(), node.marker()));

    training().stop();

    assertThat(hasExited(orphan)).isTrue();
  }

  @Test
  void stoppingSparesAProcessThatHasReusedThePid() throws Exception {
    Process other = new ProcessBuilder("sleep", "100").start();
    try {
      Files.writeString(root.resolve("training.pid"), other.pid() + "\n");

      training().stop();

      assertThat(other.isAlive()).isTrue();
      assertThat(NodeProcess.isSuspended(other.toHandle())).isFalse();
    } finally {
      other.destroyForcibly();
    }
  }

  private void start(String script) throws IOException, InterruptedException {
    training().start(List.of("sh", "-c", script, "train"), Map.of("PIPE", root.resolve("pipe").toString()));
  }

  private List<Long> report() throws IOException {
    return List.of(Files.readString(root.resolve("pipe")).strip().split(" ")).stream().map(Long::valueOf).toList();
  }

  /** A process that has exited has no command, even if its parent has not collected the exit status yet. */
  private static boolean hasExited(ProcessHandle process) {
    return !process.isAlive() || process.info().command().isEmpty();
  }
}
