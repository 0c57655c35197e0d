package io.ottla.broker.queue.core;

/**
 * The numbers of a queue's records by state.
 *
 * @param available includes the offsets that the queue has not looked at, which may be delayed or have no record
 * @param dead the running total of dead records
 * @param dying the dead records that are not yet in the dead-letter topic
 */
public record QueueCounts(long available, long leased, long delayed, long dead, long dying) {
  public static final QueueCounts ZERO = new QueueCounts(0, 0, 0, 0, 0);

  public QueueCounts plus(QueueCounts other) {
    return new QueueCounts(available + other.available, leased + other.leased, delayed + other.delayed,
        dead + other.dead, dying + other.dying);
  }
}
