package io.ottla.controller.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of a Raft leader: the replication progress of followers and observers, and pending proposals and reads. */
public final class LeaderState implements RoleState {
  private static final int MAX_TOLERATED_STALLS = 5;

  private final ReplicaKey self;
  private final long termStartIndex;
  private final SortedMap<ReplicaKey, PeerProgress> progress = new TreeMap<>();
  private final SortedMap<ReplicaKey, Observer> observers = new TreeMap<>();
  private List<PeerProgress> peers = List.of();
  private final PendingProposals proposals = new PendingProposals();
  private final PendingReads reads = new PendingReads();
  private @Nullable PendingTransfer pendingTransfer;
  private boolean active;
  private long nextHeartbeatMs;
  private long lastBroadcastRequestId;
  private long stallFloorRequestId;
  private long toleratedRequestId;
  private int toleratedStalls;

  LeaderState(ReplicaKey self, long termStartIndex, long nowMs) {
    this.self = self;
    this.termStartIndex = termStartIndex;
    this.nextHeartbeatMs = nowMs;
  }

  /** A node that replicates the log but does not vote, with the time of its last request to receive the log. */
  record Observer(Voter address, long seenMs) {}

  /** A leadership transfer in progress. */
  static final class PendingTransfer {
    private final ReplicaKey target;
    private final long deadlineMs;
    private long nextRequestMs;

    PendingTransfer(ReplicaKey target, long nowMs, long deadlineMs) {
      this.target = target;
      this.deadlineMs = deadlineMs;
      this.nextRequestMs = nowMs;
    }

    ReplicaKey target() {
      return target;
    }

    boolean isOver(long nowMs) {
      return nowMs >= deadlineMs;
    }

    boolean requestIsDue(long nowMs) {
      return nowMs >= nextRequestMs;
    }

    void requested(long nextMs) {
      nextRequestMs = nextMs;
    }
  }

  @Override
  public Role role() {
    return Role.LEADER;
  }

  @Override
  public ReplicaKey leader() {
    return self;
  }

  /** Returns the index of this term's first entry. */
  long termStartIndex() {
    return termStartIndex;
  }

  /** Returns whether this term's first entry is committed. */
  boolean isActive() {
    return active;
  }

  void activate() {
    active = true;
  }

  @Nullable
  PendingTransfer pendingTransfer() {
    return pendingTransfer;
  }

  void pendingTransfer(@Nullable PendingTransfer started) {
    pendingTransfer = started;
  }

  /** Returns the progress of all followers and observers, sorted by key. */
  List<PeerProgress> peers() {
    return peers;
  }

  @Nullable
  PeerProgress peer(ReplicaKey key) {
    return progress.get(key);
  }

  SortedMap<ReplicaKey, Observer> observers() {
    return observers;
  }

  /** Matches the tracked peers to the current voters and observers. A peer that changes role keeps its progress. */
  void syncPeers(VoterSet voters, long nextIndex, long nowMs) {
    progress.keySet().removeIf(key -> !voters.contains(key) && !observers.containsKey(key));
    for (ReplicaKey voter : voters.peersOf(self)) {
      progress.computeIfAbsent(voter, key -> new PeerProgress(key, nextIndex, nowMs));
    }
    for (ReplicaKey observer : observers.keySet()) {
      progress.computeIfAbsent(observer, key -> new PeerProgress(key, nextIndex, nowMs));
    }
    peers = List.copyOf(progress.values());
  }

  PendingProposals proposals() {
    return proposals;
  }

  PendingReads reads() {
    return reads;
  }

  /** Counts the voters that have responded to the given request or a later one, including this leader if a voter. */
  int confirmations(long requestId, VoterSet voters) {
    int confirmations = voters.contains(self) ? 1 : 0;
    for (PeerProgress peer : peers) {
      if (peer.lastAckedRequestId() >= requestId && voters.contains(peer.key())) {
        confirmations++;
      }
    }
    return confirmations;
  }

  /**
   * Returns, for check-quorum, how many of the given voters have responded to a request sent at or after the given
   * time. This leader counts if it is one of the voters.
   */
  int contactsSince(long sentMs, VoterSet voters) {
    int contacts = voters.contains(self) ? 1 : 0;
    for (PeerProgress peer : peers) {
      if (peer.lastAckedSendTimeMs() >= sentMs && voters.contains(peer.key())) {
        contacts++;
      }
    }
    return contacts;
  }

  /**
   * Returns how many of the given voters have responded to a request sent at or after the given time. This leader
   * counts if it is one of the voters. Unlike {@link #contactsSince}, this method does not assume a response at the
   * start of a term or after a pause of this process.
   */
  int responsesSince(long sentMs, VoterSet voters) {
    int responses = voters.contains(self) ? 1 : 0;
    for (PeerProgress peer : peers) {
      if (hasRespondedSince(peer, sentMs) && voters.contains(peer.key())) {
        responses++;
      }
    }
    return responses;
  }

  /**
   * Returns whether the peer has responded to a request sent at or after the given time. Only requests sent in this
   * term and after the last pause of this process count.
   */
  boolean hasRespondedSince(PeerProgress peer, long sentMs) {
    return peer.lastAckedSendTimeMs() >= sentMs && peer.lastAckedRequestId() >= Math.max(1, stallFloorRequestId);
  }

  /** Returns the addresses of the observers, sorted by key. */
  List<Voter> observerAddresses() {
    var addresses = new ArrayList<Voter>();
    observers.values().forEach(observer -> addresses.add(observer.address()));
    return addresses;
  }

  boolean heartbeatIsDue(long nowMs) {
    return nowMs >= nextHeartbeatMs;
  }

  long nextHeartbeatMs() {
    return nextHeartbeatMs;
  }

  void postponeHeartbeat(long ms) {
    nextHeartbeatMs += ms;
  }

  void broadcastDone(long lastRequestId, long nextMs) {
    lastBroadcastRequestId = lastRequestId;
    nextHeartbeatMs = nextMs;
  }

  long lastBroadcastRequestId() {
    return lastBroadcastRequestId;
  }

  /**
   * Records that this process was paused. Leadership is unconfirmed until a majority has responded to the request
   * {@code nextRequestId} or a later one. A pause restarts the check-quorum window, but only a few times without a
   * response from a majority, so that a leader whose ticks are all late still notices that it has lost its quorum.
   */
  void stalled(long nowMs, long nextRequestId, VoterSet voters) {
    stallFloorRequestId = nextRequestId;
    if (confirmations(toleratedRequestId, voters) >= voters.majority()) {
      toleratedRequestId = nextRequestId;
      toleratedStalls = 0;
    }
    if (toleratedStalls < MAX_TOLERATED_STALLS) {
      toleratedStalls++;
      peers.forEach(peer -> peer.restartContact(nowMs));
    }
    observers.replaceAll((_, observer) -> new Observer(observer.address(), nowMs));
  }

  long stallFloorRequestId() {
    return stallFloorRequestId;
  }
}
