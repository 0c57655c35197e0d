package io.ottla.controller.runtime;

import io.ottla.common.time.MonotonicClock;
import io.ottla.controller.raft.DurabilityOrder;
import io.ottla.controller.raft.RaftInput;
import io.ottla.controller.raft.StorageStep;
import io.ottla.controller.raft.StorageTask;
import io.ottla.controller.raft.port.RaftLog;
import io.ottla.controller.raft.port.SnapshotStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The loop of the storage thread, which implements group commit: it executes all queued tasks with one flush at the
 * end, and then reports the last write as durable. The thread is never interrupted, and it exits on its first failure.
 */
final class StorageLoop implements Runnable {
  private static final long IDLE_MS = 200;
  private static final long HOUSEKEEPING_MS = 1_000;

  private final RaftLog log;
  private final SnapshotStore snapshots;
  private final Runnable housekeeping;
  private final Consumer<RaftInput> report;
  private final RuntimeObserver observer;
  private final MonotonicClock clock;
  private final FatalHandler fatal;
  private final LinkedBlockingQueue<StorageTask> waiting = new LinkedBlockingQueue<>();
  private volatile boolean stopping;
  private volatile long lastBeatMs;
  private long lastHousekeepingMs;

  /**
   * @param housekeeping a task that the storage thread runs about once a second
   * @param report receives the results of completed writes, as inputs for the core
   */
  StorageLoop(RaftLog log, SnapshotStore snapshots, Runnable housekeeping, Consumer<RaftInput> report,
      RuntimeObserver observer, MonotonicClock clock, FatalHandler fatal) {
    this.log = log;
    this.snapshots = snapshots;
    this.housekeeping = housekeeping;
    this.report = report;
    this.observer = observer;
    this.clock = clock;
    this.fatal = fatal;
    this.lastBeatMs = clock.millis();
  }

  void submit(StorageTask task) {
    waiting.add(task);
  }

  /** Stops the thread once its queue is empty. */
  void stop() {
    stopping = true;
  }

  long lastBeatMs() {
    return lastBeatMs;
  }

  @Override
  public void run() {
    try {
      while (!stopping || !waiting.isEmpty()) {
        runOnce(IDLE_MS);
      }
      housekeeping.run();
    } catch (Throwable e) { // after any failure, the log can no longer be trusted
      fatal.fatal(Thread.currentThread().getName(), e);
    }
  }

  /** Returns whether a task is queued. Thread-safe. */
  boolean hasWork() {
    return !waiting.isEmpty();
  }

  /** Executes all queued tasks as one batch. Simulations call this method instead of starting the thread. */
  void runOnce(long maxWaitMs) throws InterruptedException {
    StorageTask first = waiting.poll(maxWaitMs, TimeUnit.MILLISECONDS);
    if (first != null) {
      List<StorageTask> batch = new ArrayList<>();
      batch.add(first);
      waiting.drainTo(batch);
      for (StorageStep step : DurabilityOrder.storageSteps(batch)) {
        execute(step);
      }
    }
    long now = clock.millis();
    lastBeatMs = now;
    if (now - lastHousekeepingMs >= HOUSEKEEPING_MS) {
      lastHousekeepingMs = now;
      housekeeping.run();
    }
  }

  private void execute(StorageStep step) {
    switch (step) {
      case StorageStep.Reset reset -> log.reset(reset.snapshot().lastIndex(), reset.snapshot().lastTerm());
      case StorageStep.DropPrefix drop -> log.dropPrefix(drop.lastIndex());
      case StorageStep.ReceiveSnapshot chunk -> {
        snapshots.receive(chunk.id(), chunk.position(), chunk.bytes());
        report.accept(new RaftInput.SnapshotChunkStored(chunk.id(), chunk.position() + chunk.bytes().length));
      }
      case StorageStep.CompleteSnapshot whole -> report.accept(new RaftInput.SnapshotReceived(whole.id(),
          snapshots.complete(whole.id(), whole.totalBytes()).orElse(null)));
      case StorageStep.PruneSnapshots prune -> snapshots.prune(prune.upTo(), prune.inUse());
      case StorageStep.Truncate truncate -> log.truncateFrom(truncate.fromIndex());
      case StorageStep.Append append -> log.append(append.entries());
      case StorageStep.Flush _ -> {
        long start = System.nanoTime();
        log.flush();
        observer.flushed(System.nanoTime() - start);
      }
      case StorageStep.ReportPersisted written -> report.accept(new RaftInput.Persisted(written.writeId()));
    }
  }
}
