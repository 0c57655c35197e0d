package io.ottla.broker.partition;

import io.ottla.common.process.Cork;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.process.Turns;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Forces leaders' appends in one log directory: everything that is appended during a force, to whichever partition,
 * shares the next. One named platform thread; but while the disk is quick, a turn (see {@link Turns}) forces what it
 * has appended, as leader and as follower, itself. Otherwise followers' appends are forced by their fetchers, which
 * have to wait for the force anyway.
 */
public final class ForceLoop implements AutoCloseable {
  /** A force that takes longer keeps a turn's thread from its sockets for longer than waking other threads takes. */
  private static final long QUICK_NANOS = 1_500_000;
  /** The average is of about so many forces. */
  private static final int WINDOW = 16;
  private static final long CLOSE_SECONDS = 10;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final Runnable wake = this::wake;
  private Set<LocalReplica> queued = new LinkedHashSet<>();
  private final Runnable forceForTurn = this::forceForTurn;
  private Set<LocalReplica> ofTurn = new LinkedHashSet<>();
  /** Held by a turn while it forces. */
  private final ReentrantLock turnForcing = new ReentrantLock();
  private final AtomicLong averageNanos = new AtomicLong();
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

  /**
   * Asks for a force of everything appended to the partition so far; those of one {@link Cork} share it. Any thread.
   */
  public void request(LocalReplica replica) {
    boolean inTurn;
    lock.lock();
    try {
      inTurn = replica.context().forceBeforeAck() && isQuick() && Cork.endTurnWith(forceForTurn);
      (inTurn ? ofTurn : queued).add(replica);
    } finally {
      lock.unlock();
    }
    if (!inTurn) {
      Cork.defer(wake);
    }
  }

  /** Whether forces here have lately been short enough for a turn. Any thread. */
  public boolean isQuick() {
    return averageNanos.get() < QUICK_NANOS;
  }

  /** A force of the directory has ended. Any thread. */
  void forced(long nanos) {
    averageNanos.updateAndGet(average -> average + (nanos - average) / WINDOW);
  }

  private void forceForTurn() {
    turnForcing.lock();
    try {
      GroupCommit.force(takeOfTurn());
    } finally {
      turnForcing.unlock();
    }
  }

  /** Those of a turn that was held up are left to the thread. */
  private Set<LocalReplica> takeOfTurn() {
    boolean inTurn = Cork.isTurn();
    lock.lock();
    try {
      Set<LocalReplica> next = ofTurn;
      ofTurn = new LinkedHashSet<>();
      if (inTurn && !stopping) {
        return next;
      }
      queued.addAll(next);
      work.signal();
      return Set.of();
    } finally {
      lock.unlock();
    }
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
    awaitTurn();
  }

  /** So that no force is under way when the logs are closed, unless the disk hangs. */
  private void awaitTurn() {
    try {
      if (turnForcing.tryLock(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        turnForcing.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
