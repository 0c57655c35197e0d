package io.ottla.broker.maintenance;

import io.ottla.broker.partition.LogDir;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checkpoints the broker's metadata in one log directory, as a source for {@code ottla quorum recover}. Its thread
 * writes a changed image periodically, when a broker joins the cluster, when this broker's lease ends, and at shutdown.
 * No request waits for a write, and a failure only leaves the previous image in place.
 */
public final class ImageWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ImageWriter.class);
  private static final long POLL_MS = 500;
  static final long MIN_INTERVAL_MS = 5_000;
  private static final long MAX_INTERVAL_MS = 300_000;
  /** The interval is this multiple of the last write's duration, so that large images take 2% of the thread's time. */
  private static final int IDLE_FACTOR = 50;
  private static final long UP_TO_DATE = Long.MIN_VALUE;

  private final LogDir dir;
  private final Store store;
  private final Supplier<Optional<MetadataImage>> images;
  private final BooleanSupplier leaseValid;
  private final MonotonicClock clock;
  private final LoopThread thread;
  private long writtenIndex;
  private long dueMs = Long.MIN_VALUE;
  private Set<Integer> knownBrokers = Set.of();
  private boolean hadLease;
  private boolean failing;
  private volatile long outdatedSinceMs = UP_TO_DATE;

  @FunctionalInterface
  public interface Store {
    /** Replaces the stored image atomically. */
    void write(MetadataImage image) throws IOException;
  }

  /** @param images supplies the latest image, or none while it may be older than the stored one */
  public ImageWriter(LogDir dir, Store store, Supplier<Optional<MetadataImage>> images, BooleanSupplier leaseValid,
      MonotonicClock clock) {
    this.dir = dir;
    this.store = store;
    this.images = images;
    this.leaseValid = leaseValid;
    this.clock = clock;
    this.thread = new LoopThread(work -> NodeThreads.loop("ottla-image " + dir, work), this::run);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (thread.pause(POLL_MS)) {
      poll();
    }
    writeIfChanged(true);
  }

  void poll() {
    boolean hasLease = leaseValid.getAsBoolean();
    boolean leaseEnded = hadLease && !hasLease;
    hadLease = hasLease;
    writeIfChanged(leaseEnded);
  }

  /** @param urgent whether to write before the interval has passed, and also into a full directory's free space */
  private void writeIfChanged(boolean urgent) {
    MetadataImage image = images.get().orElse(null);
    if (image == null || image.index() <= writtenIndex || !dir.isOnline()) {
      outdatedSinceMs = UP_TO_DATE;
      return;
    }
    long startMs = clock.millis();
    if (outdatedSinceMs == UP_TO_DATE) {
      outdatedSinceMs = startMs;
    }
    if (!knownBrokers.containsAll(image.brokers().keySet())) {
      dueMs = startMs; // the new broker may soon have records
    }
    knownBrokers = Set.copyOf(image.brokers().keySet());
    if (!dir.isHung() && (urgent || (startMs >= dueMs && !dir.isFull()))) {
      write(image);
      long endMs = clock.millis();
      dueMs = endMs + Math.clamp((endMs - startMs) * IDLE_FACTOR, MIN_INTERVAL_MS, MAX_INTERVAL_MS);
    }
  }

  private void write(MetadataImage image) {
    try {
      store.write(image);
      writtenIndex = image.index();
      outdatedSinceMs = UP_TO_DATE;
      failing = false;
      LOG.debug("event=metadata_image_written directory={} index={}", dir, image.index());
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("event=metadata_image_not_written directory={} index={} reason=\"{}\"", dir, image.index(),
            e.toString());
      }
      failing = true;
    }
  }

  /** Returns for how long the stored image has lacked a change, or 0. May be called on any thread. */
  public long outdatedMs() {
    long sinceMs = outdatedSinceMs;
    return sinceMs == UP_TO_DATE ? 0 : clock.millis() - sinceMs;
  }

  /** Writes the latest image and stops. Gives up on a hung disk. */
  @Override
  public void close() {
    thread.close();
  }
}
