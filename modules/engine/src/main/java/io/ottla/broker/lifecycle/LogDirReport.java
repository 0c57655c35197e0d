package io.ottla.broker.lifecycle;

import java.util.List;

/**
 * The contents of one log directory.
 *
 * @param totalBytes the size of the disk, or 0 before the first measurement
 * @param freeBytes the usable free space on the disk
 */
public record LogDirReport(String path, boolean online, long totalBytes, long freeBytes, List<Replica> replicas) {
  /** One replica and the size of its log. */
  public record Replica(String topic, int partition, long sizeBytes) {}
}
