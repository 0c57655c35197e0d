package io.ottla.broker.log;

import io.ottla.broker.log.LogSegments.LogTail;
import io.ottla.broker.log.journal.CheckpointPolicy;
import io.ottla.broker.log.journal.JournalEntry;
import io.ottla.broker.log.journal.JournalHalf;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;

/** Writes the entries of one journal file between two checkpoints. The lock of the {@link Journal} guards it. */
final class JournalRound {
  private static final int SMALL_BUFFER_BYTES = 16 * 1024;
  private static final int LARGE_BUFFER_BYTES = 2 * JournalEntry.MAX_BATCH_BYTES;

  private final long number;
  private final JournalHalf file;
  private final Set<LogSegments> logs = new LinkedHashSet<>();
  /** The entries that are not written yet. Each round passes the buffer on to the next. */
  private ByteBuffer buffer;
  private int entries;
  /**
   * Whether a write has found the disk full. It may have left valid entries beyond the end, which replay could find
   * after their cancellation, so the round accepts no further entry.
   */
  private boolean sealed;

  JournalRound(long number, JournalHalf file) {
    this(number, file, ByteBuffer.allocate(0));
  }

  private JournalRound(long number, JournalHalf file, ByteBuffer buffer) {
    this.number = number;
    this.file = file;
    this.buffer = buffer;
  }

  JournalRound next(JournalHalf otherFile) {
    return new JournalRound(number + 1, otherFile, buffer.clear());
  }

  JournalHalf file() {
    return file;
  }

  /** Returns the mutable set of the logs for which the file may contain an entry that is not cancelled. */
  Set<LogSegments> logs() {
    return logs;
  }

  boolean isEmpty() {
    return entries == 0;
  }

  /** Returns the used fraction of the round's bytes or of its entries, whichever is larger. */
  double fill(int maxBytes) {
    return sealed ? 1
        : Math.max((double) file.entryBytes() / maxBytes, (double) entries / CheckpointPolicy.MAX_ROUND_ENTRIES);
  }

  boolean accepts(LogTail tail, int maxBytes) {
    return !sealed && entries < CheckpointPolicy.MAX_ROUND_ENTRIES && tail.size() <= JournalEntry.MAX_BATCH_BYTES
        && file.entryBytes() + buffer.position() + JournalEntry.HEADER_BYTES + tail.size() <= maxBytes;
  }

  /** Adds an entry for the next {@link #write}. Returns false if the batches are unreadable or corrupt. */
  boolean add(LogSegments log, LogTail tail) throws IOException {
    ByteBuffer batches = reserve(tail.size());
    if (!tail.readInto(batches)) {
      return false;
    }
    // Register the log before the write, because a failed write may still leave the entry in the file.
    logs.add(log);
    complete(log, tail.view().active().baseOffset(), tail.position(), tail.view().logEndOffset(), batches);
    return true;
  }

  /** Writes a cancellation of the log's entries, even in a full round. Returns false if the disk is full. */
  boolean cancel(LogSegments log) throws IOException {
    if (sealed) {
      return false;
    }
    try {
      // A corrupt last entry looks like a torn write, so the cancellation has two copies.
      complete(log, 0, 0, 0, reserve(0));
      complete(log, 0, 0, 0, reserve(0));
      write();
      return true;
    } catch (StorageFullException e) {
      return false;
    }
  }

  /** Returns the part of the buffer for the batches of the next entry. */
  private ByteBuffer reserve(int batchBytes) throws IOException {
    int bytes = JournalEntry.HEADER_BYTES + batchBytes + JournalHalf.PAGE_BYTES;
    if (buffer.remaining() < bytes && buffer.capacity() < LARGE_BUFFER_BYTES) {
      // A direct buffer saves one copy in each read and write, but only a busy journal is worth its memory.
      ByteBuffer larger = buffer.position() + bytes <= SMALL_BUFFER_BYTES ? ByteBuffer.allocate(SMALL_BUFFER_BYTES)
          : ByteBuffer.allocateDirect(LARGE_BUFFER_BYTES);
      buffer = larger.put(buffer.flip());
    }
    if (buffer.remaining() < bytes) {
      write();
    }
    return buffer.slice(buffer.position() + JournalEntry.HEADER_BYTES, batchBytes);
  }

  private void complete(LogSegments log, long segment, int position, long nextOffset, ByteBuffer batches) {
    new JournalEntry(number, log.directory().metadata().replicaIncarnation(), segment, position, nextOffset,
        file.salt(), file.flushedBytes(), batches).writeHeaderTo(buffer);
    entries++;
  }

  /** Writes the added entries to the file, without a flush. */
  void write() throws IOException {
    try {
      if (buffer.position() > 0) {
        file.append(buffer.flip());
      }
    } catch (StorageFullException e) {
      sealed = true;
      file.requestErase();
      throw e;
    } finally {
      buffer.clear();
    }
  }
}
