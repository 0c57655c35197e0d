package io.ottla.broker.log;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All logs of one data directory, and the checkpoints and the journal they share. Safe for concurrent use; each log
 * keeps its own thread rule.
 *
 * <p>Order of use: {@link #start} once, then the rest; {@link #closeCleanly} or {@link #close} last. Every I/O error is
 * a {@link LogFailedException}: the directory is to go offline.
 */
public final class LogStore implements AutoCloseable {
  /** The broker's last registration. A start that finds a directory without this file is lossy. */
  public static final String REGISTRATION_FILE = "broker-registration";
  private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);
  private static final String CLEAN_SHUTDOWN_FILE = "clean-shutdown";
  private static final String CLEAN_SHUTDOWN_KIND = "clean-shutdown";
  /** In a replica's directory: its log is not to be trusted, and why. */
  private static final String DAMAGED_FILE = "damaged";
  private static final String DAMAGED_KIND = "damaged";

  private final LogDirectory directory;
  private final LogConfig defaults;
  private final Remains remains;
  private final RecoveryPoints recoveryPoints;
  private final Journal journal;
  private final FreeSpaceMargin margin;
  private final OffsetCheckpoint highWatermarks;
  private final Map<TopicIdPartition, PartitionLog> logs = new ConcurrentSkipListMap<>();
  private final Map<TopicIdPartition, PartitionDirectory> damaged = new ConcurrentSkipListMap<>();
  private volatile int journalCorruptions;

  /** For tests and benchmarks: logs that are forced often, and a journal with predictable salts. */
  public LogStore(LogDirectory directory, LogConfig defaults) {
    this(directory, defaults, Remains.COPY, new AtomicLong()::incrementAndGet);
  }

  /**
   * Takes over a directory that is open and not yet scanned.
   *
   * @param salts random numbers for the journal that clients cannot predict; called on any thread
   */
  public LogStore(LogDirectory directory, LogConfig defaults, Remains remains, LongSupplier salts) {
    this.directory = directory;
    this.defaults = defaults;
    this.remains = remains;
    this.journal = new Journal(directory, Journal.MAX_ROUND_BYTES, salts);
    this.margin = new FreeSpaceMargin(directory);
    this.highWatermarks = new OffsetCheckpoint(directory, "high-watermark-checkpoint", "high-watermarks");
    try {
      this.recoveryPoints = new RecoveryPoints(directory);
    } catch (IOException e) {
      throw new LogFailedException("cannot read the recovery points", e);
    }
  }

  /**
   * What the start found.
   *
   * @param cleanShutdownEpoch broker epoch of the last clean shutdown, if the last shutdown was one
   * @param recoveries one report per replica, damaged ones included; damaged logs stay closed and untouched until
   *     {@link #repair}
   * @param setAside directories that could not be identified and were kept aside
   * @param journalCorruptions evidence that the journal has lost flushed records; the logs are open but may end too
   *     early
   */
  public record StartReport(OptionalLong cleanShutdownEpoch, List<RecoveryReport> recoveries, List<String> setAside,
      List<String> journalCorruptions) {
    /** Whether acknowledged data may be missing: restart class LOSSY. */
    public boolean isDamaged() {
      return !setAside.isEmpty() || !journalCorruptions.isEmpty()
          || recoveries.stream().anyMatch(RecoveryReport::isDamaged);
    }
  }

  /**
   * Reads and removes the clean-shutdown mark, replays the journal, then opens and recovers every log; what was kept is
   * forced.
   */
  public StartReport start() {
    return start(null);
  }

  /**
   * The same for a directory that is not to be trusted as a whole: every log counts as damaged.
   *
   * @param distrust why, or null for a directory like any other
   */
  public StartReport start(@Nullable String distrust) {
    try {
      if (directory.readCheckpoint(CLEAN_SHUTDOWN_FILE) != null) {
        Journal.remove(directory); // a version that knows none has run since it was written
      }
      OptionalLong cleanEpoch = takeCleanShutdownMark();
      LogDirectory.Scan scan = directory.scan();
      for (String name : scan.setAside()) {
        LOG.error("directory={} set aside: it does not say which partition it holds", name);
      }
      JournalReplay.Outcome replay = JournalReplay.run(directory, scan.partitions(), recoveryPoints, distrust != null);
      List<RecoveryReport> reports = new ArrayList<>();
      for (PartitionDirectory partition : scan.partitions()) {
        String damage = distrust == null ? knownDamage(partition) : distrust;
        reports.add(damage == null ? open(partition, LogRecovery.OnDamage.LEAVE) : leave(partition, damage));
      }
      List<String> corruptions = replay.corruptionsAfter(reports);
      recordCorruptions(corruptions);
      Journal.remove(directory); // new files: what a failed force has left in these is never written again
      return new StartReport(cleanEpoch, reports, scan.setAside(), corruptions);
    } catch (IOException e) {
      throw new LogFailedException("cannot open the logs", e);
    }
  }

  /**
   * Deletes the registration before the evidence is removed, so that every start is lossy until the controllers have
   * accepted one.
   */
  private void recordCorruptions(List<String> corruptions) throws IOException {
    journalCorruptions = corruptions.size();
    for (String corruption : corruptions) {
      LOG.error("event=alarm kind=JOURNAL_CORRUPT directoryId={} reason=\"{}\" action=\"acknowledged records may be"
          + " missing, so this broker leaves every ISR and catches up from the leaders; check the disk\"",
          directory.directoryId(), corruption);
    }
    if (!corruptions.isEmpty()) {
      directory.deleteCheckpoint(REGISTRATION_FILE);
    }
  }

  /** How many corruptions of the journal the start found. */
  public int journalCorruptions() {
    return journalCorruptions;
  }

  private static @Nullable String knownDamage(PartitionDirectory partition) throws IOException {
    byte @Nullable [] content = partition.readCheckpoint(DAMAGED_FILE);
    List<String> lines = ChecksummedText.decode(DAMAGED_KIND, content);
    if (lines != null && !lines.isEmpty()) {
      return lines.getFirst();
    }
    return content == null ? null : "marked as damaged";
  }

  private RecoveryReport leave(PartitionDirectory partition, String damage) {
    TopicIdPartition id = partition.metadata().id();
    damaged.put(id, partition);
    LOG.error("partition={} topic={} left closed: {}", id, partition.metadata().topicName(), damage);
    return new RecoveryReport(id, recoveryPoints.get(id), -1, 0, 0, 0, damage);
  }

  private RecoveryReport open(PartitionDirectory partition, LogRecovery.OnDamage onDamage) throws IOException {
    TopicIdPartition id = partition.metadata().id();
    LogRecovery.Outcome outcome = LogRecovery.open(partition, defaults, recoveryPoints.get(id), recoveryPoints.of(id),
        journal, margin, onDamage, remains);
    RecoveryReport report = outcome.report();
    if (outcome.log() == null) {
      damaged.put(id, partition);
      LOG.error("partition={} topic={} damaged: {}", id, partition.metadata().topicName(), report.damage());
    } else {
      damaged.remove(id);
      logs.put(id, outcome.log());
      LOG.info("partition={} topic={} opened: recoveryPoint={} logEndOffset={} scanned={} truncated={}", id,
          partition.metadata().topicName(), report.recoveryPoint(), report.logEndOffset(), report.bytesScanned(),
          report.bytesTruncated());
    }
    return report;
  }

  /** An open log. */
  public Optional<PartitionLog> log(TopicIdPartition id) {
    return Optional.ofNullable(logs.get(id));
  }

  /** All open logs, ordered by partition. */
  public List<PartitionLog> logs() {
    return List.copyOf(logs.values());
  }

  /** Whether the start found this replica's log damaged and it was not repaired since. */
  public synchronized boolean isDamaged(TopicIdPartition id) {
    return damaged.containsKey(id);
  }

  /**
   * Like {@link #isDamaged}, but does not wait for a removal or repair in progress, which may be blocked by a hung
   * disk.
   */
  public boolean isKnownDamaged(TopicIdPartition id) {
    return damaged.containsKey(id);
  }

  /** Creates one log as {@link #create(List)} does. */
  public PartitionLog create(PartitionMetadata metadata) {
    return create(List.of(new NewLog(metadata, NewLog.NO_EPOCH))).getFirst();
  }

  /**
   * Creates empty logs from nothing, in that order; their directories are durable with all they begin with on return.
   *
   * @throws OttlaException STORAGE_FULL when there is no room for all; nothing of any is left then
   */
  public List<PartitionLog> create(List<NewLog> wanted) {
    List<TopicIdPartition> ids = wanted.stream().map(one -> one.metadata().id()).toList();
    for (TopicIdPartition id : ids) {
      if (logs.containsKey(id) || damaged.containsKey(id)) {
        throw new IllegalStateException(id + " has a log already");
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
      throw noRoom("to create " + wanted.size() + " logs", e);
    } catch (IOException e) {
      created.forEach(log -> log.segments().close());
      throw new LogFailedException("cannot create " + wanted.size() + " logs", e);
    } catch (RuntimeException e) {
      removeUnfinished(created, directories); // or the next try would find them in its way
      throw e;
    }
  }

  private void removeUnfinished(List<PartitionLog> opened, List<PartitionDirectory> directories) {
    opened.forEach(log -> log.segments().close());
    try {
      directory.delete(directories.stream().map(one -> one.metadata().id()).toList());
    } catch (IOException e) {
      throw new LogFailedException("cannot remove unfinished logs", e);
    }
  }

  private static OttlaException noRoom(String what, StorageFullException e) {
    return new OttlaException(ErrorCode.STORAGE_FULL, "no room " + what + ": " + e.getMessage());
  }

  /**
   * Closes a log whose contents turned out not to be what was written, and marks it, so that the next start knows too.
   * It counts as damaged from now on. Nothing happens if it was given up before: another log may be in its place by
   * now. Repairs and removals wait for it, or the mark would find no directory, or that of a sound log.
   *
   * @param reason why, one line for people
   */
  public synchronized void giveUp(PartitionLog log, String reason) {
    TopicIdPartition id = log.id();
    if (!logs.remove(id, log)) {
      return;
    }
    damaged.put(id, log.segments().directory());
    try {
      journal.forget(log.segments());
    } finally {
      log.segments().close();
    }
    try {
      log.segments().directory().writeCheckpoint(DAMAGED_FILE,
          ChecksummedText.encode(DAMAGED_KIND, List.of(reason.replace('\n', ' '))));
    } catch (StorageFullException e) {
      LOG.warn("partition={} cannot be marked as damaged: {}", id, e.getMessage());
    } catch (IOException e) {
      throw new LogFailedException("cannot mark " + id + " as damaged", e);
    }
  }

  public boolean hasDamaged() {
    return !damaged.isEmpty();
  }

  /**
   * Cuts a damaged log before its first unsound batch and opens it. Only after the controller has committed that this
   * replica left ISR and ELR: until then the damage must stay visible to the next start.
   */
  public synchronized PartitionLog repair(TopicIdPartition id) {
    PartitionDirectory partition = damaged.get(id);
    if (partition == null) {
      throw new IllegalStateException(id + " is not damaged");
    }
    try {
      open(partition, LogRecovery.OnDamage.CUT);
      partition.deleteCheckpoint(DAMAGED_FILE);
      return log(id).orElseThrow(() -> new IllegalStateException(id + " was not opened"));
    } catch (IOException e) {
      throw new LogFailedException("cannot repair the log of " + id, e);
    }
  }

  /** Closes and removes the logs of these replicas, as far as there are any. */
  public synchronized void delete(Collection<TopicIdPartition> ids) {
    try {
      List<TopicIdPartition> gone = ids.stream().filter(this::release).toList();
      directory.delete(gone);
      recoveryPoints.forget(gone);
    } catch (StorageFullException e) {
      // A recovery point too many does no harm: a new log of that name forgets it first.
      LOG.debug("{} logs keep their recovery points: {}", ids.size(), e.getMessage());
    } catch (IOException e) {
      throw new LogFailedException("cannot delete " + ids.size() + " logs", e);
    }
  }

  /** Closes a replica's log and keeps its directory under another name. Nothing happens if there is none. */
  public synchronized void setAside(TopicIdPartition id) {
    try {
      if (release(id)) {
        directory.setAside(id);
        recoveryPoints.forget(List.of(id));
      }
    } catch (StorageFullException e) {
      LOG.debug("partition={} keeps its recovery point: {}", id, e.getMessage());
    } catch (IOException e) {
      throw new LogFailedException("cannot set aside the log of " + id, e);
    }
  }

  private boolean release(TopicIdPartition id) {
    PartitionLog log = logs.remove(id);
    if (log != null) {
      log.segments().close();
    }
    return damaged.remove(id) != null || log != null;
  }

  /**
   * Makes durable what was appended to these logs before the call, with one force of the journal for all. Appends may
   * go on meanwhile.
   *
   * @return those that the journal does not take, for which {@link PartitionLog#force} is still to be called
   */
  public List<PartitionLog> forceTogether(Collection<PartitionLog> appended) {
    return journal.force(appended);
  }

  /**
   * Checks that the disk has space for appends.
   *
   * @throws OttlaException STORAGE_FULL while free space is below the margin
   */
  public void requireSpaceForAppends() {
    try {
      margin.requireSpace();
    } catch (StorageFullException e) {
      throw new OttlaException(ErrorCode.STORAGE_FULL, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new LogFailedException("cannot query the free disk space", e);
    }
  }

  /** The high watermarks of the last checkpoint, possibly old or empty. */
  public Map<TopicIdPartition, Long> loadHighWatermarks() {
    try {
      return highWatermarks.load();
    } catch (IOException e) {
      throw new LogFailedException("cannot read the high watermarks", e);
    }
  }

  /**
   * Replaces the checkpoint of high watermarks.
   *
   * @throws OttlaException STORAGE_FULL when there is no room; the old one stays
   */
  public void checkpointHighWatermarks(Map<TopicIdPartition, Long> offsets) {
    try {
      highWatermarks.storeIfSpace(offsets);
    } catch (StorageFullException e) {
      throw noRoom("for the high watermarks", e);
    } catch (IOException e) {
      throw new LogFailedException("cannot write the high watermarks", e);
    }
  }

  /**
   * Forces the segments that rest on the journal, and writes the recovery points if any moved; to be called about every
   * second.
   *
   * @throws OttlaException STORAGE_FULL when there is no room; the old ones stay
   */
  public void checkpointRecoveryPoints() {
    journal.checkpoint();
    try {
      recoveryPoints.refresh(logs.values());
    } catch (StorageFullException e) {
      throw noRoom("for the recovery points", e);
    } catch (IOException e) {
      throw new LogFailedException("cannot write the recovery points", e);
    }
  }

  /**
   * Forces and closes all logs, writes the recovery points, and last the clean-shutdown mark. No log may be in use any
   * more. There is no mark if a log has failed or is damaged: the next start must look.
   */
  public void closeCleanly(long brokerEpoch) {
    boolean clean = damaged.isEmpty();
    boolean journalEmpty = !clean && emptyJournal();
    closeJournal();
    for (PartitionLog log : logs.values()) {
      clean &= !log.hasFailed();
      log.close();
    }
    try {
      if (clean || journalEmpty) {
        Journal.remove(directory); // first: it frees space, and older versions accept the directory again
      }
      recoveryPoints.refresh(logs.values());
      if (clean) {
        directory.writeCheckpoint(CLEAN_SHUTDOWN_FILE,
            ChecksummedText.encode(CLEAN_SHUTDOWN_KIND, List.of(Long.toString(brokerEpoch))));
      }
      directory.close();
    } catch (StorageFullException e) {
      LOG.warn("no room for the clean-shutdown mark: the next start recovers as after a crash ({})", e.getMessage());
      closeDirectory();
    } catch (IOException e) {
      throw new LogFailedException("cannot shut down cleanly", e);
    }
  }

  /** Closes everything without forcing anything; the next start recovers. */
  @Override
  public void close() {
    closeJournal();
    for (PartitionLog log : logs.values()) {
      log.segments().close();
    }
    closeDirectory();
  }

  private boolean emptyJournal() {
    try {
      journal.checkpoint();
      return true;
    } catch (LogFailedException e) {
      LOG.warn("the journal keeps its entries for the next start: {}", e.getMessage());
      return false;
    }
  }

  private void closeJournal() {
    try {
      journal.close();
    } catch (IOException e) {
      LOG.debug("the journal cannot be closed; what counts in it was forced", e);
    }
  }

  private void closeDirectory() {
    try {
      directory.close();
    } catch (IOException e) {
      throw new LogFailedException("cannot close the directory", e);
    }
  }

  private OptionalLong takeCleanShutdownMark() throws IOException {
    byte @Nullable [] content = directory.readCheckpoint(CLEAN_SHUTDOWN_FILE);
    List<String> lines = ChecksummedText.decode(CLEAN_SHUTDOWN_KIND, content);
    directory.deleteCheckpoint(CLEAN_SHUTDOWN_FILE);
    return lines == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(lines.getFirst()));
  }
}
