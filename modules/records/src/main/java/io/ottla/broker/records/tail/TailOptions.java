package io.ottla.broker.records.tail;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.ReplicaChoice;

/**
 * The options that all kinds of tail share.
 *
 * @param follow false to end at the end offsets that the partitions have when the tail starts
 * @param maxRecords the number of records after which the tail ends, or {@link #UNLIMITED}
 * @param keepAliveMs the longest time without a write to the client
 */
public record TailOptions(boolean follow, long maxRecords, int keepAliveMs, Isolation isolation,
    ReplicaChoice replica) {
  public static final long UNLIMITED = Long.MAX_VALUE;

  /** Creates the options for a tail that reads committed transactions from the leaders. */
  public TailOptions(boolean follow, long maxRecords, int keepAliveMs) {
    this(follow, maxRecords, keepAliveMs, Isolation.READ_COMMITTED, ReplicaChoice.LEADER);
  }

  /** Returns whether the tail ends by itself. */
  public boolean isFinite() {
    return !follow || maxRecords != UNLIMITED;
  }
}
