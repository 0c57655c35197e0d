package io.ottla.broker.runtime;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.NewLog;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.maintenance.OfflineReplicas;
import io.ottla.broker.maintenance.StorageFailureHandler;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.PartitionContext;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.broker.replica.port.ReplicaAlarms;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.random.RandomSource;

/**
 * The replicas in this broker's log directories, and the ones in service. Each directory is changed by one
 * {@link DirectoryTasks task} at a time; any thread can look up a replica. A log is matched by topic id; the manifest
 * of its directory lists a new one before it serves, and forgets a removed one before it goes. A new log goes to the
 * directory with the fewest replicas that has room for it.
 *
 * <p>What a directory cannot do takes that directory offline and nothing else; what it has no room for is left undone,
 * for another time.
 */
final class HostedPartitions {
  private static final Logger LOG = LoggerFactory.getLogger(HostedPartitions.class);

  private final List<LogDir> dirs;
  private final OfflineReplicas offline;
  private final TopicLogConfigs configs;
  private final ReplicationSettings replication;
  private final Workers.ReplicaFactory cores;
  private final PartitionContext context;
  private final StorageFailureHandler failures;
  private final RandomSource random;
  private final TopicProblems problems;
  private final DirectoryTasks tasks;
  private final Map<TopicIdPartition, Long> checkpointedHighWatermarks = new ConcurrentHashMap<>();
  /** Directories whose manifest still lists a replica that was re-created elsewhere. */
  private final Set<LogDir> outdatedManifests = ConcurrentHashMap.newKeySet();
  private final Map<TopicIdPartition, Partition> hosted = new ConcurrentHashMap<>();

  HostedPartitions(List<LogDir> dirs, OfflineReplicas offline, LogConfig defaults, ReplicationSettings replication,
      Workers.ReplicaFactory cores, PartitionContext context, StorageFailureHandler failures, RandomSource random,
      TopicProblems problems, DirectoryTasks tasks) {
    this.dirs = List.copyOf(dirs);
    this.offline = offline;
    this.configs = new TopicLogConfigs(defaults);
    this.replication = replication;
    this.cores = cores;
    this.context = context;
    this.failures = failures;
    this.random = random;
    this.problems = problems;
    this.tasks = tasks;
    for (LogDir dir : dirs) {
      checkpointedHighWatermarks.putAll(dir.store().loadHighWatermarks());
    }
  }

  /** Where requests to a partition are answered; null if this broker does not host it. */
  @Nullable
  Partition get(TopicIdPartition id) {
    return hosted.get(id);
  }

  /** The replica of a partition; null if this broker does not host it. */
  @Nullable
  LocalReplica replica(TopicIdPartition id) {
    Partition partition = hosted.get(id);
    return partition == null ? null : partition.replica();
  }

  Collection<LocalReplica> replicas() {
    return hosted.values().stream().map(Partition::replica).toList();
  }

  int count() {
    return hosted.size();
  }

  // ---- into service

  /**
   * Opens or creates the logs of these partitions and puts them into service; durable before anything can be appended.
   * A log that is there but damaged, or that a manifest lists and is not there, makes an offline replica instead.
   *
   * @return those for which there was no disk space, or whose log directory is hung
   */
  List<TopicIdPartition> open(Collection<TopicIdPartition> wanted, MetadataImage image) {
    List<TopicIdPartition> left = new ArrayList<>(wanted);
    Set<LogDir> failed = new HashSet<>();
    for (int round = 0; round < dirs.size() && !left.isEmpty(); round++) {
      left = openOnce(left, image, failed);
    }
    if (dirs.stream().filter(LogDir::isOnline).allMatch(LogDir::isFull)) {
      left.stream().filter(id -> !tasks.isInFlight(id)).forEach(id -> resignWithoutLog(id, image));
    }
    return left;
  }

  /**
   * Reports a replica as lost if this broker is its leader but cannot create its log, so that the controllers elect
   * another broker. The last in-sync replica keeps retrying instead, because its partition would otherwise need an
   * unclean election.
   */
  private void resignWithoutLog(TopicIdPartition id, MetadataImage image) {
    PartitionState state = image.partition(id.topicId(), id.partition()).orElseThrow();
    if (state.leader() == context.session().brokerId() && state.isr().size() > 1 && directoryOf(id) == null) {
      LOG.warn("event=leadership_resigned partition={} reason=\"no log directory has space for a new log\"", id);
      offline.add(id, OfflineReplicas.NEVER_SERVED, null);
    }
  }

  /**
   * Runs one task in each directory. A directory that does not open all its replicas is added to {@code failed} and
   * gets no more new logs.
   */
  private List<TopicIdPartition> openOnce(Collection<TopicIdPartition> wanted, MetadataImage image,
      Set<LogDir> failed) {
    List<TopicIdPartition> left = new ArrayList<>();
    List<LogDir> candidates = dirs.stream().filter(dir -> acceptsLogs(dir) && !failed.contains(dir)).toList();
    Map<LogDir, List<TopicIdPartition>> places = new LinkedHashMap<>();
    for (TopicIdPartition id : wanted) {
      if (tasks.isInFlight(id)) {
        left.add(id);
      } else if (!hosted.containsKey(id) && !offline.contains(id) && !isUnusable(id)) {
        Optional.ofNullable(directoryOf(id))
            .or(() -> candidates.stream().min(Comparator.comparing(LogDir::isFull)
                .thenComparingInt(dir -> dir.replicas() + places.getOrDefault(dir, List.of()).size())))
            .ifPresentOrElse(dir -> places.computeIfAbsent(dir, _ -> new ArrayList<>()).add(id), () -> left.add(id));
      }
    }
    places.forEach((dir, ids) -> {
      boolean completed = tasks.run(dir, ids, () -> openIn(dir, ids, image));
      if (left.addAll(ids.stream().filter(id -> !completed || !hosted.containsKey(id)).toList())) {
        failed.add(dir);
      }
    });
    return left;
  }

  private boolean acceptsLogs(LogDir dir) {
    return dir.isOnline() && !tasks.isBlocked(dir);
  }

  /** Creates the missing logs in one directory and puts the replicas into service, without a role. */
  private void openIn(LogDir dir, List<TopicIdPartition> ids, MetadataImage image) {
    List<TopicIdPartition> missing = ids.stream().filter(id -> dir.store().log(id).isEmpty()).toList();
    if (!missing.isEmpty() && dir.isOnline() && !dir.isFull()) {
      createTogether(dir, missing, image);
    }
    List<LocalReplica> opened = new ArrayList<>();
    for (TopicIdPartition id : ids) {
      TopicImage topic = image.topic(id.topicId()).orElseThrow();
      problems.tried(id, topic.name(), () -> dir.store().log(id).or(() -> createOne(dir, id, topic, image))
          .filter(_ -> dir.isOnline()).ifPresent(log -> opened.add(host(dir, topic, image, log))));
    }
    if (!opened.isEmpty() && !serve(dir, opened)) {
      Set<TopicIdPartition> created = Set.copyOf(missing);
      touched(dir, () -> dir.store().delete(opened.stream().map(LocalReplica::id).filter(created::contains).toList()));
    }
  }

  /** Finds a replica that was here and cannot be used. */
  private boolean isUnusable(TopicIdPartition id) {
    if (directoryOf(id) != null) {
      return false;
    }
    for (LogDir dir : dirs) {
      boolean damaged = dir.isOnline() && dir.store().isKnownDamaged(id);
      if (damaged || dir.manifest().lists(id)) {
        LOG.error("event=replica_unusable partition={} directory={} reason=\"{}\"", id, dir,
            damaged ? "its log is damaged" : "its log is gone");
        offline.add(id, OfflineReplicas.NEVER_SERVED, damaged ? dir : null);
        return true;
      }
    }
    return false;
  }

  private @Nullable LogDir directoryOf(TopicIdPartition id) {
    for (LogDir dir : dirs) {
      if (dir.isOnline() && dir.store().log(id).isPresent()) {
        return dir;
      }
    }
    return null;
  }

  /** Creates a log; empty if the directory has no space or has failed. */
  private Optional<PartitionLog> createOne(LogDir dir, TopicIdPartition id, TopicImage topic, MetadataImage image) {
    try {
      return dir.isOnline() ? Optional.of(create(dir, List.of(id), image).getFirst()) : Optional.empty();
    } catch (OttlaException e) {
      dir.full(true);
      LOG.warn("event=log_not_created partition={} topic={} directory={} reason=\"{}\"", id, topic.name(), dir,
          e.getMessage());
    } catch (LogFailedException e) {
      failures.directoryFailed(dir, e);
    }
    return Optional.empty();
  }

  /** Creates logs in one batch. If that fails, the caller retries them one by one. */
  private void createTogether(LogDir dir, List<TopicIdPartition> ids, MetadataImage image) {
    try {
      create(dir, ids, image);
    } catch (LogFailedException e) {
      failures.directoryFailed(dir, e);
    } catch (RuntimeException e) {
      LOG.warn("event=logs_not_created count={} directory={} reason=\"{}\"", ids.size(), dir, e.getMessage());
    }
  }

  /** Makes all of these logs in one directory, or none. */
  private List<PartitionLog> create(LogDir dir, List<TopicIdPartition> ids, MetadataImage image) {
    List<PartitionLog> logs = dir.store().create(ids.stream().map(id -> newLog(id, image)).toList());
    logs.forEach(log -> checkpointedHighWatermarks.remove(log.id()));
    numbers(ids)
        .forEach((topic, partitions) -> LOG.info("event=logs_created topic={} topicId={} partitions={} directory={}",
            image.topic(topic).map(TopicImage::name).orElse(""), topic, partitions, dir));
    return logs;
  }

  /** Partitions by topic, for one line in the log instead of one for each. */
  private static Map<UUID, List<Integer>> numbers(Collection<TopicIdPartition> ids) {
    return ids.stream().collect(Collectors.groupingBy(TopicIdPartition::topicId, TreeMap::new,
        Collectors.mapping(TopicIdPartition::partition, Collectors.toList())));
  }

  private NewLog newLog(TopicIdPartition id, MetadataImage image) {
    TopicImage topic = image.topic(id.topicId()).orElseThrow();
    PartitionState state = topic.partitions().get(id.partition());
    // The first epoch begins with the partition, on all its replicas.
    boolean isKnown = state.leaderEpoch() == 0 || state.leader() == context.session().brokerId();
    return new NewLog(new PartitionMetadata(id, topic.name(), random.nextUuid()),
        isKnown ? state.leaderEpoch() : NewLog.NO_EPOCH);
  }

  private LocalReplica host(LogDir dir, TopicImage topic, MetadataImage image, PartitionLog log) {
    TopicIdPartition id = log.id();
    log.updateConfig(configs.configOf(topic, image));
    ReplicaAlarms alarms = (kind, detail) -> {
      context.observer().alarm(kind);
      LOG.error("event=alarm kind={} partition={} topic={} detail=\"{}\"", kind, id, topic.name(), detail);
    };
    PartitionReplica core = cores.make(context.session().brokerId(),
        log,
        checkpointedHighWatermarks.getOrDefault(id, 0L), replication, alarms);
    dir.gained();
    return new LocalReplica(id, topic.name(), dir, log, core, context);
  }

  /** Lists the replicas in the manifest, then serves them; false when the manifest cannot be written. */
  private boolean serve(LogDir dir, List<LocalReplica> replicas) {
    Set<TopicIdPartition> all = replicasIn(dir);
    replicas.forEach(replica -> all.add(replica.id()));
    if (!writeManifest(dir, all)) {
      replicas.forEach(replica -> dir.lost());
      return false;
    }
    replicas.forEach(replica -> hosted.put(replica.id(), new Partition(replica, context)));
    return true;
  }

  private Set<TopicIdPartition> replicasIn(LogDir dir) {
    Set<TopicIdPartition> all = new TreeSet<>();
    replicas().stream().filter(replica -> replica.dir() == dir).forEach(replica -> all.add(replica.id()));
    all.addAll(offline.in(dir));
    return all;
  }

  private boolean writeManifest(LogDir dir, Collection<TopicIdPartition> replicas) {
    try {
      dir.manifest().replaceManifest(replicas);
      return true;
    } catch (OttlaException e) {
      dir.full(true);
      LOG.warn("event=manifest_not_written directory={} reason=\"{}\"", dir, e.getMessage());
    } catch (LogFailedException e) {
      failures.directoryFailed(dir, e);
    }
    return false;
  }

  void configure(LocalReplica replica, TopicImage topic, MetadataImage image) {
    replica.log().updateConfig(configs.configOf(topic, image));
  }

  // ---- replicas that lost their log

  /**
   * Begins an offline replica anew, empty and of a new incarnation; its old log, where it can be touched, is set aside.
   */
  boolean rebuild(TopicIdPartition id, MetadataImage image) {
    LogDir old = offline.dirOf(id);
    return inOldDirectory(old, id, () -> {
      retire(id);
      if (old != null && !touched(old, () -> old.store().setAside(id))) {
        LOG.info("event=old_log_left partition={} directory={}", id, old);
      }
    }) && replaceWithNewLog(id, image.topic(id.topicId()).orElseThrow(), image);
  }

  /** Puts what is left of an offline replica's log into service; an empty one when nothing is left. */
  boolean serveTheRest(TopicIdPartition id, MetadataImage image) {
    LogDir old = offline.dirOf(id);
    AtomicBoolean damaged = new AtomicBoolean();
    if (!inOldDirectory(old, id, () -> {
      retire(id);
      giveUp(id, old);
      damaged.set(old != null && old.isOnline() && old.store().isDamaged(id));
    })) {
      return false;
    }
    TopicImage topic = image.topic(id.topicId()).orElseThrow();
    if (old != null && damaged.get()) {
      return succeeds(old, id, () -> {
        LocalReplica[] repaired = new LocalReplica[1];
        boolean done = touched(old, () -> repaired[0] = host(old, topic, image, old.store().repair(id)));
        return done && replace(id, repaired[0]);
      });
    }
    return replaceWithNewLog(id, topic, image);
  }

  /**
   * Runs an action on the old log of a replica. The action runs inline if there is no directory in which it could do
   * I/O.
   */
  private boolean inOldDirectory(@Nullable LogDir old, TopicIdPartition id, Runnable action) {
    if (old != null && old.isOnline()) {
      return tasks.run(old, List.of(id), action);
    }
    action.run();
    return true;
  }

  /** Whether a task completed in time and returned true. */
  private boolean succeeds(LogDir dir, TopicIdPartition id, BooleanSupplier task) {
    AtomicBoolean result = new AtomicBoolean();
    return tasks.run(dir, List.of(id), () -> result.set(task.getAsBoolean())) && result.get();
  }

  /** Creates the new log in the emptiest directory that accepts it. */
  private boolean replaceWithNewLog(TopicIdPartition id, TopicImage topic, MetadataImage image) {
    List<LogDir> emptiestFirst = dirs.stream().filter(this::acceptsLogs)
        .sorted(Comparator.comparing(LogDir::isFull).thenComparingInt(LogDir::replicas)).toList();
    for (LogDir dir : emptiestFirst) {
      if (!tasks.isInFlight(id) && succeeds(dir, id, () -> replaceWithNewLog(dir, id, topic, image))) {
        updateManifests();
        return true;
      }
    }
    return false;
  }

  private boolean replaceWithNewLog(LogDir dir, TopicIdPartition id, TopicImage topic, MetadataImage image) {
    LocalReplica fresh = createOne(dir, id, topic, image).map(log -> host(dir, topic, image, log)).orElse(null);
    boolean replaced = replace(id, fresh);
    if (fresh != null && !replaced) {
      // The manifest found no space. The next attempt would fail on a log that already exists.
      touched(dir, () -> dir.store().delete(List.of(id)));
    }
    return replaced;
  }

  /**
   * Removes replicas that were re-created elsewhere from the manifests of their old directories, unless those are hung.
   */
  void updateManifests() {
    for (LogDir dir : dirs) {
      if (dir.isOnline() && outdatedManifests.contains(dir)) {
        tasks.run(dir, List.of(), () -> {
          outdatedManifests.remove(dir);
          writeManifest(dir, replicasIn(dir));
        });
      }
    }
  }

  /** The log is closed before anything is done about it; the handler of the failure may not have come to that yet. */
  private void giveUp(TopicIdPartition id, @Nullable LogDir dir) {
    if (dir != null && dir.isOnline()) {
      touched(dir, () -> dir.store().log(id).ifPresent(log -> dir.store().giveUp(log, "its replica is offline")));
    }
  }

  private void retire(TopicIdPartition id) {
    Partition failed = hosted.remove(id);
    if (failed != null) {
      failed.replica().close();
      failed.replica().dir().lost();
    }
  }

  private boolean replace(TopicIdPartition id, @Nullable LocalReplica fresh) {
    if (fresh == null || !serve(fresh.dir(), List.of(fresh))) {
      return false;
    }
    LogDir old = offline.dirOf(id);
    offline.remove(id);
    if (old != null && old != fresh.dir() && old.isOnline()) {
      outdatedManifests.add(old);
    }
    return true;
  }

  /** Something done in a directory, if it can still be touched; whether it was done. */
  private boolean touched(LogDir dir, Runnable action) {
    if (!dir.isOnline()) {
      return false;
    }
    try {
      action.run();
      return true;
    } catch (LogFailedException e) {
      failures.directoryFailed(dir, e);
      return false;
    }
  }

  // ---- out of service

  /**
   * Takes partitions out of service and removes their logs. A replica in a hung log directory only stops serving.
   *
   * @return the replicas for which the caller must call again
   */
  List<TopicIdPartition> delete(Collection<TopicIdPartition> gone) {
    List<TopicIdPartition> left = new ArrayList<>();
    Map<LogDir, List<TopicIdPartition>> byDir = new LinkedHashMap<>();
    for (TopicIdPartition id : gone) {
      LocalReplica replica = replica(id);
      LogDir dir = replica == null ? offline.dirOf(id) : replica.dir();
      if (tasks.isInFlight(id)) {
        left.add(id);
      } else if (dir == null) {
        offline.remove(id);
      } else {
        byDir.computeIfAbsent(dir, one -> new ArrayList<>()).add(id);
      }
    }
    byDir.forEach((dir, ids) -> {
      if (!tasks.run(dir, ids, () -> deleteIn(dir, ids))) {
        left.addAll(ids);
      }
    });
    for (TopicIdPartition id : left) {
      LocalReplica replica = replica(id);
      if (replica != null) {
        replica.goOffline();
      }
    }
    return left;
  }

  private void deleteIn(LogDir dir, List<TopicIdPartition> ids) {
    for (TopicIdPartition id : ids) {
      retire(id);
      offline.remove(id);
    }
    if (dir.isOnline()) {
      writeManifest(dir, replicasIn(dir));
    }
    boolean done = touched(dir, () -> dir.store().delete(ids));
    numbers(ids).forEach((topic, partitions) -> LOG.info("event=logs_deleted topicId={} partitions={} directory={}"
        + " done={}", topic, partitions, dir, done));
  }

  /** Renames logs that no replica of this broker claims, and keeps them. Only once the own registration is applied. */
  void setAsideStrays(LogDir dir) {
    Set<TopicIdPartition> mine = replicasIn(dir);
    List<TopicIdPartition> strays = dir.found().stream().filter(id -> !mine.contains(id)).toList();
    writeManifest(dir, mine);
    for (TopicIdPartition id : strays) {
      LOG.warn("event=stray_log_set_aside partition={} directory={} reason=\"no replica of this broker\"", id, dir);
      touched(dir, () -> dir.store().setAside(id));
    }
  }
}
