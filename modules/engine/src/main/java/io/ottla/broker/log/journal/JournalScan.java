package io.ottla.broker.log.journal;

import io.ottla.broker.log.port.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The valid entries of one journal file. A power failure can lose any page written since the last flush, so a valid
 * entry after an invalid one does not by itself prove corruption. Invalid bytes are corruption only if a later entry
 * records that they had been flushed; otherwise they are a torn write that ends the file.
 *
 * @param entries the entries in file order, including those after corrupt bytes and cancellations after a torn write
 * @param corruption a description of the first corruption, or null
 */
public record JournalScan(List<Found> entries, @Nullable String corruption) {
  private static final int SEARCH_BYTES = 64 * 1024;

  /** An entry without its batches, which are read again when needed because a file can exceed the heap. */
  public record Found(JournalFile file, long at, int headerBytes, long end, long round, UUID incarnation, long segment,
      int position, long nextOffset) {
    private Found(JournalFile file, long at, int headerBytes, JournalEntry entry) {
      this(file, at, headerBytes, at + headerBytes + entry.batches().remaining(), entry.round(), entry.incarnation(),
          entry.segment(), entry.position(), entry.nextOffset());
    }

    public boolean isCancellation() {
      return end == at + headerBytes;
    }

    public ByteBuffer batches() throws IOException {
      JournalEntry entry = JournalEntry.read(file, at, headerBytes);
      if (entry == null) {
        throw new IOException("cannot reread the journal entry at byte " + at);
      }
      return entry.batches();
    }
  }

  /** Returns the round of the file's entries, or -1 if it has none. */
  public long round() {
    return entries.isEmpty() ? -1 : entries.getFirst().round();
  }

  public static JournalScan of(JournalFile file) throws IOException {
    OptionalLong salt = JournalHeader.readSalt(file);
    if (salt.isEmpty()) {
      return new JournalScan(List.of(), "has an invalid header");
    }
    List<Found> valid = new ArrayList<>();
    long flushed = 0;
    long at = JournalHeader.BYTES;
    while (at >= 0) {
      JournalEntry entry = JournalEntry.read(file, at, JournalEntry.HEADER_BYTES);
      if (entry != null && entry.salt() == salt.getAsLong()) {
        valid.add(new Found(file, at, JournalEntry.HEADER_BYTES, entry));
        flushed = Math.max(flushed, entry.flushedBytes());
        at = valid.getLast().end();
      } else {
        at = nextCandidate(file, at + 1, salt.getAsLong());
      }
    }
    return withoutTornEnd(valid, flushed);
  }

  /** Returns the first position at or after {@code from} where an entry with this salt may start, or -1. */
  private static long nextCandidate(JournalFile file, long from, long salt) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(SEARCH_BYTES + Long.BYTES - 1);
    for (long start = from;; start += SEARCH_BYTES) {
      int read = file.read(chunk.clear(), start + JournalEntry.SALT_POSITION);
      for (int i = 0; i + Long.BYTES <= read; i++) {
        if (chunk.getLong(i) == salt) {
          return start + i;
        }
      }
      if (read < chunk.capacity()) {
        return -1;
      }
    }
  }

  private static JournalScan withoutTornEnd(List<Found> valid, long flushed) {
    List<Found> kept = new ArrayList<>();
    String corruption = null;
    long end = JournalHeader.BYTES;
    for (Found found : valid) {
      if (found.at() > end && end >= flushed) {
        // A cancellation is written after its log was flushed, so it is safe to apply even if it was never flushed.
        valid.subList(kept.size(), valid.size()).stream().filter(Found::isCancellation).forEach(kept::add);
        break;
      }
      if (found.at() > end && corruption == null) {
        corruption = "has no valid entry at byte " + end + ", although " + flushed + " bytes had been flushed";
      }
      kept.add(found);
      end = found.end();
    }
    return new JournalScan(kept, corruption);
  }

  /** Scans a file in the legacy format, which has no header and cannot distinguish corruption from a torn write. */
  public static JournalScan ofFormat1(JournalFile file) throws IOException {
    List<Found> valid = new ArrayList<>();
    long at = 0;
    JournalEntry entry = JournalEntry.read(file, at, JournalEntry.FORMAT_1_HEADER_BYTES);
    while (entry != null && (valid.isEmpty() || entry.round() == valid.getFirst().round())) {
      valid.add(new Found(file, at, JournalEntry.FORMAT_1_HEADER_BYTES, entry));
      at = valid.getLast().end();
      entry = JournalEntry.read(file, at, JournalEntry.FORMAT_1_HEADER_BYTES);
    }
    return new JournalScan(valid, null);
  }
}
