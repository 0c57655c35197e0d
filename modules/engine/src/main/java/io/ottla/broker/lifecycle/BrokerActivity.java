package io.ottla.broker.lifecycle;

/**
 * A snapshot of this broker's current activity, for metrics.
 *
 * @param waitingReads the number of reads and polls that wait for new records in partitions that this broker leads
 * @param waitingWrites the number of batches that wait for acknowledgement in those partitions
 * @param clockAheadMs see {@link BrokerClock#aheadMs}
 */
public record BrokerActivity(int waitingReads, int waitingWrites, long clockAheadMs) {
  /** The value before the broker has started its replicas. */
  public static final BrokerActivity NONE = new BrokerActivity(0, 0, 0);
}
