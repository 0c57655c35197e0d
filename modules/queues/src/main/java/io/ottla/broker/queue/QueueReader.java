package io.ottla.broker.queue;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.ReadAhead;
import io.ottla.broker.queue.core.ShareScope;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Executes the read plans of one queue, and applies their results to its state and its cache. Methods block. */
final class QueueReader {
  private final QueueStore store;
  private final QueueServices services;
  private final ReadAhead cache;
  private final QueueFilter filter;

  /** What the reads of one round of the {@link Receivers} have found. */
  static final class Round {
    long number;
    boolean progress;
    boolean unavailable;
    /** Whether the round runs without waiting requests, see {@link QueueFilter}. */
    boolean sweeps;
    boolean admitted;
    boolean filterDeferred;
  }

  QueueReader(QueueStore store, QueueServices services, ReadAhead cache, QueueFilter filter) {
    this.store = store;
    this.services = services;
    this.cache = cache;
    this.filter = filter;
  }

  static TopicReadCommand command(TopicImage topic, ReadAhead.Plan plan) {
    List<ReadPosition> positions = plan.offsets().entrySet().stream()
        .map(one -> new ReadPosition(Copies.topicPartition(one.getKey()), new OffsetSpec.At(one.getValue()))).toList();
    // A timeout above 0 makes the read skip a slow leader early. This read never waits for records.
    return new TopicReadCommand(topic.name(), positions, OffsetSpec.earliest(), plan.maxBytes(), 1, plan.maxRecords(),
        1,
        topic.id(), AccessCheck.NONE, 2L * plan.maxBytes());
  }

  /** @param verifier null unless the plan is for copies */
  void read(TopicImage topic, @Nullable LetterVerifier verifier, Round round, ReadAhead.Plan wanted) {
    ReadAhead.Plan plan = filter.withoutBackoffs(wanted);
    if (plan.offsets().size() < wanted.offsets().size()) {
      round.filterDeferred = true;
      round.unavailable = true;
    }
    if (plan.offsets().isEmpty()) {
      return;
    }
    try (HeldMemory held = services.openRead()) {
      TopicReadResult result;
      try {
        result = services.records().readNow(command(topic, plan), held);
      } catch (OttlaException e) {
        round.unavailable = true;
        store.change((_, now) -> {
          cache.onFailed(plan);
          round.progress |= e.code().isRemoteFailure()
              && cache.onUnreadable(plan, plan.offsets().firstEntry().getKey(), String.valueOf(e.getMessage()), now);
        });
        return;
      }
      round.unavailable |= !result.unavailable().isEmpty();
      Map<Integer, List<Record>> found = new HashMap<>();
      result.records()
          .forEach(part -> found.computeIfAbsent(part.partition(), _ -> new ArrayList<>()).addAll(part.records()));
      if (verifier != null) {
        found.forEach((partition, records) -> records.removeIf(record -> !verifier.isCopy(partition, record)));
      }
      QueueFilter.Evaluation tested = filter.evaluate(store.definition(), verifier == null ? result.records()
          : found.entrySet().stream().map(one -> new PartitionRecords(one.getKey(), one.getValue())).toList(),
          verifier != null, held);
      if (tested.deferred()) {
        round.filterDeferred = true;
        round.unavailable = true;
        // The next read omits the deferred partitions, and so reaches the others.
        round.progress = true;
        if (round.sweeps) {
          filter.sweepSoon();
        }
      }
      // A read that returns records may have reached its limit before it has looked at every partition.
      boolean exhausted = plan.admits() && result.lost() == null && found.values().stream().allMatch(List::isEmpty);
      store.change((state, now) -> {
        for (ReadPosition position : result.next()) {
          int number = verifier == null ? position.partition() : Copies.partitionOf(position.partition());
          long next = ((OffsetSpec.At) position.from()).offset();
          boolean progress = result.lost() == null
              ? cache.apply(plan, number, found.getOrDefault(position.partition(), List.of()), next,
                  tested.of(position.partition()),
                  (from, to) -> to - from - result.hidden().count(number, from, to), now)
              : moveIntoRange(state, plan, number, next);
          round.progress |= progress;
          round.admitted |= progress && plan.admits();
          OttlaException failure = result.remoteFailures().get(position.partition());
          if (failure != null && Objects.equals(plan.offsets().get(number), next)) {
            round.progress |= cache.onUnreadable(plan, number, String.valueOf(failure.getMessage()), now);
          } else if (exhausted && !result.unavailable().contains(position.partition())) {
            state.unreadable().onEndOfLog(number, next);
          }
        }
        if (verifier == null) {
          result.records().forEach(part -> ShareScope.markBatches(state, part.partition(), part.records()));
        }
        // A read for a former filter is discarded, which must not look like the end of the topic.
        round.progress |= !Objects.equals(tested.filter(), state.definition().settings().filter());
      });
    }
  }

  /** Follows a read that has moved a position which was outside its partition's log. */
  private boolean moveIntoRange(QueueState state, ReadAhead.Plan plan, int number, long next) {
    long planned = Objects.requireNonNull(plan.offsets().get(number));
    if (plan.generation() == state.definition().generation() && next > planned) {
      state.partition(number).trim(next);
    } else if (plan.generation() == state.definition().generation() && next < planned) {
      state.partition(number).truncate(next);
    }
    return true;
  }
}
