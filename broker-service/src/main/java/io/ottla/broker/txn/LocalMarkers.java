package io.ottla.broker.txn;

import io.ottla.broker.coordinator.MarkerCalls;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.TransactionMarker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends transaction markers to the partitions that this broker leads.
 *
 * @param hosted returns a partition of which this broker has a replica, or null
 */
public record LocalMarkers(Function<TopicIdPartition, @Nullable DirectPartition> hosted) implements MarkerCalls {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMarkers.class);

  @Override
  public CompletableFuture<Written> write(TransactionMarker marker, List<TopicIdPartition> partitions, long timeoutMs) {
    Map<TopicIdPartition, CompletableFuture<AppendOutcome>> outcomes = new LinkedHashMap<>();
    List<DirectPartition> appended = new ArrayList<>();
    for (TopicIdPartition id : partitions) {
      DirectPartition partition = hosted.apply(id);
      try {
        if (partition != null) {
          outcomes.put(id, partition.appendMarker(marker, timeoutMs));
          appended.add(partition);
        }
      } catch (OttlaException e) {
        LOG.debug("event=marker_rejected partition={} code={} reason=\"{}\"", id, e.code(), e.getMessage());
      }
    }
    appended.forEach(DirectPartition::flush); // one flush of the journal covers all markers
    return CompletableFuture.allOf(outcomes.values().toArray(CompletableFuture[]::new))
        .thenApply(_ -> new Written(outcomes.entrySet().stream()
            .filter(one -> one.getValue().join() instanceof AppendOutcome.Ok).map(Map.Entry::getKey).toList()));
  }
}
