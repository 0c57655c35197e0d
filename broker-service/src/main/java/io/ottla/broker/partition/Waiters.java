package io.ottla.broker.partition;

import io.ottla.broker.replica.AckState;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The requests that wait on one partition: produces for their acks, followers and consumers for news. Used under the
 * partition's lock; answers are collected here and given once the lock is released.
 */
final class Waiters {
  private final PartitionReplica replica;
  private final Queue<DelayedProduce> leaderAcks = new ArrayDeque<>();
  /** By the offset they wait for: a repeated batch lies before those that came after the original. */
  private final Queue<DelayedProduce> allAcks = new PriorityQueue<>(
      Comparator.comparingLong(DelayedProduce::endOffset));
  private final List<DelayedFetch> fetches = new ArrayList<>();
  private List<DelayedRead> reads = new ArrayList<>();
  private List<DelayedNews> news = new ArrayList<>();
  private List<Runnable> answers = List.of();
  private long logStartOffset;
  private long logEndOffset;
  private long highWatermark;

  Waiters(PartitionReplica replica) {
    this.replica = replica;
  }

  void add(DelayedProduce produce) {
    queueOf(produce).add(produce);
  }

  void remove(DelayedProduce produce) {
    queueOf(produce).remove(produce);
  }

  private Queue<DelayedProduce> queueOf(DelayedProduce produce) {
    return produce.acks() == -1 ? allAcks : leaderAcks;
  }

  void add(DelayedFetch fetch) {
    fetches.add(fetch);
  }

  void remove(DelayedFetch fetch) {
    fetch.noteWait(replica.leader());
    fetches.remove(fetch);
  }

  /** The log is about to grow: the lag of followers that wait here counts from when they last asked. */
  void beforeAppend() {
    for (DelayedFetch fetch : fetches) {
      fetch.noteWait(replica.leader());
    }
  }

  void add(DelayedRead read) {
    reads.add(read);
  }

  void remove(DelayedRead read) {
    reads.remove(read);
  }

  void add(DelayedNews waiting) {
    news.add(waiting);
  }

  void remove(DelayedNews waiting) {
    news.remove(waiting);
  }

  /** Ends every wait that is over after a change of the log, the high watermark or the role. */
  void settle(long newLogStartOffset, long newLogEndOffset) {
    settle(leaderAcks);
    settle(allAcks);
    boolean committed = replica.highWatermark() > highWatermark;
    if (newLogEndOffset > logEndOffset) {
      fetches.forEach(DelayedFetch::wake);
    } else if (committed || newLogStartOffset > logStartOffset) {
      fetches.forEach(DelayedFetch::wakeSoon);
    }
    if (committed && !reads.isEmpty()) {
      List<DelayedRead> ready = reads;
      reads = new ArrayList<>();
      answer(() -> ready.forEach(read -> NodeThreads.startVirtual("ottla-read", read::resume)));
    }
    if (committed) {
      tellNews();
    }
    logStartOffset = newLogStartOffset;
    logEndOffset = newLogEndOffset;
    highWatermark = replica.highWatermark();
  }

  private void settle(Queue<DelayedProduce> produces) {
    for (DelayedProduce produce = produces.peek(); produce != null; produce = produces.peek()) {
      AckState state = replica.ackState(produce.leaderEpoch(), produce.endOffset(), produce.acks());
      if (state == AckState.WAITING) {
        return;
      }
      produces.remove();
      answer(produce, outcome(state, produce));
    }
  }

  private static AppendOutcome outcome(AckState state, DelayedProduce produce) {
    return switch (state) {
      case DONE -> produce.success();
      case BELOW_MIN_ISR -> new AppendOutcome.Failed(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          "in-sync replicas fell below min.insync.replicas after the append; the records may commit later");
      case LEADERSHIP_LOST ->
          new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "the leadership ended before the acks");
      case WAITING -> throw new IllegalStateException("still waiting");
    };
  }

  /** Ends all waits: what was appended has an unknown fate, readers and followers look elsewhere. */
  void abandon(String message) {
    AppendOutcome.Failed unknown = new AppendOutcome.Failed(ErrorCode.INDETERMINATE, message);
    leaderAcks.forEach(produce -> answer(produce, unknown));
    allAcks.forEach(produce -> answer(produce, unknown));
    leaderAcks.clear();
    allAcks.clear();
    fetches.forEach(DelayedFetch::wake);
    ReadOutcome.Failed moved = new ReadOutcome.Failed(ErrorCode.NOT_LEADER, "the leadership ended");
    reads.forEach(read -> answer(() -> read.answer(moved)));
    reads.clear();
    tellNews();
  }

  private void tellNews() {
    if (!news.isEmpty()) {
      List<DelayedNews> told = news;
      news = new ArrayList<>();
      answer(() -> told.forEach(DelayedNews::tell));
    }
  }

  private void answer(DelayedProduce produce, AppendOutcome outcome) {
    answer(() -> produce.answer(outcome));
  }

  private void answer(Runnable action) {
    if (answers.isEmpty()) {
      answers = new ArrayList<>();
    }
    answers.add(action);
  }

  /** The answers collected since the last call, to be given without the lock. */
  List<Runnable> takeAnswers() {
    List<Runnable> taken = answers;
    answers = List.of();
    return taken;
  }
}
