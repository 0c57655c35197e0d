package io.ottla.controller.raft;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Implements the Raft leader's log replication: starts the term, sends entries and heartbeats, advances the commit
 * index, and completes proposals and reads.
 */
public final class Replication {
  private final QuorumState quorum;
  private final SnapshotSender snapshots;
  private final LeadershipTransfer transfer;

  Replication(QuorumState quorum) {
    this.quorum = quorum;
    this.snapshots = new SnapshotSender(quorum);
    this.transfer = new LeadershipTransfer(quorum);
  }

  LeadershipTransfer transfer() {
    return transfer;
  }

  /** Becomes leader after a won election and appends the first entry of the new term. */
  void startTerm(Collection<ReplicaKey> grantingVoters) {
    LeaderState leader = quorum.becomeLeader();
    if (quorum.rules().opensTermWithEntry()) {
      append(EntryType.LEADER_CHANGE, LeaderChange.payload(quorum.self(), quorum.voters(), grantingVoters));
      leader.broadcastDone(quorum.nextRequestId() - 1, quorum.nowMs() + quorum.config().heartbeatMs());
      sendEntries(leader);
    } else {
      activate(leader);
      broadcast(leader);
    }
  }

  /** Runs a leader's timers: request timeouts, check-quorum and heartbeats. */
  void tick(LeaderState leader) {
    long now = quorum.nowMs();
    for (PeerProgress peer : leader.peers()) {
      peer.expire(now, quorum.config());
    }
    if (leader.contactsSince(now - quorum.config().checkQuorumMs(), quorum.voters()) < quorum.voters().majority()) {
      quorum.stepDown(now + quorum.electionTimeout(), RoleCause.MAJORITY_UNREACHABLE);
      return;
    }
    expireObservers(leader);
    transfer.tick(leader);
    if (leader.heartbeatIsDue(now) && maySkipHeartbeat(leader)) {
      leader.postponeHeartbeat(quorum.config().heartbeatMs());
    }
    if (leader.heartbeatIsDue(now)) {
      broadcast(leader);
    }
    sendEntries(leader);
  }

  /**
   * Heartbeats are most of an idle controller's work. One is unnecessary if every peer has responded to a request of
   * the last interval, and the election timeout also lasts for five of the doubled intervals.
   */
  private boolean maySkipHeartbeat(LeaderState leader) {
    long intervalMs = quorum.config().heartbeatMs();
    return 2 * intervalMs <= quorum.config().electionMinMs() / 5 && isIdle(leader) && leader.peers().stream()
        .allMatch(peer -> leader.hasRespondedSince(peer, leader.nextHeartbeatMs() - intervalMs));
  }

  /** Returns whether the leader has nothing in progress other than heartbeats. */
  boolean isIdle(LeaderState leader) {
    return leader.isActive() && quorum.commitIndex() == quorum.log().lastIndex() && leader.reads().isEmpty()
        && leader.pendingTransfer() == null && leader.peers().stream().allMatch(peer -> peer.bulkInFlight() == 0);
  }

  private void expireObservers(LeaderState leader) {
    long oldestMs = quorum.nowMs() - quorum.config().observerTimeoutMs();
    if (leader.observers().values().removeIf(observer -> observer.seenMs() < oldestMs)) {
      quorum.votersChanged();
    }
  }

  /** Appends a proposal, or rejects it without appending anything. */
  void propose(RaftInput.Propose proposal) {
    List<RaftNotice> notices = quorum.notices();
    long id = proposal.proposalId();
    if (!(quorum.role() instanceof LeaderState leader) || !leader.isActive() || proposal.term() != quorum.term()) {
      notices.add(new RaftNotice.ProposalRejected(id, RaftNotice.RejectionReason.NOT_LEADER, quorum.leader()));
      return;
    }
    if (leader.pendingTransfer() != null) {
      notices.add(new RaftNotice.ProposalRejected(id, RaftNotice.RejectionReason.TRANSFERRING, quorum.leader()));
      return;
    }
    long bytes = 0;
    boolean tooLarge = false;
    for (byte[] payload : proposal.payloads()) {
      bytes += payload.length + LogEntry.OVERHEAD_BYTES;
      tooLarge |= payload.length + LogEntry.OVERHEAD_BYTES > quorum.config().maxEntryBytes();
    }
    if (tooLarge || leader.proposals().bytes() + bytes > quorum.config().maxUncommittedBytes()) {
      var reason = tooLarge ? RaftNotice.RejectionReason.TOO_LARGE : RaftNotice.RejectionReason.BUSY;
      notices.add(new RaftNotice.ProposalRejected(id, reason, quorum.leader()));
      return;
    }
    long firstIndex = quorum.log().lastIndex() + 1;
    proposal.payloads().forEach(payload -> append(EntryType.DATA, payload));
    appended(leader, id, firstIndex, bytes);
  }

  /** Appends a voter set that has passed all checks. The voter set takes effect immediately. */
  void changeVoters(LeaderState leader, long changeId, VoterSet voters) {
    byte[] payload = voters.encode();
    append(EntryType.VOTER_SET, payload);
    appended(leader, changeId, quorum.log().lastIndex(), payload.length + LogEntry.OVERHEAD_BYTES);
  }

  private void appended(LeaderState leader, long id, long firstIndex, long bytes) {
    long lastIndex = quorum.log().lastIndex();
    leader.proposals().add(id, lastIndex, bytes);
    quorum.notices().add(new RaftNotice.ProposalAppended(id, firstIndex, lastIndex, quorum.term()));
    sendEntries(leader);
    advanceCommit(leader);
  }

  /** Registers a linearizable read, which completes once a majority has replied to requests sent after this call. */
  void read(long readId) {
    if (!(quorum.role() instanceof LeaderState leader) || !leader.isActive()) {
      quorum.notices().add(new RaftNotice.ReadRejected(readId, quorum.leader()));
      return;
    }
    boolean roundIsRunning = !leader.reads().isEmpty();
    leader.reads().add(readId, quorum.commitIndex(), quorum.nextRequestId());
    if (!roundIsRunning) {
      broadcast(leader);
    }
    completeReads(leader);
  }

  public void onReply(LeaderState leader, RaftMessage.AppendReply reply) {
    PeerProgress peer = leader.peer(reply.envelope().from());
    if (peer == null) {
      return;
    }
    PeerProgress.InFlight request = peer.onReply(reply.envelope().requestId());
    if (reply.success()) {
      if (reply.matchIndex() > quorum.log().lastIndex()) {
        throw new RaftInvariantException(peer.key() + " acknowledged " + reply.matchIndex() + " beyond the last index "
            + quorum.log().lastIndex());
      }
      peer.matched(reply.matchIndex(), request != null && request.bulk(), quorum.nextRequestId());
      advanceCommit(leader);
    } else if (request != null && peer.hasLostConfirmedEntries(reply.envelope().requestId(), request.prevIndex())) {
      // This happens only if the follower's disk has lost flushed writes. Reset its progress, so that the leader does
      // not overestimate which committed entries the follower holds.
      quorum.notices().add(new RaftNotice.ConfirmedEntriesLost(peer.key(), peer.matchIndex(), reply.conflictIndex()));
      peer.confirmedEntriesLost(backUp(request.prevIndex(), reply));
    } else if (request != null && request.bulk()) {
      // A rejection at or below the match index is stale, because a later success arrived first. It reveals nothing
      // about the follower's log, but the request's entries must be resent.
      boolean overtaken = request.prevIndex() <= peer.matchIndex();
      peer.probeFrom(overtaken ? peer.matchIndex() + 1 : backUp(request.prevIndex(), reply));
    }
    if (quorum.role() != leader) {
      return; // this reply committed the leader's own removal
    }
    sendEntries(leader, peer);
    informIfIdle(peer); // the entries may have been committed without this follower
    transfer.advance(leader);
    completeReads(leader);
  }

  public void onReply(LeaderState leader, RaftMessage.SnapshotReply reply) {
    PeerProgress peer = leader.peer(reply.envelope().from());
    if (peer == null) {
      return;
    }
    snapshots.onReply(peer, reply);
    sendEntries(leader, peer);
    completeReads(leader);
  }

  /**
   * Returns the next index to probe after a rejected append: the index after the leader's last entry of the conflicting
   * term or, if there is no such entry, the follower's first index of that term.
   */
  private long backUp(long prevIndex, RaftMessage.AppendReply reply) {
    long hinted = Math.min(reply.conflictIndex(), prevIndex);
    if (reply.conflictTerm() == 0) {
      return hinted;
    }
    LogView log = quorum.log();
    long index = prevIndex;
    while (index >= hinted && index >= log.firstIndex() && log.termAt(index) > reply.conflictTerm()) {
      index--;
    }
    return index >= log.firstIndex() && log.termAt(index) == reply.conflictTerm() ? index + 1 : hinted;
  }

  /** Commits the entries that are durable on a majority. Called whenever more of any replica's log is durable. */
  void advanceCommit(LeaderState leader) {
    LogView log = quorum.log();
    VoterSet voters = quorum.voters();
    var matched = new long[voters.size()];
    for (int at = 0; at < matched.length; at++) {
      matched[at] = matchedBy(leader, voters.voters().get(at).key());
    }
    Arrays.sort(matched);
    long held = matched[matched.length - quorum.rules().commitMajority(voters, voters.contains(quorum.self()))];
    if (held <= quorum.commitIndex() || !quorum.rules().commitsByCounting(log.termAt(held), quorum.term())) {
      return;
    }
    quorum.commitTo(held);
    leader.proposals().committed(held, quorum.notices());
    if (!leader.isActive() && held >= leader.termStartIndex()) {
      activate(leader);
    }
    leader.peers().forEach(this::informIfIdle);
    if (leader.isActive() && !voters.contains(quorum.self()) && quorum.votersIndex() <= quorum.commitIndex()) {
      transfer.leaveAfterRemoval(leader);
    }
  }

  private long matchedBy(LeaderState leader, ReplicaKey voter) {
    if (voter.equals(quorum.self())) {
      return quorum.rules().ownMatchIndex(quorum.log().durableIndex(), quorum.log().lastIndex());
    }
    PeerProgress peer = leader.peer(voter);
    return peer == null ? 0 : peer.matchIndex();
  }

  private void activate(LeaderState leader) {
    leader.activate();
    quorum.notices().add(new RaftNotice.LeaderActivated(quorum.term(), leader.termStartIndex()));
  }

  /** Sends the new commit index to a follower with no entries in flight, instead of waiting for the next heartbeat. */
  private void informIfIdle(PeerProgress peer) {
    if (peer.isReplicating() && peer.bulkInFlight() == 0 && peer.nextIndex() > quorum.log().lastIndex()
        && peer.sentCommitIndex() < quorum.commitIndex()) {
      heartbeat(peer);
    }
  }

  private void append(EntryType type, byte[] payload) {
    quorum.append(new LogEntry(quorum.log().lastIndex() + 1, quorum.term(), type, payload));
  }

  /** Sends a heartbeat to every peer, regardless of other requests in flight. */
  private void broadcast(LeaderState leader) {
    leader.peers().forEach(this::heartbeat);
    leader.broadcastDone(quorum.nextRequestId() - 1, quorum.nowMs() + quorum.config().heartbeatMs());
  }

  /**
   * Sends an empty append at the peer's match index. A follower with an intact log cannot reject it, and it updates
   * only the follower's election deadline and commit index.
   */
  private void heartbeat(PeerProgress peer) {
    // If the match index precedes the leader's log, its term is no longer known. Use index 0 instead, which every
    // follower treats as a match.
    send(peer, peer.matchIndex() < quorum.log().firstIndex() - 1 ? 0 : peer.matchIndex(), List.of());
  }

  private void sendEntries(LeaderState leader) {
    for (PeerProgress peer : leader.peers()) {
      sendEntries(leader, peer);
    }
  }

  /** Sends the entries or the snapshot that the follower needs, as far as its in-flight window allows. */
  private void sendEntries(LeaderState leader, PeerProgress peer) {
    if (quorum.role() != leader) {
      return;
    }
    if (peer.transfer() != null || peer.nextIndex() < quorum.log().firstIndex()) {
      snapshots.send(peer);
      return;
    }
    while (peer.nextIndex() <= quorum.log().lastIndex() && peer.hasCapacity(quorum.config())) {
      int maxBytes = peer.availableBytes(quorum.config());
      send(peer, peer.nextIndex() - 1,
          quorum.log().read(peer.nextIndex(), quorum.config().maxAppendEntries(), maxBytes));
    }
  }

  private void send(PeerProgress peer, long prevIndex, List<LogEntry> entries) {
    var request = new RaftMessage.AppendRequest(quorum.request(peer.key()), prevIndex,
        prevIndex == 0 ? 0 : quorum.log().termAt(prevIndex), entries, quorum.commitIndex());
    long bytes = 0;
    for (LogEntry entry : entries) {
      bytes += entry.sizeInBytes();
    }
    peer.sent(request, bytes, quorum.nowMs());
    quorum.send(request);
  }

  /** Completes the reads for which heartbeats have confirmed leadership, and sends new heartbeats for later reads. */
  private void completeReads(LeaderState leader) {
    PendingReads reads = leader.reads();
    while (!reads.isEmpty()) {
      long first = Math.max(reads.oldestFirstRequestId(), leader.stallFloorRequestId());
      if (!quorum.rules().confirmsRead(leader.confirmations(first, quorum.voters()), quorum.voters())) {
        break;
      }
      reads.confirmOldest(quorum.notices());
    }
    boolean roundIsRunning = reads.oldestFirstRequestId() <= leader.lastBroadcastRequestId();
    if (!reads.isEmpty() && !roundIsRunning) {
      broadcast(leader);
    }
  }
}
