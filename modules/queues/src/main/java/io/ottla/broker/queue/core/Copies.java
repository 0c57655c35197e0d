package io.ottla.broker.queue.core;

/**
 * Numbers the partitions that hold redriven copies. If the original of a dead letter is gone, the queue tracks the
 * dead letter itself. Each partition of the dead-letter topic therefore has its own {@link QueuePartition}, with a
 * number that no topic has and with the offsets of the dead-letter topic. It never admits records by itself.
 */
public final class Copies {
  static final int FIRST_PARTITION = 1 << 30;

  private Copies() {
  }

  /** Returns the number of the queue's partition for a partition of the dead-letter topic. */
  public static int partitionOf(int letterPartition) {
    return FIRST_PARTITION + letterPartition;
  }

  public static boolean areIn(int partition) {
    return partition >= FIRST_PARTITION;
  }

  /** Returns the partition that a queue's partition reads: in the dead-letter topic for copies, or else itself. */
  public static int topicPartition(int partition) {
    return areIn(partition) ? partition - FIRST_PARTITION : partition;
  }
}
