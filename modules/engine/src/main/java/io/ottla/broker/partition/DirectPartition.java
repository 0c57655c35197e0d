package io.ottla.broker.partition;

import io.ottla.broker.log.AppendResult;
import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.OffsetAtTimestamp;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.broker.replica.AppendDecision;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.LeaderTime;
import io.ottla.common.record.ProducerHeader;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations on a partition for a client that connects to the leader itself, builds its own batches and tracks
 * leader epochs. All public methods throw {@link OttlaException}, with NOT_LEADER if this replica is not the leader.
 * Thread-safe; methods block during file I/O.
 */
public final class DirectPartition {
  /** The leader epoch of a client that does not know the epoch. */
  public static final int NO_EPOCH = -1;

  private final Partition partition;
  private final LocalReplica replica;
  private final PartitionLog log;
  private final PartitionContext context;
  private final TransactionGuards guards;

  DirectPartition(Partition partition, LocalReplica replica, PartitionContext context) {
    this.partition = partition;
    this.replica = replica;
    this.log = replica.log();
    this.context = context;
    this.guards = new TransactionGuards(log);
  }

  /**
   * The settings of an append that apply to all batches of a request.
   *
   * @param acks 0, 1 or -1 (all)
   * @param timeoutMs how long to wait for the acknowledgement
   * @param memory the reservation to which converted copies of the batches are charged
   * @param clientTimeoutMs how long the client waits for the response
   */
  public record AppendOptions(int acks, long timeoutMs, HeldMemory memory, long clientTimeoutMs) {
    public AppendOptions(int acks, long timeoutMs, HeldMemory memory) {
      this(acks, timeoutMs, memory, timeoutMs);
    }
  }

  /**
   * Validates and appends one batch, and takes ownership of its buffer. The caller must then call {@link #flush}. The
   * future completes once the batch is acknowledged or its outcome is unknown.
   *
   * @param oldest see {@link io.ottla.broker.log.producer.ProducerStates#checkPipelined}
   * @param valueCheck throws {@link OttlaException} to reject a well-formed batch, unless the batch is already in the
   *     log; null if the topic accepts any value
   * @param guard the result of {@link #beginVerification(ByteBuffer)}, after the coordinator's confirmation
   */
  public CompletableFuture<AppendOutcome> append(ByteBuffer sent, boolean oldest, AppendOptions options,
      DecompressionLimit decompression, @Nullable Consumer<ByteBuffer> valueCheck, @Nullable VerificationGuard guard) {
    long startNanos = System.nanoTime();
    long nowMs = context.clock().forRecords();
    // The log detects the retry of a batch only if the batch survives a leader change.
    int acks = BatchFormat.isIdempotent(sent, sent.position(), sent.limit()) ? -1 : options.acks();
    LateRetry late = findLateRetry(sent);
    ProducerBatch original = late == null ? openOriginal(sent) : late.original();
    ByteBuffer batch;
    try {
      batch = BatchFormat.compression(sent) == Compression.NONE
          ? StoredForm.of(sent, log.config(), nowMs, options.memory())
          : decompression.run(() -> StoredForm.of(sent, log.config(), nowMs, options.memory()));
    } catch (OttlaException e) {
      // A retry of a batch that is in the log succeeds even if the batch has since become too large or too old. The
      // exceptions are the batches whose response or comparison would require decoding the rejected records.
      if ((late == null && !isInLog(sent)) || LeaderTime.isMissing(sent, sent.position())) {
        throw e;
      }
      RetryComparison retry = compare(sent, original, null, options.memory());
      if (original != null && !retry.sameRecords()) {
        throw e;
      }
      return partition.appendUnflushed(acks, options.timeoutMs(), startNanos, () -> partition.appendLocked(sent, sent,
          nowMs, acks, leader -> checked(late != null ? late.decide(leader) : leader.append(sent, acks, _ -> {
            throw e;
          }), sent, retry)));
    }
    RetryComparison retry = compare(sent, original, decompression, options.memory());
    OttlaException invalid = valueCheck == null ? null : failureOf(valueCheck, sent);
    Function<LeaderReplica, AppendDecision> decide = late != null && retry.sameRecords() ? late::decide
        : leader -> append(leader, batch, acks, oldest, invalid, guard);
    return partition.appendUnflushed(acks, options.timeoutMs(), startNanos,
        () -> partition.appendLocked(batch, batch, nowMs, acks, leader -> checked(decide.apply(leader), sent, retry)));
  }

  /** Returns whether an append of this batch would search the log for its original. Never blocks. */
  public boolean needsSearch(ByteBuffer batch) {
    return LateRetry.overtakingProducer(batch, log) != null;
  }

  /** Returns whether the batch may repeat the sequence numbers of a batch in an open transaction. Never blocks. */
  public boolean repeatsOpenBatch(ByteBuffer batch) {
    ProducerEntry overtaking = LateRetry.overtakingProducer(batch, log);
    return overtaking == null ? openOriginal(batch) != null : overtaking.hasOpenTransaction();
  }

  private @Nullable LateRetry findLateRetry(ByteBuffer sent) {
    ProducerEntry producer = LateRetry.overtakingProducer(sent, log);
    return producer == null || !replica.leads() ? null
        : io().request(() -> reading(() -> Optional.ofNullable(LateRetry.find(sent, producer, log)))).orElse(null);
  }

  private @Nullable ProducerBatch openOriginal(ByteBuffer batch) {
    if (batch.remaining() < BatchFormat.RECORDS || !BatchFormat.isTransactional(batch, batch.position())) {
      return null;
    }
    ProducerStates states = log.producers().states(); // a producer with an open transaction is never evicted
    ProducerBatch original = states.duplicateOf(batch);
    ProducerEntry producer = original == null ? null : states.entry(BatchFormat.producerId(batch, batch.position()));
    return original != null && producer != null && producer.isOpenAt(original.firstOffset()) ? original : null;
  }

  private RetryComparison compare(ByteBuffer sent, @Nullable ProducerBatch original,
      @Nullable DecompressionLimit decompression, HeldMemory memory) {
    if (original == null || !replica.leads()) { // any other replica rejects the batch, and its log may be closed
      return RetryComparison.NOT_COMPARED;
    }
    RecordMemory charged = bytes -> {
      long before = memory.bytes();
      memory.addUpToAll(bytes);
      return () -> memory.tryHold(before);
    };
    return io().request(() -> reading(() -> RetryComparison.compare(sent, original, log, decompression, charged)));
  }

  /** Returns the decision, unless it takes a transactional batch for a retry that it is not. */
  private AppendDecision checked(AppendDecision decision, ByteBuffer sent, RetryComparison retry) {
    if (decision instanceof AppendDecision.Duplicate(long offset, long _, int _)
        && BatchFormat.isTransactional(sent, sent.position())) {
      retry.requireRetryOf(offset, log.producers().states().entry(BatchFormat.producerId(sent, sent.position())));
    }
    return decision;
  }

  /** See {@link io.ottla.broker.log.producer.ProducerTracker#forgottenAfterMs}. Never blocks. */
  public OptionalLong forgottenAfterMs(ProducerHeader header) {
    return log.producers().forgottenAfterMs(header);
  }

  /**
   * Returns a guard if the batch would open a transaction, which the coordinator must then confirm before the append.
   * Never blocks or throws, also for an invalid batch or on a follower.
   */
  public @Nullable VerificationGuard beginVerification(ByteBuffer batch) {
    return guards.guardFor(batch);
  }

  /** Returns a guard if the coordinator must confirm that it is still writing this marker. Never blocks or throws. */
  public @Nullable VerificationGuard beginVerification(TransactionMarker marker) {
    return guards.guardFor(marker);
  }

  TransactionGuards guards() {
    return guards;
  }

  /**
   * Ends a transaction in this partition, with acks=all. The caller must then call {@link #flush}. A delayed or
   * repeated copy of a marker appends nothing, and succeeds once the current log end offset is committed.
   *
   * @param guard the result of {@link #beginVerification(TransactionMarker)}, after the coordinator's confirmation
   */
  public CompletableFuture<AppendOutcome> appendMarker(TransactionMarker marker, @Nullable VerificationGuard guard,
      long timeoutMs) {
    return appendControl(timeoutMs, epoch -> guards.appendMarker(marker, guard, epoch, context.clock().forRecords()));
  }

  /**
   * Aborts a producer's open transaction in this partition without its coordinator, and requests the flush.
   *
   * @param firstOffset the offset at which the transaction starts, so that the producer's next one is never aborted
   * @throws OttlaException INVALID_TXN_STATE if that transaction is not open, or INVALID_PRODUCER_EPOCH if it has
   *     another epoch
   */
  public CompletableFuture<AppendOutcome> abortHanging(long producerId, short producerEpoch, long firstOffset,
      long timeoutMs) {
    CompletableFuture<AppendOutcome> result = appendControl(timeoutMs,
        epoch -> {
          ProducerEntry entry = log.producers().states().entry(producerId);
          if (entry == null || entry.openOffset() != firstOffset) {
            throw ErrorCode.INVALID_TXN_STATE
                .exception("Producer " + producerId + " has no open transaction at offset " + firstOffset + ".");
          }
          return guards.endHanging(producerId, producerEpoch, false, epoch, context.clock().forRecords());
        });
    flush();
    return result;
  }

  /**
   * Returns the open transactions that started before the cutoff, or none unless this replica is the leader. Never
   * throws, and takes the lock only if there is such a transaction.
   */
  public List<OverdueTransaction> transactionsBefore(long cutoffMs) {
    if (log.producers().oldestOpenTransactionMs().orElse(cutoffMs) >= cutoffMs) {
      return List.of();
    }
    return replica.lock().unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> {
      LeaderReplica leader = replica.leader();
      return leader == null ? List.<OverdueTransaction>of()
          : log.producers().states().openBefore(cutoffMs).entrySet().stream()
              .map(open -> new OverdueTransaction(this, replica.id(), replica.topic(), leader.leaderEpoch(),
                  open.getKey(), open.getValue(), guards.isInherited(open.getKey(), leader.leaderEpoch())))
              .toList();
    }, List::of);
  }

  /**
   * Appends a marker for a transaction without its coordinator, and requests the flush. Does not wait for the commit.
   *
   * @throws OttlaException INVALID_TXN_STATE if the leader epoch has changed since {@link #transactionsBefore} returned
   *     the transaction, or the log has got a batch or a marker of its producer
   */
  public void endHanging(OverdueTransaction seen, boolean commit, long timeoutMs) {
    var _ = appendControl(timeoutMs, epoch -> {
      if (epoch != seen.leaderEpoch() || !seen.entry().equals(log.producers().states().entry(seen.producerId()))) {
        throw ErrorCode.INVALID_TXN_STATE
            .exception("The transaction of producer " + seen.producerId() + " has changed since it was checked.");
      }
      return guards.endHanging(seen.producerId(), seen.entry().epoch(), commit, epoch, context.clock().forRecords());
    });
    flush();
  }

  private CompletableFuture<AppendOutcome> appendControl(long timeoutMs, IntFunction<AppendResult> write) {
    return partition.appendUnflushed(-1, timeoutMs, System.nanoTime(), () -> {
      LeaderReplica leader = replica.requireWritableLeader();
      // A mirror topic has no open transaction, although a transaction whose records it has rejected ends here too.
      IntFunction<AppendResult> allowed = leader.view().writer() != PartitionView.Writer.MIRROR ? write
          : _ -> new AppendResult(log.logEndOffset(), log.logEndOffset(), 0, 0);
      DelayedProduce produce = switch (leader.append(-1, allowed)) {
        case AppendDecision.Rejected(ErrorCode code, String message) -> throw new OttlaException(code, message);
        case AppendDecision.Appended(long base, long end, int epoch) ->
            new DelayedProduce(context.purgatory(), new AppendOutcome.Ok(base, epoch, replica.logStart()), end, -1);
        case AppendDecision.Duplicate _ -> throw new IllegalStateException("a marker has no sequence to duplicate");
      };
      replica.waiters().add(produce);
      replica.settle();
      return produce;
    });
  }

  private boolean isInLog(ByteBuffer batch) {
    return io().request(() -> reading(() -> log.appender().duplicateOf(batch) != null));
  }

  private static @Nullable OttlaException failureOf(Consumer<ByteBuffer> check, ByteBuffer batch) {
    try {
      check.accept(batch);
      return null;
    } catch (OttlaException e) {
      return e;
    }
  }

  /** @param invalid the error for a batch that turns out not to be a retry, or null to append such a batch */
  private AppendDecision append(LeaderReplica leader, ByteBuffer batch, int acks, boolean oldest,
      @Nullable OttlaException invalid, @Nullable VerificationGuard guard) {
    return leader.append(batch, acks, epoch -> {
      if (invalid != null) {
        throw invalid;
      }
      Supplier<AppendResult> append =
          () -> log.appender().appendValidated(batch, epoch, context.clock().forRecords(), oldest,
              guard == null ? 0 : guard.serial());
      if (guard == null) { // the log rejects an unverified batch, after its checks of the epoch and the sequence
        return append.get();
      }
      guards.requireEarlierMarker(batch);
      return guards.appendBatch(batch, guard, epoch, append);
    });
  }

  LocalReplica replica() {
    return replica;
  }

  /** Requests the flush of the earlier appends, and returns immediately. */
  public void flush() {
    replica.flusher().flushIfDue();
  }

  /**
   * Looks up an offset. The result is empty if no record matches, and its timestamp is -1 unless it is a record's.
   *
   * @param readCommitted whether the log ends at the last stable offset instead of the high watermark
   * @throws RemotePending if the lookup needs a download
   */
  public Optional<OffsetAtTimestamp> lookUp(OffsetQuery query, int leaderEpoch, boolean readCommitted,
      DecompressionLimit decompression) {
    CommittedLog committed = committed(leaderEpoch);
    LongSupplier end = () -> readCommitted ? committed.stableEnd() : committed.end();
    RemoteRange remote = committed.remote();
    RemoteLog tiered = remote.committed();
    Optional<RemoteLog> uploaded = tiered == null || tiered.isEmpty() ? Optional.empty() : Optional.of(tiered);
    return switch (query) {
      case OffsetQuery.Earliest _ -> Optional.of(position(committed.logStart()));
      case OffsetQuery.EarliestLocal _ -> Optional.of(position(Math.max(committed.logStart(), remote.localStart())));
      case OffsetQuery.Latest _ ->
          Optional.of(new OffsetAtTimestamp(end.getAsLong(), TimestampRules.NONE, committed.leaderEpoch()));
      case OffsetQuery.LastUploaded _ ->
          uploaded.map(one -> new OffsetAtTimestamp(one.endOffset() - 1, TimestampRules.NONE, one.lastEpoch()));
      case OffsetQuery.FirstToUpload _ -> uploaded.map(one -> position(one.endOffset()));
      case OffsetQuery.MaxTimestamp _ -> decompression.run(() -> remote
          .offsetOfMaxTimestamp(search(remote, () -> log.reader().offsetOfMaxTimestamp(end.getAsLong())),
              end.getAsLong()));
      case OffsetQuery.AtTime(long timestamp) -> decompression.run(() -> remote
          .offsetForTimestamp(timestamp, end.getAsLong())
          .or(() -> search(remote, () -> log.reader().offsetForTimestamp(timestamp, end.getAsLong()))));
    };
  }

  /** The epoch of an offset below the local log is unknown, so that the lookup does not depend on the bucket. */
  private OffsetAtTimestamp position(long offset) {
    return new OffsetAtTimestamp(offset, TimestampRules.NONE, log.epochOf(offset));
  }

  private Optional<OffsetAtTimestamp> search(RemoteRange remote, Supplier<Optional<OffsetAtTimestamp>> search) {
    return remote.checked(io().request(() -> reading(search)));
  }

  /**
   * Returns where an epoch ends in this log, or empty if the epoch is undefined or newer than the leader's.
   *
   * @throws RemotePending if the lookup needs a download
   */
  public Optional<EpochEnd> endOfEpoch(int epoch, int leaderEpoch) {
    return endOfEpoch(committed(leaderEpoch), epoch);
  }

  Optional<EpochEnd> endOfEpoch(CommittedLog committed, int epoch) {
    return epoch < 0 || epoch > committed.leaderEpoch() ? Optional.empty()
        : Optional.of(committed.remote().endOfEpoch(epoch));
  }

  /** Returns the high watermark, or throws if it may be outdated or this replica leads in another epoch. */
  public long highWatermark(int leaderEpoch) {
    return committed(leaderEpoch).end();
  }

  /** Returns the state of the partition's idempotent producers. */
  public ProducerStates producers() {
    return committed(NO_EPOCH).log().producers().states();
  }

  /** See {@link Partition#deleteRecords}. */
  public CompletableFuture<Long> deleteRecords(long offset, long timeoutMs) {
    return partition.deleteRecords(offset, timeoutMs);
  }

  /** Returns the committed part of the log, after comparing the client's leader epoch with the replica's. */
  CommittedLog committed(int leaderEpoch) {
    return committed(leaderEpoch, ReplicaChoice.LEADER);
  }

  CommittedLog committed(int leaderEpoch, ReplicaChoice choice) {
    CommittedLog committed = reads(choice).committed();
    if (leaderEpoch >= 0 && leaderEpoch != committed.leaderEpoch()) {
      throw new OttlaException(
          leaderEpoch < committed.leaderEpoch() ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH,
          "The request has leader epoch " + leaderEpoch + ", but the leader has " + committed.leaderEpoch() + ".");
    }
    return committed;
  }

  /** Runs a read of the log, and converts its failures to {@link OttlaException}. Takes no lock. */
  <T> T reading(Supplier<T> read) {
    try {
      return read.get();
    } catch (SliceGoneException e) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "the leadership ended");
    } catch (LogFailedException | LogClosedException e) {
      ReadOutcome.Failed failed = reads(ReplicaChoice.LEADER).readFailure(e);
      throw new OttlaException(failed.code(), failed.message());
    }
  }

  ConsumerReads reads(ReplicaChoice choice) {
    return partition.reads(choice);
  }

  Purgatory purgatory() {
    return context.purgatory();
  }

  DirectoryIo io() {
    return replica.dir().io();
  }
}
