package io.ottla.broker.gateway.produce;

import io.ottla.broker.gateway.LeaderRouter;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A batch, sent once to the leader of the moment. No thread waits for the answer: {@link #check} ends an attempt that
 * gets none. Any thread.
 */
final class AppendAttempt {
  /**
   * What may be sent again is, after this much time without an answer: the connection may be dead without saying so.
   */
  private static final long REPEAT_AFTER_MS = 5_000;

  /** A leader that hands over still answers, and its answer is the more certain one. */
  private static final long ANSWER_MS = 50;

  private final LeaderRouter router;
  private final TopicIdPartition partition;
  private final MetadataImage sentUnder;
  private final boolean repeatable;
  private final long sentMs;
  private final long untilMs;
  private final CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();

  /** @param repeatable whether the batch is an idempotent producer's, which another leader recognises */
  AppendAttempt(LeaderRouter router, TopicIdPartition partition, boolean repeatable, long deadlineMs) {
    this.router = router;
    this.partition = partition;
    this.sentUnder = router.image();
    this.repeatable = repeatable;
    this.sentMs = router.nowMs();
    this.untilMs = Math.max(sentMs, repeatable ? Math.min(deadlineMs, sentMs + REPEAT_AFTER_MS) : deadlineMs);
  }

  void send(ByteBuffer batch, Acks acks) {
    switch (router.target(sentUnder, partition)) {
      case LeaderRouter.Target.None none -> fail(none.code(), none.message());
      case LeaderRouter.Target.At at -> at.access()
          .append(partition, batch.duplicate(), acks.wireValue(), Math.max(0, untilMs - router.nowMs()))
          .thenAccept(outcome::complete);
    }
  }

  MetadataImage sentUnder() {
    return sentUnder;
  }

  /** Completed by one of the broker's own threads, never exceptionally. */
  CompletableFuture<AppendOutcome> outcome() {
    return outcome;
  }

  /**
   * Gives up when the time is over or another leadership has begun: the old leader may stand still, and not say so for
   * long.
   */
  void check(long nowMs) {
    if (repeatable && nowMs - sentMs >= ANSWER_MS && leaderEpoch(router.image()) != leaderEpoch(sentUnder)) {
      fail(ErrorCode.INDETERMINATE, "The leadership moved before the answer; the records may have been written.");
    } else if (nowMs >= untilMs + LeaderRouter.ANSWER_GRACE_MS) {
      fail(ErrorCode.REQUEST_TIMED_OUT, "The leader did not answer in time; the records may have been written.");
    }
  }

  private int leaderEpoch(MetadataImage image) {
    return image.partition(partition.topicId(), partition.partition()).map(PartitionState::leaderEpoch).orElse(-1);
  }

  private void fail(ErrorCode code, String message) {
    outcome.complete(new AppendOutcome.Failed(code, message));
  }
}
