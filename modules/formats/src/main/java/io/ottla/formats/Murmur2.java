package io.ottla.formats;

/** The murmur2 hash of Kafka's default partitioner, so that a key maps to the same partition as in Kafka's clients. */
public final class Murmur2 {
  private static final int SEED = 0x9747b28c;
  private static final int M = 0x5bd1e995;

  private Murmur2() {
  }

  public static int hash(byte[] data) {
    return hash(data, 0, data.length);
  }

  private static int hash(byte[] data, int from, int length) {
    int h = SEED ^ length;
    int words = length / 4;
    for (int i = 0; i < words; i++) {
      int at = from + i * 4;
      int k = unsigned(data, at) | (unsigned(data, at + 1) << 8) | (unsigned(data, at + 2) << 16)
          | (unsigned(data, at + 3) << 24);
      k *= M;
      k ^= k >>> 24;
      k *= M;
      h = (h * M) ^ k;
    }
    int tail = from + (length & ~3);
    int rest = length & 3;
    if (rest == 3) {
      h ^= unsigned(data, tail + 2) << 16;
    }
    if (rest >= 2) {
      h ^= unsigned(data, tail + 1) << 8;
    }
    if (rest >= 1) {
      h = (h ^ unsigned(data, tail)) * M;
    }
    h ^= h >>> 13;
    h *= M;
    return h ^ (h >>> 15);
  }

  /** Returns the partition for a key: {@code toPositive(hash) % partitions}. */
  public static int partition(byte[] key, int partitions) {
    return partition(key, 0, key.length, partitions);
  }

  /** Returns the partition for a key that is a range of an array. */
  public static int partition(byte[] bytes, int from, int length, int partitions) {
    return (hash(bytes, from, length) & 0x7fffffff) % partitions;
  }

  private static int unsigned(byte[] data, int at) {
    return data[at] & 0xFF;
  }
}
