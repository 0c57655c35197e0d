package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs the manual's queue workers and webhook receiver against a node. Only ports and names are changed. */
@Tag(Fixture.TAG)
@Tag("queues")
class QueueExamplesIT {
  private static final String WORKERS = "docs/guides/queue-workers.md";
  private static final String WEBHOOKS = "docs/reference/webhooks.md";
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final int receiverPort = new FreePorts().next();
  private final List<Process> processes = new ArrayList<>();

  @RegisterExtension
  static final Fixture FIXTURE = Fixture.SINGLE;

  private final ClusterHarness cluster = FIXTURE.cluster();

  @TempDir
  private Path directory = Path.of(".");

  @AfterEach
  void stopProcesses() {
    for (Process process : processes) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void theShellWorkerAcknowledgesValidRecordsAndRejectsTheOthers() throws Exception {
    work("sh", "A worker in shell");
  }

  @Test
  void thePythonWorkerAcknowledgesValidRecordsAndRejectsTheOthers() throws Exception {
    work("python3", "A worker in Python");
  }

  /** Each worker has its own queue and topics, whose names start with the name of its interpreter. */
  private void work(String interpreter, String heading) throws Exception {
    String names = "purchases|charges";
    run(example(WORKERS, "Create a queue").replaceAll(names, interpreter + "-$0"));
    start(interpreter, example(WORKERS, heading).replaceAll(names, interpreter + "-$0"));
    awaitSettled("/queues/" + interpreter + "-charges", 1);
    assertThat(output().lines()).containsExactlyInAnyOrder("charged 12", "charged 30");
  }

  @Test
  void theReceiverAcceptsASignedRecordAndRejectsAnUnsignedRequest() throws Exception {
    run(example(WEBHOOKS, "Creating a subscription"));
    start("python3", example(WEBHOOKS, "Verifying signatures"));

    awaitSettled("/subscriptions/accounting", 0);
    assertThat(output().lines()).contains("received {\"invoice\":1042}");
    run("curl -s -w '%{http_code}' -H \"webhook-timestamp: $(date +%s)\" -H 'webhook-signature: v1,AAAA' -d '{}' "
        + "127.0.0.1:"
        + receiverPort);
    assertThat(output()).endsWith("401");
  }

  /** Returns the first code block after a heading. */
  private String example(String page, String heading) throws IOException {
    return Pattern.compile("## " + heading + "\n.*?```\\w+\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(ClusterHarness.projectRoot().resolve(page))).results().findFirst().orElseThrow()
        .group(1)
        .replace("8000", Integer.toString(receiverPort)).replaceAll("(http://)?localhost:8081", url());
  }

  private String url() {
    return cluster.brokers().getFirst().clientUrl();
  }

  private void awaitSettled(String path, int dead) {
    Waiting.until("all records are settled", LIMIT, () -> {
      JsonNode counts = cluster.http().getJson(url() + path, LIMIT).path("counts");
      List<String> none = List.of("available", "leased", "delayed", "pending_dead_letters", "lost");
      return counts.path("dead").asInt(-1) == dead && none.stream().allMatch(name -> counts.path(name).asInt(-1) == 0);
    }, this::output);
  }

  private void run(String script) throws IOException, InterruptedException {
    Process process = start("sh", "set -e\n" + script);
    assertThat(process.waitFor(LIMIT) && process.exitValue() == 0).as(output()).isTrue();
  }

  private Process start(String interpreter, String program) throws IOException {
    processes.add(new ProcessBuilder(interpreter, "-c", program).directory(directory.toFile()).redirectErrorStream(true)
        .redirectOutput(outputFile(processes.size()).toFile()).start());
    return processes.getLast();
  }

  private Path outputFile(int process) {
    return directory.resolve(process + ".txt");
  }

  /** Returns the output of the latest process. */
  private String output() {
    try {
      return Files.readString(outputFile(processes.size() - 1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
