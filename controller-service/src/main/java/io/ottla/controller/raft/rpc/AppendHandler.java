package io.ottla.controller.raft.rpc;

import io.ottla.controller.raft.FollowerState;
import io.ottla.controller.raft.LeaderState;
import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.raft.LogView;
import io.ottla.controller.raft.QuorumState;
import io.ottla.controller.raft.RaftInvariantException;
import io.ottla.controller.raft.RaftMessage.AppendReply;
import io.ottla.controller.raft.RaftMessage.AppendRequest;
import io.ottla.controller.raft.Replication;

/** Handles Raft's AppendEntries RPC, which carries entries and heartbeats (Raft paper, section 5.3). */
public final class AppendHandler {
  private final QuorumState quorum;
  private final Replication replication;

  public AppendHandler(QuorumState quorum, Replication replication) {
    this.quorum = quorum;
    this.replication = replication;
  }

  /** Updates a follower's log to match the leader's, and acknowledges the matching entries that are durable. */
  public void onRequest(AppendRequest request) {
    long term = request.envelope().term();
    LogView log = quorum.log();
    if (term < quorum.term()) { // The sender is a stale leader and learns this from the reply's term
      reject(request, 0, log.lastIndex() + 1);
      return;
    }
    if (term > quorum.term()) {
      quorum.adoptTerm(term);
    }
    if (quorum.role() instanceof LeaderState) {
      throw new RaftInvariantException("two leaders in term " + term + ": this node and " + request.envelope().from());
    }
    FollowerState follower = quorum.follow(request.envelope().from());
    if (!log.matches(request.prevIndex(), request.prevTerm())) {
      rejectMismatch(request);
      return;
    }
    appendMissing(request);
    long verified = quorum.rules().verifiedIndex(request, log.lastIndex());
    quorum.commitTo(
        quorum.rules().commitAfterAppend(quorum.commitIndex(), request.leaderCommit(), verified, log.lastIndex()));
    long acknowledged = quorum.rules().acknowledgedIndex(verified, log.durableIndex());
    if (acknowledged < verified && !request.isHeartbeat()) {
      follower.hold(request.envelope(), verified); // Reply after the storage thread has flushed the entries
    } else {
      quorum.send(new AppendReply(quorum.reply(request.envelope()), true, acknowledged, 0, 0));
    }
  }

  private void rejectMismatch(AppendRequest request) {
    LogView log = quorum.log();
    long prevIndex = request.prevIndex();
    if (prevIndex > log.lastIndex()) {
      reject(request, 0, log.lastIndex() + 1);
      return;
    }
    if (prevIndex <= quorum.commitIndex()) {
      throw new RaftInvariantException(
          "leader " + request.envelope().from() + " has term " + request.prevTerm() + " at committed index "
              + prevIndex + ", this log has " + log.termAt(prevIndex));
    }
    reject(request, log.termAt(prevIndex), log.firstIndexOfTermAt(prevIndex, quorum.commitIndex()));
  }

  private void reject(AppendRequest request, long conflictTerm, long conflictIndex) {
    quorum.send(new AppendReply(quorum.reply(request.envelope()), false, 0, conflictTerm, conflictIndex));
  }

  /** Keeps the matching entries, truncates at the first conflict, and appends the request's remaining entries. */
  private void appendMissing(AppendRequest request) {
    LogView log = quorum.log();
    long difference = quorum.rules().firstDifference(request, log);
    if (difference > request.lastIndex()) {
      return;
    }
    if (difference <= log.lastIndex()) {
      quorum.truncateFrom(difference);
    }
    for (LogEntry entry : request.entries().subList((int) (difference - request.prevIndex() - 1),
        request.entries().size())) {
      quorum.append(entry);
    }
  }

  /** Processes a follower's reply if this node leads its term, adopts a higher term, and ignores other replies. */
  public void onReply(AppendReply reply) {
    long term = reply.envelope().term();
    if (term > quorum.term()) {
      quorum.adoptTerm(term);
    } else if (term == quorum.term() && quorum.role() instanceof LeaderState leader) {
      replication.onReply(leader, reply);
    }
  }
}
