package io.ottla.broker.gateway.produce;

import java.util.random.RandomGenerator;

/**
 * Where the records of one request go: as the record says, else by its key's hash as any client of the field would
 * place it, else to one partition drawn at random for the whole request, so that key-less records of a request share a
 * batch. One thread.
 */
final class PartitionChooser {
  /** The record names a partition that does not exist. */
  static final int UNKNOWN = -1;
  private static final int NOT_DRAWN = -1;

  private final int partitions;
  private final RandomGenerator random;
  private int drawn = NOT_DRAWN;

  PartitionChooser(int partitions, RandomGenerator random) {
    this.partitions = partitions;
    this.random = random;
  }

  /** The partition of one of the records, or {@link #UNKNOWN}. */
  int choose(ProducerRecords records, int index) {
    long asked = records.partition(index);
    if (asked != ProducerRecords.NONE) {
      return asked >= 0 && asked < partitions ? (int) asked : UNKNOWN;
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
