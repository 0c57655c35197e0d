package io.ottla.broker.partition;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.replica.AppendDecision;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.ReplicaInvariantException;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the client requests for one partition: appends, reads and record deletions. A request that cannot be
 * completed yet waits as a delayed operation until a change to the replica satisfies it.
 */
public final class Partition {
  private final PartitionLog log;
  private final DirectoryIo io;
  private final LocalReplica replica;
  private final PartitionContext context;
  private final DirectPartition direct;
  private final ConsumerReads leaderReads;
  private final ConsumerReads nearestReads;
  private final FollowerRequests followers;

  public Partition(LocalReplica replica, PartitionContext context) {
    this.log = replica.log();
    this.io = replica.dir().io();
    this.replica = replica;
    this.context = context;
    this.direct = new DirectPartition(this, replica, context);
    this.leaderReads = new ConsumerReads(replica, context, ReplicaChoice.LEADER);
    this.nearestReads = new ConsumerReads(replica, context, ReplicaChoice.NEAREST);
    this.followers = new FollowerRequests(replica, context);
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

  // ---- followers

  public FollowerRequests followers() {
    return followers;
  }
}
