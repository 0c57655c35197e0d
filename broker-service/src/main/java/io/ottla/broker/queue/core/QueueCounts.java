package io.ottla.broker.queue.core;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * The numbers of a queue's records by state.
 *
 * @param available includes the offsets that the queue has not looked at, which may be delayed or have no record
 * @param dead the running total of dead records
 * @param dying the dead records that are not yet in the dead-letter topic
 * @param lost the running total of the records that were removed from the topic before they were settled
 */
public record QueueCounts(long available, long leased, long delayed, long dead, long dying,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long lost) {
  public static final QueueCounts ZERO = new QueueCounts(0, 0, 0, 0, 0);

  /** Creates the counts of a queue that has lost no record. */
  public QueueCounts(long available, long leased, long delayed, long dead, long dying) {
    this(available, leased, delayed, dead, dying, 0);
  }

  public QueueCounts plus(QueueCounts other) {
    return new QueueCounts(available + other.available, leased + other.leased, delayed + other.delayed,
        dead + other.dead, dying + other.dying, lost + other.lost);
  }
}
