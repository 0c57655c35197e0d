package io.ottla.broker.partition;

import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.FollowerStep;
import io.ottla.broker.replica.LeaderResponse;
import io.ottla.broker.replica.ReplicaCopy;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower side of a {@link LocalReplica}: it applies the leader's fetch responses and pushes, and decides whether
 * consumers may read from this replica. While the replica does not follow a leader, it ignores both.
 */
public final class LocalFollower {
  /** The logger of the replica's other events. */
  private static final Logger LOG = LoggerFactory.getLogger(LocalReplica.class);
  /** How long a follower counts as having consumers after a read. A waiting consumer reads again within this time. */
  private static final long READERS_MS = 10_000;
  private static final long NO_READERS = Long.MIN_VALUE;

  private final LocalReplica replica;
  private final PartitionContext context;
  /** Whether the last fetch response was rejected because the disk is full. Guarded by the lock. */
  private boolean diskFull;
  /** Until when this follower counts as having consumers. Guarded by the lock. */
  private long readersUntilMs = NO_READERS;
  /** Written under the lock. Unlike the role's state, it survives a leader change. */
  private volatile boolean diverged;
  /** Sends the reports to the source of the pushes, or is null before a fetch's first push. Guarded by the lock. */
  private @Nullable Reporter reporter;

  LocalFollower(LocalReplica replica, PartitionContext context) {
    this.replica = replica;
    this.context = context;
  }

  /** Returns the position for the next fetch from the given leader, or null if this replica does not follow it. */
  public FollowerReplica.@Nullable Position positionFor(int leaderId) {
    return replica.lock().call(() -> {
      FollowerReplica follower = replica.follower();
      return follower == null || follower.leader() != leaderId ? null : follower.position();
    });
  }

  /** Records that the request with this sequence number has the current position. The caller must hold the lock. */
  public void onFetchSent(long requestSeq) {
    FollowerReplica follower = replica.follower();
    if (follower != null) {
      follower.onFetchSent(requestSeq);
    }
    reporter = null;
  }

  /** Returns whether consumers have recently read from this follower. The caller must hold the lock. */
  public boolean hasReaders() {
    return readersUntilMs != NO_READERS && context.clock().millis() < readersUntilMs;
  }

  /** Predicts whether {@link #onFetchResponse} will flush files of this log. A wrong result only costs time. */
  public boolean needsOwnFlush(LeaderResponse response) {
    return replica.guarded(false, () -> {
      FollowerReplica follower = replica.follower();
      return follower != null && (follower.changesMoreThanTail(response)
          || replica.log().appender().mayFlushAsFollower(response.batches()));
    });
  }

  /** Like {@link #needsOwnFlush(LeaderResponse)}, for a push. */
  public boolean needsOwnFlush(Push.Partition part) {
    return replica.guarded(false, () -> replica.log().appender().mayFlushAsFollower(part.batches()));
  }

  /** Applies a fetch response: appends to, truncates or resets the log. */
  public FollowerStep onFetchResponse(LeaderResponse response) {
    return apply(response, follower -> {
      FollowerStep step = follower.onFetchResponse(response);
      if (step != FollowerStep.STALE) {
        diverged = follower.matchingEnd() != null;
      }
      if (step == FollowerStep.RESET) {
        LOG.warn("event=replica_missed_removals partition={} topic={} leo={} removalHorizon={} "
            + "effect=\"the log is copied again\"", replica.id(), replica.topic(),
            response.fetchOffset(), response.removalHorizon());
      }
      return step;
    });
  }

  /**
   * Applies a push, and requests the flush after which it is reported. The caller must not hold the lock.
   *
   * @return false if the partition must be fetched again
   */
  public boolean onPush(Push.Partition part, Reporter source) {
    LeaderResponse push = new LeaderResponse(part.leaderEpoch(), part.offset(), part.lastEpoch(), part.highWatermark(),
        0, null, false, part.batches());
    FollowerStep step = apply(push, follower -> {
      FollowerStep applied = follower.onPush(part.fetchSeq(), push);
      if (applied != FollowerStep.STALE) {
        reporter = source;
        diverged = follower.matchingEnd() != null;
      }
      return applied;
    });
    if (step == FollowerStep.APPENDED) {
      replica.flusher().flushIfDue();
    }
    if (step == FollowerStep.UNCHANGED || (step == FollowerStep.APPENDED && !context.flushBeforeAck())) {
      report();
    }
    return step != FollowerStep.BACK_OFF;
  }

  /** Reports the durable offset if this follower receives pushes. The caller must not hold the lock. */
  void report() {
    Reporter queued = replica.lock().<@Nullable Reporter>call(() -> {
      FollowerReplica follower = replica.follower();
      if (reporter == null || follower == null || follower.pushedFetch().isEmpty()) {
        return null;
      }
      FollowerReplica.Position at = follower.position();
      reporter.add(new Report.Partition(replica.id().topicId(), replica.id().partition(),
          follower.pushedFetch().getAsLong(), at.durableOffset(), at.highWatermark(), at.logStartOffset(),
          hasReaders()));
      return reporter;
    });
    if (queued != null) {
      queued.send();
    }
  }

  private FollowerStep apply(LeaderResponse response, Function<FollowerReplica, FollowerStep> change) {
    return replica.guarded(FollowerStep.BACK_OFF, () -> {
      FollowerReplica follower = replica.follower();
      try {
        FollowerStep step = follower == null ? FollowerStep.STALE : change.apply(follower);
        diskFull = false;
        return step;
      } catch (OttlaException e) {
        boolean full = e.code() == ErrorCode.STORAGE_FULL;
        if (!full || !diskFull) { // log only the first of the retries: the broker's own log may be on the same disk
          LOG.error("event=fetched_records_refused partition={} epoch={} offset={} code={} reason=\"{}\"",
              replica.id(), response.leaderEpoch(), response.fetchOffset(), e.code(), e.getMessage());
        }
        diskFull = full;
        return FollowerStep.BACK_OFF;
      } finally {
        replica.settle();
      }
    });
  }

  /** See {@link FollowerReplica#matchingEnd}. The caller must hold the lock. */
  public @Nullable Long matchingEnd() {
    FollowerReplica follower = replica.follower();
    return follower == null ? null : follower.matchingEnd();
  }

  /** Returns whether this replica does not replicate, because the leader lacks its committed records. Takes no lock. */
  public boolean isDiverged() {
    return diverged;
  }

  /** The caller must hold the lock. */
  void onInSync() {
    diverged = false;
  }

  /** See {@link ReplicaCopy#end}. */
  public @Nullable Long copyEnd() {
    return replica.lock().<@Nullable Long>call(() -> replica.core().copy().end());
  }

  public void onCopyEndAssigned(long offset) {
    replica.lock().run(() -> replica.core().copy().onAssigned(offset, replica.log().logEndOffset()));
  }

  /**
   * Returns the follower role if it may serve consumers, or else null. The lease shows that the ISR in the metadata is
   * current. A follower that is cut off from an idle leader stays in the ISR, but may miss the last high watermark.
   * A follower with a hung disk also stays in the ISR of an idle partition. The caller must hold the lock.
   */
  @Nullable
  FollowerReplica readableRole() {
    FollowerReplica follower = replica.follower();
    return follower != null && replica.isCurrent(follower) && replica.isInSync(follower.view())
        && context.session().leaseValid() && context.brokers().isResponding(follower.leader())
        && !replica.dir().isHung() && !replica.isDownloading()
        && !context.brokers().isAvoided(context.session().brokerId())
            ? follower
            : null;
  }

  /** The caller must hold the lock. */
  void onRead() {
    readersUntilMs = context.clock().millis() + READERS_MS;
  }

  /** Ends the waits of the consumers, which must find another replica. The caller must hold the lock. */
  void releaseReaders() {
    readersUntilMs = NO_READERS;
    replica.waiters().releaseConsumers("the follower has a new leader or is no longer in sync");
  }
}
