package io.ottla.broker.gateway;

/**
 * @param maxBatchBytes largest batch a lane makes of several requests
 * @param leaderWaitMs how long a read without a wait of its own may look for a leader
 */
public record GatewayLimits(int batchesInFlightPerPartition, int maxBatchBytes, int leaderWaitMs) {
  public static GatewayLimits standard(int messageMaxBytes) {
    return new GatewayLimits(2, Math.min(messageMaxBytes, 512 * 1024), 5_000);
  }
}
