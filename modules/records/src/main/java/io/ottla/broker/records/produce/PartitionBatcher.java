package io.ottla.broker.records.produce;

import io.ottla.broker.coordinator.ProducerIdSource;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines concurrent produce requests for one partition into shared batches, like Kafka's record accumulator. While a
 * batch is in flight, new requests queue up, and the next batch takes as many as fit. Batches are expensive, so a
 * second one is sent concurrently only if it is large, has different acks or is close to its deadline, or if the first
 * is slow. Thread-safe.
 */
public final class PartitionBatcher {
  /** From this size on, the overhead of an extra thread or batch is small compared with processing the bytes. */
  private static final long LARGE_BYTES = 64 * 1024;
  private static final long SLOW_MS = 50;

  private final TopicIdPartition partition;
  private final LeaderRouter router;
  private final BatchSender sender;
  private final LongConsumer queued;
  private final long maxBatchBytes;
  private final long retryUnknownMs;
  private final ArrayDeque<PendingProduce> waiting = new ArrayDeque<>();
  private final List<InFlightBatch> inFlight = new ArrayList<>(2);
  /** The idle producers, one for each free in-flight slot, so that no producer has more than one batch in flight. */
  private final ArrayDeque<IdempotentProducer> producers = new ArrayDeque<>(2);
  private long waitingBytes;
  /** Whether a queued request should be sent without waiting for the batch in flight. */
  private boolean urgent;
  private boolean scheduled;
  private boolean watched;

  /**
   * @param queued receives the queue time, in nanoseconds, of the first request of each batch
   */
  public PartitionBatcher(TopicIdPartition partition, LeaderRouter router, BatchSender sender, ProducerIdSource ids,
      GatewayLimits limits, LongConsumer queued) {
    this.partition = partition;
    this.router = router;
    this.sender = sender;
    this.queued = queued;
    this.maxBatchBytes = limits.maxBatchBytes();
    this.retryUnknownMs = limits.retryUnknownMs();
    for (int i = 0; i < limits.batchesInFlightPerPartition(); i++) {
      producers.add(new IdempotentProducer(ids));
    }
  }

  /** Queues the records. The caller adds all partitions of its request and then calls {@link BatchSender#wakeUp}. */
  synchronized void add(PendingProduce produce) {
    waiting.add(produce);
    waitingBytes += produce.size();
    if (!inFlight.isEmpty()) {
      urgent |= produce.acks() != inFlight.getLast().batch().acks()
          || produce.deadlineMs() - router.nowMs() < 2 * SLOW_MS;
    }
    if (!watched) {
      watched = true;
      sender.watch(this);
    }
    schedule();
  }

  public synchronized int waiting() {
    return waiting.size();
  }

  private void scheduleIfReady() {
    if (schedule()) {
      sender.wakeUp();
    }
  }

  private boolean schedule() {
    if (scheduled || !isReady()) {
      return false;
    }
    scheduled = true;
    sender.schedule(this::sendNext);
    return true;
  }

  private boolean isReady() {
    if (waiting.isEmpty() || producers.isEmpty()) {
      return false;
    }
    return inFlight.isEmpty() || urgent || waitingBytes >= LARGE_BYTES
        || router.nowMs() - inFlight.getLast().sinceMs() >= SLOW_MS;
  }

  /**
   * Sends the next batch. Other partitions share the calling thread, so a batch that is large or needs a new producer
   * id is sent on a separate thread.
   */
  void sendNext() {
    InFlightBatch next = takeBatch();
    if (next == null) {
      return;
    }
    SharedBatch batch = next.batch();
    queued.accept(System.nanoTime() - batch.requests().getFirst().sinceNanos());
    if (batch.size() >= LARGE_BYTES || (batch.acks() == Acks.ALL && next.producer().needsId())) {
      NodeThreads.startVirtual("ottla-produce", next::start);
    } else {
      next.start();
    }
  }

  private synchronized @Nullable InFlightBatch takeBatch() {
    scheduled = false;
    if (!isReady()) {
      return null;
    }
    List<PendingProduce> requests = new ArrayList<>();
    PendingProduce first = waiting.removeFirst();
    requests.add(first);
    long size = first.size();
    while (!waiting.isEmpty()) {
      PendingProduce next = waiting.getFirst();
      if (next.acks() != first.acks() || size + next.size() > Math.min(maxBatchBytes, next.batchLimit())) {
        break;
      }
      size += next.size();
      requests.add(waiting.removeFirst());
    }
    waitingBytes -= size;
    urgent = !waiting.isEmpty();
    InFlightBatch batch = new InFlightBatch(router, partition, new SharedBatch(requests), producers.removeFirst(),
        retryUnknownMs, this::ended);
    inFlight.add(batch);
    sender.batchStarted();
    scheduleIfReady();
    return batch;
  }

  private synchronized void ended(InFlightBatch batch) {
    inFlight.remove(batch);
    sender.batchEnded();
    producers.addFirst(batch.producer());
    scheduleIfReady();
  }

  /** Times out expired requests and attempts. Returns false if the batcher is idle and needs no further checks. */
  boolean check() {
    long nowMs = router.nowMs();
    List<PendingProduce> late = new ArrayList<>();
    List<InFlightBatch> sent;
    boolean busy;
    synchronized (this) {
      waiting.removeIf(one -> one.deadlineMs() <= nowMs && late.add(one));
      for (PendingProduce one : late) {
        waitingBytes -= one.size();
      }
      scheduleIfReady();
      sent = List.copyOf(inFlight);
      busy = !waiting.isEmpty() || !sent.isEmpty();
      watched = busy;
    }
    late.forEach(one -> one.outcome().complete(new AppendOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE,
        "The records were not sent: earlier records for this partition are still waiting for its leader.")));
    sent.forEach(batch -> batch.check(nowMs));
    return busy;
  }
}
