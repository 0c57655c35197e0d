package io.ottla.controller.control;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicShares;
import io.ottla.controller.control.LeaderElection.ElectionResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Generates the leader and ISR changes that are needed when a broker joins, leaves or loses logs. The methods depend
 * only on their arguments. Changes that do not fit into the entry are dropped. Each change removes the condition that
 * caused it, so repeating the call after the entry is applied yields the remaining changes, even on another controller.
 * Unaffected topics are skipped at almost no cost.
 */
final class LeaderAndIsrUpdates {
  private final MetadataImage image;
  private final BoundedEntry entry;

  private LeaderAndIsrUpdates(MetadataImage image, BoundedEntry entry) {
    this.image = image;
    this.entry = entry;
  }

  /** Whether a broker's logs survived its shutdown intact. */
  enum Shutdown {
    /**
     * The broker is stopping, or has restarted with every record that it acknowledged. If its removal leaves an ISR
     * below min ISR, it joins the ELR.
     */
    CLEAN,
    /** The broker's logs may lack acknowledged records, so it is removed from both the ISRs and the ELRs. */
    UNCLEAN;

    private Set<Integer> uncleanReplicas(int brokerId) {
      return this == UNCLEAN ? Set.of(brokerId) : Set.of();
    }

    private boolean concerns(PartitionState state, int brokerId) {
      return state.isr().contains(brokerId) || (this == UNCLEAN && state.elr().contains(brokerId));
    }
  }

  private interface Visitor {
    void visit(TopicImage topic, int number, PartitionState state, ElectionRules rules);
  }

  private void scan(Predicate<TopicShares> concerned, Visitor visitor) {
    for (TopicImage topic : image.topics()) {
      if (entry.isFull()) {
        return;
      }
      if (concerned.test(topic.shares())) {
        ElectionRules rules = ElectionRules.of(image, topic);
        for (int number = 0; number < topic.partitions().size() && !entry.isFull(); number++) {
          visitor.visit(topic, number, topic.partitions().get(number), rules);
        }
      }
    }
  }

  /**
   * Removes a broker from every ISR and elects new leaders where possible. Partitions that the broker leads are handled
   * first, because they are unavailable until they have a new leader.
   */
  static void brokerFenced(MetadataImage image, int brokerId, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    updates.scan(shares -> shares.of(brokerId).led() > 0, (topic, number, state, rules) -> {
      if (state.leader() == brokerId) {
        updates.removeFromIsr(brokerId, Shutdown.CLEAN, topic, number, state, rules.without(brokerId));
      }
    });
    updates.scan(shares -> shares.of(brokerId).inSync() > 0, (topic, number, state, rules) -> {
      if (state.leader() != brokerId && state.isr().contains(brokerId)) {
        updates.removeFromIsr(brokerId, Shutdown.CLEAN, topic, number, state, rules.without(brokerId));
      }
    });
  }

  /**
   * Removes a broker from the ISR and ELR of the partitions whose logs it has lost. No other partitions are scanned.
   *
   * <p>The leader epoch is incremented even if the leader stays the same, and even if the replica is in neither the ISR
   * nor the ELR. This invalidates the replica's earlier reports about its log, and any ISR proposals based on them,
   * however late they arrive.
   *
   * <p>A loss reported in an earlier leader epoch is ignored. Since then, the replica may have been re-created and
   * rejoined the ISR; if not, the broker will report the loss again.
   */
  static void logsLost(MetadataImage image, int brokerId, List<HeartbeatCommand.Lost> lost, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    Set<TopicIdPartition> seen = new HashSet<>();
    for (HeartbeatCommand.Lost one : lost) {
      TopicIdPartition id = one.id();
      image.topic(id.topicId()).ifPresent(topic -> topic.partition(id.partition()).ifPresent(state -> {
        boolean concerned = state.isReplica(brokerId) && state.leaderEpoch() <= one.leaderEpoch()
            && (one.partitionEpoch() == null || one.partitionEpoch() == state.partitionEpoch());
        if (concerned && seen.add(id)) {
          UUID directory = state.directories().get(state.replicas().indexOf(brokerId));
          updates.logLost(brokerId, directory, topic, id.partition(), state);
        }
      }));
    }
  }

  /**
   * Treats all of a broker's replicas in the failed directories as lost. Their new logs are assigned to the remaining
   * directory if there is exactly one; otherwise the choice is left to the broker.
   */
  static void directoriesLost(MetadataImage image, int brokerId, List<UUID> directories, List<UUID> left,
      BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    UUID newDirectory = left.size() == 1 ? left.getFirst() : PartitionState.UNASSIGNED_DIRECTORY;
    updates.scan(shares -> shares.of(brokerId).replicas() > 0, (topic, number, state, rules) -> {
      int replica = state.replicas().indexOf(brokerId);
      if (replica >= 0 && directories.contains(state.directories().get(replica))) {
        updates.logLost(brokerId, newDirectory, topic, number, state);
      }
    });
  }

  private void logLost(int brokerId, UUID newDirectory, TopicImage topic, int number, PartitionState state) {
    ElectionResult result = LeaderElection.elect(state, without(state.isr(), brokerId), Set.of(brokerId),
        ElectionRules.of(image, topic).without(brokerId));
    PartitionState after = withNewLog(result.state(), state.replicas().indexOf(brokerId), newDirectory);
    offer(topic, number, state, new ElectionResult(after, true, result.unclean()));
  }

  /** Records the log directory that a broker has chosen for a replica. */
  static void directoryAssigned(MetadataImage image, int brokerId, HeartbeatCommand.Location location,
      BoundedEntry entry) {
    TopicIdPartition id = location.id();
    image.topic(id.topicId()).ifPresent(topic -> topic.partition(id.partition()).ifPresent(state -> {
      int replica = state.replicas().indexOf(brokerId);
      if (replica >= 0 && !state.directories().get(replica).equals(location.directoryId())) {
        List<UUID> directories = new ArrayList<>(state.directories());
        directories.set(replica, location.directoryId());
        PartitionState after = new PartitionState(state.replicas(), state.isr(), state.elr(), state.lastKnownLeader(),
            state.adding(), state.removing(), state.leader(), state.leaderRecoveryState(), state.leaderEpoch(),
            state.partitionEpoch(), directories);
        entry.offer(PartitionChange.between(id.topicId(), id.partition(), state, after));
      }
    }));
  }

  private void removeFromIsr(int brokerId, Shutdown departure, TopicImage topic, int number, PartitionState state,
      ElectionRules rules) {
    offer(topic, number, state, LeaderElection.elect(state, without(state.isr(), brokerId),
        departure.uncleanReplicas(brokerId), rules));
  }

  /**
   * Generates the changes for a broker that registers again. The broker leaves the ISRs as if fenced, and also the ELRs
   * after an unclean shutdown. A replica whose directory no longer exists is assigned to the broker's current
   * directory, and ceases to be the last known leader because its log is empty.
   */
  static void brokerRegistered(MetadataImage image, int brokerId, Shutdown departure, List<UUID> directoryIds,
      BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    UUID newDirectory = directoryIds.size() == 1 ? directoryIds.getFirst() : PartitionState.UNASSIGNED_DIRECTORY;
    boolean anyLost = image.broker(brokerId).map(old -> !directoryIds.containsAll(old.directoryIds())).orElse(true);
    updates.scan(shares -> shares.of(brokerId).replicas() > 0, (topic, number, state, rules) -> {
      int replica = state.replicas().indexOf(brokerId);
      if (replica >= 0) {
        ElectionResult result = departure.concerns(state, brokerId)
            ? LeaderElection.elect(state, without(state.isr(), brokerId), departure.uncleanReplicas(brokerId),
                rules.without(brokerId))
            : new ElectionResult(state, false, false);
        UUID directory = state.directories().get(replica);
        boolean logLost = directory.equals(PartitionState.UNASSIGNED_DIRECTORY)
            ? anyLost
            : !directoryIds.contains(directory);
        PartitionState after = logLost ? withNewLog(result.state(), replica, newDirectory) : result.state();
        if (!after.equals(state) || result.newLeadership()) {
          updates.offer(topic, number, state, new ElectionResult(after, result.newLeadership(), result.unclean()));
        }
      }
    });
  }

  private static PartitionState withNewLog(PartitionState state, int replica, UUID directory) {
    List<UUID> directories = new ArrayList<>(state.directories());
    directories.set(replica, directory);
    boolean wasLast = state.lastKnownLeader() == state.replicas().get(replica);
    return new PartitionState(state.replicas(), state.isr(), state.elr(),
        wasLast ? PartitionState.NO_LEADER : state.lastKnownLeader(), state.adding(), state.removing(), state.leader(),
        state.leaderRecoveryState(), state.leaderEpoch(), state.partitionEpoch(), directories);
  }

  /**
   * Removes a broker in controlled shutdown from every ISR that has another active member, and transfers the leadership
   * of those partitions.
   */
  static void controlledShutdown(MetadataImage image, int brokerId, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    updates.scan(shares -> shares.of(brokerId).inSync() > 0, (topic, number, state, rules) -> {
      if (state.isr().contains(brokerId) && hasOtherActive(image, state.isr(), brokerId)) {
        updates.removeFromIsr(brokerId, Shutdown.CLEAN, topic, number, state, rules.withShuttingDown(brokerId));
      }
    });
  }

  /** Moves the leaderships of a degraded broker, and removes it from the ISRs that are large enough without it. */
  static void brokerDegraded(MetadataImage image, int brokerId, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    updates.scan(shares -> shares.of(brokerId).inSync() > 0, (topic, number, state, rules) -> {
      if (!state.isr().contains(brokerId) || state.leaderRecoveryState() != LeaderRecoveryState.RECOVERED) {
        return;
      }
      List<Integer> active = writable(image, state.isr(), state);
      // A leader that its followers cannot reach may already have removed them.
      boolean yields = state.isr().size() == 1 && hasOtherActive(image, writable(image, state.elr(), state), brokerId);
      if (yields || Degradation.isDispensable(brokerId, active, state, rules.minIsr(state))) {
        updates.removeFromIsr(brokerId, Shutdown.CLEAN, topic, number, state, rules.cleanOnly());
      } else if (state.leader() == brokerId) {
        updates.elect(topic, number, state, rules.cleanOnly());
      }
    });
  }

  /**
   * Removes a broker's replicas in full log directories from the ISRs that have min ISR members with space, and moves
   * their leaderships. In the other partitions, no leader could commit a write, so they stay unchanged.
   */
  static void directoriesFull(MetadataImage image, int brokerId, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    updates.scan(shares -> shares.of(brokerId).inSync() > 0, (topic, number, state, rules) -> {
      if (state.isr().contains(brokerId) && image.fullDirectories().holds(brokerId, state)
          && writable(image, state.isr(), state).size() >= rules.minIsr(state)) {
        updates.removeFromIsr(brokerId, Shutdown.CLEAN, topic, number, state, rules.cleanOnly());
      }
    });
  }

  /** Returns the members that are active and have disk space. */
  private static List<Integer> writable(MetadataImage image, List<Integer> members, PartitionState state) {
    return image.fullDirectories().withSpace(members, state).stream().filter(image::isActive).toList();
  }

  private static boolean hasOtherActive(MetadataImage image, List<Integer> isr, int brokerId) {
    for (int member : isr) {
      if (member != brokerId && image.isActive(member)) {
        return true;
      }
    }
    return false;
  }

  /** Elects leaders for the leaderless partitions that a broker can lead once it is unfenced. */
  static void brokerUnfenced(MetadataImage image, int brokerId, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    updates.scan(shares -> shares.leaderless() > 0 && shares.of(brokerId).replicas() > 0,
        (topic, number, state, rules) -> {
          if (!state.hasLeader() && state.isReplica(brokerId)) {
            updates.elect(topic, number, state, rules.with(brokerId));
          }
        });
  }

  /**
   * Elects leaders for the partitions whose leader is fenced or shutting down, and for the leaderless partitions that
   * have an electable replica.
   */
  static void dueElections(MetadataImage image, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    List<Integer> inactive = image.brokers().values().stream().filter(broker -> !broker.active())
        .map(BrokerRegistration::brokerId).toList();
    updates.scan(
        shares -> shares.leaderless() > 0 || inactive.stream().anyMatch(broker -> shares.of(broker).led() > 0),
        (topic, number, state, rules) -> {
          if (!state.hasLeader() || !image.isActive(state.leader())) {
            updates.elect(topic, number, state, rules);
          }
        });
  }

  private void elect(TopicImage topic, int number, PartitionState state, ElectionRules rules) {
    if (state.hasLeader() || LeaderElection.mayFindLeader(state, rules)) {
      ElectionResult result = LeaderElection.elect(state, rules);
      if (result.newLeadership()) {
        offer(topic, number, state, result);
      }
    }
  }

  private void offer(TopicImage topic, int number, PartitionState before, ElectionResult result) {
    entry.offer(PartitionChange.between(topic.id(), number, before, result.state(), result.newLeadership()));
  }

  private static List<Integer> without(List<Integer> brokers, int brokerId) {
    List<Integer> others = new ArrayList<>(brokers.size());
    for (Integer broker : brokers) {
      if (broker != brokerId) {
        others.add(broker);
      }
    }
    return others;
  }
}
