package io.ottla.broker.runtime;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.maintenance.OfflineReplicas;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts {@link OfflineReplicas} back into service, with an empty log or with the remainder of the old one. The threading
 * and failure rules of {@link HostedPartitions} apply.
 */
final class ReplicaRebuilder {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRebuilder.class);

  private final List<LogDir> dirs;
  private final HostedPartitions partitions;
  private final OfflineReplicas offline;
  private final DirectoryTasks tasks;
  private final RecoveredLogs recovered;
  /** Log directories whose manifest (list of hosted replicas) still names a replica that was re-created elsewhere. */
  private final Set<LogDir> outdatedManifests = ConcurrentHashMap.newKeySet();

  ReplicaRebuilder(List<LogDir> dirs, HostedPartitions partitions, OfflineReplicas offline, DirectoryTasks tasks,
      RecoveredLogs recovered) {
    this.dirs = List.copyOf(dirs);
    this.partitions = partitions;
    this.offline = offline;
    this.tasks = tasks;
    this.recovered = recovered;
  }

  /**
   * Re-creates an offline replica with an empty log and a new incarnation (the random id of a replica's log). The old
   * log is moved aside if its directory is still usable.
   */
  boolean rebuild(TopicIdPartition id, MetadataImage image) {
    LogDir old = offline.dirOf(id);
    return setAside(old, List.of(id)) && replaceWithNewLog(id, image.topic(id.topicId()).orElseThrow(), image);
  }

  /**
   * Like {@link #rebuild}, with flushes that the replicas of a log directory share. Tries one new directory for each
   * replica, so the caller must retry the replicas that stay offline individually.
   */
  void rebuildTogether(List<TopicIdPartition> ids, MetadataImage image) {
    List<LogDir> candidates = dirs.stream().filter(dir -> partitions.acceptsLogs(dir) && !dir.isFull()).toList();
    if (candidates.isEmpty()) {
      return;
    }
    Map<Optional<LogDir>, List<TopicIdPartition>> byOldDirectory = new LinkedHashMap<>();
    for (TopicIdPartition id : ids) {
      byOldDirectory.computeIfAbsent(Optional.ofNullable(offline.dirOf(id)), _ -> new ArrayList<>()).add(id);
    }
    Map<LogDir, List<TopicIdPartition>> placements = new LinkedHashMap<>();
    Comparator<LogDir> emptiest = HostedPartitions.emptiestFirst(candidates, placements);
    byOldDirectory.forEach((old, lost) -> {
      if (setAside(old.orElse(null), lost)) {
        for (TopicIdPartition id : lost) {
          placements.computeIfAbsent(Collections.min(candidates, emptiest), _ -> new ArrayList<>()).add(id);
        }
      }
    });
    placements.forEach((dir, placed) -> tasks.run(dir, placed, () -> {
      if (dir.isOnline()) {
        replaceWithNewLogs(dir, partitions.createTogether(dir, placed, image), image);
      }
    }));
    updateManifests();
  }

  /** Closes offline replicas and moves their logs aside. Returns false if their directory is hung. */
  private boolean setAside(@Nullable LogDir old, List<TopicIdPartition> ids) {
    return inOldDirectory(old, ids, () -> {
      ids.forEach(partitions::retire);
      if (old != null && !partitions.runIfOnline(old, () -> {
        recovered.keepUnusable(old, ids.stream().filter(offline::missedElection).toList());
        old.store().setAside(ids); // ignores the kept logs
      })) {
        ids.forEach(id -> LOG.info("event=old_log_left partition={} directory={}", id, old));
      }
    });
  }

  /** Puts an offline replica back into service with the recoverable part of its log, which may be empty. */
  boolean serveRemainingLog(TopicIdPartition id, MetadataImage image) {
    LogDir old = offline.dirOf(id);
    AtomicBoolean corrupt = new AtomicBoolean();
    if (!inOldDirectory(old, List.of(id), () -> {
      partitions.retire(id);
      giveUp(id, old);
      corrupt.set(old != null && old.isOnline() && old.store().isCorrupt(id));
    })) {
      return false;
    }
    TopicImage topic = image.topic(id.topicId()).orElseThrow();
    if (old != null && corrupt.get()) {
      return succeeds(old, id, () -> {
        LocalReplica[] repaired = new LocalReplica[1];
        boolean done =
            partitions.runIfOnline(old, () -> repaired[0] = partitions.host(old, topic, image, old.store().repair(id)));
        return done && replace(old, List.of(repaired[0]));
      });
    }
    return replaceWithNewLog(id, topic, image);
  }

  /** Runs an action on old logs as a task of their directory, or inline if that is unknown or offline. */
  private boolean inOldDirectory(@Nullable LogDir old, List<TopicIdPartition> ids, Runnable action) {
    if (old != null && old.isOnline()) {
      return tasks.run(old, ids, action);
    }
    action.run();
    return true;
  }

  /** Runs a task and returns whether it completed in time and returned true. */
  private boolean succeeds(LogDir dir, TopicIdPartition id, BooleanSupplier task) {
    AtomicBoolean result = new AtomicBoolean();
    return tasks.run(dir, List.of(id), () -> result.set(task.getAsBoolean())) && result.get();
  }

  /** Creates the new log in the emptiest directory that accepts it. */
  private boolean replaceWithNewLog(TopicIdPartition id, TopicImage topic, MetadataImage image) {
    List<LogDir> candidates = dirs.stream().filter(partitions::acceptsLogs).toList();
    for (LogDir dir : candidates.stream().sorted(HostedPartitions.emptiestFirst(candidates, Map.of())).toList()) {
      if (!tasks.isInFlight(id) && succeeds(dir, id,
          () -> replaceWithNewLogs(dir, partitions.createOne(dir, id, topic, image).stream().toList(), image))) {
        updateManifests();
        return true;
      }
    }
    return false;
  }

  private boolean replaceWithNewLogs(LogDir dir, List<PartitionLog> logs, MetadataImage image) {
    if (logs.isEmpty()) {
      return false;
    }
    boolean replaced = false;
    try {
      replaced = replace(dir,
          logs.stream().map(log -> partitions.host(dir, image.topic(log.id().topicId()).orElseThrow(), image, log))
              .toList());
    } finally {
      if (!replaced) { // for example on a full disk; the next attempt would fail because the logs exist
        partitions.runIfOnline(dir, () -> dir.store().delete(logs.stream().map(PartitionLog::id).toList()));
      }
    }
    return replaced;
  }

  /** Removes replicas that were re-created elsewhere from the manifest file of each old directory that is not hung. */
  void updateManifests() {
    for (LogDir dir : dirs) {
      if (dir.isOnline() && outdatedManifests.contains(dir)) {
        tasks.run(dir, List.of(), () -> {
          outdatedManifests.remove(dir);
          partitions.writeManifest(dir, partitions.replicasIn(dir));
        });
      }
    }
  }

  /** Closes an offline replica's log before repair or replacement, in case the failure handler has not yet done so. */
  private void giveUp(TopicIdPartition id, @Nullable LogDir dir) {
    if (dir != null && dir.isOnline()) {
      partitions.runIfOnline(dir,
          () -> dir.store().log(id).ifPresent(log -> dir.store().markCorrupt(log, "its replica is offline")));
    }
  }

  private boolean replace(LogDir dir, List<LocalReplica> fresh) {
    if (!partitions.serve(dir, fresh)) {
      return false;
    }
    for (LocalReplica replica : fresh) {
      LogDir old = offline.dirOf(replica.id());
      offline.remove(replica.id());
      if (old != null && old != dir && old.isOnline()) {
        outdatedManifests.add(old);
      }
      LOG.info("event=replica_begun_anew partition={} topic={} directory={}", replica.id(), replica.topic(), dir);
    }
    return true;
  }
}
