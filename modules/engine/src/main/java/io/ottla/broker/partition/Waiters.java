package io.ottla.broker.partition;

import io.ottla.broker.replica.AckState;
import io.ottla.broker.replica.FollowerReport;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.wire.replica.Report;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The delayed operations of one partition: appends and deletions that wait for acknowledgement, and follower fetches
 * and consumer reads that wait for new records. Guarded by the partition's lock. Completions are collected here and run
 * after the lock is released. The monitor exists for {@link #abandonWithoutLock}.
 */
final class Waiters {
  private final PartitionReplica replica;
  private final Queue<DelayedProduce> leaderAcks = new ArrayDeque<>();
  /** Appends with acks=all, ordered by end offset, not arrival: a duplicate waits for its original's earlier offset. */
  private final Queue<DelayedProduce> allAcks = new PriorityQueue<>(
      Comparator.comparingLong(DelayedProduce::endOffset));
  private final List<DelayedDeletion> deletions = new ArrayList<>();
  private final List<DelayedFetch> fetches = new ArrayList<>();
  /** The fetches that wait for the replication throttle, which new records do not complete. */
  private final List<DelayedFetch> throttled = new ArrayList<>();
  /** The consumers that wait for the last stable offset, which an open transaction holds back. */
  private final Consumers stable = new Consumers();
  private final Consumers uncommitted = new Consumers();
  private List<Runnable> completions = List.of();
  private long logStartOffset;
  private long logEndOffset;
  private long highWatermark;

  /** The waiting consumers of one isolation level. */
  private static final class Consumers {
    private List<DelayedRead> reads = new ArrayList<>();
    private List<DelayedPoll> polls = new ArrayList<>();
    /** The end of their readable offsets at the last change. */
    private long end;
  }

  Waiters(PartitionReplica replica) {
    this.replica = replica;
  }

  synchronized void add(DelayedProduce produce) {
    queueOf(produce).add(produce);
  }

  synchronized void remove(DelayedProduce produce) {
    queueOf(produce).remove(produce);
  }

  private Queue<DelayedProduce> queueOf(DelayedProduce produce) {
    return produce.acks() == -1 ? allAcks : leaderAcks;
  }

  synchronized void add(DelayedDeletion deletion) {
    deletions.add(deletion);
  }

  synchronized void remove(DelayedDeletion deletion) {
    deletions.remove(deletion);
  }

  synchronized void add(DelayedFetch fetch) {
    (fetch.isThrottled() ? throttled : fetches).add(fetch);
  }

  synchronized void remove(DelayedFetch fetch) {
    fetch.recordWait(replica.leader());
    (fetch.isThrottled() ? throttled : fetches).remove(fetch);
  }

  /**
   * Sets the last-caught-up time of each waiting follower that has the whole log to the time of its latest fetch. Must
   * be called before an append, because afterwards no follower has the whole log and the wait would count as lag.
   */
  synchronized void beforeAppend() {
    for (DelayedFetch fetch : fetches) {
      fetch.recordWait(replica.leader());
    }
  }

  /** Passes an accepted report to the follower's stream. */
  synchronized void onReport(FollowerReport report, Report.Partition part) {
    for (DelayedFetch fetch : fetches) {
      PushStream stream = fetch.stream();
      if (stream != null) {
        stream.onReport(report, part);
      }
    }
  }

  /** Completes the waiting fetches after a short delay, so that the followers learn a new removal horizon. */
  synchronized void wakeFetchesSoon() {
    fetches.forEach(DelayedFetch::wakeSoon);
  }

  private Consumers consumers(Isolation isolation) {
    return isolation == Isolation.READ_COMMITTED ? stable : uncommitted;
  }

  synchronized void add(DelayedRead read) {
    consumers(read.isolation()).reads.add(read);
  }

  synchronized void remove(DelayedRead read) {
    consumers(read.isolation()).reads.remove(read);
  }

  synchronized void add(DelayedPoll waiting) {
    consumers(waiting.isolation()).polls.add(waiting);
  }

  synchronized void remove(DelayedPoll waiting) {
    consumers(waiting.isolation()).polls.remove(waiting);
  }

  /** Completes the operations that are satisfied after a change to the log, the high watermark or the role. */
  synchronized void settle(long newLogStartOffset, long newLogEndOffset, long lastStableOffset) {
    settle(leaderAcks);
    settle(allAcks);
    settleDeletions();
    if (newLogStartOffset > logStartOffset) {
      fetches.forEach(DelayedFetch::wakeSoon);
    }
    long committed = replica.highWatermark();
    if (newLogEndOffset > logEndOffset) {
      fetches.forEach(fetch -> fetch.onAppend(committed));
    } else if (committed > highWatermark) {
      fetches.forEach(fetch -> fetch.onCommit(committed));
    }
    for (int i = 0; i < throttled.size(); i++) {
      throttled.get(i).wakeUnlessThrottledBy(replica.leader());
    }
    settle(stable, lastStableOffset);
    settle(uncommitted, replica.highWatermark());
    logStartOffset = newLogStartOffset;
    logEndOffset = newLogEndOffset;
    highWatermark = committed;
  }

  private void settleDeletions() {
    LeaderReplica leader = deletions.isEmpty() ? null : replica.leader();
    if (leader != null) {
      long lowWatermark = leader.lowWatermark();
      deletions.removeIf(deletion -> {
        boolean confirmed = deletion.logStartOffset() <= lowWatermark;
        if (confirmed) {
          completeAfterUnlock(deletion::succeed);
        }
        return confirmed;
      });
    }
  }

  private void settle(Consumers consumers, long end) {
    if (end == consumers.end) {
      return;
    }
    consumers.end = end;
    if (!consumers.reads.isEmpty()) {
      List<DelayedRead> ready = consumers.reads;
      consumers.reads = new ArrayList<>();
      completeAfterUnlock(() -> ready.forEach(read -> NodeThreads.startVirtual("ottla-read", read::resume)));
    }
    wakePolls(consumers);
  }

  private void settle(Queue<DelayedProduce> produces) {
    for (DelayedProduce produce = produces.peek(); produce != null; produce = produces.peek()) {
      AckState state = replica.ackState(produce.leaderEpoch(), produce.endOffset(), produce.acks());
      if (state == AckState.WAITING) {
        return;
      }
      produces.remove();
      completeAfterUnlock(produce, outcome(state, produce));
    }
  }

  private static AppendOutcome outcome(AckState state, DelayedProduce produce) {
    return switch (state) {
      case DONE -> produce.success();
      case BELOW_MIN_ISR -> new AppendOutcome.Failed(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          "in-sync replicas fell below min.insync.replicas after the append; the records may commit later");
      case LEADERSHIP_LOST ->
          new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "the leadership ended before the records were "
              + "acknowledged");
      case WAITING -> throw new IllegalStateException("still waiting");
    };
  }

  /**
   * Completes all delayed operations. Appends and deletions fail with an unknown outcome, and consumers and followers
   * must find the new leader.
   */
  synchronized void abandon(String message) {
    AppendOutcome.Failed unknown = new AppendOutcome.Failed(ErrorCode.INDETERMINATE, message);
    leaderAcks.forEach(produce -> completeAfterUnlock(produce, unknown));
    allAcks.forEach(produce -> completeAfterUnlock(produce, unknown));
    leaderAcks.clear();
    allAcks.clear();
    deletions.forEach(deletion -> completeAfterUnlock(
        () -> deletion.fail(ErrorCode.INDETERMINATE, "its leadership ended before the followers confirmed that")));
    deletions.clear();
    fetches.forEach(DelayedFetch::wake);
    throttled.forEach(DelayedFetch::wake);
    releaseConsumers("the leadership ended");
  }

  /** Like {@link #abandon}, while a hung disk may block the holder of the lock. Returns the completions. */
  synchronized List<Runnable> abandonWithoutLock() {
    abandon("the leadership ended before the records were acknowledged, while the leader's disk was hung");
    return takeCompletions();
  }

  /** Ends the waits of all consumers, which must find another replica. */
  synchronized void releaseConsumers(String reason) {
    ReadOutcome.Failed moved = new ReadOutcome.Failed(ErrorCode.NOT_LEADER, reason);
    for (Consumers consumers : List.of(stable, uncommitted)) {
      consumers.reads.forEach(read -> completeAfterUnlock(() -> read.complete(moved)));
      consumers.reads.clear();
      wakePolls(consumers);
    }
  }

  private void wakePolls(Consumers consumers) {
    if (!consumers.polls.isEmpty()) {
      List<DelayedPoll> woken = consumers.polls;
      consumers.polls = new ArrayList<>();
      completeAfterUnlock(() -> woken.forEach(DelayedPoll::wake));
    }
  }

  private void completeAfterUnlock(DelayedProduce produce, AppendOutcome outcome) {
    completeAfterUnlock(() -> produce.complete(outcome));
  }

  private void completeAfterUnlock(Runnable action) {
    if (completions.isEmpty()) {
      completions = new ArrayList<>();
    }
    completions.add(action);
  }

  /** Removes and returns the collected completions. The caller must run them without holding the lock. */
  synchronized List<Runnable> takeCompletions() {
    List<Runnable> taken = completions;
    completions = List.of();
    return taken;
  }
}
