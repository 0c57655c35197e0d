package io.ottla.controller.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a node's Raft state, created on the Raft thread for status pages, metrics and tests.
 *
 * @param leader the leader of the current term, if known
 * @param active whether this node is the leader and the first entry of its term is committed
 * @param confirmed whether this node is active and a majority has responded since this process was last paused; no
 *     broker session may expire while this is false
 * @param termStartIndex on a leader, the index of the first entry of its term; otherwise 0
 * @param lastIndex the last index in the log, durable or not
 * @param durableIndex the last index flushed to disk
 * @param uncommittedBytes on a leader, the bytes waiting to be committed; otherwise 0
 * @param sinceLeaderContactMs the time since a follower last heard from its leader; -1 if never, or on a leader
 * @param voters the latest voter set in the log, committed or not
 * @param votersIndex the index of the entry that contains that voter set, or the start of the log if no entry does
 * @param snapshot the newest snapshot, or null
 * @param transferring whether this node is transferring leadership
 * @param observers on a leader, the non-voting nodes that it replicates to, with their addresses; otherwise empty
 * @param peers on a leader, the progress of the other nodes, sorted by key; otherwise empty
 */
public record QuorumReport(ReplicaKey self, Role role, long term, @Nullable ReplicaKey leader,
    @Nullable ReplicaKey votedFor, boolean active, boolean confirmed, long termStartIndex, long commitIndex,
    long firstIndex, long lastIndex, long lastTerm, long durableIndex, long uncommittedBytes, long sinceLeaderContactMs,
    VoterSet voters, long votersIndex, @Nullable Snapshot snapshot, boolean transferring, List<Voter> observers,
    List<Peer> peers) {
  public QuorumReport {
    observers = List.copyOf(observers);
    peers = List.copyOf(peers);
  }

  /** Returns whether the latest voter set is not known to be committed, so that a truncation could revert it. */
  public boolean votersPending() {
    return votersIndex > commitIndex;
  }

  /**
   * The leader's view of one follower or observer.
   *
   * @param voter true for a voter, false for an observer
   * @param matchIndex the index up to which the peer's log is known to be durable and equal to the leader's
   * @param nextIndex the next entry to send
   * @param replicating whether appends are pipelined; if false, the leader is still probing for the match index
   * @param inFlight the number of appends with entries that are waiting for a reply
   * @param sinceContactMs milliseconds since the leader sent the latest request that the peer replied to in this term
   * @param snapshotPercent the percentage of a snapshot that the peer has received, or -1 if none is being sent
   */
  public record Peer(ReplicaKey key, boolean voter, long matchIndex, long nextIndex, boolean replicating, int inFlight,
      long sinceContactMs, int snapshotPercent) {}
}
