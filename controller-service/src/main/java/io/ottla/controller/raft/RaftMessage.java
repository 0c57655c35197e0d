package io.ottla.controller.raft;

import java.util.List;

/**
 * A Raft RPC message between controllers. Each request gets at most one reply, and a lost reply is treated like any
 * other lost message. Messages may be lost, duplicated, delayed or reordered.
 */
public sealed interface RaftMessage {
  /** Returns the header with the sender, receiver, term and request id. */
  Envelope envelope();

  /** A message that expects a reply. */
  sealed interface Request extends RaftMessage {}

  /** A reply to a request. Its envelope repeats the request id. */
  sealed interface Reply extends RaftMessage {}

  /**
   * A pre-vote request, which checks whether the receiver would vote for the sender. The receiver does not adopt a term
   * from it.
   *
   * @param proposedTerm the term in which the sender would run for election
   * @param lastLogIndex the index of the sender's last entry
   * @param lastLogTerm the term of the sender's last entry
   */
  record PreVoteRequest(Envelope envelope, long proposedTerm, long lastLogIndex, long lastLogTerm) implements Request {}

  /**
   * The reply to a pre-vote request. The envelope carries the voter's actual term, which lets a lagging pre-candidate
   * catch up.
   *
   * @param granted whether the voter would grant its vote
   */
  record PreVoteReply(Envelope envelope, boolean granted) implements Reply {}

  /**
   * A request for a binding vote in the envelope's term (Raft's RequestVote).
   *
   * @param lastLogIndex the index of the candidate's last entry
   * @param lastLogTerm the term of the candidate's last entry
   * @param transfer whether the leader requested this election, in which case voters consider the request even though
   *     they have a live leader
   */
  record VoteRequest(Envelope envelope, long lastLogIndex, long lastLogTerm, boolean transfer) implements Request {}

  /**
   * The reply to a vote request. If the voter disregarded the request, the reply carries the voter's own, lower term.
   *
   * @param result whether the request was granted, rejected or disregarded
   */
  record VoteReply(Envelope envelope, VoteResult result) implements Reply {}

  /**
   * A request to append entries after {@code prevIndex} (Raft's AppendEntries). A request without entries is a
   * heartbeat.
   *
   * @param prevIndex the index before the first entry
   * @param prevTerm the term at {@code prevIndex}
   * @param entries contiguous entries starting at {@code prevIndex + 1}
   * @param leaderCommit the leader's commit index
   */
  record AppendRequest(Envelope envelope, long prevIndex, long prevTerm, List<LogEntry> entries, long leaderCommit)
      implements
        Request {
    /** Rejects a malformed request whose entries are not contiguous or have a higher term than the sender. */
    public AppendRequest {
      entries = List.copyOf(entries);
      long index = prevIndex;
      long term = prevTerm;
      for (LogEntry entry : entries) {
        if (entry.index() != ++index || entry.term() < term || entry.term() > envelope.term()) {
          throw new IllegalArgumentException(
              "entry " + entry + " cannot follow " + (index - 1) + ":" + term + " in term "
                  + envelope.term());
        }
        term = entry.term();
      }
    }

    /**
     * Returns whether this request has no entries. Transports send heartbeats on a separate connection, so that they do
     * not queue behind bulk traffic.
     */
    public boolean isHeartbeat() {
      return entries.isEmpty();
    }

    /** Returns the index of the request's last entry, or {@code prevIndex} if it has no entries. */
    public long lastIndex() {
      return prevIndex + entries.size();
    }
  }

  /**
   * The reply to an append request.
   *
   * @param success whether the follower's log matched at {@code prevIndex}
   * @param matchIndex on success, the index up to which the follower's log is both verified to equal the leader's and
   *     durable; otherwise 0
   * @param conflictTerm on rejection, the follower's term at {@code prevIndex}, or 0 if its log ends before that index
   * @param conflictIndex on rejection, the first index of {@code conflictTerm}, or the follower's last index + 1
   */
  record AppendReply(Envelope envelope, boolean success, long matchIndex, long conflictTerm, long conflictIndex)
      implements
        Reply {}

  /**
   * A chunk of a snapshot (Raft's InstallSnapshot), for a follower that needs entries the leader no longer has.
   *
   * @param id the snapshot
   * @param position the chunk's position in the snapshot file; 0 starts the transfer
   * @param bytes the chunk
   * @param totalBytes the size of the whole file
   */
  record SnapshotRequest(Envelope envelope, SnapshotId id, long position, byte[] bytes, long totalBytes)
      implements
        Request {
    /** Rejects a malformed request whose chunk is empty or lies outside the file. */
    public SnapshotRequest {
      if (position < 0 || bytes.length == 0 || position > totalBytes - bytes.length) {
        throw new IllegalArgumentException(
            "invalid chunk of " + bytes.length + " bytes at position " + position + " of a snapshot of " + totalBytes
                + " bytes");
      }
    }

    /** Returns whether this is the last chunk of the snapshot. */
    public boolean isLast() {
      return position + bytes.length == totalBytes;
    }

    @Override
    public String toString() {
      return "SnapshotRequest[" + envelope + ", " + id + "@" + position + "+" + bytes.length + "/" + totalBytes + "]";
    }
  }

  /**
   * The reply to a snapshot chunk.
   *
   * @param id the snapshot
   * @param nextPosition the position that the follower expects next; also 0 if the received snapshot was corrupt
   * @param installed whether the follower durably holds everything that the snapshot covers
   */
  record SnapshotReply(Envelope envelope, SnapshotId id, long nextPosition, boolean installed) implements Reply {}

  /** A request to start an election immediately, sent by a leader that is transferring leadership. */
  record TimeoutNowRequest(Envelope envelope) implements Request {}

  /**
   * The reply to a {@link TimeoutNowRequest}.
   *
   * @param campaigning whether the target has started an election
   */
  record TimeoutNowReply(Envelope envelope, boolean campaigning) implements Reply {}

  /**
   * A request to receive the log as an observer, sent by a node that is not a voter or does not know that it is one.
   *
   * @param host the host of the sender's internal listener
   * @param port the port of the sender's internal listener
   */
  record ObserveRequest(Envelope envelope, String host, int port) implements Request {}

  /**
   * The reply to an {@link ObserveRequest}.
   *
   * @param accepted whether the replying node is the leader and now replicates the log to the observer
   */
  record ObserveReply(Envelope envelope, boolean accepted) implements Reply {}

  /**
   * The reply to a request that was addressed to another cluster, node or directory. The request had no effect.
   *
   * @param reason a description of the mismatch, for logging
   */
  record MisaddressedReply(Envelope envelope, String reason) implements Reply {}
}
