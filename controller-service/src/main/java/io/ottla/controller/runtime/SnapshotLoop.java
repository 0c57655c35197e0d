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
 * The snapshot thread: writes immutable images, and loads what other nodes sent, so that neither Raft nor the log waits
 * for it. Never interrupted; its first failure is the last thing it does.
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

  /** Writes an image; the callback runs on this thread once it is durable. */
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

  /** Loads the state in the newest snapshot there is by then; the callback runs on this thread. */
  void load(Consumer<MetadataImage> loaded) {
    waiting.add(() -> loaded.accept(load(store, store.newest().orElseThrow())));
  }

  /** Loads the state in a snapshot, here and now. */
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

  /** Ends the thread once it has done what it is doing; what waits is given up. */
  void stop() {
    stopping = true;
  }

  /** Whether a task waits. Any thread. */
  boolean hasWork() {
    return !waiting.isEmpty();
  }

  /** Runs the task that has waited longest. Simulations call it instead of starting the thread. */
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
    } catch (Throwable e) { // a snapshot that cannot be written or read: this disk is not to be trusted
      fatal.fatal(Thread.currentThread().getName(), e);
    }
  }
}
