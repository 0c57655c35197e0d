package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.TopicOutcome;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Kills the only broker that {@code ottla produce} and {@code ottla tail} were given, while both are using it. */
@Tag("clients")
class CommandLineFailoverIT {
  /** With more than 64 partitions, the records of a tail have no ids, and a resumed tail repeats some of them. */
  private static final int PARTITIONS = 65;
  private static final int REPLICAS = 3;
  private static final int KEYS = 500;
  private static final int LINES_PER_STEP = 50;
  private static final int LINES_BEFORE_THE_KILL = 3_000;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(3);
  @TempDir
  Path directory;
  private final List<Process> commands = new ArrayList<>();
  private int produced;

  @AfterEach
  void stopCommands() {
    commands.forEach(Process::destroyForcibly);
  }

  @Test
  void everyLineIsStoredAndPrintedOnceAndInTheOrderOfItsKey() throws IOException, InterruptedException {
    Node victim = cluster.brokers().getFirst();
    TopicOutcome created = cluster.api(victim).createTopic("t", PARTITIONS, REPLICAS, LIMIT);
    assertThat(created.kind()).as(created.detail()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    cluster.brokers().forEach(broker -> cluster.awaitHealthy(broker, "t", PARTITIONS, REPLICAS, LIMIT));
    start("tail", victim, "--from-beginning", "--values");
    Process produce = start("produce", victim, "--key-separator", "=");

    try (Writer input = produce.outputWriter(StandardCharsets.UTF_8)) {
      Waiting.until("the tail prints records", LIMIT, () -> {
        feed(input);
        return lines("tail.out").size() >= LINES_BEFORE_THE_KILL;
      });
      // While the broker is paused, requests reach it and get no response.
      victim.pause();
      feed(input);
      Waiting.pause(200);
      victim.kill();
      for (int step = 0; step < 20; step++) {
        feed(input);
      }
    }

    assertThat(produce.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(produce.exitValue()).as("%s", lines("produce.err")).isZero();
    Map<Integer, List<Integer>> expected = byKey(IntStream.range(0, produced).boxed());
    String survivor = cluster.brokers().getLast().clientUrl();
    String stored = Ottla
        .run(List.of("consume", "t", "--from-beginning", "--values", "--server", survivor));
    assertThat(byKey(stored.lines().filter(line -> !line.startsWith("waiting")).map(Integer::valueOf)))
        .isEqualTo(expected);
    Waiting.until("the tail prints all records", LIMIT, () -> lines("tail.out").size() >= produced,
        () -> lines("tail.out").size() + " of " + produced + ", " + lines("tail.err"));
    assertThat(byKey(lines("tail.out").stream().map(Integer::valueOf))).isEqualTo(expected);
    assertThat(lines("tail.err")).anyMatch(line -> line.startsWith("continuing at"));
  }

  private Process start(String command, Node broker, String... options) throws IOException {
    List<String> arguments = Stream.concat(Stream.of(command, "t", "--server", broker.clientUrl()), Stream.of(options))
        .toList();
    commands.add(Ottla.command(arguments).redirectOutput(directory.resolve(command + ".out").toFile())
        .redirectError(directory.resolve(command + ".err").toFile()).start());
    return commands.getLast();
  }

  private void feed(Writer input) {
    try {
      for (int end = produced + LINES_PER_STEP; produced < end; produced++) {
        input.write(produced % KEYS + "=" + produced + "\n");
      }
      input.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("ottla produce has exited: " + lines("produce.err"), e);
    }
  }

  private List<String> lines(String file) {
    try {
      return Files.readAllLines(directory.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<Integer, List<Integer>> byKey(Stream<Integer> values) {
    return values.collect(Collectors.groupingBy(value -> value % KEYS));
  }
}
