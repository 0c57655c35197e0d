package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One attempt to send a batch to the partition's current leader. No thread blocks for the response; {@link #check}
 * times out an attempt that receives none. Thread-safe.
 *
 * @param <O> the type of the outcome
 */
final class AppendAttempt<O> {
  /** An idempotent batch is retried after this time without a response, as the connection may have failed silently. */
  private static final long RETRY_AFTER_MS = 5_000;

  /**
   * How long after sending an attempt still waits for the old leader if the leader changes. A leader that transfers
   * leadership still responds, and its response shows whether the batch was written.
   */
  private static final long OLD_LEADER_GRACE_MS = 50;

  private final LeaderRouter router;
  private final TopicIdPartition partition;
  private final MetadataImage sentUnder;
  private final boolean idempotent;
  private final long sentMs;
  private final long untilMs;
  private final Function<AppendOutcome.Failed, O> failure;
  private final CompletableFuture<O> outcome = new CompletableFuture<>();

  /** The request that an attempt sends to the leader. */
  public interface Call<O> {
    CompletableFuture<O> send(PartitionService leader, long timeoutMs);
  }

  /**
   * @param idempotent whether the batch is idempotent, so that any leader can detect a retry as a duplicate
   * @param failure converts a failure that this broker detects to an outcome
   */
  AppendAttempt(LeaderRouter router, TopicIdPartition partition, boolean idempotent, long deadlineMs,
      Function<AppendOutcome.Failed, O> failure) {
    this.failure = failure;
    this.router = router;
    this.partition = partition;
    this.sentUnder = router.image();
    this.idempotent = idempotent;
    this.sentMs = router.nowMs();
    this.untilMs = Math.max(sentMs, idempotent ? Math.min(deadlineMs, sentMs + RETRY_AFTER_MS) : deadlineMs);
  }

  void send(Call<O> call) {
    switch (router.target(sentUnder, partition)) {
      case LeaderRouter.Target.None none -> fail(none.code(), none.message());
      case LeaderRouter.Target.At at ->
          call.send(at.access(), Math.max(0, untilMs - router.nowMs())).thenAccept(outcome::complete);
    }
  }

  MetadataImage sentUnder() {
    return sentUnder;
  }

  /** Returns the future outcome. One of the broker's internal threads completes it, never exceptionally. */
  CompletableFuture<O> outcome() {
    return outcome;
  }

  /**
   * Fails the attempt if it has timed out, or if the batch is idempotent and the leader epoch has changed. The old
   * leader may be stalled and not respond for a long time. Other batches wait for it, unless it is degraded.
   */
  void check(long nowMs) {
    if (nowMs - sentMs >= OLD_LEADER_GRACE_MS && leaderEpoch(router.image()) != leaderEpoch(sentUnder)
        && (idempotent || wasSentToDegradedBroker())) {
      fail(ErrorCode.INDETERMINATE, "The leader changed before it responded; the records may have been written.");
    } else if (nowMs >= untilMs + LeaderRouter.RESPONSE_GRACE_MS) {
      fail(ErrorCode.REQUEST_TIMED_OUT, "The leader did not respond in time; the records may have been written.");
    }
  }

  /**
   * Queries the controller, and returns whether it confirms the leader epoch in which this attempt was sent. Blocks.
   */
  boolean confirmLeader() {
    return router.catchUp() && leaderEpoch(router.image()) == leaderEpoch(sentUnder);
  }

  private boolean wasSentToDegradedBroker() {
    return sentUnder.partition(partition.topicId(), partition.partition())
        .filter(state -> router.image().isAvoided(state.leader())).isPresent();
  }

  private int leaderEpoch(MetadataImage image) {
    return image.partition(partition.topicId(), partition.partition()).map(PartitionState::leaderEpoch).orElse(-1);
  }

  private void fail(ErrorCode code, String message) {
    outcome.complete(failure.apply(new AppendOutcome.Failed(code, message)));
  }
}
