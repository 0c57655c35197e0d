package io.ottla.controller.raft;

import java.util.List;

/**
 * A Raft RPC message between controllers. Each request gets at most one reply, and a lost reply is treated like any
 * other lost message. Messages may be lost, duplicated, delayed or reordered.
 */
public sealed interface RaftMessage {
  Envelope envelope();

  /** A message that expects a reply. */
  sealed interface Request extends RaftMessage {}

  /** A reply to a request. Its envelope repeats the request id. */
  sealed interface Reply extends RaftMessage {}

  /**
   * Checks whether the receiver would vote for the sender. The receiver does not adopt a term from this request.
   *
   * @param proposedTerm the term in which the sender would run for election
   */
  record PreVoteRequest(Envelope envelope, long proposedTerm, long lastLogIndex, long lastLogTerm) implements Request {}

  /**
   * Reports whether the voter would grant its vote. The envelope carries the voter's actual term, which lets a lagging
   * pre-candidate catch up.
   */
  record PreVoteReply(Envelope envelope, boolean granted) implements Reply {}

  /**
   * A request for a binding vote in the envelope's term (Raft's RequestVote).
   *
   * @param transfer whether the leader requested this election, in which case voters consider the request even though
   *     they have a live leader
   */
  record VoteRequest(Envelope envelope, long lastLogIndex, long lastLogTerm, boolean transfer) implements Request {}

  /** The reply to a vote request. A voter that ignores the request in favor of a live leader sends its lower term. */
  record VoteReply(Envelope envelope, VoteResult result) implements Reply {}

  /**
   * Raft's AppendEntries request. A request without entries is a heartbeat.
   *
   * @param prevTerm the term at {@code prevIndex}
   * @param entries contiguous entries starting at {@code prevIndex + 1}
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
   * @param position the chunk's position in the snapshot file; 0 starts the transfer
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
   * @param nextPosition the position that the follower expects next; 0 if the received snapshot was corrupt
   * @param installed whether the follower durably holds everything that the snapshot covers
   */
  record SnapshotReply(Envelope envelope, SnapshotId id, long nextPosition, boolean installed) implements Reply {}

  /** A request to start an election immediately, sent by a leader that is transferring leadership. */
  record TimeoutNowRequest(Envelope envelope) implements Request {}

  /** Reports whether the target of a leadership transfer has started an election. */
  record TimeoutNowReply(Envelope envelope, boolean campaigning) implements Reply {}

  /**
   * A request to receive the log as an observer, sent by a node that is not a voter or does not know that it is one.
   * The host and port are those of the sender's internal listener.
   */
  record ObserveRequest(Envelope envelope, String host, int port) implements Request {}

  /** Reports whether the replying node is the leader and now replicates the log to the observer. */
  record ObserveReply(Envelope envelope, boolean accepted) implements Reply {}

  /** Rejects a request meant for another cluster, node or directory, without effect. The reason is for logging. */
  record MisaddressedReply(Envelope envelope, String reason) implements Reply {}
}
