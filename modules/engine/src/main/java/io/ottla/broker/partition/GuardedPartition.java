package io.ottla.broker.partition;

import io.ottla.broker.log.guard.GuardEntry;
import io.ottla.broker.log.guard.GuardMatch;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.GuardFormat;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the guarded appends and lookups for one partition. Under the replica's lock, the leader deduplicates a batch,
 * then checks its routing, its expected offset and the memory for its marker, and then appends it. A result that
 * depends on records in the log waits until those records are committed, like the duplicate of an idempotent producer.
 */
public final class GuardedPartition {

  /** The most batch headers that one replay reads to find the timestamps that the leader assigned. */
  private static final int MAX_TIME_READS = 4;
  private static final GuardedOutcome NOT_FOUND = new GuardedOutcome.Known(List.of());

  private final Partition partition;
  private final LocalReplica replica;
  private final PartitionContext context;
  private final Services services;

  /**
   * The broker services that guarded requests need.
   *
   * @param metadata returns the newest image, which is published before its changes are applied to the replicas
   * @param replays counts the batches and lookups for which an earlier attempt was found
   */
  public record Services(Supplier<MetadataImage> metadata, LongAdder replays) {}

  /** A result for which nothing is appended. It is final once the log is committed up to {@code endOffset}. */
  private record Verdict(GuardedOutcome outcome, long endOffset) {}

  public GuardedPartition(Partition partition, Services services) {
    this.partition = partition;
    this.replica = partition.replica();
    this.context = replica.context();
    this.services = services;
  }

  /** See {@link PartitionService#appendGuarded}. */
  public CompletableFuture<GuardedOutcome> append(ByteBuffer sent, GuardOptions options, long timeoutMs) {
    int at = sent.position();
    boolean oneBatch = BatchValidator.problem(sent, at, sent.limit()) == null
        && BatchFormat.sizeInBytes(sent, at) == sent.remaining() && BatchFormat.producerId(sent, at) < 0;
    WriteGuard guard = oneBatch ? GuardFormat.of(sent, at) : null;
    if (guard == null) {
      return CompletableFuture.completedFuture(GuardedOutcome.failed(ErrorCode.CORRUPT_BATCH,
          "a guarded append requires one intact batch with a marker and without a producer id"));
    }
    long nowMs = context.clock().forRecords();
    ByteBuffer batch = replica.log().config().inStoredForm(sent, nowMs);
    Attempt attempt = new Attempt(guard);
    CompletableFuture<GuardedOutcome> result = attempt.run(timeoutMs, () -> {
      LeaderReplica leader = replica.requireLeader();
      Verdict verdict = decide(guard, sent, options);
      if (verdict != null) {
        return attempt.await(verdict, leader);
      }
      replica.log().guards().admit(guard);
      return partition.appendLocked(sent, batch, nowMs, -1, own -> own.append(batch, -1, context.clock().forRecords()));
    });
    replica.flusher().flushIfDue();
    return result;
  }

  /** Returns the reason not to append the batch, or null if there is none. */
  private @Nullable Verdict decide(WriteGuard guard, ByteBuffer sent, GuardOptions options) {
    GuardMatch match = replica.log().guards().match(guard, BatchFormat.count(sent, sent.position()));
    if (match instanceof GuardMatch.Gap) {
      requireLease();
    }
    // A later attempt with other keys has another fingerprint, which must not be reported as a reused key.
    if (!(match instanceof GuardMatch.Duplicate) && !options.continuation()) {
      requireCurrentKeys(options.fence());
    }
    Verdict known = verdict(match, guard, sent);
    if (known != null) {
      return known;
    }
    replica.log().guards().requireNotLost(guard); // the original of a retry would fail the condition
    int partitions = partitionCount(services.metadata().get());
    if (guard instanceof WriteGuard.Key key && key.partitionCount() > 0 && key.partitionCount() < partitions
        && !options.continuation()) {
      throw new OttlaException(ErrorCode.STALE_PARTITION_COUNT, "the request was routed to " + key.partitionCount()
          + " partitions, but the topic now has " + partitions);
    }
    long end = replica.log().logEndOffset();
    if (options.expectedOffset() > end) {
      requireLease();
    }
    return options.expectedOffset() == GuardOptions.ANY_OFFSET || options.expectedOffset() == end ? null
        : new Verdict(new GuardedOutcome.OffsetMismatch(end), end);
  }

  private void requireCurrentKeys(@Nullable KeyFence fence) {
    MetadataImage image = services.metadata().get();
    if (fence != null && image.topic(replica.id().topicId()).filter(one -> fence.isOutdated(image, one)).isPresent()) {
      throw new OttlaException(ErrorCode.STALE_PARTITION_COUNT, "the encoding of the request's keys has changed");
    }
  }

  /** Called before a request is rejected for being ahead of the log, which is also how a deposed leader sees it. */
  private void requireLease() {
    if (!context.session().leaseValid()) {
      throw new OttlaException(ErrorCode.NOT_LEADER,
          "this broker has no valid lease from the controllers and may no longer be the leader");
    }
  }

  /** See {@link PartitionService#lookUp}. */
  public CompletableFuture<GuardedOutcome> lookUp(WriteGuard guard, GuardOptions options, long timeoutMs) {
    Attempt attempt = new Attempt(guard);
    return attempt.run(timeoutMs, () -> {
      LeaderReplica leader = replica.requireLeader();
      GuardMatch match = replica.log().guards().match(guard, 0);
      Verdict known = match instanceof GuardMatch.Gap || match instanceof GuardMatch.Fenced ? null
          : verdict(match, guard, null);
      if (known == null) {
        requireFence(leader, options);
        replica.log().guards().requireNotLost(guard);
      }
      return attempt.await(known == null ? new Verdict(NOT_FOUND, 0) : known, leader);
    });
  }

  /** Checks that neither this leader nor a later one can hold or accept a batch with an older routing. */
  private void requireFence(LeaderReplica leader, GuardOptions options) {
    MetadataImage image = services.metadata().get();
    TopicIdPartition id = replica.id();
    KeyFence fence = options.fence();
    boolean current = partitionCount(image) >= options.knownPartitions()
        && (fence == null || image.index() >= fence.metadataIndex()) && image.partition(id.topicId(), id.partition())
            .filter(state -> state.leaderEpoch() == leader.leaderEpoch()).isPresent();
    if (!current || !leader.hasReconciledFollowers()) {
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "the leader of " + id + " cannot rule out an earlier "
          + "attempt, because " + (current ? "it is waiting for in-sync replicas" : "its metadata is not up to date"));
    }
  }

  private int partitionCount(MetadataImage image) {
    TopicImage topic = image.topic(replica.id().topicId()).orElse(null);
    if (topic == null) {
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "the leader's metadata does not contain the topic");
    }
    return topic.partitions().size();
  }

  private @Nullable Verdict verdict(GuardMatch match, WriteGuard guard, @Nullable ByteBuffer sent) {
    GuardedOutcome outcome = switch (match) {
      case GuardMatch.New _ -> null;
      case GuardMatch.Duplicate duplicate -> known(duplicate.runs(), guard, sent);
      case GuardMatch.Reused _ -> GuardedOutcome.failed(ErrorCode.IDEMPOTENCY_KEY_REUSED,
          guard instanceof WriteGuard.Session session
              ? "Sequence " + session.sequence() + " of epoch " + session.epoch() + " was already used for a different "
                  + "request. A producer that restarts must use a higher epoch, and start at sequence 0."
              : "The idempotency key was already used for a different request. Use a new key for each request.");
      case GuardMatch.Superseded superseded -> new GuardedOutcome.Superseded(superseded.lastSequence());
      case GuardMatch.Gap gap -> new GuardedOutcome.SequenceGap(gap.expectedSequence());
      case GuardMatch.Fenced fenced -> new GuardedOutcome.Fenced(fenced.currentEpoch());
    };
    return outcome == null ? null : new Verdict(outcome, match.endOffset());
  }

  private GuardedOutcome known(List<GuardEntry> entries, WriteGuard guard, @Nullable ByteBuffer sent) {
    boolean appendTime = replica.log().config().limits().times().appendTime();
    List<GuardedOutcome.Run> runs = new ArrayList<>(entries.size());
    for (GuardEntry entry : entries) {
      int ordinal = firstOrdinal(entry.guard());
      AssignedTimestamp time = null;
      // The retry of a session's request may have other records than the original.
      if (sent != null && guard instanceof WriteGuard.Key && ordinal == firstOrdinal(guard)) {
        time = partition.timeOfOriginal(sent, entry.baseOffset());
      } else if (appendTime && runs.size() < MAX_TIME_READS) {
        time = partition.timeOfOriginal(null, entry.baseOffset());
      }
      runs.add(new GuardedOutcome.Run(ordinal, entry.count(), entry.baseOffset(),
          entry.guard() instanceof WriteGuard.Key key ? key.partitionCount() : 0, time));
    }
    return new GuardedOutcome.Known(runs);
  }

  private static int firstOrdinal(WriteGuard guard) {
    return guard instanceof WriteGuard.Key key ? key.firstOrdinal() : 0;
  }

  /** One request, which waits in the purgatory for its own batch or for the records on which its verdict depends. */
  private final class Attempt {

    private final WriteGuard guard;
    private volatile @Nullable GuardedOutcome decided;

    Attempt(WriteGuard guard) {
      this.guard = guard;
    }

    CompletableFuture<GuardedOutcome> run(long timeoutMs, Supplier<DelayedProduce> locked) {
      try {
        return partition.appendUnflushed(-1, timeoutMs, System.nanoTime(), locked)
            .thenApply(waited -> withWindow(outcome(waited)));
      } catch (OttlaException e) {
        return CompletableFuture.completedFuture(withWindow(new GuardedOutcome.Plain(AppendOutcome.Failed.of(e))));
      }
    }

    private GuardedOutcome withWindow(GuardedOutcome outcome) {
      return guard instanceof WriteGuard.Key key && !key.oneTime()
          ? new GuardedOutcome.WithWindow(outcome, replica.log().guards().windowMs(context.clock().forRecords()))
          : outcome;
    }

    DelayedProduce await(Verdict verdict, LeaderReplica leader) {
      decided = verdict.outcome();
      DelayedProduce wait = new DelayedProduce(context.purgatory(),
          new AppendOutcome.Ok(-1, leader.leaderEpoch(), -1), verdict.endOffset(), -1);
      replica.waiters().add(wait);
      replica.settle();
      return wait;
    }

    private GuardedOutcome outcome(AppendOutcome waited) {
      GuardedOutcome outcome = decided;
      if (outcome == null) {
        return new GuardedOutcome.Plain(waited);
      }
      boolean replay = outcome instanceof GuardedOutcome.Superseded
          || (outcome instanceof GuardedOutcome.Known known && !known.runs().isEmpty());
      if (!(waited instanceof AppendOutcome.Failed failed)) {
        services.replays().add(replay ? 1 : 0);
        return outcome;
      }
      if (failed.code() == ErrorCode.REQUEST_TIMED_OUT && guard instanceof WriteGuard.Key key && !key.oneTime()
          && !(outcome instanceof GuardedOutcome.OffsetMismatch)) {
        return GuardedOutcome.failed(ErrorCode.IDEMPOTENCY_KEY_IN_USE,
            "An earlier request with this idempotency key is still in progress. Retry the request.");
      }
      // The original of a replay may still commit. In all other cases, this request has certainly written nothing.
      return replay ? new GuardedOutcome.Plain(failed)
          : GuardedOutcome.failed(failed.code() == ErrorCode.INDETERMINATE ? ErrorCode.NOT_LEADER
              : ErrorCode.NOT_ENOUGH_REPLICAS,
              "the request was not appended, and the earlier records that decide its result are not committed yet");
    }
  }
}
