package io.ottla.broker.maintenance;

import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.log.CleanedGroup;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.time.TimeInterval;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log cleaner, which compacts logs in the background, starting with the highest dirty ratio. Its I/O rate and
 * memory are limited so that it does not starve other work. Every replica compacts its own log. Each log directory has
 * its own cleaner with one platform thread, so a hung disk stops only that cleaner. The cleaners share the broker's key
 * memory and I/O rate equally.
 */
public final class LogCleaner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
  private static final int PERIOD_MS = 5_000;
  private static final long BYTES_PER_SECOND = 64L * 1024 * 1024;
  private static final int PAUSES_PER_SECOND = 50;
  private static final long KEY_MEMORY_BYTES = 16L * 1024 * 1024;

  private final Supplier<? extends Iterable<LocalReplica>> replicas;
  private final BrokerClock clock;
  private final CleaningLimits limits;
  private final long bytesPerSecond;
  private final LoopThread thread = new LoopThread(work -> new Thread(work, "ottla-cleaner"), this::run);
  private long sincePause;

  /**
   * @param cleaners the number of cleaners on this broker, which share the memory and I/O limits
   */
  public LogCleaner(Supplier<? extends Iterable<LocalReplica>> replicas, BrokerClock clock, int cleaners) {
    this.replicas = replicas;
    this.clock = clock;
    this.limits = new CleaningLimits(KEY_MEMORY_BYTES / cleaners, this::throttle);
    this.bytesPerSecond = BYTES_PER_SECOND / cleaners;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (thread.pause(PERIOD_MS)) {
      Set<LocalReplica> done = new HashSet<>();
      for (LocalReplica next = dirtiest(done); next != null && thread.pause(0); next = dirtiest(done)) {
        clean(next);
        // Clean each log at most once per round, so that a log that cannot be cleaned does not starve the others.
        done.add(next);
      }
    }
  }

  private @Nullable LocalReplica dirtiest(Set<LocalReplica> done) {
    LocalReplica most = null;
    double ratio = -1;
    for (LocalReplica replica : replicas.get()) {
      double due = done.contains(replica) ? -1 : due(replica);
      if (due > ratio) {
        ratio = due;
        most = replica;
      }
    }
    return most;
  }

  /** Returns the log's dirty ratio, from 0 to 1, or -1 if compaction is not due. */
  private double due(LocalReplica replica) {
    double[] due = {-1};
    if (!replica.log().hasFailed() && replica.serves()) {
      replica.maintain("cleaning",
          () -> due[0] = Cleaning.dueRatio(replica.log(), replica.highWatermark(), clock.now().earliestMs()));
    }
    return due[0];
  }

  /** Runs one compaction pass. Copies records outside the replica's lock, and takes the lock to swap in segments. */
  private void clean(LocalReplica replica) {
    if (replica.serves()) {
      replica.maintain("cleaning", () -> {
        PartitionLog log = replica.log();
        TimeInterval now = clock.now();
        replica.changeLog(highWatermark -> {
          Cleaning.rollIfOverdue(log, highWatermark, now.earliestMs());
          return true;
        });
        Cleaning.begin(log, replica.highWatermark(), now, limits).ifPresent(cleaning -> clean(replica, cleaning));
      });
    }
  }

  private static void clean(LocalReplica replica, Cleaning cleaning) {
    long freed = 0;
    while (cleaning.hasNext()) {
      Optional<CleanedGroup> group = cleaning.next();
      if (group.isEmpty() || !replica.changeLog(highWatermark -> cleaning.swap(group.get()))) {
        return;
      }
      freed += group.get().bytesFreed();
    }
    replica.changeLog(highWatermark -> {
      cleaning.finish();
      return true;
    });
    LOG.info("event=log_cleaned partition={} topic={} upTo={} bytesFreed={}", replica.id(), replica.topic(),
        cleaning.endOffset(), freed);
  }

  /** Sleeps as long as needed to stay within the I/O rate limit. Returns false if the cleaner has been closed. */
  private boolean throttle(long bytes) {
    sincePause += bytes;
    if (sincePause < bytesPerSecond / PAUSES_PER_SECOND) {
      return thread.pause(0);
    }
    long waitMs = sincePause * 1_000 / bytesPerSecond;
    sincePause = 0;
    return thread.pause(waitMs);
  }

  @Override
  public void close() {
    thread.close();
  }
}
