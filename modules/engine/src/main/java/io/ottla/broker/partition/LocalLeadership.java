package io.ottla.broker.partition;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.replica.AppendDecision;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@link Leadership} implementation for a replica on this broker. */
final class LocalLeadership implements Leadership {
  private static final int ALL = -1;
  private static final int PAGE_BYTES = 1 << 20;
  /** How long to wait for records to commit. It exceeds the time to remove an unresponsive replica from the ISR. */
  private static final long COMMIT_MS = 30_000;

  private final Partition partition;
  private final LocalReplica replica;
  private final PartitionContext context;
  private final int epoch;
  private final long start;
  private volatile long knownHighWatermark;

  LocalLeadership(Partition partition, PartitionContext context, LeaderReplica leader) {
    this.partition = partition;
    this.replica = partition.replica();
    this.context = context;
    this.epoch = leader.leaderEpoch();
    this.start = replica.log().logEndOffset();
  }

  @Override
  public int epoch() {
    return epoch;
  }

  @Override
  public long start() {
    return start;
  }

  @Override
  public void replay(Consumer<Record> reader) {
    PartitionLog log = replica.log();
    try {
      long offset = log.logStartOffset();
      while (offset < start) {
        ByteBuffer batches = log.reader().verified(log.reader().read(offset, PAGE_BYTES, start));
        List<RecordBatch> found = RecordBatches.verified(batches);
        if (found.isEmpty()) {
          throw leadershipEnded();
        }
        RecordBatches.visit(batches, offset, start, RecordMemory.UNLIMITED, record -> {
          reader.accept(record.record());
          return true;
        });
        offset = found.getLast().nextOffset();
      }
    } catch (LogFailedException e) {
      replica.failed(e);
      throw leadershipEnded();
    } catch (SliceGoneException | LogClosedException e) {
      throw leadershipEnded();
    }
  }

  @Override
  public long append(ByteBuffer batch) {
    long nowMs = context.clock().forRecords();
    ByteBuffer stored = replica.log().config().inStoredForm(batch, nowMs);
    long end = replica.lock().forWriteUnless(replica::isSuperseded, partition.withFailureHandling(() -> {
      LeaderReplica leader = replica.requireLeader();
      if (leader.leaderEpoch() != epoch) {
        throw leadershipEnded();
      }
      AppendDecision decision = leader.append(stored, ALL, context.clock().forRecords());
      replica.settle();
      return switch (decision) {
        case AppendDecision.Appended(long base, long next, int _) -> {
          context.observer().stateAppended(replica.topic(), next - base, batch.remaining());
          yield next;
        }
        case AppendDecision.Duplicate known -> known.endOffset();
        case AppendDecision.Rejected(ErrorCode code, String message) -> throw new OttlaException(code, message);
      };
    }));
    replica.flusher().flushIfDue();
    return end;
  }

  private OttlaException leadershipEnded() {
    return new OttlaException(ErrorCode.NOT_LEADER, "leader epoch " + epoch + " of " + replica.id() + " has ended");
  }

  @Override
  public long highWatermark() {
    long current = replica.lock().callUnless(replica::isSuperseded, knownHighWatermark, replica.core()::highWatermark);
    knownHighWatermark = current;
    return current;
  }

  @Override
  public CompletableFuture<Boolean> committed(long offset) {
    DelayedProduce wait = replica.lock().<@Nullable DelayedProduce>callUnless(replica::isSuperseded, null, () -> {
      LeaderReplica leader = replica.currentLeader();
      boolean lost = leader == null || leader.leaderEpoch() != epoch;
      if (lost || replica.core().highWatermark() >= offset || !context.purgatory().admit()) {
        return null;
      }
      DelayedProduce waiting = new DelayedProduce(context.purgatory(), new AppendOutcome.Ok(offset, epoch, 0), offset,
          ALL);
      replica.waiters().add(waiting);
      replica.settle();
      return waiting;
    });
    if (wait == null) {
      return CompletableFuture.completedFuture(isCommitted(offset));
    }
    if (!wait.isCompleted()) {
      wait.expireAfter(COMMIT_MS, () -> partition.expire(wait));
    }
    return wait.result().thenApply(AppendOutcome.Ok.class::isInstance);
  }

  private boolean isCommitted(long offset) {
    return replica.lock().callUnless(replica::isSuperseded, false, () -> {
      LeaderReplica leader = replica.leader();
      return leader != null && leader.leaderEpoch() == epoch && replica.core().highWatermark() >= offset;
    });
  }

  @Override
  public boolean isCertain() {
    // The lease comes first, because applying the entry that ends this leadership can make the lease valid again.
    return context.session().leaseValid() && replica.newestLeaderEpoch() == epoch && !replica.isSuperseded();
  }

  @Override
  public String toString() {
    return replica.id().toString();
  }
}
