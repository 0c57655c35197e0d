package io.ottla.broker.runtime;

import io.ottla.broker.catalog.MetadataListener;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.maintenance.MisplacedReplicas;
import io.ottla.broker.maintenance.OfflineReplicas;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicaInvariantException;
import io.ottla.broker.replica.Transition;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies metadata changes to this broker's replicas: it opens them, makes them leaders or followers, and removes them.
 * All metadata arrives on one thread.
 *
 * <p>No replica is opened, given a role or moved aside until the metadata includes this process's registration, because
 * earlier entries refer to a previous incarnation of the broker.
 *
 * <p>File I/O runs in {@link DirectoryTasks}. Changes to replicas in a hung log directory are deferred, and
 * {@link #retryDeferred} later applies the latest metadata to them.
 */
public final class MetadataApplier implements MetadataListener {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataApplier.class);

  private final BrokerSession session;
  private final List<LogDir> dirs;
  private final HostedPartitions partitions;
  private final OfflineReplicas offline;
  private final ReplicaRebuilder rebuilder;
  private final MisplacedReplicas misplaced;
  private final Fetchers fetchers;
  private final TopicProblems problems;
  private final DirectoryTasks tasks;
  private final RecoveredLogs recovered;
  /**
   * Replicas whose metadata change failed, was deferred or lacked disk space, to be retried. Guarded by {@code this}.
   */
  private final Set<TopicIdPartition> pendingRetry = new TreeSet<>();
  /** Replicas that have just become followers, with the ids of their leaders. Guarded by {@code this}. */
  private final Map<LocalReplica, Integer> newFollowers = new LinkedHashMap<>();
  /** Replicas to delete once their log directory is no longer hung. Guarded by {@code this}. */
  private final Set<TopicIdPartition> pendingDeletion = new TreeSet<>();
  private volatile MetadataImage image = MetadataImage.EMPTY;
  private volatile boolean reconciled;

  MetadataApplier(BrokerSession session, List<LogDir> dirs, HostedPartitions partitions, OfflineReplicas offline,
      MisplacedReplicas misplaced, Fetchers fetchers, TopicProblems problems, DirectoryTasks tasks,
      RecoveredLogs recovered) {
    this.recovered = recovered;
    this.session = session;
    this.dirs = dirs;
    this.partitions = partitions;
    this.offline = offline;
    this.rebuilder = new ReplicaRebuilder(dirs, partitions, offline, tasks, recovered);
    this.misplaced = misplaced;
    this.fetchers = fetchers;
    this.problems = problems;
    this.tasks = tasks;
  }

  public MetadataImage image() {
    return image;
  }

  public RecoveredLogs recovered() {
    return recovered;
  }

  @Override
  public synchronized void onDelta(MetadataDelta delta) {
    requireSameCluster(delta);
    image = delta.image();
    if (!reconciled && !mayReconcile()) {
      return;
    }
    tasks.collectCompleted();
    if (!reconciled) {
      reconcile(delta.image());
    } else if (!delta.isEmpty()) {
      applyDelta(delta);
    }
  }

  /** During a quorum recovery, the metadata must also reflect this broker's report of its logs. */
  private boolean mayReconcile() {
    long registration = session.brokerEpoch();
    return registration != BrokerSession.NO_EPOCH && image.index() >= registration && recovered.reflectsReport(image);
  }

  /**
   * Stops the broker before it deletes topics because of a snapshot that lacks its registration. Controllers that have
   * bootstrapped again under the same cluster id can send such a snapshot before they reject a heartbeat.
   */
  private void requireSameCluster(MetadataDelta delta) {
    if (delta.deletedTopics().isEmpty()) {
      return;
    }
    Optional<UUID> own = delta.before().broker(session.brokerId())
        .filter(broker -> broker.brokerEpoch() == session.brokerEpoch()).map(BrokerRegistration::incarnationId);
    if (own.isPresent()
        && !own.equals(delta.image().broker(session.brokerId()).map(BrokerRegistration::incarnationId))) {
      throw ErrorCode.STALE_BROKER_EPOCH.exception("The metadata at index " + delta.image().index()
          + " no longer has this broker's registration, so its topic deletions are not applied. Restart the broker.");
    }
  }

  /**
   * Retries the changes that were deferred, for example for lack of disk space or because a log failure was not known
   * yet. Also enforces {@code flush.ms}. Called about once a second.
   */
  synchronized void retryDeferred() {
    if (!reconciled) {
      if (mayReconcile()) {
        reconcile(image); // the response to the report has arrived after the last metadata change
      }
      return;
    }
    partitions.replicas().forEach(replica -> replica.flusher().flushIfOld());
    tasks.collectCompleted();
    rebuilder.updateManifests();
    delete(List.copyOf(pendingDeletion));
    Set<TopicIdPartition> again = new TreeSet<>(pendingRetry);
    pendingRetry.clear();
    again.addAll(offline.all());
    SortedMap<TopicIdPartition, PartitionState> states = new TreeMap<>();
    for (TopicIdPartition id : again) {
      image.partition(id.topicId(), id.partition()).filter(state -> state.isReplica(session.brokerId()))
          .ifPresentOrElse(state -> states.put(id, state), () -> problems.forget(id));
    }
    open(states.keySet(), image);
    states.forEach((id, state) -> tryToApply(id, state, image));
    startFollowing();
    markCompleteLogs(image);
  }

  private void markCompleteLogs(MetadataImage now) {
    for (LogDir dir : dirs) {
      if (dir.isOnline() && !dir.manifest().incomplete().isEmpty()) {
        tasks.run(dir, List.of(), () -> recovered.markComplete(dir, now));
      }
    }
  }

  /** Waits for the file I/O that a hung log directory has left in flight. */
  synchronized void drain() {
    tasks.drain();
  }

  private void open(Collection<TopicIdPartition> wanted, MetadataImage now) {
    pendingRetry.addAll(partitions.open(wanted, now));
    rebuildTogether(wanted.stream().filter(id -> needsEmptyLog(id, now)).toList(), now);
  }

  /** Re-creates replicas in one batch. A replica that fails here is retried when its state is applied individually. */
  private void rebuildTogether(List<TopicIdPartition> lost, MetadataImage now) {
    if (lost.size() <= 1) {
      return;
    }
    lost.forEach(misplaced::forget);
    try {
      rebuilder.rebuildTogether(lost, now);
    } catch (LogFailedException | ReplicaInvariantException e) {
      throw e;
    } catch (RuntimeException e) {
      LOG.debug("event=replicas_not_recreated count={} reason=\"{}\"", lost.size(), e.toString());
    }
  }

  /** Returns whether {@link #applyOffline} would now replace the replica's log with an empty one. */
  private boolean needsEmptyLog(TopicIdPartition id, MetadataImage now) {
    if (!offline.contains(id) || isDeferred(id)) {
      return false;
    }
    LocalReplica hosted = partitions.replica(id);
    if (hosted != null && !hosted.lock().tryRun(() -> {})) {
      return false; // a thread that hangs on the failed disk holds the lock, which closing the replica needs
    }
    LogDir old = offline.dirOf(id);
    return switch (offline.evaluate(id, now.partition(id.topicId(), id.partition()).orElseThrow())) {
      case REBUILD -> true;
      case LEAD_WITH_THE_REST -> old == null || !old.isOnline();
      case WAIT_FOR_REMOVAL, KEEP -> false;
    };
  }

  /** Returns whether the replicas have applied metadata that includes this process's registration. */
  public boolean isReconciled() {
    return reconciled;
  }

  /** Applies the full image once at start-up: opens the replicas assigned to this broker and removes all other logs. */
  private void reconcile(MetadataImage now) {
    SortedMap<TopicIdPartition, PartitionState> mine = new TreeMap<>();
    now.forEachPartition((topic, number, state) -> {
      if (state.isReplica(session.brokerId())) {
        mine.put(new TopicIdPartition(topic.id(), number), state);
      }
    });
    recovered.keepUnaccounted(now);
    open(mine.keySet(), now);
    dirs.forEach(dir -> partitions.deleteObsolete(dir, now));
    dirs.forEach(partitions::setAsideStrays);
    becomeLeader(mine, now);
    mine.forEach((id, state) -> tryToApply(id, state, now));
    startFollowing();
    // Waits are unbounded until here, because a log that is not open yet would be mistaken for a stray.
    tasks.boundWaits();
    reconciled = true;
    TopicProblems.logUnusableConfigs(ConfigResource.CLUSTER, now);
    hostedTopics().forEach(topic -> TopicProblems.logUnusableConfigs(ConfigResource.topic(topic), now));
    LOG.info("event=replicas_ready count={} appliedIndex={}", mine.size(), now.index());
  }

  private void applyDelta(MetadataDelta delta) {
    MetadataImage now = delta.image();
    removeDeleted(delta.deletedTopics());
    SortedMap<TopicIdPartition, PartitionState> mine = new TreeMap<>();
    SortedMap<TopicIdPartition, PartitionState> left = new TreeMap<>();
    delta.changedPartitions().forEach((id, state) -> {
      if (state.isReplica(session.brokerId())) {
        mine.put(id, state);
      } else if (isHere(id)) {
        left.put(id, state);
      }
    });
    for (TopicIdPartition id : delta.changedRemoteLogs()) {
      now.partition(id.topicId(), id.partition()).filter(state -> state.isReplica(session.brokerId()))
          .ifPresent(state -> mine.put(id, state));
    }
    removeReassigned(left, now);
    open(mine.keySet(), now);
    becomeLeader(mine, now);
    mine.forEach((id, state) -> tryToApply(id, state, now));
    configuredTopics(delta).forEach(topic -> applySettings(topic, now));
    startFollowing();
    Set<String> here = delta.changedConfigs().isEmpty() ? Set.of() : hostedTopics();
    delta.changedConfigs().stream()
        .filter(resource -> resource.equals(ConfigResource.CLUSTER) || here.contains(resource.name()))
        .forEach(resource -> TopicProblems.logUnusableConfigs(resource, now));
  }

  /**
   * Starts all new leaderships concurrently. A new leader may have to durably record the start of its epoch before it
   * serves. After a broker failure, many leaderships start together and clients wait for all of them. A replica that
   * fails here is retried when its state is applied individually.
   */
  private void becomeLeader(SortedMap<TopicIdPartition, PartitionState> mine, MetadataImage now) {
    Map<LogDir, Map<TopicIdPartition, Runnable>> begins = new LinkedHashMap<>();
    mine.forEach((id, state) -> {
      LocalReplica hosted = partitions.replica(id);
      TopicImage topic = now.topic(id.topicId()).orElse(null);
      if (topic != null && hosted != null && !isDeferred(id) && startsToLead(hosted, state) && !offline.contains(id)) {
        PartitionView view = PartitionView.of(now, topic, id.partition(), state);
        begins.computeIfAbsent(hosted.dir(), _ -> new LinkedHashMap<>()).put(id, () -> becomeLeader(hosted, view));
      }
    });
    List<LogDir> started = new ArrayList<>();
    begins.forEach((dir, actions) -> {
      if (tasks.start(dir, actions.keySet(), List.copyOf(actions.values()))) {
        started.add(dir);
      }
    });
    started.forEach(tasks::await);
  }

  /**
   * Returns whether the state starts a new leader epoch on this replica, which is the only role change that writes to
   * disk. Returns true if a disk stall prevents the check.
   */
  private boolean startsToLead(LocalReplica hosted, PartitionState state) {
    return state.leader() == session.brokerId() && hosted.serves()
        && hosted.lock().unlessStalled(DirectoryIo.LONG_STALL_MS,
            () -> hosted.snapshot().leaderEpoch() < state.leaderEpoch(), () -> true);
  }

  private void becomeLeader(LocalReplica hosted, PartitionView view) {
    try {
      lead(hosted, view);
    } catch (LogFailedException | ReplicaInvariantException e) {
      throw e;
    } catch (RuntimeException e) {
      LOG.debug("event=leadership_put_off partition={} reason=\"{}\"", hosted.id(), e.toString());
    }
  }

  private Transition lead(LocalReplica hosted, PartitionView view) {
    Transition transition = hosted.apply(view);
    if (transition == Transition.BECAME_LEADER) {
      fetchers.stopFollowing(hosted.id());
    }
    return transition;
  }

  /** Hands all new followers to the fetchers together, so that each fetcher needs only one request for them. */
  private void startFollowing() {
    fetchers.follow(newFollowers);
    newFollowers.clear();
  }

  private Set<String> hostedTopics() {
    return partitions.replicas().stream().map(LocalReplica::topic).collect(Collectors.toSet());
  }

  /** Returns, by topic name, the metadata that this broker cannot apply. */
  public SortedMap<String, String> topicProblems() {
    return problems.all(hostedTopics(), image);
  }

  /** Returns the topics whose settings the delta changes, or all if it changes the defaults. */
  private static List<TopicImage> configuredTopics(MetadataDelta delta) {
    if (delta.changedConfigs().contains(ConfigResource.CLUSTER)) {
      return delta.image().topics();
    }
    return delta.changedConfigs().stream().filter(resource -> resource.type() == ConfigResource.Type.TOPIC)
        .flatMap(resource -> delta.image().topic(resource.name()).stream()).toList();
  }

  /** Applies a topic's settings to its local replicas. A new min.insync.replicas alone can advance a high watermark. */
  private void applySettings(TopicImage topic, MetadataImage now) {
    for (int number = 0; number < topic.partitions().size(); number++) {
      TopicIdPartition id = new TopicIdPartition(topic.id(), number);
      if (partitions.get(id) != null) {
        tryToApply(id, topic.partitions().get(number), now);
      }
    }
  }

  private void removeDeleted(Map<?, TopicImage> deleted) {
    List<TopicIdPartition> gone = new ArrayList<>();
    for (TopicImage topic : deleted.values()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), number);
        if (isHere(id)) {
          fetchers.stopFollowing(id);
          misplaced.forget(id);
          problems.forget(id);
          gone.add(id);
        }
      }
    }
    delete(gone);
  }

  /** Deletes replicas. A replica in a hung log directory only stops serving, and is deleted later. */
  private void delete(Collection<TopicIdPartition> ids) {
    ids.forEach(pendingDeletion::remove);
    pendingDeletion.addAll(partitions.delete(ids));
  }

  /** Returns whether this broker has the replica, or may have it once an in-flight task completes. */
  private boolean isHere(TopicIdPartition id) {
    return tasks.isInFlight(id) || partitions.get(id) != null || offline.contains(id);
  }

  /** Returns whether a change to the replica must wait for an earlier change or for a hung log directory. */
  private boolean isDeferred(TopicIdPartition id) {
    LocalReplica hosted = partitions.replica(id);
    return pendingDeletion.contains(id) || tasks.isInFlight(id)
        || (hosted != null && hosted.dir().isOnline() && tasks.isBlocked(hosted.dir()));
  }

  private void defer(TopicIdPartition id, PartitionState state) {
    LocalReplica hosted = partitions.replica(id);
    if (hosted != null) {
      hosted.metadataDeferred(state.leaderEpoch());
    }
    pendingRetry.add(id);
  }

  /** Removes the replicas reassigned away from this broker: applies the new state, then deletes their logs. */
  private void removeReassigned(SortedMap<TopicIdPartition, PartitionState> left, MetadataImage now) {
    left.forEach((id, state) -> {
      partitions.keepIfOnlyCopy(id, state, now);
      tryToApply(id, state, now); // fails the appends that wait for acks, because the leadership has ended
      fetchers.stopFollowing(id);
      misplaced.forget(id);
      problems.forget(id);
      pendingRetry.remove(id);
    });
    delete(left.keySet());
  }

  /** Applies a partition's state to its replica. A failure is retried later and does not affect other replicas. */
  private void tryToApply(TopicIdPartition id, PartitionState state, MetadataImage now) {
    if (isDeferred(id)) {
      defer(id, state);
      return;
    }
    String topic = now.topic(id.topicId()).map(TopicImage::name).orElse("");
    boolean opened = partitions.get(id) != null || offline.contains(id);
    if (opened && !problems.tryRun(id, topic, () -> apply(id, state, now))) {
      pendingRetry.add(id);
    }
  }

  private void apply(TopicIdPartition id, PartitionState state, MetadataImage now) {
    TopicImage topic = now.topic(id.topicId()).orElse(null);
    if (topic == null) {
      return;
    }
    PartitionView view = PartitionView.of(now, topic, id.partition(), state);
    LocalReplica hosted = partitions.replica(id);
    if (hosted != null) {
      partitions.configure(hosted, topic, now);
    }
    if (hosted != null && hosted.serves() && !offline.contains(id)) {
      apply(hosted, view);
    } else if (hosted != null) {
      if (applyUnlessHung(hosted, view).isEmpty()) {
        return;
      }
      if (!offline.contains(id)) {
        // The log directory failed while the replica was being put into service.
        offline.add(id, hosted.goOffline(), hosted.dir());
      }
    }
    if (offline.contains(id) && !state.isReplica(session.brokerId())) {
      delete(List.of(id));
    } else if (offline.contains(id) && !tasks.isInFlight(id)) {
      applyOffline(id, view, now);
    }
  }

  private void apply(LocalReplica hosted, PartitionView view) {
    PartitionState state = view.state();
    boolean startsTiering = hosted.remote() == null && view.remote() != null;
    applyUnlessHung(hosted, view).ifPresent(transition -> {
      switch (transition) {
        case BECAME_FOLLOWER -> newFollowers.put(hosted, state.leader());
        case BECAME_LEADER, BECAME_IDLE -> {
          newFollowers.remove(hosted);
          fetchers.stopFollowing(hosted.id());
        }
        case UPDATED -> {
          if (startsTiering && state.hasLeader() && state.leader() != session.brokerId()
              && state.isReplica(session.brokerId())) {
            newFollowers.put(hosted, state.leader()); // its waiting fetch may not ask for the leader's confirmation
          } else if (fetchers.needsOtherFetcher(hosted)) {
            newFollowers.put(hosted, state.leader());
          }
        }
        case IGNORED -> {
        }
      }
      misplaced.update(hosted.id(), hosted.dir().id(), state);
    });
  }

  /** Applies the partition's metadata to the replica, or defers that and returns empty if the log directory hangs. */
  private Optional<Transition> applyUnlessHung(LocalReplica hosted, PartitionView view) {
    Optional<Transition> transition;
    if (startsToLead(hosted, view.state())) {
      // Only retries and re-created replicas reach this point; all others have already become leaders in one batch.
      Transition[] result = new Transition[1];
      boolean completed = tasks.run(hosted.dir(), List.of(hosted.id()), () -> result[0] = lead(hosted, view));
      transition = completed ? Optional.of(result[0]) : Optional.empty();
    } else {
      transition = hosted.lock().unlessStalled(DirectoryIo.LONG_STALL_MS, () -> Optional.of(hosted.apply(view)),
          Optional::empty);
    }
    if (transition.isEmpty()) {
      defer(hosted.id(), view.state());
    }
    return transition;
  }

  /**
   * Applies metadata to a replica whose log is unusable. The replica is re-created once the controller has removed it
   * from the ISR and there is a leader to replicate from. If the replica is elected leader instead, it serves the
   * remainder of its log.
   */
  private void applyOffline(TopicIdPartition id, PartitionView view, MetadataImage now) {
    misplaced.forget(id);
    boolean back = switch (offline.evaluate(id, view.state())) {
      case REBUILD -> rebuilder.rebuild(id, now);
      case LEAD_WITH_THE_REST -> rebuilder.serveRemainingLog(id, now);
      case WAIT_FOR_REMOVAL -> false;
      case KEEP -> keep(id);
    };
    LocalReplica fresh = back ? partitions.replica(id) : null;
    if (fresh != null) {
      apply(fresh, view);
    } else if (tasks.isInFlight(id)) {
      defer(id, view.state());
    }
  }

  /**
   * Keeps the unusable log and raises an alarm. No replica with all committed records remains, and only an operator can
   * decide to accept the data loss.
   */
  private boolean keep(TopicIdPartition id) {
    if (offline.kept(id)) {
      LOG.error(
          "event=alarm kind=NO_REPLICA_LEFT partition={} reason=\"the log of the last in-sync replica cannot be used;"
              + " its remaining data is kept\"",
          id);
    }
    return false;
  }
}
