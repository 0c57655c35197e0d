package io.ottla.controller.storage;

import io.ottla.controller.raft.HardState;
import io.ottla.controller.raft.SnapshotId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the snapshots and the log of a formatted directory together, and checks that they are consistent with each
 * other and with the stored term. The newest snapshot must end at an entry in the log or immediately before the log.
 * Recovery finishes an interrupted snapshot installation. If only corruption can explain the state, recovery fails and
 * leaves the files as it found them.
 */
final class JointRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(JointRecovery.class);

  private final Directory directory;
  private final SnapshotScan scan;
  private final FileRaftLog log;

  private JointRecovery(Directory directory, SnapshotScan scan, FileRaftLog log) {
    this.directory = directory;
    this.scan = scan;
    this.log = log;
  }

  /** A recovered log and snapshot store that are consistent with each other. */
  record Recovered(FileRaftLog log, FileSnapshotStore snapshots) implements AutoCloseable {
    @Override
    public void close() {
      log.close();
      snapshots.close();
    }
  }

  /**
   * Opens and recovers the log and the snapshots.
   *
   * @param hardState the stored term and vote
   * @throws StorageCorruptionException if acknowledged data may be missing
   */
  static Recovered open(Directory directory, int segmentBytes, String clusterId, HardState hardState) {
    directory.names().stream().filter(name -> name.endsWith(Directory.TEMPORARY)).forEach(directory::delete);
    SnapshotScan scan = SnapshotScan.of(directory, clusterId);
    FileRaftLog log = null;
    try {
      SnapshotId newest = scan.newest().map(SnapshotScan.Valid::id).orElse(null);
      log = FileRaftLog.open(directory, segmentBytes, id -> id.equals(newest));
      new JointRecovery(directory, scan, log).reconcile(newest, hardState);
      return new Recovered(log, new FileSnapshotStore(directory, clusterId, scan.newest()));
    } catch (RuntimeException e) {
      scan.newest().ifPresent(whole -> whole.file().close());
      if (log != null) {
        log.close();
      }
      throw e;
    }
  }

  private void reconcile(@Nullable SnapshotId newest, HardState hardState) {
    checkLogCoversCorruptSnapshots();
    checkNoGapBeforeLog(newest);
    checkTerm(newest, hardState);
    if (newest == null || holds(newest)) {
      scan.moveCorruptAside();
    } else if (!scan.corrupt().isEmpty()) {
      throw corruptionError(scan.corrupt().getFirst(), "and the log conflicts with the previous snapshot, " + newest);
    } else {
      // The log ends before the snapshot or diverges from it. Only an interrupted installation of a snapshot from
      // another node leaves this state.
      LOG.info("event=interrupted_snapshot_installation_finished snapshot={} log_first_index={} log_last_index={}",
          newest, log.firstIndex(), log.lastIndex());
      log.reset(newest.lastIndex(), newest.lastTerm());
    }
  }

  /**
   * Verifies that the log contains the last entry of every corrupt snapshot. A corrupt snapshot is dispensable if the
   * log also reaches back to an older snapshot or to index 1.
   */
  private void checkLogCoversCorruptSnapshots() {
    for (SnapshotScan.Corrupt one : scan.corrupt()) {
      if (!holds(one.id())) {
        throw corruptionError(one, "and the log, " + log.firstIndex() + " to " + log.lastIndex()
            + ", does not hold its last entry");
      }
    }
  }

  private void checkNoGapBeforeLog(@Nullable SnapshotId newest) {
    long first = log.firstIndex();
    long covered = newest == null ? 0 : newest.lastIndex();
    if (first - 1 > covered) {
      String missing = "entries " + (covered + 1) + " to " + (first - 1) + " are neither in the log nor in a snapshot";
      throw scan.corrupt().isEmpty()
          ? new StorageCorruptionException(directory.pathOf(Segment.name(first)), "begins after a gap: " + missing)
          : corruptionError(scan.corrupt().getFirst(), "and " + missing);
    }
    if (newest != null && first - 1 == covered && !holds(newest)) {
      throw new StorageCorruptionException(directory.pathOf(Segment.name(first)), "follows an entry of term "
          + log.termAt(covered) + ", but the preceding snapshot ends with term " + newest.lastTerm());
    }
  }

  /**
   * Verifies that the stored term is not older than the log or the snapshot. A term is always persisted before any
   * entry of that term is written.
   */
  private void checkTerm(@Nullable SnapshotId newest, HardState hardState) {
    long term = Math.max(log.termAt(log.lastIndex()), newest == null ? 0 : newest.lastTerm());
    if (hardState.term() < term) {
      throw new StorageCorruptionException(directory.pathOf(FileQuorumStateStore.NAME), "is older than the log: it"
          + " holds term " + hardState.term() + ", although there are entries of term " + term);
    }
  }

  private boolean holds(SnapshotId id) {
    return id.lastIndex() >= log.firstIndex() - 1 && id.lastIndex() <= log.lastIndex()
        && log.termAt(id.lastIndex()) == id.lastTerm();
  }

  private StorageCorruptionException corruptionError(SnapshotScan.Corrupt one, String consequence) {
    return new StorageCorruptionException(directory.pathOf(SnapshotName.of(one.id())),
        one.found() + ", " + consequence);
  }
}
