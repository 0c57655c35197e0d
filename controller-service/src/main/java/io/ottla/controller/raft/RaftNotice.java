package io.ottla.controller.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event that the Raft core reports to the runtime, as opposed to a disk or network operation. The notices of one
 * output are in the order in which the events occurred.
 */
public sealed interface RaftNotice {
  /**
   * The role, the term or the known leader changed.
   *
   * @param role the role from now on
   * @param term the current term
   * @param leader the leader of the term if known
   */
  record RoleChanged(Role role, long term, @Nullable ReplicaKey leader) implements RaftNotice {}

  /**
   * This node is the leader of {@code term}, and the term's first entry is committed. The controller may become active
   * once it has applied the log up to {@code index}.
   *
   * @param term the leader's term
   * @param index the index of the term's first entry
   */
  record LeaderActivated(long term, long index) implements RaftNotice {}

  /**
   * The commit index has advanced. {@link RaftCore#readCommitted} returns the newly committed entries.
   *
   * @param commitIndex the new commit index
   */
  record CommitAdvanced(long commitIndex) implements RaftNotice {}

  /**
   * A follower no longer has entries that it acknowledged, so its disk has lost flushed writes. The leader resends the
   * entries, and the operator must check that disk.
   *
   * @param peer the follower
   * @param confirmed the index up to which the follower had acknowledged entries
   * @param missing the index from which the follower needs entries
   */
  record ConfirmedEntriesLost(ReplicaKey peer, long confirmed, long missing) implements RaftNotice {}

  /**
   * A follower rejected a completely transferred snapshot. The local file is probably corrupt, which this node would
   * not detect before its next start.
   *
   * @param peer the follower
   * @param id the snapshot
   */
  record SnapshotRejected(ReplicaKey peer, SnapshotId id) implements RaftNotice {}

  /**
   * The proposal is in the log, not yet committed.
   *
   * @param proposalId the caller's id
   * @param firstIndex index of its first entry
   * @param lastIndex index of its last entry
   * @param term term of its entries
   */
  record ProposalAppended(long proposalId, long firstIndex, long lastIndex, long term) implements RaftNotice {}

  /**
   * The proposal is committed. The runtime responds to the caller after it has applied {@code lastIndex}.
   *
   * @param proposalId the caller's id
   * @param lastIndex the index of the proposal's last entry
   */
  record ProposalCommitted(long proposalId, long lastIndex) implements RaftNotice {}

  /**
   * The proposal was rejected without being appended, so a retry is safe.
   *
   * @param proposalId the caller's id
   * @param reason the reason for the rejection
   * @param leader the node to retry at, if known
   */
  record ProposalRejected(long proposalId, RejectionReason reason, @Nullable ReplicaKey leader) implements RaftNotice {}

  /**
   * The proposal was appended, then leadership was lost: it may or may not take effect.
   *
   * @param proposalId the caller's id
   */
  record ProposalIndeterminate(long proposalId) implements RaftNotice {}

  /**
   * Leadership was confirmed after the read arrived. The runtime serves the read once it has applied {@code readIndex}.
   *
   * @param readId the caller's id
   * @param readIndex the minimum index of the state that the read must see
   */
  record ReadReady(long readId, long readIndex) implements RaftNotice {}

  /**
   * This node cannot serve the read. The request had no effect.
   *
   * @param readId the caller's id
   * @param leader the node to retry at, if known
   */
  record ReadRejected(long readId, @Nullable ReplicaKey leader) implements RaftNotice {}

  /**
   * The set of peers that this node may send messages to, or one of their addresses, has changed.
   *
   * @param voters the effective voter set
   * @param observers on a leader, the observers that it replicates to, sorted by key; on an observer without a leader,
   *     former voters that may know the current ones
   */
  record PeersChanged(VoterSet voters, List<Voter> observers) implements RaftNotice {
    public PeersChanged {
      observers = List.copyOf(observers);
    }
  }

  /**
   * A received snapshot has replaced the log up to the snapshot's last entry. The runtime must load the state from the
   * snapshot and then apply the later entries.
   *
   * @param snapshot the newest snapshot in the store
   */
  record SnapshotInstalled(Snapshot snapshot) implements RaftNotice {}

  /** The reason why a proposal was rejected. */
  enum RejectionReason {
    /** This node is not the active leader, or the proposal belongs to another term. */
    NOT_LEADER,
    /** Too many bytes are waiting to be committed. */
    BUSY,
    /** A payload exceeds the maximum entry size. */
    TOO_LARGE,
    /** A leadership transfer is in progress. Another node will take over shortly, or this leader will resume. */
    TRANSFERRING,
    /** Another voter change is not committed yet. */
    CHANGE_PENDING,
    /** The replica to add is already a voter. */
    ALREADY_VOTER,
    /** The replica to remove is not a voter, or is the only voter. */
    NOT_REMOVABLE,
    /** The node to add is not replicating from this leader, or lags too far behind. */
    NOT_CAUGHT_UP,
    /** Too few members of the new voter set are responsive, so the change would leave the quorum without a majority. */
    WOULD_LOSE_QUORUM
  }
}
