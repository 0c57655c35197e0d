package io.ottla.broker.records.routing;

/**
 * The batching and timeout limits of the record gateway.
 *
 * @param maxBatchBytes the maximum size of a batch that combines several requests
 * @param leaderWaitMs how long a read may wait for the partition to have a leader, even if its own timeout is shorter
 * @param retryUnknownMs how long after its first attempt a batch that may have been written can be retried
 */
public record GatewayLimits(int batchesInFlightPerPartition, int maxBatchBytes, int leaderWaitMs,
    long retryUnknownMs) {
  /** Creates limits for leaders whose producers do not expire. */
  public GatewayLimits(int batchesInFlightPerPartition, int maxBatchBytes, int leaderWaitMs) {
    this(batchesInFlightPerPartition, maxBatchBytes, leaderWaitMs, Long.MAX_VALUE);
  }

  public static GatewayLimits standard(int messageMaxBytes) {
    return new GatewayLimits(2, Math.min(messageMaxBytes, 512 * 1024), 5_000);
  }

  /** Ends retries while every replica still detects them. One that catches up keeps a producer for half the time. */
  public GatewayLimits withProducerExpiry(long expiryMs) {
    return new GatewayLimits(batchesInFlightPerPartition, maxBatchBytes, leaderWaitMs, expiryMs / 2);
  }
}
