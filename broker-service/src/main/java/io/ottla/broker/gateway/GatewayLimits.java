package io.ottla.broker.gateway;

/**
 * The batching and timeout limits of the record gateway.
 *
 * @param maxBatchBytes the maximum size of a batch that combines several requests
 * @param leaderWaitMs how long a read may wait for the partition to have a leader, even if its own timeout is shorter
 */
public record GatewayLimits(int batchesInFlightPerPartition, int maxBatchBytes, int leaderWaitMs) {
  public static GatewayLimits standard(int messageMaxBytes) {
    return new GatewayLimits(2, Math.min(messageMaxBytes, 512 * 1024), 5_000);
  }
}
