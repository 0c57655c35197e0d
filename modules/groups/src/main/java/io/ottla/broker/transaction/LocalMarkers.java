package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.SegmentRolls;
import io.ottla.broker.partition.VerificationGuard;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionState;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.TransactionMarker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends transaction markers to the partitions that this broker leads. If a partition cannot tell a marker from the
 * delayed copy of an earlier one, the transaction's current coordinator must first confirm the decision.
 *
 * @param hosted returns a partition of which this broker has a replica, or null
 * @param describe requests the confirmed state of a transactional id from its coordinator, without blocking
 */
public record LocalMarkers(Function<TopicIdPartition, @Nullable DirectPartition> hosted,
    Function<String, CompletableFuture<TransactionDescription>> describe) implements MarkerCalls {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMarkers.class);

  private record Target(TopicIdPartition id, DirectPartition partition, @Nullable VerificationGuard guard) {}

  @Override
  public CompletableFuture<Written> write(String id, TransactionMarker marker,
      List<TopicIdPartition> partitions, long timeoutMs) {
    List<Target> ready = new ArrayList<>();
    List<Target> unconfirmed = new ArrayList<>();
    for (TopicIdPartition one : partitions) {
      DirectPartition partition = hosted.apply(one);
      if (partition != null) {
        VerificationGuard guard = partition.beginVerification(marker);
        (guard == null ? ready : unconfirmed).add(new Target(one, partition, guard));
      }
    }
    CompletableFuture<List<TopicIdPartition>> written = append(marker, ready, timeoutMs);
    if (unconfirmed.isEmpty()) {
      return written.thenApply(Written::new);
    }
    return describe.apply(id).handle((current, failure) -> failure == null && isDecision(marker, current))
        .thenCompose(confirmed -> append(marker, confirmed ? unconfirmed : List.of(), timeoutMs))
        .thenCombine(written, (late, early) -> new Written(Stream.concat(early.stream(), late.stream()).toList()));
  }

  /** A copy of an earlier marker with the same producer epoch and outcome has the same effect as the current one. */
  private static boolean isDecision(TransactionMarker marker, TransactionDescription current) {
    return current.producer().equals(new Producer(marker.producerId(), marker.producerEpoch()))
        && current.state() == (marker.commit() ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT);
  }

  /** Returns the partitions in which the marker is committed. */
  private static CompletableFuture<List<TopicIdPartition>> append(TransactionMarker marker, List<Target> targets,
      long timeoutMs) {
    SegmentRolls rolls = new SegmentRolls();
    targets.forEach(target -> rolls.add(target.partition(), marker));
    rolls.run();
    Map<Target, CompletableFuture<AppendOutcome>> outcomes = new LinkedHashMap<>();
    for (Target target : targets) {
      try {
        outcomes.put(target, target.partition().appendMarker(marker, target.guard(), timeoutMs));
      } catch (OttlaException e) {
        LOG.debug("event=marker_rejected partition={} code={} reason=\"{}\"", target.id(), e.code(), e.getMessage());
      }
    }
    outcomes.keySet().forEach(target -> target.partition().flush()); // one flush of the journal covers all markers
    return CompletableFuture.allOf(outcomes.values().toArray(CompletableFuture[]::new))
        .thenApply(_ -> outcomes.entrySet().stream().filter(one -> one.getValue().join() instanceof AppendOutcome.Ok)
            .map(one -> one.getKey().id()).toList());
  }
}
