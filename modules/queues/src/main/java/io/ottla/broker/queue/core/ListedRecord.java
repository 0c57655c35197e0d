package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An unsettled record in a listing. It has no holder, so it cannot be turned into a receipt. Brokers exchange it as
 * JSON, so its names must not change.
 *
 * @param partition a partition of the topic, or of the {@link Copies}
 * @param untilMs the wall-clock end of the lease or the wait
 */
public record ListedRecord(int partition, long offset, State state, int deliveries, long untilMs) {
  /** A lease's stored end is replaced only if a failover has moved it, and not if two clocks round differently. */
  private static final long ROUNDING_MS = 100;

  public enum State {
    LEASED,
    /** The record waits for the time that its producer has set. */
    DELAYED,
    /** A delivery has failed, and the record waits for the next one. */
    RETRYING
  }

  /**
   * The end of a {@link #scan}.
   *
   * @param next the first offset that the scan has not examined
   * @param complete whether no entry is left, so that {@code next} has not been read from the topic
   */
  public record Scan(long next, int examined, boolean complete) {}

  /** Adds a partition's matching entries from an offset on, until {@code out} has {@code maxRecords}. */
  public static Scan scan(QueueState queue, int number, long from, Set<State> states, int maxRecords,
      List<ListedRecord> out, Now now) {
    QueuePartition partition = queue.existing(number);
    int examined = 0;
    for (Entry entry : partition == null ? List.<Entry>of() : partition.entriesFrom(from)) {
      ListedRecord listed = of(number, entry, now);
      if (listed != null && states.contains(listed.state)) {
        if (out.size() == maxRecords) {
          return new Scan(entry.offset, examined, false);
        }
        out.add(listed);
      }
      examined++;
    }
    return new Scan(Math.max(from, queue.next(number)), examined, true);
  }

  /** Returns the numbers of the queue's partitions of {@link Copies}, in ascending order. */
  public static List<Integer> partitionsOfCopies(QueueState queue) {
    return queue.copies().stream().map(QueuePartition::number).toList();
  }

  private static @Nullable ListedRecord of(int partition, Entry entry, Now now) {
    return switch (entry.state) {
      case LEASED -> {
        long endMs = now.scheduleMs() + entry.expiryMs - now.monotonicMs();
        yield new ListedRecord(partition, entry.offset, State.LEASED, entry.deliveries,
            Math.abs(endMs - entry.untilMs) <= ROUNDING_MS ? entry.untilMs : endMs);
      }
      case DELAYED -> new ListedRecord(partition, entry.offset, entry.isRetry() ? State.RETRYING : State.DELAYED,
          entry.deliveries, entry.untilMs);
      // The time at which an available record became due is not stored.
      case AVAILABLE -> !entry.isRetry() ? null
          : new ListedRecord(partition, entry.offset, State.RETRYING, entry.deliveries, now.scheduleMs());
      case DYING -> null;
    };
  }
}
