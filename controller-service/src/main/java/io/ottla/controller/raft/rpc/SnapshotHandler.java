package io.ottla.controller.raft.rpc;

import io.ottla.controller.raft.Envelope;
import io.ottla.controller.raft.LeaderState;
import io.ottla.controller.raft.QuorumState;
import io.ottla.controller.raft.RaftInput.SnapshotChunkStored;
import io.ottla.controller.raft.RaftInput.SnapshotReceived;
import io.ottla.controller.raft.RaftInvariantException;
import io.ottla.controller.raft.RaftMessage.SnapshotReply;
import io.ottla.controller.raft.RaftMessage.SnapshotRequest;
import io.ottla.controller.raft.Replication;
import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.raft.SnapshotWrite;
import org.jspecify.annotations.Nullable;

/**
 * Handles Raft's InstallSnapshot RPC (Raft paper, section 7). The follower acknowledges each chunk after the storage
 * thread has written it, so at most one chunk waits for a slow disk. The follower acknowledges the last chunk only
 * after the whole snapshot is verified, durable and installed.
 */
public final class SnapshotHandler {
  private final QuorumState quorum;
  private final Replication replication;
  private @Nullable Incoming incoming;

  public SnapshotHandler(QuorumState quorum, Replication replication) {
    this.quorum = quorum;
    this.replication = replication;
  }

  /** An incoming snapshot: the bytes received, whether a write is in progress, and the request to reply to. */
  private static final class Incoming {
    private final SnapshotId id;
    private long received;
    private boolean storing;
    private boolean completing;
    private @Nullable Envelope newestRequest;

    Incoming(SnapshotId id) {
      this.id = id;
    }
  }

  /** Stores a snapshot chunk if it is at the expected position, and replies with the next expected position. */
  public void onRequest(SnapshotRequest request) {
    long term = request.envelope().term();
    if (term < quorum.term()) {
      reply(request.envelope(), request.id(), 0, false);
      return;
    }
    if (term > quorum.term()) {
      quorum.adoptTerm(term);
    }
    if (quorum.role() instanceof LeaderState) {
      throw new RaftInvariantException("two leaders in term " + term + ": this node and " + request.envelope().from());
    }
    quorum.follow(request.envelope().from());
    if (request.id().lastIndex() <= Math.min(quorum.commitIndex(), quorum.log().durableIndex())) {
      reply(request.envelope(), request.id(), 0, true); // the entries must also be durable, or a crash could lose them
      return;
    }
    receive(request);
  }

  private void receive(SnapshotRequest request) {
    Incoming current = incoming;
    if (current == null || !current.id.equals(request.id())) {
      if (request.position() != 0) {
        reply(request.envelope(), request.id(), 0, false);
        return;
      }
      current = new Incoming(request.id());
      incoming = current;
    }
    if (current.storing) {
      // This is a duplicate chunk or a new attempt. The reply, sent after the write, specifies the next position.
      current.newestRequest = request.envelope();
      return;
    }
    if (request.position() == 0) {
      current.received = 0; // restart the transfer and discard earlier chunks
    }
    if (!quorum.rules().chunkFits(current.received, request.position())) {
      reply(request.envelope(), request.id(), current.received, false);
      return;
    }
    quorum.write(new SnapshotWrite.Receive(request.id(), request.position(), request.bytes()));
    current.received += request.bytes().length;
    current.storing = true;
    current.newestRequest = request.envelope();
    if (request.isLast()) {
      current.completing = true;
      quorum.write(new SnapshotWrite.Complete(request.id(), request.totalBytes()));
    }
  }

  /** Acknowledges a chunk that the storage thread has written, so that the leader sends the next one. */
  public void chunkStored(SnapshotChunkStored chunk) {
    Incoming current = incoming;
    if (current != null && current.id.equals(chunk.id()) && current.received == chunk.endPosition()
        && !current.completing) {
      current.storing = false;
      replyToLatest(current, current.received, false);
    }
  }

  /** Installs a received snapshot if the storage thread found it valid, and reports the result to the leader. */
  public void received(SnapshotReceived result) {
    Snapshot snapshot = result.snapshot();
    if (snapshot != null) {
      quorum.install(snapshot);
    }
    Incoming current = incoming;
    if (current == null || !current.id.equals(result.id())) {
      return;
    }
    incoming = null;
    replyToLatest(current, 0, snapshot != null);
  }

  /** Replies to the latest request if its sender is still the leader. */
  private void replyToLatest(Incoming current, long nextPosition, boolean installed) {
    Envelope waiting = current.newestRequest;
    if (waiting != null && waiting.term() == quorum.term() && waiting.from().equals(quorum.role().leader())) {
      reply(waiting, current.id, nextPosition, installed);
    }
  }

  private void reply(Envelope request, SnapshotId id, long nextPosition, boolean installed) {
    quorum.send(new SnapshotReply(quorum.reply(request), id, nextPosition, installed));
  }

  /** Processes a follower's reply if this node leads its term, adopts a higher term, and ignores other replies. */
  public void onReply(SnapshotReply reply) {
    long term = reply.envelope().term();
    if (term > quorum.term()) {
      quorum.adoptTerm(term);
    } else if (term == quorum.term() && quorum.role() instanceof LeaderState leader) {
      replication.onReply(leader, reply);
    }
  }
}
