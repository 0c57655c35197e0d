package io.ottla.controller.raft;

import java.util.Set;
import java.util.TreeSet;

/**
 * The leader's side of Raft's InstallSnapshot: sends a snapshot, chunk by chunk, to followers that need entries that
 * are no longer in the log (Raft paper §7).
 */
final class SnapshotSender {
  private final QuorumState quorum;

  SnapshotSender(QuorumState quorum) {
    this.quorum = quorum;
  }

  /** Sends the next chunk if none is in flight. A new transfer uses the newest snapshot. */
  void send(PeerProgress peer) {
    if (!peer.mayTransfer(quorum.nowMs(), quorum.config().snapshotChunkTimeoutMs())) {
      return;
    }
    PeerProgress.Transfer transfer = peer.transfer();
    if (transfer == null) {
      Snapshot newest = quorum.snapshots().newest().orElseThrow(() -> new RaftInvariantException(
          "the log begins at " + quorum.log().firstIndex() + " and there is no snapshot for " + peer.key()));
      transfer = peer.startTransfer(newest);
    }
    Snapshot snapshot = transfer.snapshot();
    byte[] bytes = quorum.snapshots().read(snapshot.id(), transfer.position(), quorum.config().snapshotChunkBytes());
    var request = new RaftMessage.SnapshotRequest(quorum.request(peer.key()), snapshot.id(), transfer.position(), bytes,
        snapshot.sizeInBytes());
    transfer.sent(request.envelope().requestId(), request.isLast(), quorum.nowMs());
    quorum.send(request);
  }

  /**
   * Handles the reply to a chunk: continues at the position that the follower requests, or resumes log replication if
   * the follower has installed the snapshot.
   */
  void onReply(PeerProgress peer, RaftMessage.SnapshotReply reply) {
    PeerProgress.Transfer transfer = peer.transfer();
    if (transfer == null || !transfer.awaits(reply.envelope().requestId())) {
      return;
    }
    peer.onChunkReply(reply.envelope().requestId(), transfer.sentAtMs());
    Snapshot snapshot = transfer.snapshot();
    if (reply.installed()) {
      peer.endTransfer();
      peer.matched(snapshot.id().lastIndex(), true, quorum.nextRequestId());
    } else if (transfer.isRejectedBy(reply.nextPosition())) {
      // The next transfer uses the newest snapshot, which may be a different one by then.
      peer.transferRejected(quorum.nowMs() + quorum.config().snapshotChunkTimeoutMs());
      quorum.notices().add(new RaftNotice.SnapshotRejected(peer.key(), snapshot.id()));
    } else {
      boolean inside = reply.nextPosition() < snapshot.sizeInBytes();
      transfer.continueAt(inside ? reply.nextPosition() : 0);
    }
  }

  /** Returns the snapshots that are being sent and therefore must not be deleted. */
  static Set<SnapshotId> inUse(RoleState role) {
    var inUse = new TreeSet<SnapshotId>();
    if (role instanceof LeaderState leader) {
      for (PeerProgress peer : leader.peers()) {
        PeerProgress.Transfer transfer = peer.transfer();
        if (transfer != null) {
          inUse.add(transfer.snapshot().id());
        }
      }
    }
    return inUse;
  }
}
