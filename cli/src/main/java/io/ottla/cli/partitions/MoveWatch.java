package io.ottla.cli.partitions;

import static io.ottla.cli.terminal.Progress.nowMs;

import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.ServerUnreachable;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Polls a long-running reassignment and shows its progress. Not thread-safe. */
public final class MoveWatch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Console console;
  private final Maintenance maintenance;
  private final long retryTimeoutMs;
  private final Duration pollInterval;
  private final Progress progress;

  /** @param retryTimeout how long the servers may be unreachable before the wait fails */
  public MoveWatch(Console console, Maintenance maintenance, Duration retryTimeout) {
    this(console, maintenance, retryTimeout, POLL_INTERVAL);
  }

  MoveWatch(Console console, Maintenance maintenance, Duration retryTimeout, Duration pollInterval) {
    this.pollInterval = pollInterval;
    this.console = console;
    this.maintenance = maintenance;
    this.retryTimeoutMs = retryTimeout.toMillis();
    this.progress = new Progress(console);
  }

  /** Waits until none of the partitions is being reassigned. */
  void await(List<Partition> partitions) throws InterruptedException {
    until(() -> maintenance.reassignments(Optional.empty()).valueStream()
        .filter(one -> partitions.contains(Partition.of(one))).toList(), List::isEmpty,
        moving -> (partitions.size() - moving.size()) + " of " + partitions.size() + " moved; " + line(moving));
  }

  private static String line(List<JsonNode> moving) {
    Optional<String> copied = CopyProgress.of(moving).map(CopyProgress::text);
    Optional<String> stalled = moving.stream()
        .flatMap(one -> CopyProgress.stalledReason(one).map(reason -> Partition.of(one) + ": " + reason).stream())
        .findFirst();
    return stalled.map(reason -> copied.map(text -> text + "; ").orElse("") + reason).or(() -> copied)
        .orElseGet(() -> Partition.of(moving.getFirst()) + ": " + moving.getFirst().path("status").asString());
  }

  /** Polls until a result satisfies {@code done}, and returns that result. */
  public <T> T until(Supplier<T> poll, Function<T, Boolean> done, Function<T, String> line)
      throws InterruptedException {
    long lastResponseMs = nowMs();
    while (true) {
      try {
        T seen = poll.get();
        lastResponseMs = nowMs();
        if (done.apply(seen)) {
          progress.clear();
          return seen;
        }
        progress.update(() -> line.apply(seen));
      } catch (ServerUnreachable unreachable) {
        if (nowMs() - lastResponseMs > retryTimeoutMs) {
          progress.clear();
          throw unreachable;
        }
        progress.update(() -> "waiting for a response: " + unreachable.getMessage());
      }
      console.flush();
      Thread.sleep(pollInterval);
    }
  }

}
