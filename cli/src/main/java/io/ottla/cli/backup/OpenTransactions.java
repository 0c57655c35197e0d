package io.ottla.cli.backup;

import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Waits for the transactions that are open at a backup's point. An open transaction hides all later records of its
 * partition, including acknowledged ones. A backup without those records could contain a group's offset but lack the
 * output that the group produced before it committed that offset.
 */
final class OpenTransactions {
  private static final long POLL_MS = 100;
  private static final Duration QUIET_WAIT = Duration.ofSeconds(2);

  private final Console console;
  private final Topics topics;
  /** The high watermark that each partition's last stable offset has yet to reach. */
  private final SequencedMap<Partition, Long> pending = new LinkedHashMap<>();

  OpenTransactions(Console console, Topics topics) {
    this.console = console;
    this.topics = topics;
  }

  /** Waits until all records below the point are readable, and returns false after a timeout. */
  boolean await(BackupPoint point, Duration timeout) throws InterruptedException {
    new TreeMap<>(point.topics()).forEach((topic, ends) -> {
      for (int number = 0; number < ends.partitions().size(); number++) {
        pending.put(new Partition(topic, number), ends.partitions().get(number).highWatermark());
      }
    });
    long startNanos = System.nanoTime();
    boolean reported = false;
    while (!pending.isEmpty() && System.nanoTime() - startNanos < timeout.toNanos()) {
      if (hiddenFrom(pending.firstEntry().getKey()).isEmpty()) {
        pending.pollFirstEntry();
        continue;
      }
      if (!reported && System.nanoTime() - startNanos > QUIET_WAIT.toNanos()) {
        console.printErr("waiting for an open transaction in " + pending.firstEntry().getKey());
        reported = true;
      }
      Thread.sleep(POLL_MS);
    }
    return reportHidden();
  }

  private boolean reportHidden() {
    boolean complete = true;
    for (Partition partition : pending.keySet()) {
      Optional<Long> from = hiddenFrom(partition);
      if (from.isPresent()) {
        console.printErr("the backup may lack the records of " + partition + " from offset " + from.get()
            + ", because a transaction is still open");
        complete = false;
      }
    }
    if (!complete) {
      console.printErr("       raise --transaction-wait, or find the transaction with `ottla transactions list`");
    }
    return complete;
  }

  /** Returns the last stable offset of a pending partition, unless it has reached the awaited offset. */
  private Optional<Long> hiddenFrom(Partition partition) {
    return offsets(topics, partition).filter(range -> range.end() < range.highWatermark()).map(Offsets::end)
        .filter(end -> end < pending.getOrDefault(partition, 0L));
  }

  /** Returns empty if the topic was deleted, which the backup reports when it copies the topic. */
  static Optional<Offsets> offsets(Topics topics, Partition partition) {
    try {
      return Optional.of(topics.offsets(partition.topic(), partition.number()));
    } catch (CommandFailure failure) {
      if (failure.exitCode() != ExitCode.NOT_FOUND) {
        throw failure;
      }
      return Optional.empty();
    }
  }
}
