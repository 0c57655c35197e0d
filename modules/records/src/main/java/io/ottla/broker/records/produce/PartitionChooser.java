package io.ottla.broker.records.produce;

import java.util.random.RandomGenerator;

/**
 * The partitioner for the records of one request. It uses the record's explicit partition if there is one, and
 * otherwise the murmur2 hash of the key, as Kafka clients do. All records of the request that have no key go to one
 * random partition, so that they share a batch. Not thread-safe.
 */
final class PartitionChooser {
  /** The result for a record that specifies a partition that does not exist. */
  static final int UNKNOWN = -1;
  private static final int NOT_DRAWN = -1;

  private final int partitions;
  private final RandomGenerator random;
  private int drawn = NOT_DRAWN;

  PartitionChooser(int partitions, RandomGenerator random) {
    this.partitions = partitions;
    this.random = random;
  }

  /** Returns the partition for the record at this index, or {@link #UNKNOWN}. */
  int choose(ProducerRecords records, int index) {
    long requested = records.partition(index);
    if (requested != ProducerRecords.NONE) {
      return requested >= 0 && requested < partitions ? (int) requested : UNKNOWN;
    }
    if (records.hasKey(index)) {
      return records.partitionOfKey(index, partitions);
    }
    if (drawn == NOT_DRAWN) {
      drawn = random.nextInt(partitions);
    }
    return drawn;
  }
}
