package io.ottla.broker.mirror.core;

import static io.ottla.broker.mirror.core.CopyProgress.UNKNOWN;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.CopyBatches;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.TimestampRules;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that copies one partition in one local leader epoch. The local log has no epochs of the source, so
 * the copy compares the last local records with the source before it appends or deletes anything, and again after
 * every interruption. The caller fetches at {@link #nextOffset}, and passes on the result.
 *
 * <p>One thread at a time may use an instance. Any thread may call {@link #progress} and {@link #acceptEmptyEnd}.
 */
public class PartitionMirror {
  /** The result of {@link #nextOffset} while the copy waits for its followers or has diverged. */
  public static final long WAIT = -1;
  /** How long the source must return nothing before an end without records is reported. */
  public static final long EMPTY_MS = 5_000;
  /** Each placeholder of 2^31 offsets takes a segment, so a long range is skipped in steps. */
  private static final long MAX_SKIP = 8L << 31;
  private static final long MAX_LOG_START = 1L << 50;

  private enum Phase {
    UNCHECKED,
    COMPARING,
    /** The source seems shorter than the local log, but only a fetch at the local end can confirm that. */
    PROBING_END,
    COPYING,
    DIVERGED
  }

  private record Reading(long highWatermark, long atMs) {}

  /** Consecutive empty responses for an offset below the last stable offset. */
  private record EmptyEnd(long from, long to, long sinceMs, boolean isConfirmed) {}

  private final LocalLog log;
  private final CopiedTopic topic;
  private Phase phase = Phase.UNCHECKED;
  private long compareAt;
  private long committedEnd = UNKNOWN;
  private boolean hasRecords;
  private long sourceStart;
  private long sourceStableEnd = UNKNOWN;
  private long sourceEnd = UNKNOWN;
  /** The oldest and the newest reading that the local log has not reached. */
  private @Nullable Reading oldest;
  private @Nullable Reading newest;
  private long checkedAtMs = UNKNOWN;
  private long caughtUpAtMs = UNKNOWN;
  private @Nullable EmptyEnd emptyEnd;
  private volatile long acceptedEnd = UNKNOWN;
  private volatile CopyProgress progress = CopyProgress.NONE;

  public PartitionMirror(LocalLog log, CopiedTopic topic) {
    this.log = log;
    this.topic = topic;
  }

  public final CopyProgress progress() {
    return progress;
  }

  /** Requires a new overlap check, because the source's leader or the connection may have changed. */
  public void interrupt() {
    if (phase != Phase.DIVERGED) {
      phase = Phase.UNCHECKED;
      checkedAtMs = UNKNOWN;
      sourceStableEnd = UNKNOWN;
      emptyEnd = null;
      publish();
    }
  }

  /** Returns whether a fetch is likely to return immediately with work for this partition. */
  public final boolean isBehind() {
    return !hasEmptyEnd() && (phase == Phase.COPYING ? log.end() < sourceStableEnd : phase != Phase.DIVERGED);
  }

  private boolean hasEmptyEnd() {
    return emptyEnd != null && emptyEnd.isConfirmed();
  }

  public final boolean isCopying() {
    return phase == Phase.COPYING;
  }

  /** Follows the source's log start, and returns the offset to fetch from or {@link #WAIT}. */
  public final long nextOffset() {
    long end = log.end();
    if (phase == Phase.DIVERGED || (committedEnd < end && !log.isCommitted())) {
      return WAIT;
    }
    if (committedEnd < end) {
      committedEnd = end;
      publish();
    }
    if (phase == Phase.UNCHECKED) {
      compareAt = startOfCheck();
      hasRecords |= compareAt < end;
      phase = Phase.COMPARING;
    }
    if (phase == Phase.COPYING) {
      return followStart(end);
    }
    return phase == Phase.COMPARING ? Math.max(compareAt, log.localStart()) : end;
  }

  /** Tests override this method to inject a bug. */
  long startOfCheck() {
    return Overlap.startOfLastRecords(log, log.localStart(), log.end());
  }

  private long followStart(long end) {
    long start = Math.min(sourceStart, end);
    if (log.start() < start) {
      log.deleteBelow(start);
    }
    if (sourceStart <= end) {
      return end;
    }
    // The old records go first. Otherwise a failover could leave a hole behind them, which no consumer would notice.
    if (log.start() == end) {
      CopyBatches gap = new CopyBatches(end, 0);
      gap.skipTo(Math.min(sourceStart, end + MAX_SKIP), 0);
      log.append(gap.finish());
      hasRecords = false;
    }
    return WAIT;
  }

  /**
   * Applies the response to a fetch at the last result of {@link #nextOffset}.
   *
   * @throws io.ottla.common.error.OttlaException if the first batch is invalid, or the log rejects it
   */
  public final void onFetched(long offset, Fetched fetched, long nowMs, Expansion expansion) {
    sourceEnd = fetched.highWatermark();
    sourceStableEnd = fetched.stableEnd();
    if (emptyEnd != null
        && (fetched.batches().hasRemaining() || emptyEnd.from() != offset || emptyEnd.to() != sourceStableEnd)) {
      emptyEnd = null;
    }
    try {
      if (phase == Phase.PROBING_END) {
        phase = Phase.COMPARING;
      } else if (phase == Phase.COPYING || compare(offset, fetched, expansion)) {
        copy(fetched, nowMs, expansion);
      }
    } finally {
      publish();
    }
  }

  /**
   * Follows {@link #onFetched} if the response was empty although it had space for a batch. Some brokers compact the
   * last batches of a log away. A tiered source that cannot read its objects responds in the same way, so the copy
   * skips such offsets only after {@link #acceptEmptyEnd}.
   */
  public final void onEmptyResponse(long offset, long nowMs) {
    if (offset >= sourceStableEnd || (phase != Phase.COMPARING && phase != Phase.COPYING)) {
      return;
    }
    long sinceMs = emptyEnd == null ? nowMs : emptyEnd.sinceMs();
    boolean wasConfirmed = hasEmptyEnd();
    emptyEnd = new EmptyEnd(offset, sourceStableEnd, sinceMs, wasConfirmed || nowMs - sinceMs >= EMPTY_MS);
    if (emptyEnd.isConfirmed()) {
      long end = log.end();
      if (!wasConfirmed && hasRecords && end < sourceStableEnd) {
        checkTombstones(nowMs);
      }
      if (end == sourceStableEnd) { // nothing is comparable, and nothing is skipped
        phase = Phase.COPYING;
        emptyEnd = null;
      } else if (end < sourceStableEnd && isAccepted(sourceStableEnd)) {
        CopyBatches gap = new CopyBatches(end, 0);
        gap.hideTo(Math.min(sourceStableEnd, end + MAX_SKIP), 0); // some clients need a control record at the end
        log.append(gap.finish());
        phase = Phase.COPYING;
        emptyEnd = null;
      }
    }
    publish();
  }

  /** Lets the copy skip to an offset, if the source keeps returning nothing below it and has no later records. */
  public final void acceptEmptyEnd(long stableEnd) {
    acceptedEnd = stableEnd;
  }

  /** Tests override this method to inject a bug. */
  boolean isAccepted(long stableEnd) {
    return acceptedEnd == stableEnd;
  }

  /** Returns whether the overlap check has passed. */
  private boolean compare(long offset, Fetched fetched, Expansion expansion) {
    long end = log.end();
    StoredBatches source = StoredBatches.of(fetched, offset, end, TimestampRules.NONE, expansion);
    source.requireValidStart();
    compareAt = Math.min(source.end(), end);
    if (Overlap.compare(log, source, offset, compareAt, Overlap.Gaps.PROVE_NOTHING, expansion)
        .firstDifference() != null) {
      diverge();
    } else if (compareAt == end) {
      phase = Phase.COPYING;
    } else if (compareAt == offset && fetched.highWatermark() < end) {
      onShorterSource();
    }
    return phase == Phase.COPYING;
  }

  /** A restarted source can report a low high watermark for a while. Tests override this method to inject a bug. */
  void onShorterSource() {
    phase = Phase.PROBING_END;
  }

  final void diverge() {
    phase = Phase.DIVERGED;
    checkedAtMs = UNKNOWN;
  }

  private void copy(Fetched fetched, long nowMs, Expansion expansion) {
    sourceStart = Math.max(sourceStart, Math.min(fetched.logStart(), log.end()));
    if (fetched.batches().hasRemaining()) {
      StoredBatches stored = convert(fetched, log.end(), nowMs, expansion);
      stored.requireValidStart();
      if (stored.hasGap() && hasRecords) {
        checkTombstones(nowMs);
      }
      int bytes = stored.batches().remaining();
      if (bytes > 0) {
        log.append(stored.batches());
        hasRecords |= stored.hasRecords();
        topic.copied(bytes);
      }
    }
    checkedAtMs = nowMs;
    newest = new Reading(fetched.highWatermark(), nowMs);
    oldest = oldest == null ? newest : oldest;
  }

  /** Tests override this method to inject a bug. */
  StoredBatches convert(Fetched fetched, long from, long nowMs, Expansion expansion) {
    return StoredBatches.of(fetched, from, Long.MAX_VALUE, nowMs, expansion);
  }

  /** A gap may have held the tombstone of a key that an earlier fetch has copied. */
  private void checkTombstones(long nowMs) {
    CopiedTopic.Tombstones tombstones = topic.tombstones();
    if (tombstones != null && nowMs - Math.max(caughtUpAtMs, tombstones.caughtUpAtMs()) > tombstones.retentionMs()) {
      topic.flagMissingTombstones();
    }
  }

  /**
   * Applies the source's response that an offset is out of range.
   *
   * @param start the log start that the same leader has reported afterwards
   * @param highWatermark the high watermark that it has reported afterwards
   */
  public final void onOutOfRange(long offset, long start, long highWatermark) {
    if (start < 0 || start > MAX_LOG_START) {
      throw ErrorCode.INVALID_MIRROR_SOURCE.exception("The source reports the impossible log start " + start + ".");
    }
    long end = log.end();
    sourceEnd = highWatermark;
    sourceStableEnd = UNKNOWN;
    emptyEnd = null;
    if (offset < start && start <= end) {
      compareAt = Math.max(compareAt, start);
      phase = Phase.COMPARING;
    } else if (offset < start) { // nothing is comparable
      long known = Math.max(end, sourceStart);
      if (end > 0 && start > known) {
        topic.skipped(start - known);
      }
      sourceStart = Math.max(sourceStart, start);
      phase = Phase.COPYING;
    } else if (highWatermark < end) {
      diverge();
    } else {
      interrupt(); // the source has grown past the offset since it responded
    }
    publish();
  }

  private void publish() {
    if (newest != null && newest.highWatermark() <= committedEnd) {
      caughtUpAtMs = newest.atMs();
      oldest = null;
      newest = null;
    } else if (oldest != null && oldest.highWatermark() <= committedEnd) {
      caughtUpAtMs = oldest.atMs();
      oldest = newest;
    }
    progress = new CopyProgress(sourceEnd, sourceStableEnd,
        emptyEnd != null && emptyEnd.isConfirmed() ? emptyEnd.from() : UNKNOWN, checkedAtMs, caughtUpAtMs,
        phase == Phase.DIVERGED);
  }
}
