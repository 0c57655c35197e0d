package io.ottla.controller.storage;

import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.storage.SnapshotFile.CorruptSnapshotException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans a directory at startup for the newest valid snapshot and for any newer, corrupt snapshots. An older snapshot is
 * read only if all newer ones are corrupt. The scan deletes partially written files.
 */
final class SnapshotScan {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotScan.class);

  private final Directory directory;
  private final String clusterId;
  private final List<Corrupt> corrupt = new ArrayList<>();
  private @Nullable Valid newest;

  private SnapshotScan(Directory directory, String clusterId) {
    this.directory = directory;
    this.clusterId = clusterId;
  }

  /** A valid snapshot and its open file. */
  record Valid(SnapshotFile content, DiskFile file) {
    SnapshotId id() {
      return content.snapshot().id();
    }
  }

  /**
   * A file that has a snapshot's name but fails validation.
   *
   * @param found a description of the problem, worded to follow the file's name
   */
  record Corrupt(SnapshotId id, String found) {}

  /** Scans the directory. Throws {@link StorageCorruptionException} if a snapshot belongs to another cluster. */
  static SnapshotScan of(Directory directory, String clusterId) {
    SnapshotScan scan = new SnapshotScan(directory, clusterId);
    scan.removeUnfinished();
    for (SnapshotId id : ids(directory).descendingSet()) {
      if (scan.newest == null) {
        scan.inspect(id);
      }
    }
    return scan;
  }

  /** Returns the ids of all snapshot files in the directory, based on their names and without validating them. */
  static NavigableSet<SnapshotId> ids(Directory directory) {
    NavigableSet<SnapshotId> ids = new TreeSet<>();
    directory.names().forEach(name -> SnapshotName.parse(name).ifPresent(ids::add));
    return ids;
  }

  private void removeUnfinished() {
    for (String name : directory.names()) {
      if (SnapshotName.isUnfinished(name)) {
        LOG.info("event=unfinished_snapshot_removed file={}", name);
        directory.delete(name);
      }
    }
  }

  private void inspect(SnapshotId id) {
    String path = directory.pathOf(SnapshotName.of(id));
    DiskFile file = directory.open(SnapshotName.of(id));
    try {
      SnapshotFile content = SnapshotFile.validate(path, file);
      if (!content.snapshot().id().equals(id)) {
        throw new CorruptSnapshotException("holds the snapshot " + content.snapshot().id());
      }
      if (!content.clusterId().equals(clusterId)) {
        throw new StorageCorruptionException(path, "is a snapshot of cluster " + content.clusterId()
            + ", but this directory belongs to cluster " + clusterId);
      }
      newest = new Valid(content, file);
    } catch (CorruptSnapshotException e) {
      corrupt.add(new Corrupt(id, e.found()));
    } finally {
      if (newest == null) {
        file.close();
      }
    }
  }

  Optional<Valid> newest() {
    return Optional.ofNullable(newest);
  }

  /** Returns the corrupt snapshots, newest first. All of them are newer than {@link #newest}. */
  List<Corrupt> corrupt() {
    return corrupt;
  }

  /**
   * Durably renames the corrupt files, which are kept for manual inspection. Must be called only after recovery has
   * verified that no data is lost without them.
   */
  void moveCorruptAside() {
    for (Corrupt one : corrupt) {
      String name = SnapshotName.of(one.id());
      LOG.warn("event=damaged_snapshot_set_aside file={} found=\"{}\" kept_as={}", name, one.found(),
          name + SnapshotName.CORRUPT);
      directory.rename(name, name + SnapshotName.CORRUPT);
    }
    if (!corrupt.isEmpty()) {
      directory.flush();
    }
  }
}
