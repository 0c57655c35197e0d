package io.ottla.broker.maintenance;

import io.ottla.broker.partition.LogDir;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.wire.broker.LostReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this broker's replicas whose logs are unusable, and whether the controllers have removed them. Every heartbeat
 * reports such a replica as lost until the applied metadata shows it outside the ISR and the ELR, in a leader epoch in
 * which it has never reported its log to another node. From then on, no controller or leader can consider the replica
 * complete, not even because of an ISR proposal or a fetch that is still in flight, so its log may be re-created. This
 * class is thread-safe.
 */
public final class OfflineReplicas {
  /** The maximum number of replicas reported in one heartbeat. */
  public static final int MAX_REPORTED = 5_000;
  /** The leader epoch for a replica that has not reported its log to another node since the broker registered. */
  public static final int NEVER_SERVED = -1;

  public enum Verdict {
    /** The controllers have not removed the replica from the ISR and the ELR yet. */
    WAIT_FOR_REMOVAL,
    /** The replica has left the ISR and ELR, but there is no leader. Its log may be the best copy, so it is kept. */
    KEEP,
    /** Another broker is the leader, so the log is re-created and replicated from that leader. */
    REBUILD,
    /** An unclean election has made this replica the leader, with the remaining part of its log. */
    LEAD_WITH_THE_REST
  }

  /**
   * The state of one offline replica.
   *
   * @param servedEpoch the newest leader epoch in which the replica may have reported its log to other nodes
   * @param knownEpoch the newest leader epoch that this broker knows
   * @param confirmed whether the controllers have removed the replica from the ISR and the ELR
   * @param kept whether the partition is known to have no leader
   * @param missedElection whether the replica was offline while its partition awaited the reports of a quorum recovery
   */
  private record Offline(int servedEpoch, int knownEpoch, @Nullable LogDir dir, boolean confirmed, boolean kept,
      boolean missedElection) {
    Offline knowing(PartitionState state) {
      return new Offline(servedEpoch, Math.max(knownEpoch, state.leaderEpoch()), dir, confirmed, kept,
          missedElection || state.awaitsReports());
    }

    Offline removed() {
      return new Offline(servedEpoch, knownEpoch, dir, true, kept, missedElection);
    }

    Offline leaderless() {
      return new Offline(servedEpoch, knownEpoch, dir, confirmed, true, missedElection);
    }
  }

  private final int brokerId;
  private final Map<TopicIdPartition, Offline> replicas = new TreeMap<>();

  public OfflineReplicas(int brokerId) {
    this.brokerId = brokerId;
  }

  /**
   * Marks a replica as offline because its log is unusable. Does nothing if the replica is already offline.
   *
   * @param leaderEpoch the newest leader epoch in which the replica may have reported its log to other nodes
   * @param dir the directory that contains the log, or null if the log is missing
   */
  public synchronized void add(TopicIdPartition id, int leaderEpoch, @Nullable LogDir dir) {
    replicas.putIfAbsent(id, new Offline(leaderEpoch, leaderEpoch, dir, false, false, false));
  }

  public synchronized boolean contains(TopicIdPartition id) {
    return replicas.containsKey(id);
  }

  public synchronized void remove(TopicIdPartition id) {
    replicas.remove(id);
  }

  /** Returns the directory that contains the unusable log, or null if there is none. */
  public synchronized @Nullable LogDir dirOf(TopicIdPartition id) {
    Offline replica = replicas.get(id);
    return replica == null ? null : replica.dir();
  }

  /** Returns whether the election of a quorum recovery ignores the log, which may have records that no other has. */
  public synchronized boolean missedElection(TopicIdPartition id) {
    Offline replica = replicas.get(id);
    return replica != null && replica.missedElection();
  }

  /** Updates an offline replica's state from the partition's metadata, and returns the action to take. */
  public synchronized Verdict evaluate(TopicIdPartition id, PartitionState state) {
    Offline replica = replicas.get(id);
    if (replica == null) {
      return Verdict.WAIT_FOR_REMOVAL;
    }
    replica = replica.knowing(state);
    boolean removed = !state.isr().contains(brokerId) && !state.elr().contains(brokerId)
        && state.leaderEpoch() > replica.servedEpoch();
    boolean elected = state.leader() == brokerId && isUncleanChoice(replica, state);
    replicas.put(id, removed ? replica.removed() : replica);
    if (elected) {
      return Verdict.LEAD_WITH_THE_REST;
    }
    return !removed ? Verdict.WAIT_FOR_REMOVAL : state.hasLeader() ? Verdict.REBUILD : Verdict.KEEP;
  }

  /** Records that a replica's log is kept because the partition has no leader. Returns true only the first time. */
  public synchronized boolean kept(TopicIdPartition id) {
    Offline replica = replicas.get(id);
    if (replica == null || replica.kept()) {
      return false;
    }
    replicas.put(id, replica.leaderless());
    return true;
  }

  /** Returns whether the replica won an unclean election, the only way to lead after leaving the ISR and the ELR. */
  private static boolean isUncleanChoice(Offline replica, PartitionState state) {
    return replica.confirmed() && state.isr().size() == 1;
  }

  /** Returns up to {@link #MAX_REPORTED} lost replicas to report in the next heartbeat, ordered by partition. */
  public synchronized List<LostReplica> toReport() {
    List<LostReplica> lost = new ArrayList<>();
    replicas.forEach((id, replica) -> {
      if (!replica.confirmed() && lost.size() < MAX_REPORTED) {
        lost.add(new LostReplica(id.topicId(), id.partition(), replica.knownEpoch()));
      }
    });
    return lost;
  }

  /** Returns the offline replicas whose logs are in the given directory. */
  public synchronized List<TopicIdPartition> in(LogDir dir) {
    return replicas.entrySet().stream().filter(entry -> entry.getValue().dir() == dir).map(Map.Entry::getKey).toList();
  }

  public synchronized Set<TopicIdPartition> all() {
    return Set.copyOf(replicas.keySet());
  }

  public synchronized int count() {
    return replicas.size();
  }

  /** Returns whether the directory has an offline replica that must still be reported to the controllers. */
  public synchronized boolean hasUnconfirmedIn(UUID directory) {
    return replicas.values().stream()
        .anyMatch(replica -> !replica.confirmed() && replica.dir() != null && replica.dir().id().equals(directory));
  }
}
