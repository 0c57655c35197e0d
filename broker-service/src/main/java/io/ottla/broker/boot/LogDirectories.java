package io.ottla.broker.boot;

import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.lifecycle.Registrar.StartedDirectory;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.RecoveryReport;
import io.ottla.broker.log.UnflushedTailPolicy;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.storage.FaultyLogDirectory;
import io.ottla.broker.storage.FileSystemId;
import io.ottla.broker.storage.ForeignDirectoryException;
import io.ottla.broker.storage.IsolatedLogDirectory;
import io.ottla.broker.storage.MachineIdentity;
import io.ottla.broker.storage.NioLogDirectory;
import io.ottla.common.config.Durability;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.disk.DiskTrouble;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.random.RandomSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the log directories at start-up, recovers their logs, and reports for each directory whether it may have lost
 * data.
 * <ul>
 * <li>Start-up fails if a directory is used by another process, belongs to another broker or cluster, or is a copy of
 * another directory.
 * <li>An unreadable directory is skipped as long as another directory is usable. The broker registers without it, and
 * the controller handles the affected replicas.
 * <li>A directory that failed in an earlier run holds stale logs. These logs stay closed until their replicas are
 * re-created.
 * <li>If a replica is found in two directories, the copy in a directory that never failed is used. If neither directory
 * has failed, the longer log is used, and the restart counts as one that may have lost data.
 * </ul>
 */
final class LogDirectories {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectories.class);
  /** The logs are kept in a subdirectory, so that nothing else in the data directory can be mistaken for a log. */
  static final String LOGS = "partitions";
  private static final int MIN_OPEN_FILES = 16;

  private final String clusterId;
  private final int brokerId;
  private final RandomSource random;
  private final LogConfig config;
  private final Durability durability;
  private final NodeFaults faults;
  private final int recoveryThreads;
  private final List<Started> started = new ArrayList<>();
  /** The directories whose copy of a replica was discarded because another directory also holds that replica. */
  private final Set<UUID> dirsWithDuplicates = new HashSet<>();
  private @Nullable Exception lastFailure;

  private record Opened(Path path, LogDirectory directory, DirectoryIo io) {}

  private record Started(LogDir dir, LogStore.StartReport report, boolean distrusted, String machine) {}

  LogDirectories(String clusterId, int brokerId, RandomSource random, LogConfig config, Durability durability,
      NodeFaults faults, int recoveryThreads) {
    this.recoveryThreads = recoveryThreads;
    this.durability = durability;
    this.faults = faults;
    this.clusterId = clusterId;
    this.brokerId = brokerId;
    this.random = random;
    this.config = config;
  }

  /** Returns the id of the cluster that the directories belong to, or null if none of them is formatted. */
  static @Nullable String clusterIdOf(List<Path> logDirs) throws IOException {
    for (Path dir : logDirs) {
      String known = NioLogDirectory.clusterIdOf(dir.resolve(LOGS));
      if (known != null) {
        return known;
      }
    }
    return null;
  }

  /**
   * Opens and recovers all directories. Must be called only once.
   *
   * @throws ForeignDirectoryException if this broker must not use one of the directories
   * @throws IOException if no directory can be read
   */
  void open(List<Path> logDirs) throws IOException {
    List<Opened> opened = new ArrayList<>();
    try {
      for (Path dir : logDirs) {
        open(dir, opened, maxOpenFiles(ClientServer.maxFiles(), logDirs.size()));
      }
      rejectCopies(opened);
    } catch (IOException e) {
      for (Opened one : opened) {
        one.directory().close();
      }
      throw e;
    }
    start(opened);
    if (started.isEmpty()) {
      throw new IOException("no log directory can be used", lastFailure);
    }
    resolveDuplicateReplicas();
  }

  /**
   * Returns the limit of open files for each log directory. The directories share three eighths of the file
   * descriptors. Clients get half, and other nodes and the JVM get the rest.
   */
  static int maxOpenFiles(long descriptorLimit, int directories) {
    return Math.clamp(descriptorLimit / 8 * 3 / directories, MIN_OPEN_FILES, Integer.MAX_VALUE);
  }

  private void open(Path dir, List<Opened> opened, int maxOpenFiles) throws IOException {
    Path root = dir.resolve(LOGS);
    try {
      LogDirectory files = NioLogDirectory.open(root, clusterId, brokerId, random.nextUuid(), maxOpenFiles);
      DirectoryIo io = new DirectoryIo(dir.toString());
      opened.add(new Opened(dir, new IsolatedLogDirectory(FaultyLogDirectory.over(files, faults), io), io));
    } catch (ForeignDirectoryException e) {
      throw e;
    } catch (IOException e) {
      skip(dir, e);
    }
  }

  /**
   * Records that a directory is skipped. Throws instead if the cause is a lack of resources and not a disk failure,
   * because the replicas of a skipped directory count as lost.
   */
  private void skip(Path dir, Exception e) throws IOException {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException io && DiskTrouble.of(io, dir) != DiskTrouble.BROKEN) {
        String lack = DiskTrouble.of(io, dir) == DiskTrouble.NO_SPACE ? "disk space" + DiskTrouble.noteOnFreeBytes(dir)
            : "file descriptors or memory (check ulimit -n)";
        throw new IOException("log directory " + dir + " cannot be opened for lack of " + lack + ": "
            + cause.getMessage() + "; provide the resource and restart the broker", e);
      }
    }
    lastFailure = e;
    LOG.error("event=alarm kind=LOG_DIRECTORY_OFFLINE directory={} reason=\"the directory could not be opened at "
        + "start-up\"", dir, e);
  }

  private static void rejectCopies(List<Opened> opened) throws ForeignDirectoryException {
    Map<UUID, Path> paths = new HashMap<>();
    for (Opened one : opened) {
      Path other = paths.putIfAbsent(one.directory().directoryId(), one.path());
      if (other != null) {
        throw new ForeignDirectoryException("log directories " + other + " and " + one.path() + " have the same id "
            + one.directory().directoryId() + ": one is a copy of the other; remove the copy from log.dirs");
      }
    }
  }

  private void start(List<Opened> opened) throws IOException {
    Map<Opened, DirectoryState> records = new HashMap<>();
    Set<UUID> failedBefore = new HashSet<>();
    for (Opened one : opened) {
      try {
        DirectoryState manifest = new DirectoryState(one.directory());
        records.put(one, manifest);
        failedBefore.addAll(manifest.failedDirectories());
      } catch (RuntimeException e) {
        skipAndClose(one, e);
      }
    }
    for (Opened one : opened) {
      DirectoryState manifest = records.get(one);
      if (manifest != null) {
        start(one, manifest, failedBefore.contains(one.directory().directoryId()));
      }
    }
  }

  private void start(Opened one, DirectoryState manifest, boolean distrusted) throws IOException {
    try {
      LogStore store = new LogStore(one.directory(), config,
          durability == Durability.OS ? UnflushedTailPolicy.FLUSH : UnflushedTailPolicy.COPY, random::nextLong);
      String machine = machine(one.path());
      DirectoryState.Registration previous = manifest.registration();
      LogStore.StartReport report = store.start(distrusted ? "the directory failed under an earlier process" : null,
          recoveryThreads, previous != null && previous.isCacheIntact(machine));
      LogDir dir = new LogDir(one.path().toString(), one.directory().directoryId(), store, manifest,
          report.recoveries().stream().map(RecoveryReport::id).toList(), one.io(), FileSystemId.of(one.path()));
      started.add(new Started(dir, report, distrusted, machine));
    } catch (LogFailedException e) {
      skipAndClose(one, e);
    }
  }

  /**
   * Returns an id of the current OS boot and mount, which shows whether the page cache survived a restart. Returns an
   * empty string if the id is unknown, or if fault injection, which can discard unflushed data, is enabled.
   */
  private String machine(Path dir) {
    return faults.isEnabled() ? "" : MachineIdentity.of(dir.resolve(LOGS));
  }

  private void skipAndClose(Opened one, Exception e) throws IOException {
    skip(one.path(), e);
    one.directory().close();
  }

  /** Keeps the longer log of a replica that is valid in two directories, because nothing shows which is newer. */
  private void resolveDuplicateReplicas() {
    Map<TopicIdPartition, Started> kept = new HashMap<>();
    for (Started one : started) {
      for (PartitionLog log : one.dir().store().logs()) {
        Started other = kept.putIfAbsent(log.id(), one);
        if (other != null) {
          boolean longer = log.logEndOffset() > other.dir().store().log(log.id()).orElseThrow().logEndOffset();
          Started loser = longer ? other : one;
          kept.put(log.id(), longer ? one : other);
          LOG.error("event=alarm kind=REPLICA_TWICE partition={} kept={} given_up={}", log.id(),
              kept.get(log.id()).dir().name(), loser.dir().name());
          LogStore store = loser.dir().store();
          store.markCorrupt(store.log(log.id()).orElseThrow(), "another log directory holds the same replica");
          dirsWithDuplicates.add(loser.dir().id());
        }
      }
    }
  }

  /** Returns the directories that were opened successfully. */
  List<LogDir> dirs() {
    return started.stream().map(Started::dir).toList();
  }

  /** Returns the recovery result of each directory, for the broker's registration. */
  List<StartedDirectory> evidence() {
    return started.stream().map(this::evidence).toList();
  }

  private StartedDirectory evidence(Started one) {
    LogDir dir = one.dir();
    boolean intact =
        dir.manifest().isComplete(dir.found()) && !one.report().isCorrupt() && !dirsWithDuplicates.contains(dir.id());
    boolean replaced = one.distrusted() && Stream.concat(dir.found().stream(), dir.manifest().replicas().stream())
        .allMatch(id -> isElsewhere(id, one));
    return new StartedDirectory(dir.id(), dir.manifest(), one.machine(),
        one.report().cleanShutdownEpoch().orElse(-1), intact, !replaced && !dir.manifest().isNew());
  }

  private boolean isElsewhere(TopicIdPartition id, Started here) {
    return started.stream().anyMatch(other -> !other.dir().id().equals(here.dir().id())
        && other.dir().store().log(id).isPresent());
  }
}
