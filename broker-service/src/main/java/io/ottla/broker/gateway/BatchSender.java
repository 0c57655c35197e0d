package io.ottla.broker.gateway;

import io.ottla.common.process.Cork;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.process.Turns;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends the batches of all partitions that are ready in one turn, so that each leader gets them in one write, and watches over the deadlines of all
 * of them with one timer. Its virtual threads exist only while there is work. Any thread.
 */
final class BatchSender {
  private static final long CHECK_NANOS = 20_000_000;

  private final Turns turns;
  private final Linger linger = new Linger();
  private final Runnable startTurn = this::startTurn;
  private List<Runnable> ready = new ArrayList<>();
  private List<PartitionBatcher> watched = new ArrayList<>();
  private boolean turnStarted;
  private boolean watching;

  /** @param turns where batches are sent if they are few; otherwise a virtual thread does that */
  BatchSender(Turns turns) {
    this.turns = turns;
  }

  /** The batcher has a batch to send. Those of one {@link Cork} are in the same turn. */
  void schedule(PartitionBatcher batcher) {
    synchronized (this) {
      ready.add(batcher::sendNext);
    }
    Cork.defer(startTurn);
  }

  private void startTurn() {
    synchronized (this) {
      if (turnStarted || ready.isEmpty()) {
        return;
      }
      turnStarted = true;
    }
    long lingerNanos = linger.nanos();
    if (lingerNanos > 0 || !offerTurn()) {
      NodeThreads.startVirtual("ottla-produce", () -> lingerThenTurn(lingerNanos));
    }
  }

  private void lingerThenTurn(long lingerNanos) {
    LockSupport.parkNanos(lingerNanos);
    if (!offerTurn()) {
      turn();
    }
  }

  private boolean offerTurn() {
    boolean few;
    synchronized (this) {
      few = ready.size() <= Turns.MAX_STEPS;
    }
    return few && turns.offer(this::turn);
  }

  /** The next turn does not wait for the end of this one, which a slow disk may hold up. */
  private void turn() {
    List<Runnable> sends;
    synchronized (this) {
      sends = ready;
      ready = new ArrayList<>();
      turnStarted = false;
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
