package io.ottla.broker.records.produce;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.EventLoop.Phase;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The sender of the produce path, as in Kafka's producer. It sends the ready batches of all partitions in one iteration
 * of the event loop, so that each leader gets them in one write, and checks all their deadlines with one timer. Its
 * virtual threads exist only while there is work. Thread-safe.
 */
public final class BatchSender {
  private static final long CHECK_NANOS = 20_000_000;
  /** How long ready batches wait for more requests while another batch is in flight, like Kafka's {@code linger.ms}. */
  private static final long LINGER_NANOS = 1_000_000;

  private final EventLoop loop;
  private final Runnable startDrain = this::startDrain;
  private final AtomicInteger inFlight = new AtomicInteger();
  private List<Runnable> ready = new ArrayList<>();
  private List<PartitionBatcher> watched = new ArrayList<>();
  /** The scheduled group of guarded batches of each partition, while the group can take more batches. */
  private final Map<TopicIdPartition, Group> groups = new HashMap<>();
  private boolean drainStarted;
  private boolean watching;

  public BatchSender(EventLoop loop) {
    this.loop = loop;
  }

  /** Small batches for one partition that cannot be merged, and that one task sends one after the other. */
  private static final class Group {
    private final List<Runnable> sends = new ArrayList<>();
    private long bytes;
  }

  /** Schedules a task that sends a batch. The caller must then call {@link #wakeUp}. */
  synchronized void schedule(Runnable send) {
    ready.add(send);
  }

  /** Like {@link #schedule}, for a batch of at most {@link EventLoop#MAX_BYTES} that may share a task with others. */
  synchronized void scheduleInGroup(TopicIdPartition partition, int bytes, Runnable send) {
    Group group = groups.get(partition);
    if (group == null || group.bytes + bytes > EventLoop.MAX_BYTES) {
      group = new Group();
      groups.put(partition, group);
      List<Runnable> sends = group.sends;
      ready.add(() -> sends.forEach(Runnable::run));
    }
    group.sends.add(send);
    group.bytes += bytes;
  }

  /** Starts sending the scheduled batches, and returns immediately. */
  void wakeUp() {
    loop.coalesce(startDrain);
  }

  void batchStarted() {
    inFlight.incrementAndGet();
  }

  void batchEnded() {
    inFlight.decrementAndGet();
  }

  /** Returns the linger time. It is 0 if no batch is in flight, so a single client is never delayed. */
  long lingerNanos() {
    return inFlight.get() == 0 ? 0 : LINGER_NANOS;
  }

  private void startDrain() {
    synchronized (this) {
      if (drainStarted || ready.isEmpty()) {
        return;
      }
      drainStarted = true;
    }
    long lingerNanos = lingerNanos();
    if (lingerNanos > 0 || !offerDrain()) {
      NodeThreads.startVirtual("ottla-produce", () -> {
        LockSupport.parkNanos(lingerNanos);
        if (!offerDrain()) {
          drain();
        }
      });
    }
  }

  private boolean offerDrain() {
    boolean few;
    synchronized (this) {
      few = ready.size() <= EventLoop.MAX_TASKS;
    }
    return few && loop.offer(this::drain);
  }

  /** Sends each ready batch in a separate task, so that a slow disk delays neither other batches nor the next drain. */
  private void drain() {
    List<Runnable> sends;
    synchronized (this) {
      sends = ready;
      ready = new ArrayList<>();
      groups.clear();
      drainStarted = false;
    }
    for (Runnable send : sends) {
      if (!loop.defer(Phase.TASK, send)) {
        NodeThreads.startVirtual("ottla-produce", send);
      }
    }
  }

  /** Checks the batcher's deadlines periodically until it has no requests. */
  synchronized void watch(PartitionBatcher batcher) {
    watched.add(batcher);
    if (!watching) {
      watching = true;
      NodeThreads.startVirtual("ottla-produce-deadlines", this::checkWhileBusy);
    }
  }

  private void checkWhileBusy() {
    List<PartitionBatcher> batchers;
    do {
      LockSupport.parkNanos(CHECK_NANOS);
      batchers = takeWatched();
      for (PartitionBatcher batcher : batchers) {
        if (batcher.check()) {
          watch(batcher);
        }
      }
    } while (!batchers.isEmpty());
  }

  private synchronized List<PartitionBatcher> takeWatched() {
    List<PartitionBatcher> taken = watched;
    watched = new ArrayList<>();
    watching = !taken.isEmpty();
    return taken;
  }
}
