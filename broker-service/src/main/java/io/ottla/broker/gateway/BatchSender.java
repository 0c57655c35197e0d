package io.ottla.broker.gateway;

import io.ottla.common.process.Cork;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.process.Turns;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends the batches of all partitions that are ready together, so that each leader gets them in one write, and watches
 * over the deadlines of all of them with one timer. Its virtual threads exist only while there is work. Any thread.
 */
final class BatchSender {
  private static final long CHECK_NANOS = 20_000_000;

  private final Turns turns;
  private final Linger linger = new Linger();
  private final Runnable startDrain = this::startDrain;
  private List<Runnable> ready = new ArrayList<>();
  private List<PartitionBatcher> watched = new ArrayList<>();
  private boolean drainStarted;
  private boolean watching;

  /** @param turns where batches are sent if they are few; otherwise a virtual thread does that */
  BatchSender(Turns turns) {
    this.turns = turns;
  }

  /** The batcher has a batch to send. Those of one {@link Cork} leave together. */
  void schedule(PartitionBatcher batcher) {
    synchronized (this) {
      ready.add(batcher::sendNext);
    }
    Cork.defer(startDrain);
  }

  private void startDrain() {
    synchronized (this) {
      if (drainStarted || ready.isEmpty()) {
        return;
      }
      drainStarted = true;
    }
    long lingerNanos = linger.nanos();
    if (lingerNanos > 0 || !offerDrain()) {
      NodeThreads.startVirtual("ottla-produce", () -> lingerThenDrain(lingerNanos));
    }
  }

  private void lingerThenDrain(long lingerNanos) {
    LockSupport.parkNanos(lingerNanos);
    if (!offerDrain()) {
      drain();
    }
  }

  private boolean offerDrain() {
    boolean few;
    synchronized (this) {
      few = ready.size() <= Turns.MAX_STEPS;
    }
    return few && turns.offer(this::drain);
  }

  /** The next drain does not wait for the end of this one, which a slow disk may hold up. */
  private void drain() {
    List<Runnable> sends;
    synchronized (this) {
      sends = ready;
      ready = new ArrayList<>();
      drainStarted = false;
    }
    Cork.each(sends);
  }

  Linger linger() {
    return linger;
  }

  /** Checks the batcher again and again, until nothing waits there. */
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
