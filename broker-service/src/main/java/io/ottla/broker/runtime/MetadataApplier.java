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
import io.ottla.common.id.TopicIdPartition;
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
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out what the metadata says about this broker's replicas: opens, leads, follows and removes them. Metadata
 * comes in on one thread.
 *
 * <p>Until the metadata contains this process's own registration, nothing is opened, led, followed or set aside: what
 * came before speaks of an earlier life of this broker.
 *
 * <p>File I/O runs in {@link DirectoryTasks}. Changes of replicas in a hung log directory are deferred, and
 * {@link #retryUndone} later applies the newest metadata to them.
 */
public final class MetadataApplier implements MetadataListener {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataApplier.class);

  private final BrokerSession session;
  private final List<LogDir> dirs;
  private final HostedPartitions partitions;
  private final OfflineReplicas offline;
  private final MisplacedReplicas misplaced;
  private final Fetchers fetchers;
  private final TopicProblems problems;
  private final DirectoryTasks tasks;
  /**
   * Replicas for which there was no room yet, or that stand still for another reason. Under the lock of
   * {@link #onDelta}.
   */
  private final Set<TopicIdPartition> unplaced = new TreeSet<>();
  /** Replicas that have just become followers, and of whom. Under the lock of {@link #onDelta}. */
  private final Map<LocalReplica, Integer> newFollowers = new LinkedHashMap<>();
  /** Replicas that are to be deleted when their log directory is no longer hung. Under the lock of {@link #onDelta}. */
  private final Set<TopicIdPartition> undeleted = new TreeSet<>();
  private volatile MetadataImage image = MetadataImage.EMPTY;
  private volatile boolean reconciled;

  MetadataApplier(BrokerSession session, List<LogDir> dirs, HostedPartitions partitions, OfflineReplicas offline,
      MisplacedReplicas misplaced, Fetchers fetchers, TopicProblems problems, DirectoryTasks tasks) {
    this.session = session;
    this.dirs = dirs;
    this.partitions = partitions;
    this.offline = offline;
    this.misplaced = misplaced;
    this.fetchers = fetchers;
    this.problems = problems;
    this.tasks = tasks;
  }

  /** The newest metadata. */
  MetadataImage image() {
    return image;
  }

  @Override
  public synchronized void onDelta(MetadataDelta delta) {
    image = delta.image();
    long registration = session.brokerEpoch();
    if (registration == BrokerSession.NO_EPOCH || delta.image().index() < registration) {
      return;
    }
    tasks.collectCompleted();
    if (!reconciled) {
      reconcile(delta.image());
    } else if (!delta.isEmpty()) {
      applyDelta(delta);
    }
  }

  /**
   * Does what had to be put off for want of room, or because it was not known yet that a log had failed. Called about
   * every second.
   */
  synchronized void retryUndone() {
    if (!reconciled) {
      return;
    }
    partitions.replicas().forEach(LocalReplica::forceIfOld);
    tasks.collectCompleted();
    partitions.updateManifests();
    delete(List.copyOf(undeleted));
    Set<TopicIdPartition> again = new TreeSet<>(unplaced);
    unplaced.clear();
    again.addAll(offline.all());
    SortedMap<TopicIdPartition, PartitionState> states = new TreeMap<>();
    for (TopicIdPartition id : again) {
      image.partition(id.topicId(), id.partition()).filter(state -> state.isReplica(session.brokerId()))
          .ifPresentOrElse(state -> states.put(id, state), () -> problems.forget(id));
    }
    open(states.keySet(), image);
    states.forEach((id, state) -> tryToApply(id, state, image));
    beginToFollow();
  }

  /** Waits for the file I/O that a hung log directory has left in flight. */
  synchronized void drain() {
    tasks.drain();
  }

  private void open(Collection<TopicIdPartition> wanted, MetadataImage now) {
    unplaced.addAll(partitions.open(wanted, now));
  }

  /** Whether the replicas act on metadata that contains the own registration. */
  public boolean isReconciled() {
    return reconciled;
  }

  /** The whole image at once: what this process hosts from now on, and which logs belong to no replica of it. */
  private void reconcile(MetadataImage now) {
    SortedMap<TopicIdPartition, PartitionState> mine = new TreeMap<>();
    now.forEachPartition((topic, number, state) -> {
      if (state.isReplica(session.brokerId())) {
        mine.put(new TopicIdPartition(topic.id(), number), state);
      }
    });
    open(mine.keySet(), now);
    dirs.forEach(partitions::setAsideStrays);
    beginToLead(mine, now);
    mine.forEach((id, state) -> tryToApply(id, state, now));
    beginToFollow();
    // Not earlier: a log that is not open yet would be taken for a stray.
    tasks.boundWaits();
    reconciled = true;
    TopicProblems.tellUnusable(ConfigResource.CLUSTER, now);
    hostedTopics().forEach(topic -> TopicProblems.tellUnusable(ConfigResource.topic(topic), now));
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
    removeReassigned(left, now);
    open(mine.keySet(), now);
    beginToLead(mine, now);
    mine.forEach((id, state) -> tryToApply(id, state, now));
    configuredTopics(delta).forEach(topic -> applySettings(topic, now));
    beginToFollow();
    Set<String> here = delta.changedConfigs().isEmpty() ? Set.of() : hostedTopics();
    delta.changedConfigs().stream()
        .filter(resource -> resource.equals(ConfigResource.CLUSTER) || here.contains(resource.name()))
        .forEach(resource -> TopicProblems.tellUnusable(resource, now));
  }

  /**
   * New leaders note where their epochs begin, durably, before they serve. When a broker is lost many begin at once,
   * and clients wait for all of them. What fails here is tried again in its turn.
   */
  private void beginToLead(SortedMap<TopicIdPartition, PartitionState> mine, MetadataImage now) {
    Map<LogDir, Map<TopicIdPartition, Runnable>> begins = new LinkedHashMap<>();
    mine.forEach((id, state) -> {
      LocalReplica hosted = partitions.replica(id);
      TopicImage topic = now.topic(id.topicId()).orElse(null);
      if (topic != null && hosted != null && !isDeferred(id) && startsToLead(hosted, state) && !offline.contains(id)) {
        PartitionView view = new PartitionView(state, now.effectiveMinIsr(topic, state));
        begins.computeIfAbsent(hosted.dir(), _ -> new LinkedHashMap<>()).put(id, () -> beginToLead(hosted, view));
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
   * Whether the state starts a leader epoch of this replica, which is the only role change that writes to disk. True if
   * that is unknown.
   */
  private boolean startsToLead(LocalReplica hosted, PartitionState state) {
    return state.leader() == session.brokerId() && hosted.serves()
        && hosted.lock().unlessStalled(DirectoryIo.LONG_STALL_MS,
            () -> hosted.snapshot().leaderEpoch() < state.leaderEpoch(), () -> true);
  }

  private void beginToLead(LocalReplica hosted, PartitionView view) {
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

  /** All at once, so that a fetcher asks its leader for them in one request and not in many. */
  private void beginToFollow() {
    fetchers.follow(newFollowers);
    newFollowers.clear();
  }

  private Set<String> hostedTopics() {
    return partitions.replicas().stream().map(LocalReplica::topic).collect(Collectors.toSet());
  }

  /** What of the metadata this broker cannot carry out, by topic. */
  public SortedMap<String, String> topicProblems() {
    return problems.all(hostedTopics(), image);
  }

  /** Topics whose settings may have changed: those named, and all when the cluster's defaults have. */
  private static List<TopicImage> configuredTopics(MetadataDelta delta) {
    if (delta.changedConfigs().contains(ConfigResource.CLUSTER)) {
      return delta.image().topics();
    }
    return delta.changedConfigs().stream().filter(resource -> resource.type() == ConfigResource.Type.TOPIC)
        .flatMap(resource -> delta.image().topic(resource.name()).stream()).toList();
  }

  /** Settings reach every partition below: min.insync.replicas alone can move a high watermark. */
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
    ids.forEach(undeleted::remove);
    undeleted.addAll(partitions.delete(ids));
  }

  /** Whether this broker has the replica, or may have it when a task completes. */
  private boolean isHere(TopicIdPartition id) {
    return tasks.isInFlight(id) || partitions.get(id) != null || offline.contains(id);
  }

  /** Whether a change of this replica must wait for an earlier change or for a hung log directory. */
  private boolean isDeferred(TopicIdPartition id) {
    LocalReplica hosted = partitions.replica(id);
    return undeleted.contains(id) || tasks.isInFlight(id)
        || (hosted != null && hosted.dir().isOnline() && tasks.isBlocked(hosted.dir()));
  }

  private void defer(TopicIdPartition id, PartitionState state) {
    LocalReplica hosted = partitions.replica(id);
    if (hosted != null) {
      hosted.metadataDeferred(state.leaderEpoch());
    }
    unplaced.add(id);
  }

  /** A reassignment took these replicas away; only now, with the change applied, do their logs go. */
  private void removeReassigned(SortedMap<TopicIdPartition, PartitionState> left, MetadataImage now) {
    left.forEach((id, state) -> {
      tryToApply(id, state, now); // requests that wait here for acks are told that the leadership ended
      fetchers.stopFollowing(id);
      misplaced.forget(id);
      problems.forget(id);
      unplaced.remove(id);
    });
    delete(left.keySet());
  }

  /** What fails at one replica is tried again, and keeps nothing from the others. */
  private void tryToApply(TopicIdPartition id, PartitionState state, MetadataImage now) {
    if (isDeferred(id)) {
      defer(id, state);
      return;
    }
    String topic = now.topic(id.topicId()).map(TopicImage::name).orElse("");
    boolean opened = partitions.get(id) != null || offline.contains(id);
    if (opened && !problems.tried(id, topic, () -> apply(id, state, now))) {
      unplaced.add(id);
    }
  }

  private void apply(TopicIdPartition id, PartitionState state, MetadataImage now) {
    TopicImage topic = now.topic(id.topicId()).orElse(null);
    if (topic == null) {
      return;
    }
    PartitionView view = new PartitionView(state, now.effectiveMinIsr(topic, state));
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
        // Its directory failed while it was being put into service.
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
    applyUnlessHung(hosted, view).ifPresent(transition -> {
      switch (transition) {
        case BECAME_FOLLOWER -> newFollowers.put(hosted, state.leader());
        case BECAME_LEADER, BECAME_IDLE -> {
          newFollowers.remove(hosted);
          fetchers.stopFollowing(hosted.id());
        }
        case UPDATED, IGNORED -> {
        }
      }
      misplaced.note(hosted.id(), hosted.dir().id(), state);
    });
  }

  /** Applies the view, or defers it and returns empty if the log directory hangs. */
  private Optional<Transition> applyUnlessHung(LocalReplica hosted, PartitionView view) {
    Optional<Transition> transition;
    if (startsToLead(hosted, view.state())) {
      // Only retries and re-created replicas get here; the others have started to lead together.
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
   * A replica without a usable log: it comes back when the controllers have taken it out and there is something to
   * copy.
   */
  private void applyOffline(TopicIdPartition id, PartitionView view, MetadataImage now) {
    misplaced.forget(id);
    boolean back = switch (offline.judge(id, view.state())) {
      case REBUILD -> partitions.rebuild(id, now);
      case LEAD_WITH_THE_REST -> partitions.serveTheRest(id, now);
      case WAIT_FOR_REMOVAL -> false;
      case KEEP -> keep(id);
    };
    LocalReplica fresh = back ? partitions.replica(id) : null;
    if (fresh != null) {
      LOG.info("event=replica_begun_anew partition={} topic={} directory={}", id, fresh.topic(), fresh.dir());
      apply(fresh, view);
    } else if (tasks.isInFlight(id)) {
      defer(id, view.state());
    }
  }

  /** No replica that has everything committed is left, and only an operator can decide to go on without it. */
  private boolean keep(TopicIdPartition id) {
    if (offline.kept(id)) {
      LOG.error(
          "event=alarm kind=NO_REPLICA_LEFT partition={} reason=\"the log of the last in-sync replica cannot be used;"
              + " what is left of it is kept\"",
          id);
    }
    return false;
  }
}
