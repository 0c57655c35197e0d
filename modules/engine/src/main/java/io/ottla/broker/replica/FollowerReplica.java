package io.ottla.broker.replica;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.replica.ReplicaContext.HighWatermark;
import io.ottla.broker.replica.port.ReplicaAlarms;
import io.ottla.broker.replica.port.ReplicaAlarms.Kind;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The follower role, which replicates the leader's log in one leader epoch. As in KIP-101, the follower truncates by
 * leader epoch and never to its high watermark. If a response reports a divergence, the follower truncates and ignores
 * the response's high watermark.
 *
 * <p>Only an unclean election or a quorum recovery makes the follower discard records below its high watermark. If the
 * leader lacks such records for another reason, the follower keeps its log unchanged until the leader epoch ends.
 *
 * <p>Before the follower resets its log to an offset above 0, it copies the leader's producer state for the earlier
 * offsets. Its log is unchanged until then, so it can be elected at any time if it is in the ISR.
 *
 * <p>The follower of a tiered partition resets its log to the remote end, as in KIP-1023, so that it copies only the
 * records that are not in the bucket.
 */
public non-sealed class FollowerReplica implements ReplicaRole {
  /** After this many passes, a transfer starts again, which limits its staged files. */
  private static final int MAX_PASSES = 16;
  private static final long NO_FETCH = -1;

  private final ReplicaLog log;
  private final HighWatermark highWatermark;
  private final ReplicationSettings settings;
  private final ReplicaAlarms alarms;
  private final ReplicaCopy copy;
  private PartitionView view;
  /** The removal horizon in the leader's last response. */
  private long leaderHorizon;
  private @Nullable Transfer transfer;
  private boolean matchesLeader;
  /** Whether this role has reset the log to an offset above 0. */
  private boolean hasSkipped;
  private @Nullable Long matchingEnd;
  /** The request whose pushes this follower accepts. The log only grows while this stays the same. */
  private long pushedFetch = NO_FETCH;

  /**
   * A reset that waits for the leader's producer state.
   *
   * @param horizon the leader's removal horizon at the start of this pass
   * @param step the result of the reset
   */
  private record Transfer(ProducerCursor cursor, int pass, long horizon, FollowerStep step) {}

  FollowerReplica(ReplicaContext context, PartitionView view) {
    this.log = context.log();
    this.highWatermark = context.highWatermark();
    this.settings = context.settings();
    this.alarms = context.alarms();
    this.copy = context.copy();
    this.view = view;
    // Only a replica that has reported no progress to this leader can be sure that it is not about to join the ISR.
    if (log.producers().hasLostKeys() && view.uploadedEnd() > 0 && !view.isr().contains(context.brokerId())
        && !view.state().elr().contains(context.brokerId())) {
      transfer = new Transfer(ProducerCursor.first(view.uploadedEnd()), 1, 0, FollowerStep.TRUNCATED);
    }
  }

  /**
   * The follower's position, which it sends in its next fetch request.
   *
   * @param lastFetchedEpoch the epoch of the follower's last record
   * @param highWatermark the leader responds if its own high watermark is higher
   * @param leaderHorizon the leader's removal horizon, as far as the follower knows it
   * @param producers the page of producer state that the follower needs instead of records, or null
   */
  public record Position(UUID incarnation, int leaderEpoch, long fetchOffset, int lastFetchedEpoch, long durableOffset,
      long highWatermark, long logStartOffset, long leaderHorizon, @Nullable ProducerCursor producers) {}

  @Override
  public int leaderEpoch() {
    return view.leaderEpoch();
  }

  @Override
  public PartitionView view() {
    return view;
  }

  /** Returns the id of the broker to fetch from. */
  public int leader() {
    return view.leader();
  }

  void update(PartitionView newer) {
    view = newer;
  }

  /** Returns whether this leader has confirmed that the log is a prefix of its own. */
  boolean matchesLeader() {
    return matchesLeader;
  }

  /**
   * Returns null unless this follower has committed records that the leader lacks. Otherwise, returns the offset below
   * which the leader's records are known to be in this log, or to have been deleted.
   */
  public @Nullable Long matchingEnd() {
    return matchingEnd;
  }

  public Position position() {
    long end = log.logEndOffset();
    return new Position(log.incarnation(), leaderEpoch(), end, log.lastEpoch(),
        settings.flushBeforeAck() ? log.durableOffset() : end, reportedHighWatermark(), log.logStartOffset(),
        leaderHorizon, cursor());
  }

  /**
   * A leader omits an idle partition from its responses unless the follower's high watermark is behind. A tiered
   * follower needs one response before it may delete local records, so it reports 0 until then.
   */
  private long reportedHighWatermark() {
    return matchesLeader || view.remote() == null ? highWatermark.value() : 0;
  }

  private @Nullable ProducerCursor cursor() {
    return transfer == null ? null : transfer.cursor();
  }

  /**
   * Applies a fetch response: appends the records or truncates the log, and follows the leader's high watermark and log
   * start offset.
   *
   * @throws OttlaException with CORRUPT_BATCH if the records are invalid, or with STORAGE_FULL if the disk is full, in
   *     which case the caller fetches again later
   */
  public FollowerStep onFetchResponse(LeaderResponse response) {
    pushedFetch = NO_FETCH;
    if (!isForThisState(response) || !Objects.equals(response.producers(), cursor())) {
      return FollowerStep.STALE;
    }
    if (matchingEnd != null) {
      return FollowerStep.BACK_OFF;
    }
    if (transfer != null) {
      return continueTransfer(transfer, response);
    }
    if (response.trimmed()) {
      return restartAt(response);
    }
    EpochEnd diverged = response.diverged();
    if (diverged != null && endsBefore(response.logStartOffset(), diverged)) {
      return resetToLogStart(response);
    }
    if (diverged != null) {
      return truncate(diverged, response);
    }
    if (missedRemovals(response.removalHorizon())) {
      return reset(Math.max(response.logStartOffset(), log.logStartOffset()), response, FollowerStep.RESET);
    }
    matchesLeader = true;
    if (skipsUploadedRecords()) {
      return reset(response.logStartOffset(), response, FollowerStep.TRUNCATED);
    }
    return extend(response, response.removalHorizon());
  }

  private FollowerStep extend(LeaderResponse response, long horizon) {
    followHorizon(horizon);
    boolean records = response.batches().hasRemaining();
    if (records) {
      append(response);
    }
    followOffsets(response);
    return records ? FollowerStep.APPENDED : FollowerStep.UNCHANGED;
  }

  /** Records that the request with this sequence number has the current {@link #position}. */
  public void onFetchSent(long requestSeq) {
    pushedFetch = requestSeq;
  }

  /** Returns the sequence number of the request whose pushes this follower accepts and confirms, if there is one. */
  public OptionalLong pushedFetch() {
    return pushedFetch == NO_FETCH ? OptionalLong.empty() : OptionalLong.of(pushedFetch);
  }

  /**
   * Applies a push, which can only append records and advance the high watermark.
   *
   * @return {@link FollowerStep#BACK_OFF} if the follower must fetch again, and accepts no push until then
   * @throws OttlaException like {@link #onFetchResponse}, in which case the follower must also fetch again
   */
  public FollowerStep onPush(long fetchSeq, LeaderResponse push) {
    if (!isAwaited(fetchSeq, push)) {
      return FollowerStep.STALE;
    }
    long awaited = pushedFetch;
    pushedFetch = NO_FETCH;
    if (!continuesLog(push) || matchingEnd != null || transfer != null || missedRemovals(leaderHorizon)
        || skipsUploadedRecords()) {
      return FollowerStep.BACK_OFF;
    }
    matchesLeader = true;
    FollowerStep step = extend(push, leaderHorizon);
    pushedFetch = awaited;
    return step;
  }

  /** Returns whether a push belongs to the last request. Tests override this method to inject a bug. */
  boolean isAwaited(long fetchSeq, LeaderResponse push) {
    return fetchSeq == pushedFetch && push.leaderEpoch() == leaderEpoch();
  }

  /** After a failover, a log can have other records up to the same offset, so the last epoch must match too. */
  private boolean continuesLog(LeaderResponse response) {
    return response.fetchOffset() == log.logEndOffset() && response.lastFetchedEpoch() == log.lastEpoch();
  }

  /** Returns whether a response may truncate or reset the log, or move its start offset or removal horizon. */
  public boolean changesMoreThanTail(LeaderResponse response) {
    return transfer != null || response.trimmed() || response.diverged() != null
        || response.removalHorizon() != leaderHorizon || missedRemovals(leaderHorizon) || skipsUploadedRecords()
        || view.sharedStart(response.logStartOffset()) > log.logStartOffset();
  }

  /**
   * Returns whether this log may have records whose tombstones or markers the leader has removed. The leader waits for
   * its followers, so this replica was not assigned at the time, was absent for too long, or has lost records. It lacks
   * committed records, so it is not in the ISR.
   */
  boolean missedRemovals(long horizon) {
    return log.logEndOffset() > 0 && Math.max(log.logEndOffset(), log.deletion().removalHorizon()) < horizon;
  }

  /**
   * Returns whether this log lacks more uploaded records than it has, in which case it is not worth keeping. A follower
   * skips only once, because each upload during a reset would otherwise cause the next reset.
   */
  boolean skipsUploadedRecords() {
    return !hasSkipped && view.uploadedEnd() - log.logEndOffset() > log.logEndOffset() - log.logStartOffset();
  }

  /** Empties the log and returns {@code step}, or starts the transfer that must precede the reset. */
  private FollowerStep reset(long lowestStart, LeaderResponse response, FollowerStep step) {
    long start = Math.max(lowestStart, view.uploadedEnd());
    if (start > 0) {
      transfer = new Transfer(ProducerCursor.first(start), 1, response.removalHorizon(), step);
      return FollowerStep.COPYING_PRODUCERS;
    }
    log.truncation().resetTo(0);
    afterReset(0, response.removalHorizon());
    return step;
  }

  private FollowerStep continueTransfer(Transfer current, LeaderResponse response) {
    if (!response.batches().hasRemaining()) {
      return FollowerStep.COPYING_PRODUCERS;
    }
    transfer = null; // after a failure, the next response starts a new transfer
    try {
      return applyPage(current, response);
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.STORAGE_FULL) {
        freeDiskSpace(current, response);
      }
      throw e;
    }
  }

  private FollowerStep applyPage(Transfer current, LeaderResponse response) {
    ProducerCursor next = log.producers().stageProducers(current.cursor(), response.batches());
    long start = next.startOffset();
    long horizon = response.removalHorizon();
    if (!next.endsPass()) {
      transfer = new Transfer(next, current.pass(), current.horizon(), current.step());
    } else if (response.logStartOffset() <= start && horizon <= Math.max(start, current.horizon())) {
      log.producers().resetWithStagedProducers(start);
      afterReset(start, horizon);
      return current.step();
    } else if (current.pass() < MAX_PASSES) {
      // Meanwhile, the leader has removed batches or markers that the staged pages do not reflect.
      transfer = new Transfer(next.nextPass(Math.max(start, response.logStartOffset())), current.pass() + 1, horizon,
          current.step());
    }
    return FollowerStep.COPYING_PRODUCERS;
  }

  /** Deletes records that the reset would delete, because they may fill the disk that the transfer needs. */
  private void freeDiskSpace(Transfer current, LeaderResponse response) {
    boolean lacksCommitted = current.step() == FollowerStep.RESET
        || log.logEndOffset() < Math.max(response.logStartOffset(), view.uploadedEnd());
    if (lacksCommitted) { // not in the ISR; the log becomes that of a new replica
      log.truncation().resetTo(0);
      afterReset(0, response.removalHorizon());
    } else {
      log.deletion().raiseLogStart(Math.min(response.logStartOffset(), highWatermark.value()), highWatermark.value());
    }
  }

  /** No record of an empty log depends on a tombstone or marker, so the log adopts the leader's horizon. */
  private void afterReset(long start, long horizon) {
    hasSkipped = start > 0;
    highWatermark.limitTo(start);
    highWatermark.advanceTo(start);
    copy.start();
    followHorizon(horizon);
  }

  /** The records that a follower is about to copy are only as complete, and as compacted, as the leader's. */
  private void followHorizon(long horizon) {
    long end = log.logEndOffset();
    if (end < Math.max(horizon, log.deletion().removalHorizon())) {
      log.deletion().setRemovalHorizon(Math.max(horizon, end));
    }
    leaderHorizon = horizon;
  }

  /** Advances the log's removal horizon towards the leader's, and returns whether it has advanced. */
  public boolean advanceRemovalHorizon() {
    return log.deletion().advanceRemovalHorizon(leaderHorizon);
  }

  private void append(LeaderResponse response) {
    try {
      log.onLeaderHighWatermark(response.highWatermark());
      log.appender().appendAsFollower(response.batches(), leaderEpoch());
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.STORAGE_FULL) {
        followOffsets(response); // unless it is tiered, a follower frees disk space only by following its leader
      }
      throw e;
    }
  }

  private void followOffsets(LeaderResponse response) {
    highWatermark.advanceTo(Math.min(response.highWatermark(), log.logEndOffset()));
    log.onCommitted(highWatermark.value());
    // The leader's log start offset may exceed this replica's high watermark. Later responses then raise the log start
    // further.
    log.deletion().raiseLogStart(Math.min(view.sharedStart(response.logStartOffset()), highWatermark.value()),
        highWatermark.value());
  }

  /**
   * Returns whether the response matches the current leader epoch and log end. A late or duplicate response refers to
   * an earlier state of the log, and truncating by it could remove records that the leader already counts as
   * replicated.
   */
  boolean isForThisState(LeaderResponse response) {
    return response.leaderEpoch() == leaderEpoch() && continuesLog(response);
  }

  /**
   * Returns whether the logs may diverge before the leader's log start offset. The leader no longer has epoch
   * information for that range and reports its log start offset instead, so this follower's earlier records cannot be
   * verified. Consumers never read those records, but duplicate detection for producers would use them.
   */
  private boolean endsBefore(long leaderLogStart, EpochEnd leaderEnd) {
    return leaderLogStart > 0 && leaderEnd.endOffset() <= leaderLogStart && log.logStartOffset() <= leaderLogStart;
  }

  private FollowerStep resetToLogStart(LeaderResponse response) {
    long leaderLogStart = response.logStartOffset();
    if (mustKeepRecords(leaderLogStart)) {
      return keepLog(leaderLogStart);
    }
    if (leaderLogStart < highWatermark.value()) {
      alarms.raise(Kind.TRUNCATED_BELOW_HIGH_WATERMARK, "resetting the log to " + leaderLogStart
          + " below high watermark " + highWatermark.value() + " in epoch " + leaderEpoch());
    }
    // The leader no longer knows where the logs diverge, so after an unclean election, it may have lacked any record.
    salvageIfCommitted(!matchesLeader && view.mayHaveLost(log.lastEpoch()) ? log.logStartOffset() : leaderLogStart);
    return reset(leaderLogStart, response, FollowerStep.TRUNCATED);
  }

  private FollowerStep truncate(EpochEnd leaderEnd, LeaderResponse response) {
    long before = log.logEndOffset();
    int epochBefore = log.lastEpoch();
    long target = Math.min(truncationPoint(leaderEnd), before);
    if (mustKeepRecords(target)) {
      // If this log lacks the leader's epoch, the logs may already differ at any earlier offset.
      return keepLog(log.endOffsetForEpoch(leaderEnd.epoch()).epoch() == leaderEnd.epoch() ? target : 0);
    }
    if (target < highWatermark.value()) {
      alarms.raise(Kind.TRUNCATED_BELOW_HIGH_WATERMARK,
          "truncating to " + target + " below high watermark " + highWatermark.value() + " in epoch " + leaderEpoch());
    }
    salvageIfCommitted(target);
    if (target < log.logStartOffset()) {
      return reset(target, response, FollowerStep.TRUNCATED); // after an unclean election
    }
    log.truncation().truncateTo(target);
    highWatermark.limitTo(log.logEndOffset());
    if (log.logEndOffset() == before && log.lastEpoch() == epochBefore) {
      alarms.raise(Kind.DIVERGENCE_WITHOUT_PROGRESS,
          "truncating to the leader's " + leaderEnd + " left log end " + before + " and epoch " + epochBefore
              + " unchanged");
      return FollowerStep.BACK_OFF;
    }
    return FollowerStep.TRUNCATED;
  }

  /** Returns whether removing the records from this offset on would discard committed ones without permission. */
  boolean mustKeepRecords(long fromOffset) {
    int epoch = log.lastEpoch();
    return fromOffset < highWatermark.value() && epoch >= 0 && !view.overrules(epoch);
  }

  private FollowerStep keepLog(long end) {
    matchingEnd = end;
    alarms.raise(Kind.REPLICA_DIVERGED, "leader " + leader() + " lacks committed records in epoch " + leaderEpoch()
        + ": the logs match up to offset " + end + ", and this replica keeps its log with high watermark "
        + highWatermark.value());
    return FollowerStep.BACK_OFF;
  }

  /** A follower's high watermark lags, so records above it can also be committed. */
  private void salvageIfCommitted(long fromOffset) {
    if (fromOffset < highWatermark.value() || view.mayHaveLost(log.lastEpoch())) {
      log.truncation().salvage(fromOffset);
    }
  }

  /** Returns the offset up to which both logs can match, according to the leader's diverging epoch. */
  long truncationPoint(EpochEnd leaderEnd) {
    return Math.min(leaderEnd.endOffset(), log.endOffsetForEpoch(leaderEnd.epoch()).endOffset());
  }

  /** Exposes the high watermark to mutation tests, which inject the bug of truncating to it. */
  final long highWatermarkValue() {
    return highWatermark.value();
  }

  /** Lets mutation tests inject the bug of adopting the leader's high watermark without validation. */
  final void adoptHighWatermark(long leaderHighWatermark) {
    highWatermark.advanceTo(Math.min(leaderHighWatermark, log.logEndOffset()));
  }

  private FollowerStep restartAt(LeaderResponse response) {
    if (response.logStartOffset() <= log.logEndOffset()) {
      return FollowerStep.BACK_OFF;
    }
    return resetToLogStart(response);
  }
}
