package io.ottla.cli.consume;

import io.ottla.cli.client.HeldBack;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.terminal.Console;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports the open transactions that stall a run with {@code --follow}, each one once. A busy topic almost always has
 * an open transaction, so a transaction counts only if two successive checks find it. Thread-safe.
 */
final class HeldBackWatch {
  private record Seen(long from, boolean reported) {}

  private final Console console;
  private final Map<Partition, Seen> seen = new HashMap<>();

  HeldBackWatch(Console console) {
    this.console = console;
  }

  /** Reports the transactions that are open when the run starts. */
  synchronized void start(List<HeldBack> partitions) {
    partitions.forEach(one -> seen.put(new Partition(one.topic(), one.partition()), new Seen(one.from(), true)));
    HeldBack.report(console, partitions);
  }

  /** Takes the result of a check. The checks of a partition must be several seconds apart. */
  synchronized void check(List<HeldBack> partitions) {
    List<HeldBack> stalled = new ArrayList<>();
    for (HeldBack one : partitions) {
      Partition partition = new Partition(one.topic(), one.partition());
      Seen before = seen.get(partition);
      boolean same = before != null && before.from() == one.from();
      if (before != null && same && !before.reported()) {
        stalled.add(one);
      }
      seen.put(partition, new Seen(one.from(), same));
    }
    HeldBack.report(console, stalled);
  }
}
