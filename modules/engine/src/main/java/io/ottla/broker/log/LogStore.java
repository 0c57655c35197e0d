package io.ottla.broker.log;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages all logs of one log directory, and the checkpoints and the journal that they share. This class is
 * thread-safe; the threading rules of each log still apply.
 *
 * <p>Call {@link #start} once before any other method, and {@link #closeCleanly} or {@link #close} last. Every I/O
 * error is thrown as a {@link LogFailedException}, after which the caller must take the directory offline.
 */
public final class LogStore implements AutoCloseable {
  /** The file with the broker's last registration. Without it, the broker assumes that it may have lost records. */
  public static final String REGISTRATION_FILE = "broker-registration";
  private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

  private final LogDirectory directory;
  private final LogConfig defaults;
  private final UnflushedTailPolicy tailPolicy;
  private final RecoveryPoints recoveryPoints;
  private final Journal journal;
  private final FreeSpaceMargin margin;
  private final FullDiskDetector fullDisk;
  private final OffsetCheckpoint highWatermarks;
  private final Map<TopicIdPartition, PartitionLog> logs = new ConcurrentSkipListMap<>();
  private final Map<TopicIdPartition, PartitionDirectory> corrupt = new ConcurrentSkipListMap<>();
  private volatile int journalCorruptions;
  private volatile int recoveryThreads = LogDirectory.CONCURRENCY;

  /** Creates a store for tests and benchmarks, with predictable journal salts and {@link UnflushedTailPolicy#COPY}. */
  public LogStore(LogDirectory directory, LogConfig defaults) {
    this(directory, defaults, UnflushedTailPolicy.COPY, new AtomicLong()::incrementAndGet);
  }

  /**
   * Takes ownership of a directory that is open but has not been scanned yet.
   *
   * @param salts supplies random numbers for the journal, which clients must not be able to predict; called on any
   *     thread
   */
  public LogStore(LogDirectory directory, LogConfig defaults, UnflushedTailPolicy tailPolicy, LongSupplier salts) {
    this.directory = directory;
    this.defaults = defaults;
    this.tailPolicy = tailPolicy;
    this.journal = new Journal(directory, Journal.INITIAL_ROUND_BYTES, salts);
    this.margin = new FreeSpaceMargin(directory);
    this.fullDisk = new FullDiskDetector(directory, margin);
    this.highWatermarks = new OffsetCheckpoint(directory, "high-watermark-checkpoint", "high-watermarks");
    try {
      this.recoveryPoints = new RecoveryPoints(directory);
    } catch (IOException e) {
      throw new LogFailedException("cannot read the recovery points", e);
    }
  }

  /**
   * The result of {@link LogStore#start}.
   *
   * @param cleanShutdownEpoch the broker epoch at the last shutdown, or empty if that shutdown was unclean
   * @param recoveries one report per replica, including corrupt replicas, whose logs stay closed and unchanged until
   *     {@link #repair}
   * @param setAside the names of replica directories that could not be identified and were moved aside
   * @param journalCorruptions evidence that the journal has lost flushed records; the logs are open but may end too
   *     early
   */
  public record StartReport(OptionalLong cleanShutdownEpoch, List<RecoveryReport> recoveries, List<String> setAside,
      List<String> journalCorruptions) {
    /** Returns whether acknowledged data may be missing, in which case the broker reports its restart as LOSSY. */
    public boolean isCorrupt() {
      return !setAside.isEmpty() || !journalCorruptions.isEmpty()
          || recoveries.stream().anyMatch(RecoveryReport::isCorrupt);
    }
  }

  /**
   * Reads and removes the clean-shutdown marker, replays the journal, and then recovers and opens every log. All data
   * that recovery keeps is flushed.
   */
  public StartReport start() {
    return start(null);
  }

  /**
   * Like {@link #start()}, but can treat every log as corrupt, for a directory that is unreliable as a whole.
   *
   * @param unreliableReason the reason why the directory is unreliable, or null to start normally
   */
  public StartReport start(@Nullable String unreliableReason) {
    return start(unreliableReason, LogDirectory.CONCURRENCY, false);
  }

  /**
   * Like {@link #start(String)}, with the number of logs to recover at a time, and later to close at a time.
   *
   * @param cacheIntact whether the page cache has lost nothing since the last completed startup, so that an invalid
   *     batch before a valid one cannot be a torn write
   */
  public StartReport start(@Nullable String unreliableReason, int threads, boolean cacheIntact) {
    recoveryThreads = threads;
    LogStoreStartup.Opener opener = (partition, onCorruption, policy, cleanShutdown) -> open(partition, onCorruption,
        policy, cleanShutdown, cacheIntact);
    try {
      StartReport report = new LogStoreStartup(directory, recoveryPoints, corrupt, opener, unreliableReason)
          .run(tailPolicy, threads, defaults.budget());
      journalCorruptions = report.journalCorruptions().size();
      return report;
    } catch (IOException e) {
      throw new LogFailedException("cannot open the logs", e);
    }
  }

  /** Returns the number of journal corruptions that were found at startup. */
  public int journalCorruptions() {
    return journalCorruptions;
  }

  private RecoveryReport open(PartitionDirectory partition, LogRecovery.OnCorruption onCorruption,
      UnflushedTailPolicy policy, boolean cleanShutdown, boolean cacheIntact) throws IOException {
    TopicIdPartition id = partition.metadata().id();
    LogRecovery.Outcome outcome = LogRecovery.open(partition, defaults, recoveryPoints.get(id), recoveryPoints.of(id),
        journal, margin, onCorruption, policy, cleanShutdown, cacheIntact);
    RecoveryReport report = outcome.report();
    if (outcome.log() == null) {
      corrupt.put(id, partition);
      LOG.error("partition={} topic={} is corrupt: {}", id, partition.metadata().topicName(), report.corruption());
    } else {
      corrupt.remove(id);
      logs.put(id, outcome.log());
      LOG.debug("partition={} topic={} opened: recoveryPoint={} logEndOffset={} scanned={} truncated={}", id,
          partition.metadata().topicName(), report.recoveryPoint(), report.logEndOffset(), report.bytesScanned(),
          report.bytesTruncated());
    }
    return report;
  }

  public Optional<PartitionLog> log(TopicIdPartition id) {
    return Optional.ofNullable(logs.get(id));
  }

  /** Returns all open logs, ordered by partition. */
  public List<PartitionLog> logs() {
    return List.copyOf(logs.values());
  }

  /** Returns whether the replica's log was found to be corrupt and has not been repaired since. */
  public synchronized boolean isCorrupt(TopicIdPartition id) {
    return corrupt.containsKey(id);
  }

  /** Like {@link #isCorrupt}, but does not wait for a deletion or repair, which a hung disk may be blocking. */
  public boolean isKnownCorrupt(TopicIdPartition id) {
    return corrupt.containsKey(id);
  }

  public PartitionLog create(PartitionMetadata metadata) {
    return create(List.of(new NewLog(metadata, NewLog.NO_EPOCH))).getFirst();
  }

  /**
   * Creates empty logs in the given order. Their directories and initial files are durable on return.
   *
   * @throws OttlaException STORAGE_FULL if there is not enough disk space for all of the logs; none is created in that
   *     case
   */
  public List<PartitionLog> create(List<NewLog> wanted) {
    List<TopicIdPartition> ids = wanted.stream().map(one -> one.metadata().id()).toList();
    for (TopicIdPartition id : ids) {
      if (logs.containsKey(id) || corrupt.containsKey(id)) {
        throw new IllegalStateException(id + " already has a log");
      }
    }
    List<PartitionDirectory> directories = List.of();
    List<PartitionLog> created = new ArrayList<>();
    try {
      if (!wanted.isEmpty()) {
        margin.admitNewLogs(wanted.size());
      }
      recoveryPoints.forget(ids);
      directories = directory.create(wanted.stream().map(NewLog::content).toList());
      for (int i = 0; i < wanted.size(); i++) {
        created.add(wanted.get(i).open(directories.get(i), defaults,
            recoveryPoints.of(wanted.get(i).metadata().id()), journal, margin));
      }
      created.forEach(log -> logs.put(log.id(), log));
      return created;
    } catch (StorageFullException e) {
      removeUnfinished(created, directories);
      throw storageFull("to create " + wanted.size() + " logs", e);
    } catch (IOException e) {
      created.forEach(log -> log.closeWithoutFlush());
      throw new LogFailedException("cannot create " + wanted.size() + " logs", e);
    } catch (RuntimeException e) {
      removeUnfinished(created, directories); // otherwise a retry would fail because the directories exist
      throw e;
    }
  }

  private void removeUnfinished(List<PartitionLog> opened, List<PartitionDirectory> directories) {
    opened.forEach(log -> log.closeWithoutFlush());
    try {
      directory.delete(directories.stream().map(one -> one.metadata().id()).toList());
    } catch (IOException e) {
      throw new LogFailedException("cannot remove unfinished logs", e);
    }
  }

  private static OttlaException storageFull(String what, StorageFullException e) {
    return new OttlaException(ErrorCode.STORAGE_FULL, "not enough disk space " + what + ": " + e.getMessage());
  }

  /**
   * Closes a log that was found to be corrupt, and writes a marker file so that the next startup also treats it as
   * corrupt. Does nothing if the log is no longer open in this store, because another log may have replaced it. Repairs
   * and deletions wait for this method; otherwise the marker could be written to a deleted directory or to the
   * directory of an intact log.
   *
   * @param reason a one-line, human-readable description of the corruption
   */
  public synchronized void markCorrupt(PartitionLog log, String reason) {
    TopicIdPartition id = log.id();
    if (!logs.remove(id, log)) {
      return;
    }
    corrupt.put(id, log.segments().directory());
    try {
      journal.forget(log.segments());
    } finally {
      log.closeWithoutFlush();
    }
    try {
      CorruptionMarker.write(log.segments().directory(), reason);
    } catch (IOException e) {
      throw new LogFailedException("cannot mark " + id + " as corrupt", e);
    }
  }

  public boolean hasCorruptLogs() {
    return !corrupt.isEmpty();
  }

  /**
   * Truncates a corrupt log before its first invalid batch and opens it. Call this only after the controller has
   * committed the replica's removal from the ISR and the ELR. Until then, the corruption must remain detectable after a
   * restart.
   */
  public synchronized PartitionLog repair(TopicIdPartition id) {
    PartitionDirectory partition = corrupt.get(id);
    if (partition == null) {
      throw new IllegalStateException(id + " is not corrupt");
    }
    try {
      RecoveryReport report = open(partition, LogRecovery.OnCorruption.TRUNCATE, tailPolicy, false, false);
      LOG.info("event=log_repaired partition={} logEndOffset={}", id, report.logEndOffset());
      CorruptionMarker.delete(partition);
      return log(id).orElseThrow(() -> new IllegalStateException(id + " was not opened"));
    } catch (IOException e) {
      throw new LogFailedException("cannot repair the log of " + id, e);
    }
  }

  /** Closes and deletes the logs of the given replicas. Ignores replicas that have no log. */
  public synchronized void delete(Collection<TopicIdPartition> ids) {
    remove(ids, "delete", directory::delete);
  }

  /** Closes a replica's log and keeps its directory under another name. Does nothing if the replica has no log. */
  public void setAside(TopicIdPartition id) {
    setAside(List.of(id));
  }

  public synchronized void setAside(Collection<TopicIdPartition> ids) {
    remove(ids, "move aside", present -> directory.concurrently(present, id -> {
      try {
        directory.setAside(id);
      } catch (IOException e) {
        throw new LogFailedException("cannot move aside the log of " + id, e);
      }
    }));
  }

  /** Like {@link #setAside}, for logs that a quorum recovery does not account for. */
  public synchronized void keep(Collection<TopicIdPartition> ids) {
    remove(ids, "keep", directory::keep);
  }

  private interface Removal {
    void run(List<TopicIdPartition> present) throws IOException;
  }

  /** A failed removal is an error even on a full disk, because the next startup would open the logs again. */
  private void remove(Collection<TopicIdPartition> ids, String verb, Removal removal) {
    List<TopicIdPartition> present = ids.stream().filter(this::release).toList();
    try {
      removal.run(present);
      forgetRecoveryPoints(present);
    } catch (IOException e) {
      throw new LogFailedException(
          "cannot " + verb + (ids.size() == 1 ? " the log of " + ids.iterator().next() : " " + ids.size() + " logs"),
          e);
    }
  }

  private void forgetRecoveryPoints(List<TopicIdPartition> ids) throws IOException {
    try {
      recoveryPoints.forget(ids);
    } catch (StorageFullException e) {
      // A stale recovery point is harmless, because creating a new log for the partition removes it first.
      LOG.debug("cannot remove the recovery points of {} removed logs: {}", ids.size(), e.getMessage());
    }
  }

  /** Lists the logs that are closed because they are corrupt. */
  public List<PartitionMetadata> corruptLogs() {
    return corrupt.values().stream().map(PartitionDirectory::metadata).toList();
  }

  /** Lists the logs that {@link #keep} has moved aside. */
  public List<PartitionMetadata> kept() {
    try {
      return directory.kept();
    } catch (IOException e) {
      throw new LogFailedException("cannot list the kept logs", e);
    }
  }

  private boolean release(TopicIdPartition id) {
    PartitionLog log = logs.remove(id);
    if (log != null) {
      log.closeWithoutFlush();
    }
    return corrupt.remove(id) != null || log != null;
  }

  /**
   * Makes all earlier appends to the given logs durable with a single flush of the journal (group commit). Appends may
   * continue concurrently.
   *
   * @return the logs that the journal did not accept, on which the caller must call {@link PartitionLog#flush}
   */
  public List<PartitionLog> flushTogether(Collection<PartitionLog> appended) {
    return journal.flush(appended);
  }

  /**
   * Makes all earlier appends to the given logs durable, by flushing the journal and the segments with large appends
   * concurrently. The callbacks run on the calling thread if one flush is enough, and otherwise on any thread.
   *
   * @param onJournaled receives the logs that the journal has made durable, without waiting for the other logs
   * @param flushDirectly receives each other log, and must call {@link PartitionLog#flush}
   */
  public void commit(Collection<PartitionLog> appended, Consumer<List<PartitionLog>> onJournaled,
      Consumer<PartitionLog> flushDirectly) {
    FlushPlan plan = FlushPlan.of(appended);
    Set<PartitionLog> rejected = new LinkedHashSet<>();
    List<Runnable> flushes = new ArrayList<>();
    if (!plan.journaled().isEmpty()) {
      flushes.add(() -> {
        rejected.addAll(flushTogether(plan.journaled()));
        plan.journaled().removeAll(rejected);
        if (!plan.journaled().isEmpty()) {
          onJournaled.accept(plan.journaled());
        }
      });
    }
    plan.direct().forEach(log -> flushes.add(() -> flushDirectly.accept(log)));
    directory.concurrently(flushes, Runnable::run);
    directory.concurrently(rejected, flushDirectly);
  }

  /** Returns a file that the caller must close before this store. */
  public ProbeFile newProbeFile() {
    return new ProbeFile(directory);
  }

  /** See {@link LogDirectory#concurrently}. */
  public <T> void concurrently(Collection<T> items, Consumer<T> task) {
    directory.concurrently(items, task);
  }

  /** Throws STORAGE_FULL while free disk space is below the minimum that {@link FreeSpaceMargin} requires. */
  public void requireSpaceForAppends() {
    try {
      margin.requireSpace();
    } catch (StorageFullException e) {
      throw new OttlaException(ErrorCode.STORAGE_FULL, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new LogFailedException("cannot query the free disk space", e);
    }
  }

  /** Returns whether the directory was full at the last {@link #checkSpace}. See {@link FullDiskDetector}. */
  public boolean isFull() {
    return fullDisk.isFull();
  }

  /** @param writeFailed whether a write other than an append has failed since the last call */
  public void checkSpace(boolean writeFailed) {
    try {
      fullDisk.check(writeFailed);
    } catch (IOException e) {
      throw new LogFailedException("cannot check the free disk space", e);
    }
  }

  /** Returns the high watermarks from the last checkpoint. The result may be stale or empty. */
  public Map<TopicIdPartition, Long> loadHighWatermarks() {
    try {
      return highWatermarks.load();
    } catch (IOException e) {
      throw new LogFailedException("cannot read the high watermarks", e);
    }
  }

  /** Replaces the high watermark checkpoint. On a full disk, keeps the old checkpoint and throws STORAGE_FULL. */
  public void checkpointHighWatermarks(Map<TopicIdPartition, Long> offsets) {
    try {
      highWatermarks.storeIfSpace(offsets);
    } catch (StorageFullException e) {
      throw storageFull("for the high watermarks", e);
    } catch (IOException e) {
      throw new LogFailedException("cannot write the high watermarks", e);
    }
  }

  /**
   * Starts a checkpoint of the journal if one is due, and flushes the segments that are due in a running checkpoint.
   * Should be called several times a second.
   *
   * @param elapsedMs the time since the previous call started
   * @param maxJournalBytes the size limit of both journal files together
   * @return whether recovery points may have advanced
   */
  public boolean advanceJournalCheckpoint(long elapsedMs, int maxJournalBytes) {
    return journal.advanceCheckpoint(elapsedMs, maxJournalBytes);
  }

  /** Flushes all segments whose batches are durable only in the journal, and calls {@link #storeRecoveryPoints}. */
  public void checkpointRecoveryPoints() {
    journal.checkpoint();
    storeRecoveryPoints();
  }

  /**
   * Writes the recovery points if any has changed. Should be called about once a second.
   *
   * @throws OttlaException STORAGE_FULL if the disk is full; the old recovery points are kept
   */
  public void storeRecoveryPoints() {
    try {
      recoveryPoints.refresh(logs.values());
    } catch (StorageFullException e) {
      throw storageFull("for the recovery points", e);
    } catch (IOException e) {
      throw new LogFailedException("cannot write the recovery points", e);
    }
  }

  /**
   * Flushes and closes all logs, writes the recovery points, and finally writes the clean-shutdown marker. The logs
   * must no longer be in use. If a log has failed or is corrupt, no marker is written, so that the next startup checks
   * the logs.
   */
  public void closeCleanly(long brokerEpoch) {
    boolean clean = corrupt.isEmpty();
    boolean journalEmpty = !clean && emptyJournal();
    closeJournal();
    clean &= logs.values().stream().noneMatch(PartitionLog::hasFailed);
    directory.concurrently(logs(), recoveryThreads, PartitionLog::close);
    try {
      if (clean || journalEmpty) {
        // Remove the journal first: this frees disk space, and lets older versions open the directory again.
        Journal.remove(directory);
      }
      recoveryPoints.refresh(logs.values());
      if (clean) {
        CleanShutdownMarker.write(directory, brokerEpoch);
      }
      directory.close();
    } catch (StorageFullException e) {
      LOG.warn("not enough disk space for the clean-shutdown marker; the next startup will run crash recovery "
          + "({})", e.getMessage());
      closeDirectory();
    } catch (IOException e) {
      throw new LogFailedException("cannot shut down cleanly", e);
    }
  }

  /** Closes the journal, the logs and the directory without flushing. The next startup runs crash recovery. */
  @Override
  public void close() {
    closeJournal();
    for (PartitionLog log : logs.values()) {
      log.closeWithoutFlush();
    }
    closeDirectory();
  }

  private boolean emptyJournal() {
    try {
      journal.checkpoint();
      return true;
    } catch (LogFailedException e) {
      LOG.warn("cannot checkpoint the journal; its entries are kept for the next startup: {}", e.getMessage());
      return false;
    }
  }

  private void closeJournal() {
    try {
      journal.close();
    } catch (IOException e) {
      LOG.debug("cannot close the journal; its acknowledged entries are already flushed", e);
    }
  }

  private void closeDirectory() {
    try {
      directory.close();
    } catch (IOException e) {
      throw new LogFailedException("cannot close the directory", e);
    }
  }
}
