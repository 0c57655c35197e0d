package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the batches of atomic writes to this broker's partitions. As in KIP-890, the coordinator first verifies each
 * batch that opens a transaction. A write has one verification in flight, and the batches that arrive meanwhile share
 * the next one, so a write to thousands of partitions sends only a few. Thread-safe.
 */
public final class VerifiedAppends {
  private static final Logger LOG = LoggerFactory.getLogger(VerifiedAppends.class);

  private record Write(String transactionalId, long producerId, short producerEpoch) {}

  private record Waiting(Partition partition, ByteBuffer bytes, CompletableFuture<Long> serial) {}

  private final TransactionCheck coordinators;
  /** For each write with a verification in flight, the batches that wait for the next one. Guarded by itself. */
  private final Map<Write, List<Waiting>> queued = new HashMap<>();

  public VerifiedAppends(TransactionCheck coordinators) {
    this.coordinators = coordinators;
  }

  /** See {@link PartitionService#appendTransactional}. */
  public CompletableFuture<AppendOutcome> append(Partition partition, String transactionalId, ByteBuffer batch,
      long timeoutMs) {
    VerificationGuard guard = partition.direct().beginVerification(batch);
    if (guard == null) {
      return partition.appendVerified(batch, null, timeoutMs);
    }
    Write write = new Write(transactionalId, guard.producerId(), BatchFormat.producerEpoch(batch, batch.position()));
    return verify(write, new Waiting(partition, batch, new CompletableFuture<>()))
        .handle((serial, failure) -> failure == null
            ? partition.appendVerified(batch, guard.verified(serial), timeoutMs)
            : CompletableFuture.<AppendOutcome>completedFuture(rejection(failure)))
        .thenCompose(outcome -> outcome).exceptionally(bug -> {
          LOG.error("event=produce_failed partition={}", partition.replica().id(), bug);
          return new AppendOutcome.Failed(ErrorCode.INTERNAL,
              "Internal broker error; the records may have been written.");
        });
  }

  /** A batch never joins a request in flight, whose response may predate a marker that the batch's guard has missed. */
  private CompletableFuture<Long> verify(Write write, Waiting batch) {
    synchronized (queued) {
      List<Waiting> next = queued.putIfAbsent(write, new ArrayList<>());
      if (next != null) {
        next.add(batch);
        return batch.serial();
      }
    }
    send(write, List.of(batch));
    return batch.serial();
  }

  private void send(Write write, List<Waiting> batches) {
    var _ = coordinators.verify(write.transactionalId(), write.producerId(), write.producerEpoch(),
        batches.stream().map(one -> one.partition().replica().id()).toList()).whenComplete((serial, failure) -> {
          List<Waiting> next = takeQueued(write);
          if (next != null) {
            send(write, next);
          }
          if (failure == null) {
            rollSegments(batches);
          }
          for (Waiting batch : batches) {
            if (failure == null) {
              batch.serial().complete(serial);
            } else {
              batch.serial().completeExceptionally(failure);
            }
          }
        });
  }

  /** One thread appends all batches of a verification, so the appends must not wait for the disk. */
  private static void rollSegments(List<Waiting> batches) {
    SegmentRolls rolls = new SegmentRolls();
    batches.forEach(batch -> rolls.add(batch.partition().direct(), batch.bytes()));
    rolls.run();
  }

  private @Nullable List<Waiting> takeQueued(Write write) {
    synchronized (queued) {
      List<Waiting> next = Objects.requireNonNull(queued.remove(write));
      if (next.isEmpty()) {
        return null;
      }
      queued.put(write, new ArrayList<>());
      return next;
    }
  }

  /** The batch was not appended, even if the outcome of its verification is unknown. */
  private static AppendOutcome.Failed rejection(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof OttlaException e)) {
      throw new CompletionException(cause);
    }
    return e.code().retriable() || e.code().outcome() == Outcome.UNKNOWN
        ? new AppendOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, "Cannot verify the transaction: " + e.getMessage())
        : new AppendOutcome.Failed(ErrorCode.INVALID_TXN_STATE, e.getMessage());
  }
}
