package io.ottla.cluster.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.local.NodeProcess;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ottla work} as a process against one node. */
@Tag(Fixture.TAG)
@Tag("queues")
class WorkCommandIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension
  static final Fixture FIXTURE = Fixture.SINGLE;

  private final ClusterHarness cluster = FIXTURE.cluster();
  @TempDir
  Path directory;
  private final List<Process> commands = new ArrayList<>();

  @AfterEach
  void stopCommands() {
    commands.forEach(command -> command.descendants().forEach(ProcessHandle::destroyForcibly));
    commands.forEach(Process::destroyForcibly);
  }

  @Test
  void aWorkerFinishesItsCommandAfterASignalAndAnotherEmptiesTheQueue() throws Exception {
    run("topics create work --partitions 1 --replication-factor 1");
    run("topics create work-dead --partitions 1 --replication-factor 1");
    run("queues create jobs --topic work --max-deliveries 2 --dead-letter-topic work-dead");
    Process produce = start("produce", "work", "--delay", "100ms");
    try (Writer input = produce.outputWriter(StandardCharsets.UTF_8)) {
      input.write("0\n65\n1\n0\n");
    }
    assertExit(produce, 0, "4 records acknowledged");

    Process first = start("work", "jobs", "--", "sh", "-c", "touch started; until [ -e finish ]; do sleep 0.05; done");
    Waiting.until("the command starts", LIMIT, () -> Files.exists(directory.resolve("started")));
    NodeProcess.signal(first.toHandle(), "TERM");
    Waiting.until("the worker handles the signal", LIMIT, () -> output().contains("waiting for the running commands"));
    Files.createFile(directory.resolve("finish"));
    assertExit(first, 143, "1 acknowledged, 0 released, 0 rejected");

    assertExit(start("work", "jobs", "--until-empty", "--concurrency", "2", "--", "sh", "-c", "exit $(cat)"), 0,
        "1 acknowledged, 2 released, 1 rejected");
    assertThat(output()).contains("the next delivery is in 1s", "2 dead; `ottla queues redrive jobs`");
    assertThat(run("queues describe jobs")).startsWith("jobs: 0 available, 0 leased, 0 delayed, 2 dead");
  }

  @Test
  void aSecondSignalReturnsTheRecordOfALastDelivery() throws Exception {
    run("topics create once --partitions 1 --replication-factor 1");
    run("queues create once --topic once --max-deliveries 1");
    Process produce = start("produce", "once");
    try (Writer input = produce.outputWriter(StandardCharsets.UTF_8)) {
      input.write("a\n");
    }
    assertExit(produce, 0, "acknowledged");

    Process worker = start("work", "once", "--", "sh", "-c", "touch started; exec sleep 120");
    Waiting.until("the command starts", LIMIT, () -> Files.exists(directory.resolve("started")));
    NodeProcess.signal(worker.toHandle(), "TERM");
    Waiting.until("the worker handles the signal", LIMIT, () -> output().contains("waiting for the running commands"));
    NodeProcess.signal(worker.toHandle(), "TERM");
    assertExit(worker, 143, "0 acknowledged, 1 released, 0 rejected");
    assertThat(run("queues describe once")).startsWith("once: 1 available, 0 leased, 0 delayed, 0 dead");
  }

  private Map<String, String> server() {
    return Map.of("OTTLA_SERVER", cluster.brokers().getFirst().clientUrl());
  }

  private String run(String line) {
    InProcessCli result = InProcessCli.run(directory, server(), line.split(" "));
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  private Process start(String... arguments) throws IOException {
    ProcessBuilder command = Ottla.command(List.of(arguments)).directory(directory.toFile()).redirectErrorStream(true)
        .redirectOutput(directory.resolve("output").toFile());
    command.environment().putAll(server());
    commands.add(command.start());
    return commands.getLast();
  }

  private void assertExit(Process command, int exitCode, String text) throws InterruptedException {
    assertThat(command.waitFor(LIMIT)).as(this::output).isTrue();
    assertThat(output()).contains(text);
    assertThat(command.exitValue()).isEqualTo(exitCode);
  }

  private String output() {
    try {
      return Files.readString(directory.resolve("output"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
