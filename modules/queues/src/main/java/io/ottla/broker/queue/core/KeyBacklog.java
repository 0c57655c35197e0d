package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The key whose backlog stops an ordered queue from reading ahead in a partition. Brokers exchange it as JSON, so its
 * names must not change.
 *
 * @param offset the key's first unsettled record in the partition
 * @param waiting the number of the key's records in the partition that wait for an earlier record
 */
public record KeyBacklog(int partition, long offset, int waiting) {
  /** Each settled record frees a little room, so a partition still counts as stopped for this time after a limit. */
  private static final long STOPPED_MS = 1_000;

  /**
   * Returns the largest backlog of each partition that is at a limit, if most of its records wait for their keys. It
   * scans the entries of those partitions only.
   */
  public static List<KeyBacklog> of(QueueState queue, Now now) {
    return queue.active().headMap(Copies.FIRST_PARTITION).values().stream()
        .filter(partition -> 2 * partition.waitingForKey() >= partition.unsettled() && partition.waitingForKey() > 0)
        .filter(partition -> !partition.canAdmit() || partition.pacing().hasStalledWithin(STOPPED_MS, now))
        .flatMap(partition -> largest(partition).stream()).toList();
  }

  private static Optional<KeyBacklog> largest(QueuePartition partition) {
    Map<Long, KeyBacklog> byKey = new LinkedHashMap<>();
    for (Entry entry : partition.entriesFrom(0)) {
      if (entry.state != Entry.State.DYING) {
        byKey.merge(entry.key(), new KeyBacklog(partition.number(), entry.offset, entry.waitsForKey() ? 1 : 0),
            (sum, one) -> new KeyBacklog(sum.partition, sum.offset, sum.waiting + one.waiting));
      }
    }
    return byKey.values().stream().max(Comparator.comparingInt(KeyBacklog::waiting));
  }
}
