package io.ottla.broker.log;

import io.ottla.broker.log.port.DiskSpace;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The minimum free disk space (the margin) of one log directory. Appends are rejected while free space is below the
 * margin, because retention, record deletion and truncation must write checkpoints before they can free anything.
 * Consumer offset commits, transaction markers, the state of transactions and new logs may use half of the margin, so
 * consumer groups keep working and transactions can end after producers have filled the disk. Thread-safe.
 */
final class FreeSpaceMargin {
  private static final long MIB = 1024 * 1024;
  private static final long MIN_BYTES = 4 * MIB;
  private static final long MAX_BYTES = 64 * MIB;
  private static final int DISK_FRACTION = 8;
  /** Even the smallest write can allocate a file system block. */
  private static final long BLOCK_BYTES = 4096;
  /** The disk space for a new log: one block each for its directory, metadata file and epoch checkpoint. */
  private static final long NEW_LOG_BYTES = 3 * BLOCK_BYTES;
  /** Only a prefix, because the controllers add a suffix to the offsets topic if a user's topic has this name. */
  private static final String OFFSETS_TOPIC_PREFIX = "__consumer_offsets";
  private static final String TRANSACTIONS_TOPIC_PREFIX = "__transaction_state";

  private final LogDirectory disk;
  /** The number of bytes that may still be written before the free disk space is queried again. */
  private final AtomicLong credit = new AtomicLong();
  private final AtomicBoolean appendRejected = new AtomicBoolean();

  FreeSpaceMargin(LogDirectory disk) {
    this.disk = disk;
  }

  /** Throws {@link StorageFullException} if this append would take free disk space below the required minimum. */
  void admitAppend(String topic, ByteBuffer batches) throws IOException {
    admit(batches.remaining() + BLOCK_BYTES,
        topic.startsWith(OFFSETS_TOPIC_PREFIX) || topic.startsWith(TRANSACTIONS_TOPIC_PREFIX) || onlyMarkers(batches));
  }

  private static boolean onlyMarkers(ByteBuffer batches) {
    int at = batches.position();
    while (at < batches.limit() && BatchFormat.isTransactionMarker(batches, at)) {
      at += BatchFormat.sizeInBytes(batches, at);
    }
    return at == batches.limit();
  }

  /** Throws {@link StorageFullException} if the new logs would leave less than half of the free-space margin. */
  void admitNewLogs(int count) throws IOException {
    admit(count * NEW_LOG_BYTES, true);
  }

  /** Throws {@link StorageFullException} if the disk has no space for even the smallest append. */
  void requireSpace() throws IOException {
    check(BLOCK_BYTES, false);
  }

  /** Records that an append has failed, because of the margin or in the file system. */
  void onAppendRejected(StorageFullException cause) {
    if (cause.lacksSpace()) {
      appendRejected.set(true);
    }
  }

  /** Returns whether an append has found no disk space since the last call. */
  boolean takeAppendRejected() {
    return appendRejected.getAndSet(false);
  }

  static long bytesOf(DiskSpace space) {
    return Math.clamp(space.totalBytes() / DISK_FRACTION, MIN_BYTES, MAX_BYTES);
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
    long margin = bytesOf(space);
    long left = space.usableBytes() - bytes;
    // Allow only half of the space above the margin, because the journal writes small appends a second time.
    credit.set(Math.clamp((left - margin) / 2, 0, MIB));
    long required = mayUseHalf ? margin / 2 : margin;
    if (left < required) {
      throw new StorageFullException("the disk is full: " + space.usableBytes() + " bytes are free, the write needs "
          + bytes + ", and the broker keeps " + required + " free. Delete records or topics, shorten retention, or add"
          + " disk space");
    }
  }
}
