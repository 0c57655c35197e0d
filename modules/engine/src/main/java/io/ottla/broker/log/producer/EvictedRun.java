package io.ottla.broker.log.producer;

import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file of evicted entries: a header, and records of one size that are sorted by producer id. The header
 * and each record end with a CRC32C.
 *
 * @param number the file's name; a higher number has newer entries
 * @param lastOffset the highest offset in any entry
 * @param leaderEpoch the leader epoch of that offset, which identifies the log's history
 * @param newestMs the latest time at which any of the producers wrote
 */
record EvictedRun(long number, int count, long lowestId, long highestId, long lastOffset, int leaderEpoch,
    long newestMs) {
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 48;
  private static final int RECORD_BYTES = (1 + PackedEntry.MAX_CLOSED_WORDS) * Long.BYTES + Integer.BYTES;
  private static final int RECORDS_PER_CHUNK = 512;

  /** Writes a run with at least one entry, and replaces any run with that number. The caller flushes the directory. */
  static EvictedRun write(PartitionDirectory directory, long number, SortedMap<Long, long[]> entries,
      LeaderEpochCache epochs) throws IOException {
    return write(directory, number, "", entries, epochs::epochOf);
  }

  /** Writes a run to a file whose name has an additional suffix. */
  static EvictedRun write(PartitionDirectory directory, long number, String suffix, SortedMap<Long, long[]> entries,
      LongToIntFunction epochOf) throws IOException {
    long lastOffset = -1;
    long newestMs = Long.MIN_VALUE;
    for (long[] entry : entries.values()) {
      lastOffset = Math.max(lastOffset, PackedEntry.unpack(entry).lastOffset());
      newestMs = Math.max(newestMs, PackedEntry.lastTimestamp(entry));
    }
    EvictedRun run = new EvictedRun(number, entries.size(), entries.firstKey(), entries.lastKey(), lastOffset,
        epochOf.applyAsInt(lastOffset), newestMs);
    ProducerFiles.replace(directory, run.name() + suffix, file -> run.writeTo(file, entries));
    return run;
  }

  private void writeTo(SegmentFile file, SortedMap<Long, long[]> entries) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(HEADER_BYTES + Math.min(count, RECORDS_PER_CHUNK) * RECORD_BYTES);
    chunk.putInt(VERSION).putInt(count).putLong(lowestId).putLong(highestId).putLong(lastOffset).putInt(leaderEpoch)
        .putLong(newestMs).putInt(checksum(chunk, 0, HEADER_BYTES));
    for (var entry : entries.entrySet()) {
      if (chunk.remaining() < RECORD_BYTES) {
        file.append(chunk.flip());
        chunk.clear();
      }
      int at = chunk.position();
      chunk.putLong(entry.getKey());
      for (int i = 0; i < PackedEntry.MAX_CLOSED_WORDS; i++) {
        chunk.putLong(i < entry.getValue().length ? entry.getValue()[i] : 0);
      }
      chunk.putInt(checksum(chunk, at, RECORD_BYTES));
    }
    file.append(chunk.flip());
  }

  /**
   * Reads the header of a run, or returns null if the file is invalid.
   *
   * @param nowMs the limit for {@link #newestMs}, because the run may have been written while the clock was wrong
   */
  static @Nullable EvictedRun open(PartitionDirectory directory, long number, long nowMs) throws IOException {
    try (SegmentFile file = directory.open(SegmentNames.evictedProducers(number))) {
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
      if (file.read(header, 0) < HEADER_BYTES || !isIntact(header, 0, HEADER_BYTES)
          || header.flip().getInt() != VERSION) {
        return null;
      }
      EvictedRun run = new EvictedRun(number, header.getInt(), header.getLong(), header.getLong(), header.getLong(),
          header.getInt(), Math.min(header.getLong(), nowMs));
      return file.size() == position(run.count) ? run : null;
    }
  }

  String name() {
    return SegmentNames.evictedProducers(number);
  }

  /** Returns a producer's entry by binary search, or null if this run has none. */
  long @Nullable [] find(PartitionDirectory directory, long producerId) throws IOException {
    if (producerId < lowestId || producerId > highestId) {
      return null;
    }
    try (SegmentFile file = directory.open(name())) {
      int low = 0;
      int high = count - 1;
      while (low <= high) {
        int middle = (low + high) >>> 1;
        ByteBuffer record = read(file, middle, 1);
        long id = record.getLong();
        if (id == producerId) {
          return entry(record);
        } else if (id < producerId) {
          low = middle + 1;
        } else {
          high = middle - 1;
        }
      }
      return null;
    }
  }

  SortedMap<Long, long[]> readAll(PartitionDirectory directory) throws IOException {
    SortedMap<Long, long[]> entries = new TreeMap<>();
    try (SegmentFile file = directory.open(name())) {
      for (int first = 0; first < count; first += RECORDS_PER_CHUNK) {
        ByteBuffer records = read(file, first, Math.min(RECORDS_PER_CHUNK, count - first));
        while (records.hasRemaining()) {
          entries.put(records.getLong(), entry(records));
        }
      }
    }
    return entries;
  }

  /** Visits the entries whose ids are above {@code afterId}, in order, until an id has reached {@code lastId}. */
  void scan(PartitionDirectory directory, long afterId, LongSupplier lastId, BiConsumer<Long, long[]> visit)
      throws IOException {
    if (highestId <= afterId || lowestId > lastId.getAsLong()) {
      return;
    }
    try (SegmentFile file = directory.open(name())) {
      long id = afterId;
      for (int first = indexAfter(file, afterId); first < count && id < lastId.getAsLong();
          first += RECORDS_PER_CHUNK) {
        ByteBuffer records = read(file, first, Math.min(RECORDS_PER_CHUNK, count - first));
        while (records.hasRemaining()) {
          id = records.getLong();
          visit.accept(id, entry(records));
        }
      }
    }
  }

  private int indexAfter(SegmentFile file, long producerId) throws IOException {
    int low = 0;
    int high = producerId < lowestId ? 0 : count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (read(file, middle, 1).getLong() <= producerId) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Reads and verifies records. Empties a corrupt file, so that the next recovery rebuilds its entries. */
  private static ByteBuffer read(SegmentFile file, int first, int records) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(records * RECORD_BYTES);
    file.read(bytes, position(first));
    for (int i = 0; i < records; i++) {
      if (!isIntact(bytes, i * RECORD_BYTES, RECORD_BYTES)) {
        file.truncate(0);
        file.flush();
        throw new MalformedBatchException("record " + (first + i) + " of " + file.name() + " is corrupt");
      }
    }
    return bytes.clear();
  }

  /** Reads the rest of a record after its producer id. */
  private static long[] entry(ByteBuffer record) {
    long[] words = new long[PackedEntry.MAX_CLOSED_WORDS];
    for (int i = 0; i < words.length; i++) {
      words[i] = record.getLong();
    }
    record.position(record.position() + Integer.BYTES);
    return PackedEntry.withoutPadding(words);
  }

  private static long position(int index) {
    return HEADER_BYTES + (long) index * RECORD_BYTES;
  }

  private static boolean isIntact(ByteBuffer bytes, int at, int length) {
    return bytes.getInt(at + length - Integer.BYTES) == checksum(bytes, at, length);
  }

  /** Returns the checksum of a header or record, whose last four bytes are the place for it. */
  private static int checksum(ByteBuffer bytes, int at, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(at, length - Integer.BYTES));
    return (int) crc.getValue();
  }
}
