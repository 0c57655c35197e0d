package io.ottla.broker.partition;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.replica.AppendDecision;
import io.ottla.broker.replica.FetchDecision;
import io.ottla.broker.replica.FollowerFetch;
import io.ottla.broker.replica.FollowerReport;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.ReplicaInvariantException;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.Report;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the client and follower requests for one partition: appends, reads, record deletions and fetches. A request
 * that cannot be completed yet waits as a delayed operation until a change to the replica satisfies it.
 */
public final class Partition {
  private static final Logger LOG = LoggerFactory.getLogger(Partition.class);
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
  private final DirectPartition direct;
  private final ConsumerReads leaderReads;
  private final ConsumerReads nearestReads;
  private final FetchRotation rotation = new FetchRotation();

  public Partition(LocalReplica replica, PartitionContext context) {
    this.id = replica.id();
    this.log = replica.log();
    this.io = replica.dir().io();
    this.replica = replica;
    this.context = context;
    this.direct = new DirectPartition(this, replica, context);
    this.leaderReads = new ConsumerReads(replica, context, ReplicaChoice.LEADER);
    this.nearestReads = new ConsumerReads(replica, context, ReplicaChoice.NEAREST);
  }

  public LocalReplica replica() {
    return replica;
  }

  /** Returns the operations for clients that connect to the partition's leader. */
  public DirectPartition direct() {
    return direct;
  }

  // ---- produce

  /**
   * Appends a batch if this replica is the leader. The future completes once the batch is acknowledged at the requested
   * acks level. See {@link PartitionService#append}.
   */
  public CompletableFuture<AppendOutcome> append(ByteBuffer sent, int acks, long timeoutMs) {
    return append(sent, acks, timeoutMs, (leader, batch) -> leader.append(batch, acks, context.clock().forRecords()));
  }

  /** Appends a batch of an atomic write. The guard is null if the batch needed no verification when it arrived. */
  CompletableFuture<AppendOutcome> appendVerified(ByteBuffer sent, @Nullable VerificationGuard guard, long timeoutMs) {
    return append(sent, -1, timeoutMs, (leader, batch) -> leader.append(batch, -1, epoch -> direct.guards()
        .appendBatch(batch, guard, epoch,
            () -> log.appender().appendAsLeader(batch, epoch, context.clock().forRecords()))));
  }

  private CompletableFuture<AppendOutcome> append(ByteBuffer sent, int acks, long timeoutMs,
      BiFunction<LeaderReplica, ByteBuffer, AppendDecision> append) {
    if (acks != -1 && BatchFormat.isIdempotent(sent, sent.position(), sent.limit())) {
      return rejected(ErrorCode.INVALID_REQUEST, "an idempotent producer must use acks=all");
    }
    if (sent.remaining() >= BatchFormat.RECORDS && BatchFormat.isGuarded(sent, sent.position())) {
      return rejected(ErrorCode.INVALID_REQUEST, "a batch with a request marker requires a guarded append");
    }
    long startNanos = System.nanoTime();
    long nowMs = context.clock().forRecords();
    ByteBuffer batch = log.config().inStoredForm(sent, nowMs);
    try {
      if (acks == 0) {
        requireLease(); // unlike a Kafka client with acks=0, this caller gets a result and can retry at a new leader
      }
      CompletableFuture<AppendOutcome> result = appendUnflushed(acks, timeoutMs, startNanos,
          () -> appendLocked(sent, batch, nowMs, acks, leader -> append.apply(leader, batch)));
      replica.flusher().flushIfDue();
      return result;
    } catch (OttlaException e) {
      return CompletableFuture.completedFuture(AppendOutcome.Failed.of(e));
    }
  }

  /**
   * Runs an append under the replica's lock and starts the wait for its acknowledgement. The caller must then request
   * the flush.
   *
   * @throws OttlaException if the batch is rejected or the log fails
   */
  CompletableFuture<AppendOutcome> appendUnflushed(int acks, long timeoutMs, long startNanos,
      Supplier<DelayedProduce> append) {
    if (acks == 1) {
      requireLease();
    }
    if (!context.purgatory().admit()) {
      throw new OttlaException(ErrorCode.BUSY, "too many appends are waiting on this broker");
    }
    DelayedProduce produce = null;
    try {
      produce = appending(DirectoryIo.LONG_STALL_MS, append);
    } finally {
      if (produce == null) {
        context.purgatory().release();
      }
    }
    long appendedNanos = System.nanoTime();
    produce.result().thenRun(
        () -> context.observer().acknowledged(appendedNanos - startNanos, System.nanoTime() - appendedNanos));
    if (!produce.isCompleted()) {
      DelayedProduce waiting = produce;
      produce.expireAfter(timeoutMs, () -> expire(waiting));
    }
    return produce.result();
  }

  private void requireLease() {
    if (!context.session().leaseValid()) {
      throw new OttlaException(ErrorCode.NOT_LEADER,
          "this broker has no valid lease from the controllers and may no longer be the leader");
    }
  }

  DelayedProduce appendLocked(ByteBuffer sent, ByteBuffer batch, long nowMs, int acks,
      Function<LeaderReplica, AppendDecision> append) {
    LeaderReplica leader = replica.requireWritableLeader();
    DelayedProduce produce = switch (append.apply(leader)) {
      case AppendDecision.Rejected(ErrorCode code, String message) -> throw new OttlaException(code, message);
      case AppendDecision.Appended(long base, long end, int epoch) -> {
        context.observer().appended(replica.topic(), end - base, sent.remaining());
        yield new DelayedProduce(context.purgatory(),
            new AppendOutcome.Ok(base, epoch, replica.logStart(), AssignedTimestamp.ofAppend(sent, batch, nowMs)),
            end, acks);
      }
      case AppendDecision.Duplicate(long base, long end, int epoch) -> {
        context.duplicates().increment();
        yield new DelayedProduce(context.purgatory(),
            new AppendOutcome.Ok(base, epoch, replica.logStart(), timeOfOriginal(sent, base)), end, acks);
      }
    };
    replica.waiters().add(produce);
    replica.settle();
    return produce;
  }

  /** Runs an append under the replica's lock. Throws INDETERMINATE (outcome unknown) if the log or replica fails. */
  <T> T appending(long stallMs, Supplier<T> append) {
    return replica.lock().forWrite(stallMs, withFailureHandling(append));
  }

  /** Returns the part of {@link #appending} that runs under the lock. */
  <T> Supplier<T> withFailureHandling(Supplier<T> append) {
    return () -> {
      try {
        replica.waiters().beforeAppend();
        return append.get();
      } catch (LogFailedException e) {
        replica.failed(e);
        throw new OttlaException(ErrorCode.INDETERMINATE,
            "the storage failed during the append; the records may commit later");
      } catch (LogClosedException e) {
        throw new OttlaException(ErrorCode.INDETERMINATE,
            "the partition was closed during the append; the records may commit later");
      } catch (ReplicaInvariantException e) {
        context.fatal().accept(e);
        throw new OttlaException(ErrorCode.INDETERMINATE, "the replica failed during the append");
      }
    };
  }

  /**
   * Returns the timestamp that this or an earlier leader assigned to the original of a duplicate batch. Returns null if
   * none was assigned or the records have been removed.
   *
   * @param sent the duplicate, or null if it is not available or may have other records
   */
  @Nullable
  AssignedTimestamp timeOfOriginal(@Nullable ByteBuffer sent, long baseOffset) {
    try {
      return io.<@Nullable AssignedTimestamp>request(() -> {
        LogSlice slice = log.reader().read(baseOffset, 1, Long.MAX_VALUE);
        return slice.isEmpty() ? null
            : AssignedTimestamp.ofOriginal(sent, slice.readHeader(), () -> log.reader().verified(slice));
      });
    } catch (OttlaException | SliceGoneException | LogClosedException e) {
      return null;
    }
  }

  void expire(DelayedProduce produce) {
    produce.complete(
        new AppendOutcome.Failed(ErrorCode.REQUEST_TIMED_OUT, "timed out waiting for acknowledgements; the records "
            + "may commit later"));
    replica.lock().runOrDefer(() -> replica.waiters().remove(produce));
  }

  private static CompletableFuture<AppendOutcome> rejected(ErrorCode code, String message) {
    return CompletableFuture.completedFuture(new AppendOutcome.Failed(code, message));
  }

  /** Returns a handle to this replica's current leadership, or null if the replica is not the leader. */
  public @Nullable Leadership leadership() {
    return replica.lock().<@Nullable Leadership>callUnless(replica::isSuperseded, null, () -> {
      LeaderReplica leader = replica.currentLeader();
      return leader == null ? null : new LocalLeadership(this, context, leader);
    });
  }

  // ---- consumers

  /** Returns the reads that this replica serves in the given roles. */
  public ConsumerReads reads(ReplicaChoice choice) {
    return choice == ReplicaChoice.LEADER ? leaderReads : nearestReads;
  }

  /** Reads from this replica if it is the leader. See {@link PartitionReader#read}. */
  public CompletableFuture<ReadOutcome> read(OffsetSpec from, Isolation isolation, int maxBytes, int minBytes,
      long maxWaitMs, HeldMemory memory) {
    return leaderReads.read(from, isolation, maxBytes, minBytes, maxWaitMs, memory);
  }

  CommittedLog committed() {
    return leaderReads.committed();
  }

  /**
   * Deletes the records below an offset. The future completes with the new log start offset once that offset is durable
   * on every replica that can be elected cleanly. After the timeout or a leader change, the outcome is unknown.
   *
   * @param wanted the first offset to keep, or {@link ForwardReadRequest#LATEST} for the high watermark
   * @throws OttlaException if this replica is not the leader, the offset is out of range, or the storage is full or
   *     fails
   */
  public CompletableFuture<Long> deleteRecords(long wanted, long timeoutMs) {
    return new RecordDeletion(replica, wanted, null).run(() -> committed().end(), timeoutMs);
  }

  // ---- followers of this leader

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
