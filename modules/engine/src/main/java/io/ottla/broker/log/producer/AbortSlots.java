package io.ottla.broker.log.producer;

import java.util.zip.CRC32C;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The part of an {@link AbortIndex} that is on disk: a file of fixed-size, checksummed slots in the order of their
 * markers. An instance is an immutable view of the file's first slots.
 *
 * <p>A long transaction lowers the last stable offset in all entries that were written while it was open, so that field
 * alone would not end a search. The view therefore keeps the lowest first offset of a bounded number of blocks of
 * slots, and a search skips the blocks that start after its range.
 */
final class AbortSlots {
  static final int SLOT_BYTES = 4 * Long.BYTES + Integer.BYTES;
  private static final int CHUNK_SLOTS = 112;
  private static final int MAX_BLOCKS = 256;

  private final SegmentFile file;
  private final long count;
  private final long lastOffset;
  private final long blockSlots;
  /** A lower bound for the first offsets in each block. */
  private final long[] lowest;

  AbortSlots(SegmentFile file) {
    this(file, 0, -1, CHUNK_SLOTS, new long[0]);
  }

  private AbortSlots(SegmentFile file, long count, long lastOffset, long blockSlots, long[] lowest) {
    this.file = file;
    this.count = count;
    this.lastOffset = lastOffset;
    this.blockSlots = blockSlots;
    this.lowest = lowest;
  }

  /** Returns the view of all slots before the first incomplete or corrupt one. */
  static AbortSlots load(SegmentFile file) throws IOException {
    AbortSlots slots = new AbortSlots(file);
    List<AbortedTransaction> chunk;
    do {
      chunk = slots.readIntact(slots.count, CHUNK_SLOTS);
      slots = slots.with(chunk);
    } while (chunk.size() == CHUNK_SLOTS);
    return slots;
  }

  SegmentFile file() {
    return file;
  }

  long count() {
    return count;
  }

  /** Returns the offset of the newest marker, or -1 if there are no slots. */
  long lastOffset() {
    return lastOffset;
  }

  /** Appends entries to the file, which must end with this view's last slot, and returns the longer view. */
  AbortSlots append(List<AbortedTransaction> entries) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(entries.size() * SLOT_BYTES);
    long slot = count;
    for (AbortedTransaction entry : entries) {
      int at = bytes.position();
      bytes.putLong(entry.producerId()).putLong(entry.firstOffset()).putLong(entry.lastOffset())
          .putLong(entry.lastStableOffset()).putInt(checksum(bytes, at, slot++));
    }
    file.append(bytes.flip());
    return with(entries);
  }

  private AbortSlots with(List<AbortedTransaction> entries) {
    if (entries.isEmpty()) {
      return this;
    }
    long total = count + entries.size();
    long size = blockSlots;
    while (total > size * MAX_BLOCKS) {
      size *= 2;
    }
    long[] next = new long[(int) Math.ceilDiv(total, size)];
    Arrays.fill(next, Long.MAX_VALUE);
    for (long slot = 0; slot < count; slot += blockSlots) {
      next[(int) (slot / size)] = Math.min(next[(int) (slot / size)], lowest[(int) (slot / blockSlots)]);
    }
    long slot = count;
    for (AbortedTransaction entry : entries) {
      int block = (int) (slot++ / size);
      next[block] = Math.min(next[block], entry.firstOffset());
    }
    return new AbortSlots(file, total, entries.getLast().lastOffset(), size, next);
  }

  /** Returns the view of the slots whose markers are below the offset. The file is unchanged. */
  AbortSlots below(long offset) throws IOException {
    long kept = countBelow(offset);
    return kept == count ? this : new AbortSlots(file, kept, kept == 0 ? -1 : markerAt(kept - 1), blockSlots, lowest);
  }

  /** Durably removes the bytes after this view's last slot, if there are any. */
  void truncateFile() throws IOException {
    if (file.size() > count * SLOT_BYTES) {
      file.truncate(count * SLOT_BYTES);
      file.flush();
    }
  }

  /** Copies the slots from the given one on to an empty file. */
  AbortSlots copy(long fromSlot, SegmentFile target) throws IOException {
    AbortSlots copy = new AbortSlots(target);
    for (long slot = fromSlot; slot < count; slot += CHUNK_SLOTS) {
      copy = copy.append(read(slot, (int) Math.min(CHUNK_SLOTS, count - slot)));
    }
    return copy;
  }

  /** Returns the number of slots whose markers are below the offset. */
  long countBelow(long offset) throws IOException {
    long low = offset > lastOffset ? count : 0;
    long high = count;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (markerAt(middle) < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Adds the entries that overlap {@code [from, to)} to the list. */
  void collect(long from, long to, List<AbortedTransaction> found) throws IOException {
    long slot = countBelow(from);
    while (slot < count) {
      int block = (int) (slot / blockSlots);
      long blockEnd = Math.min(count, (block + 1) * blockSlots);
      if (lowest[block] >= to) {
        slot = blockEnd;
        continue;
      }
      for (AbortedTransaction entry : read(slot, (int) Math.min(CHUNK_SLOTS, blockEnd - slot))) {
        if (entry.firstOffset() < to) {
          found.add(entry);
        }
        if (entry.lastStableOffset() >= to) {
          return;
        }
        slot++;
      }
    }
  }

  private long markerAt(long slot) throws IOException {
    return read(slot, 1).getFirst().lastOffset();
  }

  private List<AbortedTransaction> read(long slot, int slots) throws IOException {
    List<AbortedTransaction> entries = readIntact(slot, slots);
    if (entries.size() < slots) {
      throw new MalformedBatchException("entry " + (slot + entries.size()) + " of " + file.name() + " is corrupt");
    }
    return entries;
  }

  private List<AbortedTransaction> readIntact(long slot, int slots) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(slots * SLOT_BYTES);
    file.read(bytes, slot * SLOT_BYTES);
    bytes.flip();
    List<AbortedTransaction> entries = new ArrayList<>(slots);
    while (bytes.remaining() >= SLOT_BYTES) {
      int expected = checksum(bytes, bytes.position(), slot + entries.size());
      AbortedTransaction entry =
          new AbortedTransaction(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
      if (bytes.getInt() != expected) {
        break;
      }
      entries.add(entry);
    }
    return entries;
  }

  /** The checksum also covers the slot's number, so that a block at the wrong position is not accepted. */
  private static int checksum(ByteBuffer bytes, int at, long slot) {
    CRC32C crc = new CRC32C();
    for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      crc.update((int) (slot >>> shift));
    }
    crc.update(bytes.array(), bytes.arrayOffset() + at, SLOT_BYTES - Integer.BYTES);
    return (int) crc.getValue();
  }
}
