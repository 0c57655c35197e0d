package io.ottla.broker.queue.core;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * The numbers of a queue's records by state.
 *
 * @param available includes the offsets that the queue has not looked at, which may be delayed or have no record
 * @param dead the running total of dead records
 * @param dying the dead records that are not yet in the dead-letter topic
 * @param lost the running total of the records that were removed from the topic before they were settled
 * @param filtered the running total of the records that were settled because they did not match the filter
 * @param cancelled the running total of the cancelled records
 * @param waitingForKey the records of an ordered queue that wait for an earlier record of their key
 */
public record QueueCounts(long available, long leased, long delayed, long dead, long dying,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long lost,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long filtered,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long cancelled,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long waitingForKey) {
  public static final QueueCounts ZERO = new QueueCounts(0, 0, 0, 0, 0);

  /** Creates the counts of a queue that has lost no record. */
  public QueueCounts(long available, long leased, long delayed, long dead, long dying) {
    this(available, leased, delayed, dead, dying, 0);
  }

  /** Creates the counts of an unordered queue that has filtered and cancelled no record. */
  public QueueCounts(long available, long leased, long delayed, long dead, long dying, long lost) {
    this(available, leased, delayed, dead, dying, lost, 0, 0, 0);
  }

  public QueueCounts plus(QueueCounts other) {
    return new QueueCounts(available + other.available, leased + other.leased, delayed + other.delayed,
        dead + other.dead, dying + other.dying, lost + other.lost, filtered + other.filtered,
        cancelled + other.cancelled, waitingForKey + other.waitingForKey);
  }
}
