package io.ottla.broker.maintenance;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.partition.GroupCommit;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.common.config.Durability;
import io.ottla.common.config.NodeConfig.BrokerSettings;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes checkpoints about once a second, so that a restart is fast and its first reads are up to date. It stores the
 * recovery points, the high watermarks and the current time. With {@code interval} durability, it also flushes the
 * logs, and with {@code sync}, it runs a {@link JournalCheckpointer} for each log directory. A full log directory keeps
 * its old checkpoints. Each log directory has its own platform thread, and one more thread runs the periodic tasks.
 */
public final class CheckpointWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);
  private static final int CHECKPOINT_MS = 1_000;

  private final List<LogDir> dirs;
  private final Supplier<Collection<LocalReplica>> replicas;
  private final LongSupplier time;
  private final boolean flushesLogs;
  private final int periodMs;
  private final StorageFailureHandler failures;
  private final Runnable periodicTasks;
  private final Consumer<Throwable> fatal;
  private final Map<LogDir, LoopThread> threads = new HashMap<>();
  private final List<JournalCheckpointer> journals = new ArrayList<>();
  private final LoopThread periodic = new LoopThread(work -> NodeThreads.loop("ottla-periodic", work),
      this::runPeriodic);
  private final Map<LogDir, Map<TopicIdPartition, Long>> written = new ConcurrentHashMap<>();

  /**
   * Creates the writer without starting its threads.
   *
   * @param time supplies the wall-clock time that {@code ClockTrust} has verified, in milliseconds since the epoch
   * @param periodicTasks other tasks to run about once a second
   * @param fatal called if the periodic tasks throw, which indicates a bug
   */
  public CheckpointWriter(List<LogDir> dirs, Supplier<Collection<LocalReplica>> replicas, LongSupplier time,
      BrokerSettings settings, StorageFailureHandler failures, Runnable periodicTasks, Consumer<Throwable> fatal) {
    this.dirs = List.copyOf(dirs);
    this.replicas = replicas;
    this.time = time;
    this.flushesLogs = settings.durability() == Durability.INTERVAL;
    this.periodMs = flushesLogs ? Math.min(CHECKPOINT_MS, settings.flushIntervalMs()) : CHECKPOINT_MS;
    this.failures = failures;
    this.periodicTasks = periodicTasks;
    this.fatal = fatal;
    for (LogDir dir : dirs) {
      threads.put(dir, new LoopThread(work -> NodeThreads.loop("ottla-checkpoints " + dir, work), () -> run(dir)));
      if (settings.durability().flushesBeforeAck()) {
        journals.add(new JournalCheckpointer(dir, settings.journalBytes(), failures));
      }
    }
  }

  public void start() {
    threads.values().forEach(LoopThread::start);
    journals.forEach(JournalCheckpointer::start);
    periodic.start();
  }

  private void run(LogDir dir) {
    LoopThread thread = Objects.requireNonNull(threads.get(dir));
    checkSpace(dir, false);
    while (thread.pause(periodMs)) {
      if (flushesLogs) {
        GroupCommit.flush(replicas.get().stream().filter(replica -> replica.dir() == dir).toList());
      }
      boolean writeFailed = dir.isFull();
      checkpoint(dir);
      checkSpace(dir, writeFailed || dir.isFull());
    }
    checkpoint(dir);
  }

  private void checkSpace(LogDir dir, boolean writeFailed) {
    if (!dir.isOnline()) {
      return;
    }
    boolean wasFull = dir.store().isFull();
    try {
      dir.store().checkSpace(writeFailed);
    } catch (LogFailedException e) {
      failures.directoryFailed(dir, e);
    }
    if (wasFull != dir.store().isFull()) {
      LOG.info("event=log_directory_space directory={} full={}", dir, !wasFull);
    }
  }

  private void runPeriodic() {
    while (periodic.pause(periodMs)) {
      runPeriodicTasks();
    }
  }

  private void runPeriodicTasks() {
    try {
      periodicTasks.run();
    } catch (RuntimeException e) {
      fatal.accept(e);
    }
  }

  private void checkpoint(LogDir dir) {
    if (!dir.isOnline()) {
      return;
    }
    dir.measureSpace();
    try {
      if (dir.takeOffsetsMoved() || dir.isFull()) {
        dir.store().storeRecoveryPoints();
        checkpointHighWatermarks(dir);
      }
      forgetFailures(dir);
      dir.manifest().checkpointTime(time.getAsLong());
      dir.store().requireSpaceForAppends();
      dir.full(false);
    } catch (OttlaException e) {
      if (!dir.isFull()) {
        dir.full(true);
        LOG.warn("event=alarm kind=LOG_DIRECTORY_FULL directory={} reason=\"{}\"", dir, e.getMessage());
      }
    } catch (LogFailedException e) {
      failures.directoryFailed(dir, e);
    }
  }

  private void checkpointHighWatermarks(LogDir dir) {
    Map<TopicIdPartition, Long> now = new TreeMap<>();
    for (LocalReplica replica : replicas.get()) {
      if (replica.dir() == dir && (replica.serves() || hasIntactLog(replica))) {
        now.put(replica.id(), replica.highWatermark());
      }
    }
    if (!now.equals(written.get(dir))) {
      dir.store().checkpointHighWatermarks(now);
      written.put(dir, now);
    }
  }

  /** A stopping broker closes its replicas before the last checkpoint, but their logs stay open. */
  private static boolean hasIntactLog(LocalReplica replica) {
    return !replica.log().hasFailed() && replica.dir().store().log(replica.id()).orElse(null) == replica.log();
  }

  /**
   * Removes from {@code dir} the record that a directory failed during an earlier run, once the failed directory is
   * online again and holds none of its old logs.
   */
  private void forgetFailures(LogDir dir) {
    for (LogDir other : dirs) {
      if (other.isOnline() && !other.store().hasCorruptLogs()) {
        dir.manifest().forgetFailed(other.id());
      }
    }
  }

  @Override
  public void close() {
    periodic.close();
    journals.forEach(JournalCheckpointer::close);
    threads.values().forEach(LoopThread::close);
  }
}
