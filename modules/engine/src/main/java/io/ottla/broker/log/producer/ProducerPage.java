package io.ottla.broker.log.producer;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * One page of the producer state that a leader sends to a follower. The encoding has the last id of the page, then the
 * id and the {@link PackedEntry} of each producer, and a CRC32C. An entry has its idle time in place of the time of its
 * last write, because the clocks of the brokers can differ.
 *
 * @param lastId the highest id that the page covers, or {@link ProducerCursor#END}
 */
public record ProducerPage(SortedMap<Long, long[]> entries, long lastId) {
  private static final int MAX_ENTRIES = 8 * 1024;
  private static final int MAX_ENTRY_BYTES = (2 + PackedEntry.MAX_CLOSED_WORDS) * Long.BYTES;

  ByteBuffer encode(long nowMs) {
    int words = 1 + entries.values().stream().mapToInt(entry -> 1 + entry.length).sum();
    ByteBuffer bytes = ByteBuffer.allocate(words * Long.BYTES + Integer.BYTES).putLong(lastId);
    entries.forEach((id, entry) -> {
      bytes.putLong(id);
      long idleMs = nowMs - Math.min(nowMs, Math.max(0, PackedEntry.lastTimestamp(entry)));
      for (long word : PackedEntry.withLastTimestamp(entry, idleMs)) {
        bytes.putLong(word);
      }
    });
    return bytes.putInt(checksum(bytes.slice(0, bytes.position()))).flip();
  }

  /** @throws OttlaException CORRUPT_BATCH if the checksum does not match */
  static ProducerPage decode(ByteBuffer page, long nowMs) {
    int length = page.remaining() - Integer.BYTES;
    if (length < Long.BYTES || page.getInt(page.position() + length) != checksum(page.slice(page.position(), length))) {
      throw new OttlaException(ErrorCode.CORRUPT_BATCH, "a page of the leader's producer state is corrupt");
    }
    ByteBuffer bytes = page.slice(page.position(), length);
    long lastId = bytes.getLong();
    SortedMap<Long, long[]> entries = new TreeMap<>();
    while (bytes.hasRemaining()) {
      long id = bytes.getLong();
      long[] entry = PackedEntry.read(bytes);
      entries.put(id, PackedEntry.withLastTimestamp(entry, nowMs - PackedEntry.lastTimestamp(entry)));
    }
    return new ProducerPage(entries, lastId);
  }

  /** Returns whether a producer of an encoded page has ended a transaction in the log. */
  public static boolean hasMarker(ByteBuffer page) {
    return decode(page, 0).entries().values().stream().anyMatch(entry -> PackedEntry.unpack(entry).marker() != null);
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /** Selects the lowest ids after a cursor from entries in any order. Not thread-safe. */
  static final class Builder {
    /** Stands for a producer that must not be sent, although an older entry may exist. */
    static final long[] ABSENT = {};

    private final ProducerCursor cursor;
    private final int capacity;
    private final TreeMap<Long, long[]> lowest = new TreeMap<>();

    Builder(ProducerCursor cursor, int maxBytes) {
      this.cursor = cursor;
      this.capacity = Math.clamp(maxBytes / MAX_ENTRY_BYTES, 1, MAX_ENTRIES);
    }

    ProducerCursor cursor() {
      return cursor;
    }

    /** Returns the highest id that can still become part of the page. */
    long lastId() {
      return lowest.size() < capacity ? ProducerCursor.END : lowest.lastKey();
    }

    /** Adds an entry, which replaces an earlier one of the same producer. */
    void add(long id, long[] entry) {
      if (id > cursor.afterId() && id <= lastId() && (isWanted(entry) || lowest.containsKey(id))) {
        lowest.put(id, entry);
        if (lowest.size() > capacity) {
          lowest.pollLastEntry();
        }
      }
    }

    private boolean isWanted(long[] entry) {
      return entry.length > 0 && (cursor.sinceOffset() == 0 || PackedEntry.hasOpenTransaction(entry)
          || PackedEntry.unpack(entry).lastOffset() >= cursor.sinceOffset());
    }

    ProducerPage build(long committedOffset) {
      SortedMap<Long, long[]> entries = new TreeMap<>();
      for (Map.Entry<Long, long[]> one : lowest.entrySet()) {
        ProducerEntry entry =
            one.getValue().length == 0 ? null
                : PackedEntry.unpack(one.getValue()).forLog(cursor.startOffset(), committedOffset);
        if (entry != null) {
          entries.put(one.getKey(), PackedEntry.pack(entry));
        }
      }
      return new ProducerPage(entries, lastId());
    }
  }
}
