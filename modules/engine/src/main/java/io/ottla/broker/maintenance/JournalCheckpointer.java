package io.ottla.broker.maintenance;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.partition.LogDir;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;

/** Drives the checkpoints of one journal on its own thread, so that their flushes delay no other checkpoint. */
final class JournalCheckpointer implements AutoCloseable {
  private static final long STEP_MS = 250;

  private final LogDir dir;
  private final int maxJournalBytes;
  private final StorageFailureHandler failures;
  private final LoopThread thread;

  JournalCheckpointer(LogDir dir, int maxJournalBytes, StorageFailureHandler failures) {
    this.dir = dir;
    this.maxJournalBytes = maxJournalBytes;
    this.failures = failures;
    this.thread = new LoopThread(work -> NodeThreads.loop("ottla-journal " + dir, work), this::run);
  }

  void start() {
    thread.start();
  }

  private void run() {
    MonotonicClock clock = MonotonicClock.system();
    long lastMs = clock.millis();
    try {
      do {
        long nowMs = clock.millis();
        if (dir.isOnline() && dir.store().advanceJournalCheckpoint(nowMs - lastMs, maxJournalBytes)) {
          dir.offsetsMoved();
        }
        lastMs = nowMs;
      } while (thread.pause(lastMs + STEP_MS - clock.millis()));
    } catch (LogFailedException e) {
      failures.directoryFailed(dir, e);
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
