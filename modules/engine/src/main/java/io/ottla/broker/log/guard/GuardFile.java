package io.ottla.broker.log.guard;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.record.GuardFormat;
import io.ottla.common.record.WriteGuard;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The incremental checkpoint of a log's {@link GuardState}: an append-only file of fixed-size, checksummed slots. A
 * slot holds either one batch's marker or a <i>mark</i>, which states that the preceding slots cover the log up to an
 * offset. Appends are not flushed, because recovery reads the batches after the last intact mark from the log. A
 * rewrite is atomic and durable. Not thread-safe.
 */
public final class GuardFile {

  static final String NAME = "request-markers";
  static final int SLOT_BYTES = 64;
  private static final String TEMPORARY = NAME + ".new";
  /** The sessions that a follower is copying. The file is discarded with the other files that have this suffix. */
  private static final String INCOMING = NAME + ".incoming";
  /** An empty file that distinguishes a log whose file was deleted from a log that has never had a guarded batch. */
  private static final String REQUIRED = "markers-required";
  /** An empty file that states that deleted records have sessions, which recovery cannot rebuild from the log. */
  private static final String SESSIONS_REQUIRED = "sessions-required";
  private static final int CHECKSUM_AT = SLOT_BYTES - Integer.BYTES;
  private static final int CHUNK_BYTES = 256 * SLOT_BYTES;
  private static final byte ENTRY = 1;
  private static final byte MARK = 2;

  private final PartitionDirectory directory;
  private long slots;
  /** The checksum of the last slot. Each checksum covers the previous one, so stale disk blocks are not accepted. */
  private int checksum;
  private boolean appendable;

  /**
   * @param offset the slots before this mark cover the batches below this offset
   * @param epochBefore the leader epoch of the record before that offset, which identifies the log's history
   */
  record Mark(long offset, int epochBefore) {}

  GuardFile(PartitionDirectory directory) {
    this.directory = directory;
  }

  /**
   * Returns whether the file exists or should exist, and deletes the remains of an interrupted rewrite. A missing file
   * loads like an empty one, which is corrupt.
   */
  boolean find() throws IOException {
    List<String> names = directory.list();
    if (names.contains(TEMPORARY)) {
      directory.delete(TEMPORARY);
    }
    return names.contains(NAME) || names.contains(REQUIRED);
  }

  /**
   * Records that the file must exist, which it already does durably. This needs no flush, because recovery repeats it.
   */
  void require() throws IOException {
    directory.open(REQUIRED).close();
  }

  boolean areSessionsRequired() throws IOException {
    return directory.list().contains(SESSIONS_REQUIRED);
  }

  /** Durably records whether the file must cover all records below the log start offset. */
  void requireSessions(boolean required) throws IOException {
    if (required) {
      directory.open(SESSIONS_REQUIRED).close();
    } else if (areSessionsRequired()) {
      directory.delete(SESSIONS_REQUIRED);
    }
    directory.flush();
  }

  /** Deletes the file if it exists. The caller must flush the directory. */
  public static void delete(PartitionDirectory directory) throws IOException {
    for (String name : directory.list()) {
      if (name.equals(NAME) || name.equals(REQUIRED) || name.equals(SESSIONS_REQUIRED)) {
        directory.delete(name);
      }
    }
  }

  /** Replaces the file with the staged one, if there is one. The caller must flush the directory. */
  public static void install(PartitionDirectory directory) throws IOException {
    if (directory.list().contains(INCOMING)) {
      try (SegmentFile file = directory.open(INCOMING)) {
        file.renameTo(NAME);
      }
    }
  }

  /** Appends entries to the staged file. An instance writes either that file or the log's own file. */
  void stage(List<GuardEntry> entries) throws IOException {
    List<ByteBuffer> chunks = new ArrayList<>();
    entries.forEach(entry -> encode(entry, chunks));
    try (SegmentFile file = directory.open(INCOMING)) {
      write(file, chunks);
    }
  }

  /** Ends the staged file with a mark, and flushes the file. The caller must flush the directory. */
  void completeStaged(Mark mark, GuardState.Bounds bounds) throws IOException {
    List<ByteBuffer> chunks = new ArrayList<>();
    encode(mark, bounds, chunks);
    try (SegmentFile file = directory.open(INCOMING)) {
      write(file, chunks);
      file.flush();
    }
  }

  long slots() {
    return slots;
  }

  /** Returns whether the file is known to end with an intact mark. */
  boolean isAppendable() {
    return appendable;
  }

  /** Restores the intact slots, including any after the last mark. Returns that mark, or null if there is none. */
  @Nullable
  Mark load(GuardState state) throws IOException {
    Mark mark = null;
    long markEnd = -1;
    try (SegmentFile file = directory.open(NAME)) {
      ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES).limit(0);
      while (true) {
        if (chunk.remaining() < SLOT_BYTES) {
          file.read(chunk.clear(), slots * SLOT_BYTES);
          chunk.flip();
        }
        int at = chunk.position();
        if (chunk.remaining() < SLOT_BYTES || chunk.getInt(at + CHECKSUM_AT) != checksumOf(chunk, at)) {
          break;
        }
        checksum = chunk.getInt(at + CHECKSUM_AT);
        slots++;
        if (chunk.get() == MARK) {
          mark = new Mark(chunk.getLong(), chunk.getInt());
          markEnd = slots * SLOT_BYTES;
          GuardState.Bounds bounds = readBounds(chunk);
          state.restoreBounds(bounds, mark.offset());
          if (mark.epochBefore() == -1) { // the mark of an empty log, which ends the copied sessions
            state.dropSessionsUpTo(bounds.evictedSessionMs());
          }
        } else {
          restoreEntry(chunk, state);
        }
        chunk.position(at + SLOT_BYTES);
      }
      appendable = markEnd == file.size();
    }
    return mark;
  }

  /** Earlier releases wrote zeros after the high watermark, and ignore those bytes. */
  private static GuardState.Bounds readBounds(ByteBuffer slot) {
    long windowMs = slot.getLong();
    int maxKeys = slot.getInt();
    long expiredAtMs = slot.getLong();
    long highWatermark = slot.getLong();
    return new GuardState.Bounds(new GuardLimits(windowMs, maxKeys, slot.get() == 0), expiredAtMs, highWatermark,
        slot.getLong(), slot.getLong(), slot.get() != 0);
  }

  private static void restoreEntry(ByteBuffer slot, GuardState state) {
    long baseOffset = slot.getLong();
    int count = slot.getInt();
    WriteGuard guard = GuardFormat.read(slot);
    if (guard != null) {
      state.restore(new GuardEntry(guard, baseOffset, count));
    }
  }

  /**
   * Appends the state's batches from the previous mark's offset on, and a new mark.
   *
   * @return false if the file must be rewritten instead, because the state has evicted a session with such a batch.
   *     Recovery would otherwise restore that session from its earlier slots, with an outdated sequence.
   */
  boolean append(GuardState state, long fromOffset, Mark mark) throws IOException {
    appendable = false;
    List<ByteBuffer> chunks = encode(state, fromOffset, mark);
    // The check follows the encoding, because the appends of other logs can evict a session at any time.
    if (state.hasEvictedSessionFrom(fromOffset)) {
      return false;
    }
    try (SegmentFile file = directory.open(NAME)) {
      write(file, chunks);
    }
    appendable = true;
    return true;
  }

  /** Makes the appended slots durable. */
  void flush() throws IOException {
    try (SegmentFile file = directory.open(NAME)) {
      file.flush();
    }
  }

  /** Replaces the file with one that holds only the current state. */
  void rewrite(GuardState state, Mark mark) throws IOException {
    appendable = false;
    slots = 0;
    checksum = 0;
    try (SegmentFile file = directory.open(TEMPORARY)) {
      if (file.size() > 0) {
        file.truncate(0);
      }
      write(file, encode(state, 0, mark));
      file.flush();
      file.renameTo(NAME);
    } catch (StorageFullException e) {
      directory.delete(TEMPORARY);
      throw e;
    }
    directory.flush();
    appendable = true;
  }

  /** Encodes all slots before the first write, so that the state is not locked during I/O. */
  private List<ByteBuffer> encode(GuardState state, long fromOffset, Mark mark) {
    List<ByteBuffer> chunks = new ArrayList<>();
    state.forEach(fromOffset, entry -> encode(entry, chunks));
    encode(mark, state.bounds(), chunks);
    return chunks;
  }

  private void encode(GuardEntry entry, List<ByteBuffer> chunks) {
    ByteBuffer slot = nextSlot(chunks).put(ENTRY).putLong(entry.baseOffset()).putInt(entry.count());
    GuardFormat.write(entry.guard(), slot);
    seal(slot);
  }

  private void encode(Mark mark, GuardState.Bounds bounds, List<ByteBuffer> chunks) {
    seal(nextSlot(chunks).put(MARK).putLong(mark.offset()).putInt(mark.epochBefore())
        .putLong(bounds.limits().windowMs()).putInt(bounds.limits().maxKeys()).putLong(bounds.expiredAtMs())
        .putLong(bounds.highWatermark()).put((byte) (bounds.limits().strict() ? 0 : 1))
        .putLong(bounds.forgottenKeyMs()).putLong(bounds.evictedSessionMs())
        .put((byte) (bounds.keysLost() ? 1 : 0)));
  }

  private static void write(SegmentFile file, List<ByteBuffer> chunks) throws IOException {
    for (ByteBuffer chunk : chunks) {
      file.append(chunk.flip());
    }
  }

  private static ByteBuffer nextSlot(List<ByteBuffer> chunks) {
    if (chunks.isEmpty() || !chunks.getLast().hasRemaining()) {
      chunks.add(ByteBuffer.allocate(CHUNK_BYTES));
    }
    return chunks.getLast();
  }

  /** Pads the slot that contains the chunk's position, and ends it with its checksum. */
  private void seal(ByteBuffer chunk) {
    int at = chunk.position() / SLOT_BYTES * SLOT_BYTES;
    checksum = checksumOf(chunk, at);
    chunk.position(at + CHECKSUM_AT).putInt(checksum);
    slots++;
  }

  private int checksumOf(ByteBuffer chunk, int at) {
    CRC32C crc = new CRC32C();
    for (int shift = 24; shift >= 0; shift -= 8) {
      crc.update(checksum >>> shift);
    }
    crc.update(chunk.array(), chunk.arrayOffset() + at, CHECKSUM_AT);
    return (int) crc.getValue();
  }
}
