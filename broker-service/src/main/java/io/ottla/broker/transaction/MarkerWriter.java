package io.ottla.broker.transaction;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.broker.transaction.core.Decision;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.time.MonotonicClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second phase of a transaction: sends its marker to the leaders of its partitions and to the coordinators of its
 * groups, and retries until all have committed it. Thread-safe.
 *
 * @param peers returns the partitions of the broker at an INTERNAL endpoint
 * @param groups sends requests as the broker itself
 */
public record MarkerWriter(BrokerView view, MarkerCalls local, Function<Endpoint, MarkerCalls> peers,
    GroupGateway groups, MonotonicClock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(MarkerWriter.class);
  private static final long ATTEMPT_MS = 5_000;
  private static final long CHECK_INTERVAL_MS = 100;
  private static final long WARN_AFTER_MS = 30_000;
  /** The pause between the attempts for a participant that stays unavailable. */
  private static final long SLOW_RETRY_MS = 500;
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(1);

  /** Blocks until every participant has the marker and returns true, or returns false once the caller has stopped. */
  boolean write(Decision decision, BooleanSupplier stopped) throws InterruptedException {
    Set<TopicIdPartition> partitions = new TreeSet<>(decision.participants().partitions());
    Set<String> groupIds = new TreeSet<>(decision.participants().groups());
    RetryBackoff backoff = new RetryBackoff(view);
    long startMs = clock.millis();
    boolean warned = false;
    while (!stopped.getAsBoolean()) {
      MetadataImage image = view.image();
      attempt(decision, partitions, groupIds, image);
      removeDeleted(partitions);
      if (partitions.isEmpty() && groupIds.isEmpty()) {
        return true;
      }
      long elapsedMs = clock.millis() - startMs;
      if (!warned && elapsedMs > WARN_AFTER_MS) {
        warned = true;
        LOG.warn(
            "event=markers_delayed producerId={} partitions={} groups={} remedy=\"restore the leaders and in-sync "
                + "replicas of the transaction's partitions\"",
            decision.marker().producerId(), partitions.size(), groupIds.size());
      }
      if (elapsedMs > ATTEMPT_MS) {
        Thread.sleep(SLOW_RETRY_MS);
      } else {
        backoff.await(image, ATTEMPT_MS);
      }
    }
    return false;
  }

  /** Sends the marker to all participants in parallel, and removes those that have committed it. */
  private void attempt(Decision decision, Set<TopicIdPartition> partitions, Set<String> groupIds,
      MetadataImage image) {
    TransactionMarker marker = decision.marker();
    Map<Integer, List<TopicIdPartition>> byLeader = byLeader(partitions, image);
    List<CompletableFuture<MarkerCalls.Written>> writes = new ArrayList<>();
    byLeader.forEach((leader, led) -> {
      MarkerCalls calls = leader == view.brokerId() ? local
          : image.broker(leader).flatMap(broker -> broker.endpoint(Endpoint.INTERNAL)).map(peers).orElse(null);
      if (calls != null) {
        writes.add(calls.write(decision.id(), marker, led, ATTEMPT_MS));
      }
    });
    Map<String, CompletableFuture<Boolean>> ends = new HashMap<>();
    groupIds.forEach(group -> ends.put(group,
        groups.begin(new GroupCall.EndTransaction(group, marker.producerId(), marker.serial(), marker.commit()))));

    CompletableFuture<?> all = CompletableFuture
        .allOf(Stream.concat(writes.stream(), ends.values().stream()).toArray(CompletableFuture[]::new));
    long deadlineMs = clock.millis() + ATTEMPT_MS;
    boolean waiting = true;
    while (waiting) {
      waiting = !Futures.await(all, CHECK_INTERVAL_MS) && clock.millis() < deadlineMs
          && byLeader.equals(byLeader(partitions, view.image()));
    }
    writes.stream().filter(MarkerWriter::succeeded)
        .forEach(write -> write.join().partitions().forEach(partitions::remove));
    groupIds.removeIf(group -> succeeded(Objects.requireNonNull(ends.get(group))));
  }

  private static boolean succeeded(CompletableFuture<?> future) {
    return future.state() == Future.State.SUCCESS;
  }

  private static Map<Integer, List<TopicIdPartition>> byLeader(Set<TopicIdPartition> partitions, MetadataImage image) {
    return partitions.stream().collect(Collectors.groupingBy(
        id -> image.partition(id.topicId(), id.partition()).map(PartitionState::leader)
            .orElse(PartitionState.NO_LEADER)));
  }

  /** Removes the partitions of deleted topics. An unknown topic may also be newer than this broker's metadata. */
  private void removeDeleted(Set<TopicIdPartition> partitions) throws InterruptedException {
    Predicate<TopicIdPartition> unknown = id -> view.image().topic(id.topicId()).isEmpty();
    if (partitions.stream().anyMatch(unknown) && view.catchUp(CATCH_UP_TIMEOUT)) {
      partitions.removeIf(unknown);
    }
  }
}
