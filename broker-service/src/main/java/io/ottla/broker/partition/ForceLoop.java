package io.ottla.broker.partition;

import io.ottla.common.process.Cork;
import io.ottla.common.process.NodeThreads;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Forces leaders' appends in one log directory: everything that is appended during a force, to whichever partition, shares the next.
 * One named platform thread. Followers' appends are forced by their fetchers, which have to wait for the force anyway.
 */
public final class ForceLoop implements AutoCloseable {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final Runnable wake = this::wake;
  private Set<LocalReplica> queued = new LinkedHashSet<>();
  private final Thread thread;
  private boolean stopping;

  /**
   * @param directory its path, for people
   */
  ForceLoop(String directory) {
    this.thread = NodeThreads.loop("ottla-force " + directory, this::run);
  }

  /** Starts the thread. */
  public void start() {
    thread.start();
  }

  /** Asks for a force of everything appended to the partition so far; those of one {@link Cork} share it. Any thread. */
  public void request(LocalReplica replica) {
    lock.lock();
    try {
      queued.add(replica);
    } finally {
      lock.unlock();
    }
    Cork.defer(wake);
  }

  private void wake() {
    lock.lock();
    try {
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    for (Set<LocalReplica> next = take(); !next.isEmpty(); next = take()) {
      GroupCommit.force(next);
    }
  }

  private Set<LocalReplica> take() {
    lock.lock();
    try {
      while (queued.isEmpty() && !stopping) {
        work.awaitUninterruptibly();
      }
      Set<LocalReplica> next = queued;
      queued = new LinkedHashSet<>(); // from here on a new append needs a new force
      return next;
    } finally {
      lock.unlock();
    }
  }

  /** Finishes what was asked for, then ends. */
  @Override
  public void close() {
    lock.lock();
    try {
      stopping = true;
      work.signal();
    } finally {
      lock.unlock();
    }
    NodeThreads.join(thread);
  }
}
