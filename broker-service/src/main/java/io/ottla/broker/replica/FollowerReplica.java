package io.ottla.broker.replica;

import io.ottla.broker.log.EpochEnd;
import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.replica.ReplicaContext.HighWatermark;
import io.ottla.broker.replica.port.ReplicaAlarms;
import io.ottla.broker.replica.port.ReplicaAlarms.Kind;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.UUID;

/**
 * The follower role, which replicates the leader's log in one leader epoch. As in KIP-101, the follower truncates by
 * leader epoch and never to its high watermark. If a response reports a divergence, the follower truncates and ignores
 * the response's high watermark.
 */
public non-sealed class FollowerReplica implements ReplicaRole {
  private final ReplicaLog log;
  private final HighWatermark highWatermark;
  private final ReplicationSettings settings;
  private final ReplicaAlarms alarms;
  private PartitionView view;
  /** The removal horizon in the leader's last response. */
  private long leaderHorizon;

  FollowerReplica(ReplicaContext context, PartitionView view) {
    this.log = context.log();
    this.highWatermark = context.highWatermark();
    this.settings = context.settings();
    this.alarms = context.alarms();
    this.view = view;
  }

  /**
   * The follower's position, which it sends in its next fetch request.
   *
   * @param lastFetchedEpoch the epoch of the follower's last record
   * @param leaderHorizon the leader's removal horizon, as far as the follower knows it
   */
  public record Position(UUID incarnation, int leaderEpoch, long fetchOffset, int lastFetchedEpoch, long durableOffset,
      long highWatermark, long logStartOffset, long leaderHorizon) {}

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

  public Position position() {
    long end = log.logEndOffset();
    return new Position(log.incarnation(), leaderEpoch(), end, log.lastEpoch(),
        settings.flushBeforeAck() ? log.durableOffset() : end, highWatermark.value(), log.logStartOffset(),
        leaderHorizon);
  }

  /**
   * Applies a fetch response: appends the records or truncates the log, and follows the leader's high watermark and log
   * start offset.
   *
   * @throws OttlaException with CORRUPT_BATCH if the records are invalid, or with STORAGE_FULL if the disk is full, in
   *     which case the caller fetches again later
   */
  public FollowerStep onFetchResponse(LeaderResponse response) {
    if (!isForThisState(response)) {
      return FollowerStep.STALE;
    }
    if (response.trimmed()) {
      return restartAt(response);
    }
    EpochEnd diverged = response.diverged();
    if (diverged != null && endsBefore(response.logStartOffset(), diverged)) {
      return resetToLogStart(response);
    }
    if (diverged != null) {
      return truncate(diverged);
    }
    if (missedRemovals(response.removalHorizon())) {
      reset(Math.max(response.logStartOffset(), log.logStartOffset()), response.removalHorizon());
      return FollowerStep.RESET;
    }
    followHorizon(response.removalHorizon());
    boolean records = response.batches().hasRemaining();
    if (records) {
      append(response);
    }
    followOffsets(response);
    return records ? FollowerStep.APPENDED : FollowerStep.UNCHANGED;
  }

  /**
   * Returns whether this log may have records whose tombstones or markers the leader has removed. The leader waits for
   * its followers, so this replica was not assigned at the time, was absent for too long, or has lost records. It lacks
   * committed records, so it is not in the ISR.
   */
  boolean missedRemovals(long horizon) {
    return log.logEndOffset() > 0 && Math.max(log.logEndOffset(), log.removalHorizon()) < horizon;
  }

  /** Empties the log. No remaining record depends on a tombstone or marker, so the log adopts the leader's horizon. */
  private void reset(long start, long horizon) {
    log.resetTo(start);
    highWatermark.limitTo(start);
    highWatermark.advanceTo(start);
    followHorizon(horizon);
  }

  /** The records that a follower is about to copy are only as complete, and as compacted, as the leader's. */
  private void followHorizon(long horizon) {
    long end = log.logEndOffset();
    if (end < Math.max(horizon, log.removalHorizon())) {
      log.setRemovalHorizon(Math.max(horizon, end));
    }
    leaderHorizon = horizon;
  }

  /** Advances the log's removal horizon towards the leader's, and returns whether it has advanced. */
  public boolean advanceRemovalHorizon() {
    return log.advanceRemovalHorizon(leaderHorizon);
  }

  private void append(LeaderResponse response) {
    try {
      log.onLeaderHighWatermark(response.highWatermark());
      log.appendAsFollower(response.batches(), leaderEpoch());
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.STORAGE_FULL) {
        followOffsets(response); // a follower frees disk space only by following its leader's log start
      }
      throw e;
    }
  }

  private void followOffsets(LeaderResponse response) {
    highWatermark.advanceTo(Math.min(response.highWatermark(), log.logEndOffset()));
    log.onCommitted(highWatermark.value());
    // The leader's log start offset may exceed this replica's high watermark. Later responses then raise the log start
    // further.
    log.raiseLogStart(Math.min(response.logStartOffset(), highWatermark.value()), highWatermark.value());
  }

  /**
   * Returns whether the response matches the current leader epoch and log end. A late or duplicate response refers to
   * an earlier state of the log, and truncating by it could remove records that the leader already counts as
   * replicated.
   */
  boolean isForThisState(LeaderResponse response) {
    return response.leaderEpoch() == leaderEpoch() && response.fetchOffset() == log.logEndOffset()
        && response.lastFetchedEpoch() == log.lastEpoch();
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
    if (leaderLogStart < highWatermark.value()) {
      alarms.raise(Kind.TRUNCATED_BELOW_HIGH_WATERMARK, "resetting the log to " + leaderLogStart
          + " below high watermark " + highWatermark.value() + " in epoch " + leaderEpoch());
    }
    reset(leaderLogStart, response.removalHorizon());
    return FollowerStep.TRUNCATED;
  }

  private FollowerStep truncate(EpochEnd leaderEnd) {
    long before = log.logEndOffset();
    int epochBefore = log.lastEpoch();
    long target = Math.min(truncationPoint(leaderEnd), before);
    if (target < highWatermark.value()) {
      alarms.raise(Kind.TRUNCATED_BELOW_HIGH_WATERMARK,
          "truncating to " + target + " below high watermark " + highWatermark.value() + " in epoch " + leaderEpoch());
    }
    log.truncateTo(target);
    highWatermark.limitTo(log.logEndOffset());
    if (log.logEndOffset() == before && log.lastEpoch() == epochBefore) {
      alarms.raise(Kind.DIVERGENCE_WITHOUT_PROGRESS,
          "truncating to the leader's " + leaderEnd + " left log end " + before + " and epoch " + epochBefore
              + " unchanged");
      return FollowerStep.BACK_OFF;
    }
    return FollowerStep.TRUNCATED;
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
