package io.ottla.broker.log;

import io.ottla.broker.log.port.DiskSpace;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A disk watermark for one log directory. Appends are rejected while free space is below the margin, because retention,
 * record deletion and truncation must write checkpoints before they can free anything. Committed offsets and new logs
 * may use half of the margin, so consumer groups keep working after producers have filled the disk. Safe for concurrent
 * use.
 */
final class FreeSpaceMargin {
  private static final long MIB = 1024 * 1024;
  private static final long MIN_BYTES = 4 * MIB;
  private static final long MAX_BYTES = 64 * MIB;
  private static final int DISK_FRACTION = 8;
  /** Even the smallest write can allocate a file system block. */
  private static final long BLOCK_BYTES = 4096;
  /** A new log has a directory, a metadata file and an epoch checkpoint. */
  private static final long NEW_LOG_BYTES = 3 * BLOCK_BYTES;
  /** The controllers add a suffix if a user's topic already has this name. */
  private static final String OFFSETS_TOPIC_PREFIX = "__consumer_offsets";

  private final LogDirectory disk;
  /** Bytes that may be admitted before the file system is queried again. */
  private final AtomicLong credit = new AtomicLong();

  FreeSpaceMargin(LogDirectory disk) {
    this.disk = disk;
  }

  /** Throws {@link StorageFullException} if an append of this size to this topic would use the margin. */
  void admitAppend(String topic, int bytes) throws IOException {
    admit(bytes + BLOCK_BYTES, topic.startsWith(OFFSETS_TOPIC_PREFIX));
  }

  /** Throws {@link StorageFullException} if this number of new logs would use more than half of the margin. */
  void admitNewLogs(int count) throws IOException {
    admit(count * NEW_LOG_BYTES, true);
  }

  /** Throws {@link StorageFullException} if the disk has no space for even the smallest append. */
  void requireSpace() throws IOException {
    check(BLOCK_BYTES, false);
  }

  private void admit(long bytes, boolean mayUseHalf) throws IOException {
    if (credit.addAndGet(-bytes) < 0) {
      check(bytes, mayUseHalf);
    }
  }

  private void check(long bytes, boolean mayUseHalf) throws IOException {
    DiskSpace space = disk.space();
    if (space.totalBytes() == 0) {
      credit.set(MIB);
      return;
    }
    long margin = Math.clamp(space.totalBytes() / DISK_FRACTION, MIN_BYTES, MAX_BYTES);
    long left = space.usableBytes() - bytes;
    // Only half of the distance is granted, because the journal writes small appends a second time.
    credit.set(Math.clamp((left - margin) / 2, 0, MIB));
    long required = mayUseHalf ? margin / 2 : margin;
    if (left < required) {
      throw new StorageFullException("the disk is full: " + space.usableBytes() + " bytes are free, the write needs "
          + bytes + ", and the broker keeps " + required + " free. Delete records or topics, shorten retention, or add"
          + " disk space");
    }
  }
}
