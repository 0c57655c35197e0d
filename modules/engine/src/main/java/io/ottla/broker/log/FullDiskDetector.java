package io.ottla.broker.log;

import io.ottla.broker.log.port.DiskSpace;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;

/**
 * Decides whether a log directory is full, with hysteresis. A directory becomes full below its {@link FreeSpaceMargin},
 * or when an append finds no space. It stays full until twice the margin is free and a new file can be written, because
 * the free bytes reveal neither a lack of inodes nor a quota. One thread updates the state, and any thread may read it.
 */
final class FullDiskDetector {
  /** The number of consecutive checks that must find space. Under a quota, a probe can fit while appends do not. */
  static final int CHECKS_TO_RECOVER = 5;
  private static final String PROBE_FILE = "space-probe";
  private static final int PROBE_BYTES = 64 * 1024;

  private final LogDirectory disk;
  private final FreeSpaceMargin margin;
  private boolean checked;
  private volatile int checksLeft;

  FullDiskDetector(LogDirectory disk, FreeSpaceMargin margin) {
    this.disk = disk;
    this.margin = margin;
  }

  boolean isFull() {
    return checksLeft > 0;
  }

  /** @param writeFailed whether a write other than an append has failed since the last check */
  void check(boolean writeFailed) throws IOException {
    DiskSpace space = disk.space();
    // The directory may have been full before the broker started.
    long required = FreeSpaceMargin.bytesOf(space) * (isFull() || !checked ? 2 : 1);
    checked = true;
    boolean lacksSpace = margin.takeAppendRejected() || (space.totalBytes() > 0 && space.usableBytes() < required)
        || ((isFull() || writeFailed) && probeLacksSpace());
    checksLeft = lacksSpace ? CHECKS_TO_RECOVER : Math.max(0, checksLeft - 1);
  }

  private boolean probeLacksSpace() throws IOException {
    try {
      disk.writeOptionalCheckpoint(PROBE_FILE, new byte[PROBE_BYTES]);
      disk.deleteCheckpoint(PROBE_FILE);
      return false;
    } catch (StorageFullException e) {
      return e.lacksSpace();
    }
  }
}
