package io.ottla.broker.partition;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.replica.FetchDecision;
import io.ottla.broker.replica.FollowerFetch;
import io.ottla.broker.replica.FollowerReport;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.process.EventLoop;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Report;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the fetches and reports of one partition's followers while this broker leads it. Thread-safe. */
public final class FollowerRequests {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerRequests.class);
  /**
   * How long a read must be blocked before fetches skip the log directory. It is shorter than a follower's request
   * timeout, so that the follower's next request skips a directory that blocked the previous one.
   */
  private static final long STALLED_READ_MS = 1_000;
  /** Each page becomes a file on the follower, so it must not be tiny. This is more than the event loop reads. */
  private static final int MIN_PRODUCER_PAGE_BYTES = 2 * EventLoop.MAX_BYTES;

  private final TopicIdPartition id;
  private final PartitionLog log;
  private final DirectoryIo io;
  private final LocalReplica replica;
  private final PartitionContext context;
  private final FetchRotation rotation = new FetchRotation();

  FollowerRequests(LocalReplica replica, PartitionContext context) {
    this.id = replica.id();
    this.log = replica.log();
    this.io = replica.dir().io();
    this.replica = replica;
    this.context = context;
  }

  public LocalReplica replica() {
    return replica;
  }

  /**
   * Records a follower's position and returns this partition's result, or null if the fetch waits.
   *
   * @param pusher pushes the partition's records if the follower keeps up, or is null
   */
  public @Nullable FetchedPartition fetch(FetchRequest request, DelayedFetch fetch, @Nullable Pusher pusher) {
    FetchRequest.Partition requested = fetch.requested();
    return replica.lock().<@Nullable FetchedPartition>unlessStalled(DirectoryIo.SHORT_STALL_MS,
        () -> fetchLocked(request, fetch, pusher), () -> FetchedPartition.failed(requested, ErrorCode.BUSY));
  }

  private @Nullable FetchedPartition fetchLocked(FetchRequest request, DelayedFetch fetch, @Nullable Pusher pusher) {
    FetchRequest.Partition requested = fetch.requested();
    return replica.guarded(FetchedPartition.failed(requested, ErrorCode.STORAGE_ERROR), () -> {
      LeaderReplica leader = replica.leader();
      if (leader == null) {
        return FetchedPartition.failed(requested, replica.notLeading(requested.currentLeaderEpoch()));
      }
      FollowerFetch position = new FollowerFetch(request.brokerId(), request.brokerEpoch(), request.requestSeq(),
          requested.replicaIncarnation(), requested.currentLeaderEpoch(), requested.fetchOffset(),
          requested.lastFetchedEpoch(), requested.durableOffset(), requested.logStartOffset());
      if (requested.producers() != null) { // the follower is about to reset its log, so its position is no progress
        FetchDecision.Rejected rejection = leader.validateFetch(position, context.brokers());
        if (rejection != null) {
          return FetchedPartition.failed(requested, rejection.code());
        }
        leader.onProducerFetch(request.brokerId(), requested.producers().startOffset(), context.clock().millis());
        return fetched(leader, requested, null, null);
      }
      FetchDecision decision = leader.onFetch(position, context.brokers(), context.clock().millis());
      replica.settle();
      return switch (decision) {
        case FetchDecision.Rejected(ErrorCode code, String message) -> {
          LOG.debug("event=fetch_refused partition={} follower={} code={} reason=\"{}\"", id, request.brokerId(), code,
              message);
          // Include the log start offset in the error. Otherwise the follower would request the deleted offset forever.
          yield code == ErrorCode.OFFSET_TRIMMED ? fetched(leader, requested, code, null)
              : FetchedPartition.failed(requested, code);
        }
        case FetchDecision.Diverged(EpochEnd end) -> {
          Long matchingEnd = requested.matchingEnd();
          if (matchingEnd != null) {
            leader.onMissingRecords(position, matchingEnd, context.brokers());
          }
          yield fetched(leader, requested, null, end);
        }
        case FetchDecision.Serve _ -> {
          replica.isr().onProgress(leader);
          yield leader.maximalIsr().contains(request.brokerId()) ? serve(leader, position, fetch, pusher)
              : fetchOutsideIsr(leader, position, fetch, pusher);
        }
      };
    });
  }

  /** Tells a follower that is being added or rebuilt where its copy ends, and delays its fetches below that end. */
  private @Nullable FetchedPartition fetchOutsideIsr(LeaderReplica leader, FollowerFetch position, DelayedFetch fetch,
      @Nullable Pusher pusher) {
    long from = position.fetchOffset();
    Long knownEnd = fetch.requested().copyEnd();
    Long end = leader.copies().onFetch(position, knownEnd, leader.newCopyEnd(position), context.clock().millis());
    if (end != null && !end.equals(knownEnd) && (from < end || knownEnd != null)) {
      return fetched(leader, fetch.requested(), null, null).withCopyEnd(end);
    }
    if (leader.isThrottled(position.brokerId(), from)) {
      fetch.markThrottled();
      replica.waiters().add(fetch);
      return null;
    }
    return serve(leader, position, fetch, pusher);
  }

  private @Nullable FetchedPartition serve(LeaderReplica leader, FollowerFetch position, DelayedFetch fetch,
      @Nullable Pusher pusher) {
    FetchRequest.Partition requested = fetch.requested();
    boolean lacksHorizon = requested.lacksRemovalHorizon(log.deletion().removalHorizon());
    boolean hasRecords = log.logEndOffset() > position.fetchOffset();
    if (pusher != null && !lacksHorizon && leader.mayPush(position)) {
      fetch.pushTo(new PushStream(this, fetch, pusher, position));
    } else if (hasRecords) {
      return fetched(leader, requested, null, null);
    }
    replica.waiters().add(fetch);
    if (hasRecords) {
      fetch.onAppend(replica.highWatermark());
    } else if (replica.highWatermark() > requested.knownHighWatermark()) {
      fetch.onCommit(replica.highWatermark());
    } else if (leader.sharedStart() > requested.logStartOffset() || lacksHorizon) {
      fetch.wakeSoon();
    }
    return null;
  }

  /** Records a follower's progress in its pushes. A report that finds the disk stalled counts as lost. */
  public void onReport(Report from, Report.Partition part) {
    FollowerReport report = new FollowerReport(from.brokerId(), from.brokerEpoch(), part.fetchSeq(),
        part.durableOffset(), part.logStartOffset());
    apply(report, () -> replica.waiters().onReport(report, part), () -> {});
  }

  /**
   * Repeats the position at which a fetch's pushes started, which shows that the follower is still present. Ends the
   * pushes if the leader no longer accepts the follower's reports.
   */
  public void revalidate(DelayedFetch fetch, long brokerEpoch) {
    FollowerFetch start = Objects.requireNonNull(fetch.stream()).start();
    apply(new FollowerReport(start.brokerId(), brokerEpoch, start.requestSeq(), start.durableOffset(),
        start.logStartOffset()), () -> {}, fetch::wake);
  }

  private void apply(FollowerReport report, Runnable onAccepted, Runnable onIgnored) {
    replica.lock().tryRun(() -> replica.guarded(false, () -> {
      LeaderReplica leader = replica.leader();
      if (leader == null || !leader.onReport(report, context.brokers(), context.clock().millis())) {
        onIgnored.run();
        return false;
      }
      onAccepted.run();
      replica.settle();
      replica.isr().onProgress(leader);
      return true;
    }));
  }

  public void remove(DelayedFetch fetch) {
    fetch.closeStream();
    replica.lock().runOrDefer(() -> replica.waiters().remove(fetch));
  }

  /** Returns the current fetch result for a follower without the records, which are read later outside the lock. */
  public FetchedPartition collect(FetchRequest.Partition requested) {
    return replica.lock().unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> {
      LeaderReplica leader = replica.leader();
      return leader == null || leader.leaderEpoch() != requested.currentLeaderEpoch()
          ? FetchedPartition.failed(requested, replica.notLeading(requested.currentLeaderEpoch()))
          : fetched(leader, requested, null, null);
    }, () -> FetchedPartition.failed(requested, ErrorCode.BUSY));
  }

  public FetchRotation rotation() {
    return rotation;
  }

  /** Records that a response has records for the follower. {@code sequence} increases broker-wide. */
  public void served(int follower, long sequence, int bytes) {
    rotation.served(follower, sequence);
    if (rotation.rank(follower).outsideIsr()) {
      replica.isr().onSentOutsideIsr(follower, bytes);
    }
  }

  /** Returns whether {@link #withRecords} would read the log. */
  public boolean hasRecords(FetchedPartition part, long fromOffset) {
    return part.error() == null && part.diverged() == null && part.copyEnd() == null
        && (part.producers() != null || log.logEndOffset() > fromOffset);
  }

  /**
   * Returns the fetch result with the records that start at {@code fromOffset}, or with the requested producer state.
   *
   * @param upTo the offset at which the records end, unless the first batch extends beyond it
   * @param abortAboveBytes if the records to send exceed this size, the method reads nothing and returns null
   */
  public @Nullable FetchedPartition withRecords(FetchedPartition part, long fromOffset, long upTo, int maxBytes,
      int abortAboveBytes) {
    if (!hasRecords(part, fromOffset)) {
      return part;
    }
    if (io.isReadStalled(STALLED_READ_MS)) {
      return part.failed(ErrorCode.BUSY); // the response must not wait: it also carries partitions of other directories
    }
    try {
      ProducerCursor cursor = part.producers();
      if (cursor != null) {
        int pageBytes = Math.max(maxBytes, MIN_PRODUCER_PAGE_BYTES);
        return pageBytes > abortAboveBytes ? null : withProducers(part, cursor, pageBytes);
      }
      ByteBuffer cached = upTo == Long.MAX_VALUE ? log.reader().cachedFrom(fromOffset) : null;
      if (cached != null && cached.remaining() <= maxBytes) {
        return cached.remaining() > abortAboveBytes ? null : part.with(cached);
      }
      LogSlice slice = log.reader().read(fromOffset, maxBytes, upTo);
      if (slice.isEmpty() && upTo < Long.MAX_VALUE) { // compaction has merged the batches on both sides of the offset
        slice = log.reader().read(fromOffset, 1, Long.MAX_VALUE);
      }
      if (slice.sizeInBytes() > abortAboveBytes) {
        return null;
      }
      return slice.isEmpty() ? part : part.with(log.reader().verified(slice));
    } catch (SliceGoneException | LogClosedException | OttlaException e) {
      // The log was truncated or closed concurrently, which means that the leadership has ended.
      return part.failed(ErrorCode.NOT_LEADER);
    } catch (LogFailedException e) {
      replica.failed(e);
      return part.failed(ErrorCode.STORAGE_ERROR);
    }
  }

  private FetchedPartition withProducers(FetchedPartition part, ProducerCursor cursor, int maxBytes) {
    return replica.lock().unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> {
      LeaderReplica leader = replica.leader();
      return leader == null || leader.leaderEpoch() != part.leaderEpoch() ? part.failed(ErrorCode.NOT_LEADER)
          : part.with(log.producers().page(cursor, replica.highWatermark(), maxBytes));
    }, () -> part.failed(ErrorCode.BUSY));
  }

  private FetchedPartition fetched(LeaderReplica leader, FetchRequest.Partition requested, @Nullable ErrorCode error,
      @Nullable EpochEnd diverged) {
    FetchRequest.Producers page = requested.producers();
    rotation.isr(leader.maximalIsr());
    return new FetchedPartition(id.topicId(), id.partition(), error, leader.leaderEpoch(), replica.highWatermark(),
        log.logStartOffset(), diverged, null,
        requested.lacksRemovalHorizon(log.deletion().removalHorizon()) ? log.deletion().removalHorizon() : null,
        page == null ? null : new ProducerCursor(page.startOffset(), page.sinceOffset(), page.afterId()), null);
  }
}
