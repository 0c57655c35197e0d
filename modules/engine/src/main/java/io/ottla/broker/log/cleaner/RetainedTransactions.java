package io.ottla.broker.log.cleaner;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The producers for which a compaction pass has retained records since their last marker. A producer without
 * transactions never leaves this set, so the oldest entries overflow into a Bloom filter with one hash function. A
 * false positive keeps a marker until the next pass, which has another seed. Not thread-safe.
 */
final class RetainedTransactions {
  private static final int MAX_EXACT = 8_192;
  private static final int FILTER_BITS = 1 << 23;

  private final KeyHash hash;
  private final SequencedSet<Long> producers = new LinkedHashSet<>();
  private final BitSet overflow = new BitSet();

  RetainedTransactions(long hashSeed) {
    this.hash = new KeyHash(hashSeed);
  }

  void addRecords(long producerId) {
    producers.addLast(producerId);
    if (producers.size() > MAX_EXACT) {
      overflow.set(bit(producers.removeFirst()));
    }
  }

  /** Ends a producer's transaction at its marker, and returns whether any of its records may have been retained. */
  boolean end(long producerId) {
    return producers.remove(producerId) || (!overflow.isEmpty() && overflow.get(bit(producerId)));
  }

  private int bit(long producerId) {
    return hash.of(ByteBuffer.allocate(Long.BYTES).putLong(producerId).array()) & (FILTER_BITS - 1);
  }
}
