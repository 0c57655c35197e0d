package io.ottla.broker.lifecycle;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.port.CheckpointDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.config.Durability;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker state that is persisted in a log directory. It includes the broker's last registration and a manifest of
 * the directory's replicas, which is used to detect a missing log.
 *
 * <p>Each file is replaced atomically and is durable when the method returns. If the disk is full, the old file remains
 * and the method throws an OttlaException with STORAGE_FULL. Any other failure throws a {@link LogFailedException}.
 */
public final class DirectoryState {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryState.class);
  private static final String REGISTRATION_FILE = LogStore.REGISTRATION_FILE;
  private static final String MANIFEST_FILE = "replica-manifest";
  private static final String INCOMPLETE_FILE = "incomplete-logs";
  private static final String FAILED_FILE = "failed-directories";
  private static final String TIME_FILE = "last-time";
  private static final String RECOVERY_FILE = "recovery-epoch";
  private static final String BROKERS_FILE = "known-brokers";
  /** How often the current time is persisted. A restart can delay retention by up to this interval. */
  private static final long TIME_CHECKPOINT_INTERVAL_MS = 30_000;

  private final CheckpointDirectory directory;
  private final SortedSet<TopicIdPartition> manifest = new ConcurrentSkipListSet<>();
  private final SortedSet<UUID> failed = new TreeSet<>();
  private final IncompleteLogs incomplete;
  private boolean manifestReadable = true;
  private boolean manifestStored;
  private long checkpointedTime;
  private volatile RecoveryEpochs recoveryEpochs;

  /**
   * The broker's last registration with the controller.
   *
   * @param durability the durability mode that the broker used during the registration
   * @param machine identifies the OS boot and the mount at that time, or is empty if unknown; if both are unchanged,
   *     the page cache has lost no data
   */
  public record Registration(long brokerEpoch, Durability durability, String machine) {
    /** Returns whether the page cache has lost no data since this registration. */
    public boolean isCacheIntact(String currentMachine) {
      return !machine.isEmpty() && machine.equals(currentMachine);
    }
  }

  /**
   * The epochs of {@code ottla quorum recover}, or 0 without a recovery.
   *
   * @param seen the highest epoch that the broker has seen; it rejects nodes with a lower one
   * @param applied the epoch of the last metadata with which the broker has compared this directory's logs
   * @param id the id of the recovery with the epoch {@code seen}, or null if it is unknown
   */
  public record RecoveryEpochs(long seen, long applied, @Nullable UUID id) {}

  public DirectoryState(CheckpointDirectory directory) {
    this.directory = directory;
    List<String> epochs = ChecksummedText.decodeLines(read(RECOVERY_FILE));
    recoveryEpochs = epochs == null ? new RecoveryEpochs(0, 0, null)
        : new RecoveryEpochs(Long.parseLong(epochs.getFirst()), Long.parseLong(epochs.get(1)),
            epochs.size() > 2 ? UUID.fromString(epochs.get(2)) : null);
    incomplete = new IncompleteLogs(read(INCOMPLETE_FILE), next -> write(INCOMPLETE_FILE, next));
    List<String> failedIds = ChecksummedText.decodeLines(read(FAILED_FILE));
    (failedIds == null ? List.<String>of() : failedIds).forEach(line -> failed.add(UUID.fromString(line)));
    List<String> time = ChecksummedText.decodeLines(read(TIME_FILE));
    checkpointedTime = time == null ? 0 : Long.parseLong(time.getFirst());
    byte @Nullable [] content = read(MANIFEST_FILE);
    List<String> lines = ChecksummedText.decodeLines(content);
    if (lines == null) {
      manifestReadable = content == null && read(REGISTRATION_FILE) == null;
      return;
    }
    manifestStored = true;
    lines.forEach(line -> manifest.add(parseReplica(line)));
  }

  static TopicIdPartition parseReplica(String line) {
    int space = line.indexOf(' ');
    return new TopicIdPartition(UUID.fromString(line.substring(0, space)), Integer.parseInt(line.substring(space + 1)));
  }

  static String formatReplica(TopicIdPartition id) {
    return id.topicId() + " " + id.partition();
  }

  public IncompleteLogs incomplete() {
    return incomplete;
  }

  /** Returns the last registration, or null if the directory has none or its registration file is corrupt. */
  public @Nullable Registration registration() {
    List<String> lines = ChecksummedText.decodeLines(read(REGISTRATION_FILE));
    if (lines == null || lines.size() < 2) {
      return null;
    }
    for (Durability mode : Durability.values()) {
      if (mode.settingValue().equals(lines.get(1))) {
        return new Registration(Long.parseLong(lines.getFirst()), mode, lines.size() > 2 ? lines.get(2) : "");
      }
    }
    return null;
  }

  /** Persists a registration. Must be called before the broker requests to be unfenced. */
  public void store(Registration registration) {
    write(REGISTRATION_FILE,
        List.of(Long.toString(registration.brokerEpoch()), registration.durability().settingValue(),
            registration.machine()));
  }

  public RecoveryEpochs recoveryEpochs() {
    return recoveryEpochs;
  }

  /** Durably raises the recovery epochs. Writes nothing if neither is higher than the stored one. */
  public void storeRecoveryEpochs(long seen, long applied) {
    storeRecoveryEpochs(seen, applied, null);
  }

  /** Also stores the id of the recovery with the epoch {@code seen}. */
  public synchronized void storeRecoveryEpochs(long seen, long applied, @Nullable UUID id) {
    boolean replacesId = seen > recoveryEpochs.seen() || (seen == recoveryEpochs.seen() && id != null);
    RecoveryEpochs next =
        new RecoveryEpochs(Math.max(seen, recoveryEpochs.seen()), Math.max(applied, recoveryEpochs.applied()),
            replacesId ? id : recoveryEpochs.id());
    if (!next.equals(recoveryEpochs)) {
      write(RECOVERY_FILE, Stream.concat(Stream.of(next.seen(), next.applied()), Stream.ofNullable(next.id()))
          .map(Object::toString).toList());
      recoveryEpochs = next;
    }
  }

  /** Reads the ids of the cluster's brokers. The set is empty if the file is missing or corrupt. */
  public SortedSet<Integer> knownBrokers() {
    List<String> lines = ChecksummedText.decodeLines(read(BROKERS_FILE));
    return new TreeSet<>(lines == null ? List.of() : lines.stream().map(Integer::valueOf).toList());
  }

  public void storeKnownBrokers(SortedSet<Integer> ids) {
    write(BROKERS_FILE, ids.stream().map(String::valueOf).toList());
  }

  /** Returns whether the stored list of this directory's replicas is readable and all are in {@code found}. */
  public synchronized boolean isComplete(Collection<TopicIdPartition> found) {
    SortedSet<TopicIdPartition> missing = new TreeSet<>(manifest);
    missing.removeAll(found);
    if (!missing.isEmpty() || !manifestReadable) {
      LOG.error("event=manifest_incomplete readable={} missing={}", manifestReadable, missing);
    }
    return missing.isEmpty() && manifestReadable;
  }

  public synchronized Set<TopicIdPartition> replicas() {
    return Set.copyOf(manifest);
  }

  /** Returns whether the stored replica list has the replica. Lock-free, because a hung write may hold the lock. */
  public boolean lists(TopicIdPartition id) {
    return manifest.contains(id);
  }

  /** Returns whether the directory has never stored a replica list or a broker registration. */
  public synchronized boolean isNew() {
    return !manifestStored && manifestReadable && registration() == null;
  }

  /**
   * Returns the ids of this broker's directories that failed while the broker was running and still hold stale logs. If
   * the file that stores these ids is corrupt, the set is empty.
   */
  public synchronized Set<UUID> failedDirectories() {
    return Set.copyOf(failed);
  }

  /** Durably records that a directory has failed. */
  public synchronized void recordFailed(UUID directory) {
    SortedSet<UUID> next = new TreeSet<>(failed);
    if (next.add(directory)) {
      writeFailed(next);
    }
  }

  /** Removes the failure record of a directory that no longer holds stale logs. */
  public synchronized void forgetFailed(UUID directory) {
    SortedSet<UUID> next = new TreeSet<>(failed);
    if (next.remove(directory)) {
      writeFailed(next);
    }
  }

  /** Returns the persisted time at which this directory was last in use, or 0 if unknown. */
  public synchronized long checkpointedTime() {
    return checkpointedTime;
  }

  /**
   * Persists the time at most once per {@link #TIME_CHECKPOINT_INTERVAL_MS}, so that the next start-up does not have to
   * trust the wall clock.
   */
  public synchronized void checkpointTime(long ms) {
    if (Math.abs(ms - checkpointedTime) >= TIME_CHECKPOINT_INTERVAL_MS) {
      write(TIME_FILE, () -> directory.writeOptionalCheckpoint(TIME_FILE,
          ChecksummedText.encode(List.of(Long.toString(ms)))));
      checkpointedTime = ms;
    }
  }

  private void writeFailed(SortedSet<UUID> next) {
    write(FAILED_FILE, next.stream().map(UUID::toString).toList());
    failed.clear();
    failed.addAll(next);
  }

  /** Durably replaces the stored list of this directory's replicas. */
  public synchronized void replaceManifest(Collection<TopicIdPartition> replicas) {
    SortedSet<TopicIdPartition> next = new TreeSet<>(replicas);
    if (manifestStored && next.equals(manifest)) {
      return;
    }
    write(MANIFEST_FILE, next.stream().map(DirectoryState::formatReplica).toList());
    manifest.retainAll(next);
    manifest.addAll(next);
    manifestReadable = true;
    manifestStored = true;
  }

  private byte @Nullable [] read(String name) {
    try {
      return directory.readCheckpoint(name);
    } catch (IOException e) {
      throw new LogFailedException("cannot read " + name, e);
    }
  }

  private void write(String name, List<String> lines) {
    write(name, () -> directory.writeCheckpoint(name, ChecksummedText.encode(lines)));
  }

  private interface Write {
    void run() throws IOException;
  }

  private static void write(String name, Write write) {
    try {
      write.run();
    } catch (StorageFullException e) {
      throw new OttlaException(ErrorCode.STORAGE_FULL,
          "not enough disk space to write " + name + ": " + e.getMessage());
    } catch (IOException e) {
      throw new LogFailedException("cannot write " + name, e);
    }
  }
}
