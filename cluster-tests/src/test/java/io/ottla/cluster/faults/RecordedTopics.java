package io.ottla.cluster.faults;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.Outcome;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The topics whose records are all in the history. The HTTP and Kafka workloads share them. Thread-safe. */
public final class RecordedTopics {
  /** The permanent topics, with their partition counts. */
  public static final Map<String, Integer> PARTITIONS = Map.of("orders", 6, "audit", 2);
  /** The prefix of the topics that clients create and delete during the run. */
  public static final String TEMPORARY = "side-";

  /** The prefix of the topics that have most partitions. */
  public static final String WIDE = "wide-";
  /** The topic that a mirror copies. Its source determines most of its settings. */
  public static final String MIRRORED = "mirrored";

  private final Map<String, Long> ends = new ConcurrentHashMap<>();
  private final AtomicLong acknowledged = new AtomicLong();

  static boolean contains(String topic) {
    return PARTITIONS.containsKey(topic) || topic.startsWith(TEMPORARY);
  }

  /** Counts a record if it was acknowledged. */
  public void produced(Event.Produce produce) {
    if (produce.outcome() == Outcome.OK) {
      acknowledged.incrementAndGet();
      advance(produce.topic(), produce.partition(), produce.offset() + 1);
    }
  }

  public void advance(String topic, int partition, long end) {
    ends.merge(topic + "-" + partition, end, Math::max);
  }

  /** Returns the offset after the last record that is known to be in the partition. */
  public long knownEnd(String topic, int partition) {
    return ends.getOrDefault(topic + "-" + partition, 0L);
  }

  public long acknowledged() {
    return acknowledged.get();
  }
}
