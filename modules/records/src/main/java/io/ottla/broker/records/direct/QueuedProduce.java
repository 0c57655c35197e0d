package io.ottla.broker.records.direct;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.SegmentRolls;
import io.ottla.broker.partition.VerificationGuard;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.ProducerHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A produce request from its arrival until the outcomes of all its batches are known. */
final class QueuedProduce {
  private static final Logger LOG = LoggerFactory.getLogger(QueuedProduce.class);
  /** The cost of an append in addition to its bytes. It limits a task of the event loop to its number of partitions. */
  private static final int BATCH_COST = EventLoop.MAX_BYTES / EventLoop.MAX_TASKS;
  /** The most invalid records that are reported for all batches of a request together. */
  private static final int MAX_RECORD_ERRORS = 1_000;

  private final List<PartitionBatch> batches;
  private final DirectPartition.AppendOptions options;
  private final Function<PartitionBatch, Target> resolve;
  /** The partition of each batch, or null if {@link #errors} has the reason why the batch cannot be appended. */
  private final @Nullable Target[] targets;
  private final @Nullable OttlaException[] errors;
  private final RecordValidator schemas;
  private final IntPredicate mayReadSchema;
  private final AppendOutcome[] outcomes;
  private final AtomicInteger pending = new AtomicInteger(1);
  private final CompletableFuture<List<AppendOutcome>> result = new CompletableFuture<>();
  /** Null if the request has no transactional id. */
  private final @Nullable Verification verification;
  private boolean verificationStarted;
  private long cost;
  /** The index of the first batch that is neither appended nor rejected. */
  private int next;
  /** The turn of that batch while the request is held. */
  private ProduceOrder.@Nullable Turn held;
  private int recordErrors;
  /** Created for the first batch whose topic has a schema or is typed. */
  private @Nullable BatchSchemaCheck schemaCheck;

  /** The destination of a batch. */
  record Target(TopicImage topic, DirectPartition partition) {}

  /**
   * @param resolve returns a batch's partition, or throws {@link OttlaException} to reject the batch; it is called
   *     again after the request has been held
   */
  QueuedProduce(List<PartitionBatch> batches, DirectPartition.AppendOptions options, RecordValidator schemas,
      IntPredicate mayReadSchema, @Nullable Verification verification, Function<PartitionBatch, Target> resolve) {
    this.verification = verification;
    this.schemas = schemas;
    this.mayReadSchema = mayReadSchema;
    this.batches = batches;
    this.options = options;
    this.resolve = resolve;
    this.targets = new Target[batches.size()];
    this.errors = new OttlaException[batches.size()];
    this.outcomes = new AppendOutcome[batches.size()];
    for (int i = 0; i < targets.length; i++) {
      ByteBuffer batch = batches.get(i).batch();
      // A compressed batch of any size can take too long for the event loop.
      cost +=
          BATCH_COST + (BatchFormat.compression(batch) == Compression.NONE ? batch.remaining() : EventLoop.MAX_BYTES);
      resolve(i);
      Target target = targets[i];
      // Validation, and a search of the log that is already known to be needed, run on a worker.
      if (target != null && (isValidated(target.topic()) || target.partition().needsSearch(batch))) {
        cost += EventLoop.MAX_BYTES;
      }
    }
  }

  private static boolean isValidated(TopicImage topic) {
    return topic.hasSchema() || topic.isTyped();
  }

  private void resolve(int index) {
    try {
      targets[index] = resolve.apply(batches.get(index));
      errors[index] = null;
    } catch (OttlaException e) {
      targets[index] = null;
      errors[index] = e;
    }
  }

  /** Returns an estimate of the work of {@link #append}, in bytes. */
  long cost() {
    return cost;
  }

  CompletableFuture<List<AppendOutcome>> result() {
    return result;
  }

  /**
   * Starts the verification of the batches that would open a transaction. The earlier requests of the connection must
   * have been appended. Returns null if {@link #append} need not wait, as on a second call. Never throws.
   */
  @Nullable
  CompletableFuture<?> verify() {
    if (verification == null || verificationStarted) {
      return null;
    }
    verificationStarted = true;
    for (int i = 0; i < targets.length; i++) {
      PartitionBatch batch = batches.get(i);
      Target target = targets[i];
      ProducerHeader producer = batch.producer();
      try {
        VerificationGuard guard = target == null ? null : target.partition().beginVerification(batch.batch());
        if (target != null && producer != null && guard != null) {
          verification.add(i, new TopicIdPartition(target.topic().id(), batch.partition()), producer, guard);
        } else if (target != null && verification.transaction().mayBeKafkaJs()
            && target.partition().repeatsOpenBatch(batch.batch())) {
          verification.addRepeated(i);
        }
      } catch (OttlaException e) {
        targets[i] = null;
        errors[i] = e;
      }
    }
    return verification.send();
  }

  /**
   * Appends the remaining batches in order, and then requests one push and one flush for all. Never throws.
   *
   * @param heldMs how long the connection's requests have been held since this one arrived
   * @return false if a batch is held, in which case the caller must call this method again after a delay
   */
  boolean append(ProduceOrder order, DecompressionLimit decompression, long heldMs) {
    if (held == null && targets.length > 1) {
      rollSegments();
    }
    EventLoop.coalescing(() -> appendUntilHeld(order, decompression, heldMs));
    if (held != null) {
      return false;
    }
    countDown();
    return true;
  }

  private void appendUntilHeld(ProduceOrder order, DecompressionLimit decompression, long heldMs) {
    int first = next;
    while (next < targets.length) {
      ProduceOrder.Turn turn = held == null ? order.next(batches.get(next), options) : held;
      held = append(next, turn, decompression, heldMs) ? null : turn;
      if (held != null) {
        break;
      }
      next++;
    }
    for (int i = first; i < next; i++) {
      Target target = targets[i];
      if (target != null) {
        target.partition().flush();
      }
    }
  }

  private void rollSegments() {
    SegmentRolls rolls = new SegmentRolls();
    for (int i = 0; i < targets.length; i++) {
      Target target = targets[i];
      if (target != null) {
        rolls.add(target.partition(), batches.get(i).batch());
      }
    }
    rolls.run();
  }

  /** Returns false if the batch is held. */
  private boolean append(int index, ProduceOrder.Turn turn, DecompressionLimit decompression, long heldMs) {
    PartitionBatch batch = batches.get(index);
    long memoryBefore = options.memory().bytes();
    try {
      // The metadata and the ACLs may have changed during the wait. A verification covers only the known partitions.
      if (heldMs > 0 && verification == null) {
        resolve(index);
      } else if (heldMs > 0 && targets[index] != null) {
        var _ = resolve.apply(batch);
      }
      Target target = targets[index];
      if (target == null) {
        throw Objects.requireNonNull(errors[index]);
      }
      // As a check of the values, the order is examined last, so that the client learns of any other obstacle.
      Consumer<ByteBuffer> check = turn.isBlocked() ? _ -> rejectOvertaking(turn)
          : valueCheck(target.topic(), decompression);
      VerificationGuard guard = verification == null ? null : verification.guard(index);
      if (verification != null && guard != null && verification.transaction().provesAgeByRetry()) {
        target.partition().forgottenAfterMs(Objects.requireNonNull(batch.producer()))
            .ifPresent(turn::requireYoungerThan);
      }
      await(index, target.partition().append(batch.batch(), turn.isOldest(), options, decompression, check, guard));
      turn.onAppended();
    } catch (OttlaException e) {
      options.memory().tryHold(memoryBefore);
      // A failed verification would not be repeated.
      if ((verification == null || (targets[index] != null && !verification.hasFailed()))
          && turn.shouldHold(e, heldMs)) {
        return false;
      }
      reject(index, turn.onRejected(verification == null ? e : verification.forClient(index, batch, e)));
    } catch (RuntimeException e) {
      LOG.error("event=produce_failed topic={} partition={}", batch.topic(), batch.partition(), e);
      outcomes[index] = new AppendOutcome.Failed(ErrorCode.INTERNAL,
          "Internal broker error; the records may have been written.");
    }
    return true;
  }

  private static void rejectOvertaking(ProduceOrder.Turn turn) {
    throw turn.overtaking();
  }

  private @Nullable Consumer<ByteBuffer> valueCheck(TopicImage topic, DecompressionLimit decompression) {
    if (!isValidated(topic)) {
      return null;
    }
    BatchSchemaCheck check =
        schemaCheck == null ? new BatchSchemaCheck(schemas, mayReadSchema, options.memory()) : schemaCheck;
    schemaCheck = check;
    return batch -> check.check(topic, batch, decompression);
  }

  private void await(int index, CompletableFuture<AppendOutcome> acknowledged) {
    pending.incrementAndGet();
    acknowledged.thenAccept(outcome -> {
      outcomes[index] = outcome;
      countDown();
    });
  }

  private void reject(int index, OttlaException e) {
    if (e.code() == ErrorCode.SCHEMA_VIOLATION) {
      ByteBuffer batch = batches.get(index).batch();
      schemas.recordRejected(batches.get(index).topic(), BatchFormat.count(batch, batch.position()));
    }
    AppendOutcome.Failed failed = AppendOutcome.Failed.of(e);
    recordErrors += failed.records().size();
    outcomes[index] = recordErrors > MAX_RECORD_ERRORS ? new AppendOutcome.Failed(e.code(), e.getMessage()) : failed;
    targets[index] = null;
  }

  private void countDown() {
    if (pending.decrementAndGet() == 0) {
      result.complete(Arrays.asList(outcomes));
    }
  }
}
