package io.ottla.controller.control;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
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
 * Partition changes after a broker came, went or lost logs. Pure. What does not fit the entry is left out; since every
 * change removes its own cause, the same call on the image with the entry applied gives the next changes, also on
 * another controller. Topics that are not concerned cost next to nothing.
 */
final class LeaderAndIsrUpdates {
  private final MetadataImage image;
  private final BoundedEntry entry;

  private LeaderAndIsrUpdates(MetadataImage image, BoundedEntry entry) {
    this.image = image;
    this.entry = entry;
  }

  /** How a broker has stopped. */
  enum Shutdown {
    /**
     * It stops, or restarted with a log that holds everything it confirmed: ISR membership turns into ELR membership as
     * usual.
     */
    CLEAN,
    /** Its log may lack confirmed data: it leaves ISRs and ELRs. */
    UNCLEAN;

    private Set<Integer> uncleanReplicas(int brokerId) {
      return this == UNCLEAN ? Set.of(brokerId) : Set.of();
    }

    private boolean concerns(PartitionState state, int brokerId) {
      return state.isr().contains(brokerId) || (this == UNCLEAN && state.elr().contains(brokerId));
    }
  }

  /** Looks at one partition. */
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
   * The broker leaves every ISR; leaderships move where they can, and before anything else, since those partitions
   * stand still.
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
   * The logs of these replicas of the broker are gone, so they leave ISRs and ELRs. A new leader epoch begins even if
   * the leader stays: what such a replica reported of its log before, and ISR changes proposed because of it, are void
   * from then on, however late they arrive. That concerns a replica outside ISR and ELR too. A report made in an epoch
   * that is over is void itself: since then the replica may have been begun anew and let in again, and if not, it will
   * be reported again. Does not look at any other partition.
   */
  static void logsLost(MetadataImage image, int brokerId, List<HeartbeatCommand.Lost> lost, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    Set<TopicIdPartition> seen = new HashSet<>();
    for (HeartbeatCommand.Lost one : lost) {
      TopicIdPartition id = one.id();
      image.topic(id.topicId()).ifPresent(topic -> topic.partition(id.partition()).ifPresent(state -> {
        boolean concerned = state.isReplica(brokerId) && state.leaderEpoch() <= one.leaderEpoch();
        if (concerned && seen.add(id)) {
          UUID directory = state.directories().get(state.replicas().indexOf(brokerId));
          updates.logLost(brokerId, directory, topic, id.partition(), state);
        }
      }));
    }
  }

  /**
   * Everything the broker had in these directories is gone; new logs come into the one that is left, or the broker
   * chooses.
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

  /** The broker has put this replica into one of its directories. */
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
   * A broker registers again: it leaves ISRs (and ELRs when unclean) as in fencing, and replicas whose directory is
   * gone move to the directory the broker has now. With an empty log it is not the last known leader any more.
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
   * The broker, about to shut down, leaves every ISR in which another active member stays, and its leaderships with
   * them.
   */
  static void controlledShutdown(MetadataImage image, int brokerId, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    updates.scan(shares -> shares.of(brokerId).inSync() > 0, (topic, number, state, rules) -> {
      if (state.isr().contains(brokerId) && hasOtherActive(image, state.isr(), brokerId)) {
        updates.removeFromIsr(brokerId, Shutdown.CLEAN, topic, number, state, rules.withShuttingDown(brokerId));
      }
    });
  }

  private static boolean hasOtherActive(MetadataImage image, List<Integer> isr, int brokerId) {
    for (int member : isr) {
      if (member != brokerId && image.isActive(member)) {
        return true;
      }
    }
    return false;
  }

  /** Leaderless partitions the broker can lead once it is unfenced. */
  static void brokerUnfenced(MetadataImage image, int brokerId, BoundedEntry entry) {
    LeaderAndIsrUpdates updates = new LeaderAndIsrUpdates(image, entry);
    updates.scan(shares -> shares.leaderless() > 0 && shares.of(brokerId).replicas() > 0,
        (topic, number, state, rules) -> {
          if (!state.hasLeader() && state.isReplica(brokerId)) {
            updates.elect(topic, number, state, rules.with(brokerId));
          }
        });
  }

  /** Elections that are due by the image alone: no leader although a replica could lead, or a leader that may not. */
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
