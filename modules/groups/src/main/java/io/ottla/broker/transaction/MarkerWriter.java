package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.core.Decision;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.time.MonotonicClock;
import io.ottla.formats.Backoff;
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
 * @param groups sends a request as the broker itself, without retries
 */
public record MarkerWriter(BrokerView view, MarkerCalls local, Function<Endpoint, MarkerCalls> peers,
    Function<GroupCall.EndTransaction, CompletableFuture<Boolean>> groups, MonotonicClock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(MarkerWriter.class);
  private static final long ATTEMPT_MS = 5_000;
  private static final long CHECK_INTERVAL_MS = 100;
  private static final long WARN_AFTER_MS = 30_000;
  private static final Backoff BACKOFF = new Backoff(5, 50);
  /** The pause between the attempts for a participant that stays unavailable. */
  private static final long SLOW_RETRY_MS = 500;
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Sends the first attempt on the calling thread, and the retries in tasks of the scheduler.
   *
   * @return a future that completes with true once every participant has the marker, or with false once the caller has
   *     stopped. It completes on the calling thread or in a task, so its callbacks may block.
   */
  CompletableFuture<Boolean> write(Decision decision, Scheduler scheduler, BooleanSupplier stopped) {
    Delivery delivery = new Delivery(decision, scheduler, stopped);
    delivery.run(delivery::attempt);
    return delivery.done;
  }

  /** The participants that still lack the marker of one decision. Only one step at a time changes them. */
  private final class Delivery {
    private final Decision decision;
    private final Scheduler scheduler;
    private final BooleanSupplier stopped;
    private final Set<TopicIdPartition> partitions;
    private final Set<String> groupIds;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private final long startMs = clock.millis();
    private long backoffMs;
    private long imageIndex = -1;
    private boolean warned;

    Delivery(Decision decision, Scheduler scheduler, BooleanSupplier stopped) {
      this.decision = decision;
      this.scheduler = scheduler;
      this.stopped = stopped;
      this.partitions = new TreeSet<>(decision.participants().partitions());
      this.groupIds = new TreeSet<>(decision.participants().groups());
    }

    void run(Runnable step) {
      try {
        step.run();
      } catch (RuntimeException e) {
        done.completeExceptionally(e);
      }
    }

    /** Sends the marker to all participants in parallel, and then removes those that have committed it. */
    void attempt() {
      if (stopped.getAsBoolean()) {
        done.complete(false);
        return;
      }
      MetadataImage image = view.image();
      TransactionMarker marker = decision.marker();
      Map<Integer, List<TopicIdPartition>> byLeader = byLeader(partitions.stream(), image);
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
          groups.apply(new GroupCall.EndTransaction(group, marker.producerId(), marker.serial(), marker.commit()))));

      CompletableFuture<?> all = CompletableFuture
          .allOf(Stream.concat(writes.stream(), ends.values().stream()).toArray(CompletableFuture[]::new));
      limitWait(all, byLeader, clock.millis() + ATTEMPT_MS);
      // The last response may arrive on an event loop, which must not wait for the coordinator's lock.
      var _ = all.whenComplete((_, _) -> scheduler.execute(() -> run(() -> {
        writes.stream().filter(MarkerWriter::succeeded)
            .forEach(write -> write.join().partitions().forEach(partitions::remove));
        groupIds.removeIf(group -> succeeded(Objects.requireNonNull(ends.get(group))));
        removeDeleted(partitions);
        finishOrRetry(image);
      })));
    }

    /** Ends the wait for the responses at the deadline, or when a partition has a new leader. */
    private void limitWait(CompletableFuture<?> responses, Map<Integer, List<TopicIdPartition>> byLeader,
        long deadlineMs) {
      scheduler.schedule(CHECK_INTERVAL_MS, () -> run(() -> {
        if (!responses.isDone() && clock.millis() < deadlineMs
            && byLeader.equals(byLeader(byLeader.values().stream().flatMap(List::stream), view.image()))) {
          limitWait(responses, byLeader, deadlineMs);
        } else {
          responses.complete(null);
        }
      }));
    }

    private void finishOrRetry(MetadataImage attempted) {
      if (partitions.isEmpty() && groupIds.isEmpty()) {
        done.complete(true);
        return;
      }
      long elapsedMs = clock.millis() - startMs;
      if (!warned && elapsedMs > WARN_AFTER_MS) {
        warned = true;
        LOG.warn(
            "event=markers_delayed producerId={} partitions={} groups={} remedy=\"restore the leaders and in-sync "
                + "replicas of the transaction's partitions\"",
            decision.marker().producerId(), partitions.size(), groupIds.size());
      }
      // New metadata resets the back-off, because a new leader may learn of its role slightly later than this broker.
      backoffMs = attempted.index() == imageIndex ? BACKOFF.nextMs(backoffMs) : BACKOFF.firstMs();
      imageIndex = attempted.index();
      long pauseMs = view.image().index() == imageIndex ? backoffMs : 0;
      scheduler.schedule(elapsedMs > ATTEMPT_MS ? SLOW_RETRY_MS : pauseMs, () -> run(this::attempt));
    }
  }

  private static boolean succeeded(CompletableFuture<?> future) {
    return future.state() == Future.State.SUCCESS;
  }

  private static Map<Integer, List<TopicIdPartition>> byLeader(Stream<TopicIdPartition> partitions,
      MetadataImage image) {
    return partitions.collect(Collectors.groupingBy(
        id -> image.partition(id.topicId(), id.partition()).map(PartitionState::leader)
            .orElse(PartitionState.NO_LEADER)));
  }

  /** Removes the partitions of deleted topics. An unknown topic may also be newer than this broker's metadata. */
  private void removeDeleted(Set<TopicIdPartition> partitions) {
    Predicate<TopicIdPartition> unknown = id -> view.image().topic(id.topicId()).isEmpty();
    try {
      if (partitions.stream().anyMatch(unknown) && view.catchUp(CATCH_UP_TIMEOUT)) {
        partitions.removeIf(unknown);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the next attempt checks again
    }
  }
}
