package io.ottla.broker.log.producer;

import io.ottla.broker.log.producer.ProducerEntry.LastMarker;
import io.ottla.common.record.Sequence;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Packs a {@link ProducerEntry} into one array, which needs less than half the memory of its objects. The array has a
 * word of flags, the time of the last write, the offset of an open transaction, two words for a marker, and two words
 * for each batch. Absent parts take no space. {@link EvictedRun} and {@link ProducerPage} use this layout, so it must
 * not change.
 */
final class PackedEntry {
  /** The length of the longest entry without an open transaction. */
  static final int MAX_CLOSED_WORDS = 4 + 2 * ProducerEntry.REMEMBERED;

  // The first word has the epoch in bits 0 to 15, and the marker's coordinator epoch in bits 32 to 63.
  private static final int BATCHES_SHIFT = 16;
  private static final int BATCHES_MASK = 7;
  private static final long OPEN = 1 << 19;
  private static final long MARKER = 1 << 20;
  private static final long RAISED_EPOCH = 1 << 21;

  private PackedEntry() {
  }

  static long[] pack(ProducerEntry entry) {
    LastMarker marker = entry.marker();
    long flags = Short.toUnsignedLong(entry.epoch()) | ((long) entry.batches().size() << BATCHES_SHIFT)
        | (entry.hasOpenTransaction() ? OPEN : 0);
    if (marker != null) {
      flags |= MARKER | (marker.raisedEpoch() ? RAISED_EPOCH : 0) | ((long) marker.coordinatorEpoch() << 32);
    }
    long[] words = new long[length(flags)];
    int at = 0;
    words[at++] = flags;
    words[at++] = entry.lastTimestamp();
    if (entry.hasOpenTransaction()) {
      words[at++] = entry.openOffset();
    }
    if (marker != null) {
      words[at++] = marker.serial();
      words[at++] = marker.offset();
    }
    for (ProducerBatch batch : entry.batches()) {
      words[at++] = batch.firstOffset();
      words[at++] = ((long) batch.firstSequence() << 32) | (batch.lastOffset() - batch.firstOffset());
    }
    return words;
  }

  static ProducerEntry unpack(long[] words) {
    long flags = words[0];
    int at = 2;
    long openOffset = (flags & OPEN) == 0 ? ProducerEntry.NOT_OPEN : words[at++];
    LastMarker marker = null;
    if ((flags & MARKER) != 0) {
      marker = new LastMarker(words[at], (int) (flags >> 32), words[at + 1], (flags & RAISED_EPOCH) != 0);
      at += 2;
    }
    ProducerBatch[] batches = new ProducerBatch[batchCount(flags)];
    for (int i = 0; i < batches.length; i++, at += 2) {
      int firstSequence = (int) (words[at + 1] >> 32);
      int delta = (int) words[at + 1];
      batches[i] = new ProducerBatch(firstSequence, Sequence.plus(firstSequence, delta), words[at], words[at] + delta);
    }
    return new ProducerEntry((short) flags, List.of(batches), openOffset, marker, words[1]);
  }

  /** Returns the entry at the start of an array that has padding. */
  static long[] withoutPadding(long[] padded) {
    return Arrays.copyOf(padded, length(padded[0]));
  }

  /** Reads an entry without padding. */
  static long[] read(ByteBuffer bytes) {
    long[] words = new long[length(bytes.getLong(bytes.position()))];
    for (int i = 0; i < words.length; i++) {
      words[i] = bytes.getLong();
    }
    return words;
  }

  static long[] withLastTimestamp(long[] words, long timestamp) {
    long[] copy = words.clone();
    copy[1] = timestamp;
    return copy;
  }

  static long lastTimestamp(long[] words) {
    return words[1];
  }

  static boolean hasOpenTransaction(long[] words) {
    return (words[0] & OPEN) != 0;
  }

  static boolean hasMarker(long[] words) {
    return (words[0] & MARKER) != 0;
  }

  private static int length(long flags) {
    return 2 + ((flags & OPEN) == 0 ? 0 : 1) + ((flags & MARKER) == 0 ? 0 : 2) + 2 * batchCount(flags);
  }

  private static int batchCount(long flags) {
    return (int) (flags >> BATCHES_SHIFT) & BATCHES_MASK;
  }
}
