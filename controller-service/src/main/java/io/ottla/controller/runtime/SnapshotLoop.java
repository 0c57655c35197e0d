package io.ottla.controller.runtime;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.time.MonotonicClock;
import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.raft.VoterSet;
import io.ottla.controller.raft.port.SnapshotStore;
import io.ottla.controller.runtime.Controller.WrittenSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop of the snapshot thread, which writes snapshots from immutable images and loads received snapshots, so that
 * this I/O blocks neither the Raft thread nor log writes. The thread is never interrupted, and it exits on its first
 * failure.
 */
final class SnapshotLoop implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotLoop.class);
  private static final long IDLE_MS = 200;

  private final SnapshotStore store;
  private final MonotonicClock clock;
  private final FatalHandler fatal;
  private final LinkedBlockingQueue<Task> waiting = new LinkedBlockingQueue<>();
  private volatile boolean stopping;
  private volatile long lastBeatMs;

  SnapshotLoop(SnapshotStore store, MonotonicClock clock, FatalHandler fatal) {
    this.store = store;
    this.clock = clock;
    this.fatal = fatal;
    this.lastBeatMs = clock.millis();
  }

  private interface Task {
    void run() throws IOException;
  }

  /** Enqueues the writing of a snapshot. The callback runs on the snapshot thread once the snapshot is durable. */
  void write(MetadataImage image, VoterSet voters, Consumer<WrittenSnapshot> written) {
    waiting.add(() -> {
      long startMs = clock.millis();
      Snapshot snapshot = store.write(new SnapshotId(image.index(), image.term()), voters,
          out -> ImageSnapshot.write(image, out));
      WrittenSnapshot result = new WrittenSnapshot(snapshot, clock.millis() - startMs);
      LOG.info("event=snapshot_written id={} bytes={} ms={}", snapshot.id(), snapshot.sizeInBytes(), result.millis());
      written.accept(result);
    });
  }

  /** Enqueues a task that loads the newest snapshot at that time. The callback runs on the snapshot thread. */
  void load(Consumer<MetadataImage> loaded) {
    waiting.add(() -> loaded.accept(load(store, store.newest().orElseThrow())));
  }

  /** Loads the image from a snapshot synchronously, on the calling thread. */
  static MetadataImage load(SnapshotStore store, Snapshot snapshot) {
    SnapshotId id = snapshot.id();
    try (InputStream in = store.openState(id)) {
      MetadataImage image = ImageSnapshot.read(in, id.lastIndex(), id.lastTerm());
      LOG.info("event=snapshot_loaded id={} image={}", id, image);
      return image;
    } catch (IOException e) {
      throw new UncheckedIOException("snapshot " + id + " cannot be read", e);
    }
  }

  /** Stops the thread after its current task. Queued tasks are discarded. */
  void stop() {
    stopping = true;
  }

  /** Returns whether a task is queued. Thread-safe. */
  boolean hasWork() {
    return !waiting.isEmpty();
  }

  /** Runs the oldest queued task. Simulations call this method instead of starting the thread. */
  void runOnce(long maxWaitMs) throws IOException, InterruptedException {
    Task next = waiting.poll(maxWaitMs, TimeUnit.MILLISECONDS);
    lastBeatMs = clock.millis();
    if (next != null) {
      next.run();
    }
  }

  long lastBeatMs() {
    return lastBeatMs;
  }

  @Override
  public void run() {
    try {
      while (!stopping) {
        runOnce(IDLE_MS);
      }
    } catch (Throwable e) { // a snapshot could not be written or read, so the disk can no longer be trusted
      fatal.fatal(Thread.currentThread().getName(), e);
    }
  }
}
