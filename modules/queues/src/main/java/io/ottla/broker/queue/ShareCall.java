package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.RetryPolicy;
import io.ottla.broker.queue.core.ShareSession;
import io.ottla.broker.queue.core.ShareSettlements;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One request of a share session to a queue's coordinator, with its retries. One thread runs it, and any thread may
 * {@link #stop} it.
 */
final class ShareCall {
  /** An attempt and its retries together stay below the default request timeout of Kafka's clients. */
  private static final long ATTEMPT_MS = 5_000;
  private static final long RETRY_MS = 15_000;

  private final ShareServices services;
  private final CoordinatorRouter<QueueCalls> router;
  private final QueueDefinition queue;
  private final List<ShareSettlements> settlements;
  private final @Nullable Want want;
  private final List<Long> holders = new CopyOnWriteArrayList<>();
  private volatile boolean stopped;
  private boolean repeated;
  private long startMs;

  /** @param wanted returns whether the consumer still waits for records and may read them */
  record Want(List<Integer> partitions, int maxRecords, int batchLimit, int maxBytes, int minBytes, long waitMs,
      BooleanSupplier wanted) {}

  /**
   * @param failure the reason why the coordinator's response is missing, or null
   * @param repeated whether an attempt before the last one has had an unknown outcome
   * @param startMs the monotonic time at which the call has started
   * @param endMs the monotonic time at which the call has ended
   */
  record Outcome(QueueDefinition queue, QueueCall.Shared shared, @Nullable OttlaException failure, boolean repeated,
      long startMs, long endMs) {
    /** Returns the expiry of a lease that the call has started or renewed. */
    ShareSession.Expiry expiry() {
      return new ShareSession.Expiry(startMs + queue.settings().leaseMs(), endMs + queue.settings().leaseMs());
    }
  }

  ShareCall(ShareServices services, CoordinatorRouter<QueueCalls> router, QueueDefinition queue,
      List<ShareSettlements> settlements, @Nullable Want want) {
    this.services = services;
    this.router = router;
    this.queue = queue;
    this.settlements = settlements;
    this.want = want;
  }

  /** Blocks until the call has ended. Only settlements are retried beyond the wait, because a fetch is repeated. */
  Outcome run(HeldMemory memory) {
    long waitMs = want == null ? 0 : want.waitMs();
    startMs = services.clock().millis();
    long waitUntilMs = startMs + waitMs;
    RetryPolicy policy =
        new RetryPolicy(waitMs, ATTEMPT_MS, settlements.isEmpty() ? 0 : RETRY_MS, RetryPolicy::isTransient, _ -> false);
    try {
      QueueCall.Shared shared = router.<QueueCall.Shared>call(queue.name(), policy, this::check,
          (coordinator, image, timeoutMs, afterUnknown) -> {
            repeated = afterUnknown;
            return coordinator.call(request(image, waitUntilMs), timeoutMs, memory);
          });
      if (stopped || (want != null && shared.hasRecords() && !want.wanted().getAsBoolean())) {
        stop();
        return outcome(shared.withoutRecords(), null);
      }
      return outcome(shared, null);
    } catch (CancellationException e) {
      return outcome(QueueCall.Shared.NONE, null);
    } catch (OttlaException e) {
      stop();
      return outcome(QueueCall.Shared.NONE, e);
    }
  }

  private Outcome outcome(QueueCall.Shared shared, @Nullable OttlaException failure) {
    return new Outcome(queue, shared, failure, repeated, startMs, services.clock().millis());
  }

  CompletableFuture<Outcome> start(HeldMemory memory) {
    return CompletableFuture.supplyAsync(() -> run(memory), services.scheduler());
  }

  private QueueCall.Share request(MetadataImage image, long waitUntilMs) {
    QueueDefinition current = image.queues().current(queue);
    if (current == null) {
      throw ErrorCode.QUEUE_NOT_FOUND.exception("The queue " + queue.name() + " was deleted.");
    }
    QueueCall.Acquire acquire = null;
    if (want != null && !stopped) {
      if (!repeated) {
        holders.clear();
      }
      List<Long> abandoned = List.copyOf(holders);
      long holder = ClusterQueueGateway.newId(services.random());
      holders.add(holder);
      acquire = new QueueCall.Acquire(holder, want.partitions(), want.maxRecords(), want.batchLimit(), want.maxBytes(),
          want.minBytes(),
          Math.max(0, waitUntilMs - services.clock().millis()), services.view().brokerId(), abandoned);
    }
    return new QueueCall.Share(QueueCall.Target.of(current), queue.settings().leaseMs(),
        repeated ? settlements.stream().map(one -> new ShareSettlements(one.ranges(), true)).toList() : settlements,
        acquire);
  }

  /** A call with settlements continues after it is stopped, because the coordinator's response has their results. */
  private void check() {
    if (want != null && (stopped || !want.wanted().getAsBoolean())) {
      stop();
      if (settlements.isEmpty()) {
        throw new CancellationException();
      }
    }
  }

  /** Ends the wait for records, and returns all records of this call to the queue. If that fails, the leases expire. */
  void stop() {
    stopped = true;
    List<Long> known = List.copyOf(holders);
    if (!known.isEmpty()) {
      QueueCall.Cancel cancel = new QueueCall.Cancel(QueueCall.Target.of(queue), known);
      var _ = router.send(queue.name(), coordinator -> coordinator.call(cancel, ATTEMPT_MS, HeldMemory.unlimited()));
    }
  }
}
