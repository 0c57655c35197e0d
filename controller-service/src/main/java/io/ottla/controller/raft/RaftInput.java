package io.ottla.controller.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An input event of the Raft core. Inputs are processed one at a time on the Raft thread. */
public sealed interface RaftInput {
  /** A clock tick, delivered at the time that {@link RaftCore#nextTickMs} returns. Timers fire only on ticks. */
  record Tick() implements RaftInput {}

  /** A request from a peer, or a reply to one of this node's requests. */
  record MessageReceived(RaftMessage message) implements RaftInput {}

  /**
   * Reports that a request will never get a reply, for example after a refused connection or a timeout. This input is
   * optional, because the core also times out requests.
   */
  record TransportFailed(ReplicaKey to, long requestId) implements RaftInput {}

  /**
   * Proposes to append the payloads as consecutive DATA entries, either all or none. The core responds with
   * {@link RaftNotice.ProposalRejected}, or with {@link RaftNotice.ProposalAppended} followed by exactly one of
   * {@link RaftNotice.ProposalCommitted} and {@link RaftNotice.ProposalIndeterminate}.
   *
   * @param proposalId an id chosen by the caller, unique within this process
   * @param term the term in which the payloads were computed; in any other term the proposal may be stale and is
   *     rejected
   * @param payloads at least one payload, each at most {@link RaftConfig#maxEntryBytes()}
   */
  record Propose(long proposalId, long term, List<byte[]> payloads) implements RaftInput {
    /** Rejects an empty proposal, which has no entry whose commit could complete it. */
    public Propose {
      payloads = List.copyOf(payloads);
      if (payloads.isEmpty()) {
        throw new IllegalArgumentException("proposal " + proposalId + " has no payload");
      }
    }
  }

  /** Reports that the storage thread has made the given {@link LogWrite} and all earlier writes durable. */
  record Persisted(long writeId) implements RaftInput {}

  /**
   * Requests the index for a linearizable read. The core responds with {@link RaftNotice.ReadReady} or
   * {@link RaftNotice.ReadRejected}.
   *
   * @param readId an id chosen by the caller, unique within this process
   */
  record ReadIndex(long readId) implements RaftInput {}

  /**
   * Requests to add or remove one voter. The core responds as it does to {@link Propose}. It rejects the change unless
   * the leader is active, no other change is pending, and a majority of the new voter set is responsive.
   *
   * @param changeId a proposal id
   */
  record ChangeVoters(long changeId, VoterChange change) implements RaftInput {}

  /**
   * Requests a leadership transfer to another voter. Has no effect unless this node is the leader.
   *
   * @param target the new leader, or null to choose the most up-to-date voter
   */
  record TransferLeadership(@Nullable ReplicaKey target) implements RaftInput {}

  /**
   * Reports that a peer's process appears to have exited: its connection broke and its port refuses new connections. A
   * follower of that peer starts an election soon instead of waiting for its election timeout. All election rules still
   * apply.
   */
  record PeerGone(ReplicaKey peer) implements RaftInput {}

  /** Reports that this node has written a durable snapshot, so the log entries that it covers may be dropped. */
  record SnapshotWritten(Snapshot snapshot) implements RaftInput {}

  /** Reports that an incoming snapshot is written, but not flushed, up to the position where the next chunk starts. */
  record SnapshotChunkStored(SnapshotId id, long endPosition) implements RaftInput {}

  /**
   * Reports the result of verifying a completely received snapshot.
   *
   * @param snapshot the verified, durable snapshot, or null if it was corrupt and has been deleted
   */
  record SnapshotReceived(SnapshotId id, @Nullable Snapshot snapshot) implements RaftInput {}

  /** Prepares a graceful shutdown: a leader steps down, and the node lets other voters start elections first. */
  record Resign() implements RaftInput {}
}
