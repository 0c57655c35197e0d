package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.Compression;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes one produce request that has a {@link ProduceGuard}, as an idempotent operation: each batch carries a
 * marker, and the leaders return the offsets of the records that an earlier attempt wrote. Each instance is used once,
 * by the request's thread.
 *
 * <p>All attempts must route the records with the same partition count. A leader rejects an outdated count unless
 * records with that count are known to be committed. If the topic has recently grown, the request therefore first looks
 * for such records, and uses the current count only if there are none.
 */
public final class GuardedRequest {
  /** An offset at which no log ends, for a condition that names another topic or partition. */
  private static final long UNREACHABLE_OFFSET = Long.MAX_VALUE;

  private final ProduceGuard guard;
  private final @Nullable KeyFence fence;
  private final UUID topicId;
  private final ProduceRules rules;
  private final LeaderRouter router;
  private final long deadlineMs;
  private final ProducerRecords records;
  private final RequestMarker marker;
  private final GuardedRouting routing;
  private final GuardedCalls calls;
  private final GuardedResults outcome;
  /** The shortest window that a leader has stated. The threads that receive the responses update it. */
  private final AtomicLong windowMs = new AtomicLong();
  private ProduceCommand command;
  private SchemaCheck schema = SchemaCheck.PASSED;
  /** The reason to reject the whole request, unless it turns out to be a replay. */
  private @Nullable OttlaException invalid;
  private int existingPartitions;
  /** The partition count of the current routing, or 0 if all records specify their partitions. */
  private int count;
  /** The partition count of the request's committed records, or 0 if none are known. */
  private int committedCount;
  private boolean mustReroute;
  /** By partition, the unknown outcome of a batch that was then rejected for its partition count. */
  private final Map<Integer, AppendOutcome.Failed> unknownBeforeReroute = new HashMap<>();
  private AppendOutcome.@Nullable Failed failedLookup;

  /** @param timeMs the time at which the request was received, in milliseconds since the epoch */
  public GuardedRequest(ProduceCommand command, @Nullable KeyFence fence, UUID topicId, ProduceRules rules,
      LeaderRouter router,
      BatchSender sender, long timeMs) {
    this.command = command;
    this.guard = Objects.requireNonNull(command.guard()).atLevel(router.image().level());
    this.fence = fence;
    this.topicId = topicId;
    this.rules = rules;
    this.router = router;
    this.deadlineMs = router.nowMs() + command.timeoutMs();
    this.records = ProducerRecords.of(command.records());
    this.marker = RequestMarker.of(guard, router.callers(), timeMs);
    this.routing = new GuardedRouting(records, marker);
    this.calls = new GuardedCalls(router, sender, deadlineMs);
    this.outcome = new GuardedResults(guard, topicId, records.size());
  }

  /**
   * @param schemaCheck validates the records; a permanent rejection does not prevent a replay
   * @throws OttlaException if the request is rejected as a whole, or its key is still in use
   */
  public List<RecordResult> run(Function<ProduceCommand, SchemaCheck> schemaCheck, HeldMemory memory) {
    try {
      schema = schemaCheck.apply(command);
      rules.requireUnexpired(command, records, marker.timeMs());
    } catch (OttlaException e) {
      // A replay needs no current schema, so it also succeeds without a controller.
      if ((e.code().retriable() && e.code() != ErrorCode.CONTROLLER_NOT_AVAILABLE)
          || e.code().outcome() != Outcome.REFUSED) {
        throw e;
      }
      invalid = e;
    }
    reserve(memory);
    RetryBackoff backoff = router.backoff();
    MetadataImage image;
    do {
      image = router.image();
      mustReroute = false;
      TopicImage topic = image.topic(topicId).orElse(null);
      if (topic == null) {
        outcome.failRemaining(ErrorCode.UNKNOWN_TOPIC_ID, "The topic was deleted.");
      } else if (fence != null && committedCount == 0 && fence.isOutdated(image, topic)) {
        outcome.failRemaining(ErrorCode.STALE_PARTITION_COUNT,
            "The schema or the validation of the topic's keys changed during the request. Retry the request.");
      } else if (chooseCount(image, topic)) {
        write(route(), schemaCheck);
      }
    } while (mustReroute && backoff.await(image, deadlineMs - router.nowMs()));
    if (mustReroute) {
      outcome.failRemaining(ErrorCode.STALE_PARTITION_COUNT,
          "This broker has not yet received a change of the topic's partitions or key schema. Retry the request.");
    }
    return outcome.finish(windowMs.get());
  }

  /**
   * Instead of {@link #run}, only queries the leaders whether an earlier attempt with the same fingerprint has written.
   *
   * @param partitions the partitions to query; afterwards, those that have the key with another fingerprint
   * @throws OttlaException if the result depends on a leader that does not report it
   */
  boolean hasEarlierAttempt(BitSet partitions) {
    int[] queried = partitions.stream().toArray();
    partitions.clear();
    existingPartitions = router.image().topic(topicId).map(topic -> topic.partitions().size()).orElse(0);
    for (int partition : queried) {
      lookUp(partition, (found, _) -> {
        earlierAttempt(found);
        partitions.set(partition, found instanceof GuardedOutcome.Plain(AppendOutcome.Failed failed)
            && failed.code() == ErrorCode.IDEMPOTENCY_KEY_REUSED);
      });
    }
    calls.run();
    AppendOutcome.Failed failed = failedLookup;
    if (committedCount == 0 && failed != null && partitions.isEmpty()) {
      throw lookupError(failed).exception(lookupMessage(failed));
    }
    return committedCount != 0;
  }

  /** Like {@link #hasEarlierAttempt}, in all partitions, and also for records that have specified their partitions. */
  public boolean isWritten() {
    existingPartitions = router.image().topic(topicId).map(topic -> topic.partitions().size()).orElse(0);
    BitSet written = new BitSet();
    for (int i = 0; i < existingPartitions; i++) {
      int partition = i;
      lookUp(partition, (found, _) -> {
        earlierAttempt(found);
        written.set(partition, found instanceof GuardedOutcome.Known(List<GuardedOutcome.Run> runs) && !runs.isEmpty());
      });
    }
    calls.run();
    AppendOutcome.Failed failed = failedLookup;
    if (written.isEmpty() && failed != null) {
      throw lookupError(failed).exception(lookupMessage(failed));
    }
    return !written.isEmpty();
  }

  /** Returns the error of a request whose key has another fingerprint, after {@link #hasEarlierAttempt}. */
  KeyRejection reusedKey(String message) {
    return new KeyRejection(new RecordResult.Failed(null, ErrorCode.IDEMPOTENCY_KEY_REUSED, message), windowMs.get());
  }

  private void reserve(HeldMemory memory) {
    long bytes = 0;
    int keyed = 0;
    for (int i = 0; i < records.size(); i++) {
      bytes += records.maxSizeInBatch(i);
      keyed += records.hasKey(i) || records.partition(i) != ProducerRecords.NONE ? 1 : 0;
    }
    // The other records share one partition. An atomic request is encoded as one batch, however large it is.
    int partitions = Math.min(keyed + 1, router.image().topic(topicId).map(one -> one.partitions().size()).orElse(1));
    memory.addUpToAll(guard.isAtomic() ? ProduceRequest.COPIES * (PartitionWrite.BATCH_OVERHEAD + bytes)
        : rules.batchMemory(bytes, partitions));
  }

  /** Determines the partition count for the routing. Returns false if that is not possible at the moment. */
  private boolean chooseCount(MetadataImage image, TopicImage topic) {
    existingPartitions = topic.partitions().size();
    if (!routing.dependsOnCount()) {
      return true;
    }
    if (guard.isAtomic()) {
      throw new IllegalArgumentException("the records of a session or a conditional write need a partition");
    }
    if (committedCount == 0) {
      routing.earlierPartitions(image, topic, rules.idempotencyWindowMs()).stream()
          .forEach(partition -> lookUp(partition, (found, _) -> earlierAttempt(found)));
      calls.run();
      AppendOutcome.Failed failed = failedLookup;
      if (committedCount == 0 && failed != null) {
        outcome.failRemaining(lookupError(failed), lookupMessage(failed));
        return false;
      }
    }
    count = committedCount == 0 ? existingPartitions : committedCount;
    mustReroute = count > existingPartitions;
    return !mustReroute;
  }

  private void earlierAttempt(GuardedOutcome found) {
    if (found instanceof GuardedOutcome.Known(List<GuardedOutcome.Run> runs) && !runs.isEmpty()) {
      committedCount = runs.getFirst().partitionCount();
    } else if (found instanceof GuardedOutcome.Plain(AppendOutcome.Failed failed)
        && (failedLookup == null || failed.code() == ErrorCode.IDEMPOTENCY_KEY_REUSED)) {
      failedLookup = failed;
    }
  }

  /** Groups the records by partition, in request order, and validates those that have no result yet. */
  private Collection<GuardedWrite> route() {
    RecordResults results = outcome.results();
    Map<Integer, GuardedWrite> writes = new LinkedHashMap<>();
    for (int i = 0; i < records.size(); i++) {
      int partition = routing.partition(i, count, existingPartitions);
      if (partition != PartitionChooser.UNKNOWN) {
        writes.computeIfAbsent(partition, number -> new GuardedWrite(number, records, results)).add(i);
      }
      RecordResult.Failed rejection =
          results.isKnown(i) ? null : rules.rejection(records, i, partition, schema, command.handling());
      if (rejection != null) {
        reject(i, rejection);
      }
    }
    if (guard.isAtomic()) {
      if (writes.size() > 1) {
        throw new IllegalArgumentException("a session or a conditional write has only one partition");
      }
      writes.values().forEach(this::requireOneBatch);
    }
    return writes.values();
  }

  private void reject(int index, RecordResult.Failed rejection) {
    if (command.validation() == Validation.ALL_FIRST) {
      invalid = invalid != null ? invalid : ProduceRequest.invalid(index, rejection);
    } else if (guard.isAtomic()) {
      outcome.failRemaining(rejection.code(), ProduceRequest.invalid(index, rejection).getMessage());
    } else {
      outcome.results().failed(index, rejection);
    }
  }

  private void requireOneBatch(GuardedWrite write) {
    if (invalid == null && write.nextBatch(Long.MAX_VALUE) && write.batchBytes() > rules.maxBatchBytes()) {
      // The estimate is far too high for many small records.
      int bytes = write.encode(marker.at(0, count), Compression.NONE).remaining();
      if (bytes > rules.maxBatchBytes()) {
        write.failAll(ErrorCode.RECORD_TOO_LARGE, "The request must be written as one batch, which takes " + bytes
            + " bytes; max.message.bytes is " + rules.maxBatchBytes() + ". Send fewer records per request.");
      }
    }
  }

  private void write(Collection<GuardedWrite> writes, Function<ProduceCommand, SchemaCheck> schemaCheck) {
    failedLookup = null;
    // A record that is invalid now may have been written before the topic's schema or settings changed.
    for (GuardedWrite write : writes) {
      if (guard.identity() != null && (invalid != null || write.hasFailure())) {
        lookUp(write.partition(), (found, _) -> lookedUp(write, found));
      }
    }
    calls.run();
    if (mustReroute || outcome.isDecided()) {
      return;
    }
    if (invalid == null) {
      writes.forEach(this::sendNext);
      calls.run();
    } else if (failedLookup != null) {
      outcome.failRemaining(lookupError(failedLookup), lookupMessage(failedLookup));
    } else if (!outcome.hasWrittenRecords()) {
      throw invalid;
    } else if (outcome.hasRemainingRecords()) {
      // A partly written request cannot be rejected as a whole, so each missing record is validated separately.
      invalid = null;
      outcome.revalidated();
      if (command.validation() != Validation.SKIP_INVALID) {
        command = command.withValidation(Validation.EACH_RECORD);
      }
      schema = schemaCheck.apply(command);
      write(route(), schemaCheck);
    }
  }

  private void lookUp(int partition, GuardedCall.Listener listener) {
    TopicIdPartition id = new TopicIdPartition(topicId, partition);
    WriteGuard wanted = marker.at(0, count);
    GuardOptions options = new GuardOptions(GuardOptions.ANY_OFFSET, false, existingPartitions, fence);
    calls.add(new GuardedCall(id, 0, GuardOptions.ANY_OFFSET, false,
        (leader, timeoutMs) -> leader.lookUp(id, wanted, options, timeoutMs).thenApply(this::unwrap), listener));
  }

  private GuardedOutcome unwrap(GuardedOutcome response) {
    if (response instanceof GuardedOutcome.WithWindow(GuardedOutcome inner, long statedMs)) {
      windowMs.updateAndGet(shortest -> shortest == 0 ? statedMs : Math.min(shortest, statedMs));
      return inner;
    }
    return response;
  }

  private void lookedUp(GuardedWrite write, GuardedOutcome found) {
    switch (found) {
      case GuardedOutcome.Known(List<GuardedOutcome.Run> runs) -> known(write, runs);
      case GuardedOutcome.Plain(AppendOutcome.Failed failed) -> {
        failedLookup = failed;
        write.failAll(lookupError(failed), lookupMessage(failed));
      }
      default -> outcome.decide(found, write.partition());
    }
  }

  /** Returns the error of a request whose lookup has failed. A lookup writes nothing, even if it times out. */
  private static ErrorCode lookupError(AppendOutcome.Failed failed) {
    return failed.code() == ErrorCode.REQUEST_TIMED_OUT || failed.code() == ErrorCode.INDETERMINATE
        ? ErrorCode.LEADER_NOT_AVAILABLE
        : failed.code();
  }

  private static String lookupMessage(AppendOutcome.Failed failed) {
    return lookupError(failed) == failed.code() ? failed.message()
        : "The leader did not report in time whether an earlier attempt wrote the records. Retry the request.";
  }

  private void sendNext(GuardedWrite write) {
    if (!write.nextBatch(guard.isAtomic() ? Long.MAX_VALUE : rules.maxBatchBytes())) {
      return;
    }
    TopicIdPartition id = new TopicIdPartition(topicId, write.partition());
    ByteBuffer batch = write.encode(marker.at(write.firstOrdinal(), count), rules.compression());
    GuardOptions options =
        new GuardOptions(expectedOffset(write), count > 0 && count == committedCount, existingPartitions, fence);
    calls.add(new GuardedCall(id, batch.remaining(), options.expectedOffset(), !write.isLastBatch(),
        (leader, timeoutMs) -> leader.appendGuarded(id, batch.duplicate(), options, timeoutMs).thenApply(this::unwrap),
        (result, unknown) -> appended(write, options, result,
            unknown != null ? unknown : unknownBeforeReroute.get(write.partition()))));
  }

  private long expectedOffset(GuardedWrite write) {
    ProduceGuard.Condition condition = guard.condition();
    return condition == null ? GuardOptions.ANY_OFFSET
        : condition.names(topicId, write.partition()) ? condition.offset() + write.firstOrdinal() : UNREACHABLE_OFFSET;
  }

  /** @param unknown the failure of an earlier attempt that may have written this batch, or null */
  private void appended(GuardedWrite write, GuardOptions options, GuardedOutcome result,
      AppendOutcome.@Nullable Failed unknown) {
    if (unknown != null) {
      outcome.mayHaveWritten();
    }
    switch (result) {
      case GuardedOutcome.Plain(AppendOutcome.Ok written) -> {
        outcome.mayHaveWritten();
        committedCount = count;
        write.batchWritten(written.baseOffset(), written.time());
        sendNext(write);
      }
      case GuardedOutcome.Plain(AppendOutcome.Failed failed) -> failed(write, failed, unknown);
      case GuardedOutcome.Known(List<GuardedOutcome.Run> runs) -> {
        if (!known(write, runs)) {
          return;
        }
        if (write.batchHasResults()) {
          sendNext(write);
        } else {
          write.batchFailed(ErrorCode.INTERNAL, "The leader reported a duplicate without its offsets.");
        }
      }
      case GuardedOutcome.Superseded _ -> outcome.decide(result, write.partition());
      default -> {
        // An attempt that is still on its way can succeed later, unless the log has passed the expected offset.
        boolean certain = unknown == null || (result instanceof GuardedOutcome.OffsetMismatch(long end)
            && (end > options.expectedOffset() || options.expectedOffset() == UNREACHABLE_OFFSET));
        if (certain) {
          outcome.decide(result, write.partition());
        } else {
          write.batchFailed(Objects.requireNonNull(unknown).code(), unknown.message());
        }
      }
    }
  }

  private void failed(GuardedWrite write, AppendOutcome.Failed failed, AppendOutcome.@Nullable Failed unknown) {
    if (failed.code() == ErrorCode.STALE_PARTITION_COUNT) {
      mustReroute = true;
      if (unknown != null) {
        unknownBeforeReroute.put(write.partition(), unknown);
      }
    } else if (unknown != null) {
      write.batchFailed(unknown.code(), unknown.message());
    } else if (failed.records().isEmpty() || guard.isAtomic()) {
      write.batchFailed(failed.code(), failed.message());
    } else {
      write.rejected(failed.records());
      sendNext(write);
    }
  }

  /** Stores the offsets that an earlier attempt received. Returns whether the write can continue after them. */
  private boolean known(GuardedWrite write, List<GuardedOutcome.Run> runs) {
    if (runs.isEmpty()) {
      return true;
    }
    if (guard.identity() instanceof ProduceGuard.Session) {
      outcome.decide(new GuardedOutcome.Known(runs), write.partition());
      return false;
    }
    int earlierCount = runs.getFirst().partitionCount();
    if (earlierCount == count) {
      committedCount = count;
      runs.stream().filter(run -> run.partitionCount() == count)
          .forEach(run -> write.written(run.firstOrdinal(), run.count(), run.baseOffset(), run.time()));
      return true;
    }
    if (committedCount == 0 || committedCount == earlierCount) {
      committedCount = earlierCount;
      mustReroute = true;
    } else {
      write.failAll(ErrorCode.INDETERMINATE, "Attempts of this request were routed to " + earlierCount + " and to "
          + committedCount + " partitions, so its records may have been written twice.");
    }
    return false;
  }
}
