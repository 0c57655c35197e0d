package io.ottla.cluster.faults.records;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Outcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Writes the deliveries and commits of one consumer group to the history, and tracks its progress. Thread-safe. */
final class RecordedGroup {
  private final String id;
  private final HistoryWriter history;
  private final AtomicInteger members = new AtomicInteger();
  private final AtomicLong commits = new AtomicLong();
  private final AtomicLongArray deliveredUpTo = new AtomicLongArray(KafkaWorkload.PARTITIONS);

  /** A member's progress in one partition. The fields are those of {@link Event.Commit}. */
  record Progress(long assignedAt, long from, long offset) {}

  /** A consumer in the group. Closing it leaves the group. One thread uses it. */
  interface Member extends AutoCloseable {
    void poll();

    /** Commits all records that the member has received. */
    void commit();

    /**
     * Returns whether the member may continue. It may not after a request with an unknown outcome: a commit that timed
     * out can be applied after a later commit of the same member, and then moves the offset back.
     */
    boolean isUsable();

    @Override
    void close();
  }

  RecordedGroup(String id, HistoryWriter history) {
    this.id = id;
    this.history = history;
  }

  String id() {
    return id;
  }

  String newMemberName(String kind) {
    return kind + "-" + members.incrementAndGet();
  }

  /** @param from the offset that the member expected next */
  void delivered(String member, int partition, long from, List<Event.Seen> records, long start, long end) {
    history.add(new Event.Read(id + "/" + member, Event.Reader.GROUP, Event.NOWHERE, KafkaWorkload.TOPIC, partition,
        from, start, end, Outcome.OK, records, ""));
    deliveredUpTo.accumulateAndGet(partition, records.getLast().offset() + 1, Math::max);
  }

  void committed(String member, Map<Integer, Progress> partitions, long start, Outcome outcome, String why) {
    long end = System.nanoTime();
    partitions.forEach((partition, progress) -> history.add(new Event.Commit(id + "/" + member, KafkaWorkload.TOPIC,
        partition, progress.assignedAt(), progress.from(), progress.offset(), start, end, outcome, why)));
    if (outcome == Outcome.OK) {
      commits.incrementAndGet();
    }
  }

  long acknowledgedCommits() {
    return commits.get();
  }

  long deliveredUpTo(int partition) {
    return deliveredUpTo.get(partition);
  }

  @Override
  public String toString() {
    return id + " at offsets " + deliveredUpTo;
  }
}
