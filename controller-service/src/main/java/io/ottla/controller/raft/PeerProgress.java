package io.ottla.controller.raft;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The leader's record of one follower's replication progress, as a state machine.
 *
 * <pre>
 *            success of an append with entries
 *   PROBE ------------------------------------------> REPLICATE
 *   one append in flight                              a window of appends in flight
 *         <------------------------------------------
 *            rejection, timeout or transport failure
 *
 *   PROBE or REPLICATE  -- the next entry is no longer in the log -->  SNAPSHOT  -- installed -->  REPLICATE
 *                                                                      one chunk in flight
 * </pre>
 *
 * Invariant: {@code matchIndex < nextIndex}; {@code matchIndex} never decreases within a term, unless the follower's
 * disk has lost entries that the follower acknowledged.
 */
final class PeerProgress {
  private final ReplicaKey key;
  private final Map<Long, InFlight> inFlight = new LinkedHashMap<>();
  private long matchIndex;
  private long matchedBeforeRequestId;
  private long nextIndex;
  private long sentCommitIndex;
  private boolean replicating;
  private boolean pausedUntilReply;
  private int bulkInFlight;
  private long bytesInFlight;
  private long lastAckedSendTimeMs;
  private long lastAckedRequestId;
  private @Nullable Transfer transfer;
  private long nextTransferMs = Long.MIN_VALUE;
  private long connectedSinceMs;

  PeerProgress(ReplicaKey key, long nextIndex, long nowMs) {
    this.key = key;
    this.nextIndex = nextIndex;
    this.lastAckedSendTimeMs = nowMs;
    this.connectedSinceMs = nowMs;
  }

  /**
   * Returns the time since which no connection to the peer has failed. It approximates the peer's uptime; a process
   * that has just started is slower than one that has run for a long time.
   */
  long connectedSinceMs() {
    return connectedSinceMs;
  }

  void connectionFailed(long nowMs) {
    connectedSinceMs = nowMs;
  }

  ReplicaKey key() {
    return key;
  }

  long matchIndex() {
    return matchIndex;
  }

  long nextIndex() {
    return nextIndex;
  }

  /** Returns the latest commit index that was sent to the peer. */
  long sentCommitIndex() {
    return sentCommitIndex;
  }

  boolean isReplicating() {
    return replicating;
  }

  int bulkInFlight() {
    return bulkInFlight;
  }

  long lastAckedSendTimeMs() {
    return lastAckedSendTimeMs;
  }

  long lastAckedRequestId() {
    return lastAckedRequestId;
  }

  @Nullable
  Transfer transfer() {
    return transfer;
  }

  /** Starts sending a snapshot, because the follower needs entries that are no longer in the log. */
  Transfer startTransfer(Snapshot snapshot) {
    var started = new Transfer(snapshot);
    probeFrom(matchIndex + 1);
    transfer = started;
    return started;
  }

  void endTransfer() {
    transfer = null;
  }

  /** Ends a snapshot transfer that the follower rejected. The next waits until {@code retryMs} to avoid a busy loop. */
  void transferRejected(long retryMs) {
    transfer = null;
    nextTransferMs = retryMs;
  }

  /** Returns whether another append with entries may be sent now. */
  boolean hasCapacity(RaftConfig config) {
    if (pausedUntilReply || transfer != null) {
      return false;
    }
    int window = replicating ? config.maxInFlight() : 1;
    return bulkInFlight < window && (bulkInFlight == 0 || bytesInFlight < config.maxInFlightBytes());
  }

  /** Returns whether a snapshot chunk may be sent now. A lost chunk is resent after a delay to avoid a busy loop. */
  boolean mayTransfer(long nowMs, int timeoutMs) {
    return !pausedUntilReply
        && (transfer == null ? nowMs >= nextTransferMs : transfer.maySend(nowMs, timeoutMs));
  }

  /** Returns the byte limit for the next append. The limit is always positive, so that at least one entry is sent. */
  int availableBytes(RaftConfig config) {
    return (int) Math.max(1, Math.min(config.maxAppendBytes(), config.maxInFlightBytes() - bytesInFlight));
  }

  void sent(RaftMessage.AppendRequest request, long bytes, long nowMs) {
    sentCommitIndex = request.leaderCommit();
    boolean bulk = !request.isHeartbeat();
    inFlight.put(request.envelope().requestId(), new InFlight(nowMs, request.prevIndex(), bulk, bytes));
    if (bulk) {
      bulkInFlight++;
      bytesInFlight += bytes;
      if (replicating) {
        nextIndex = request.lastIndex() + 1;
      }
    }
  }

  /** Records the reply to a snapshot chunk, which also counts as contact with the peer. */
  void onChunkReply(long requestId, long sentAtMs) {
    lastAckedSendTimeMs = Math.max(lastAckedSendTimeMs, sentAtMs);
    lastAckedRequestId = Math.max(lastAckedRequestId, requestId);
  }

  /**
   * Removes and returns the in-flight request that a reply belongs to, or returns null if the request is no longer
   * tracked. Any reply, however late, shows that the follower is reachable and resumes the sending of entries.
   */
  @Nullable
  InFlight onReply(long requestId) {
    pausedUntilReply = false;
    InFlight request = inFlight.remove(requestId);
    if (request != null) {
      forget(request);
      lastAckedSendTimeMs = Math.max(lastAckedSendTimeMs, request.sentAtMs());
      lastAckedRequestId = Math.max(lastAckedRequestId, requestId);
    }
    return request;
  }

  /**
   * Removes an in-flight request that will get no reply, and falls back to probing if the request carried entries.
   * Entries and snapshots are then paused until the follower replies to any request, such as the next heartbeat,
   * because reading and sending them would be wasted work.
   */
  void lost(long requestId) {
    if (transfer != null && transfer.lost(requestId)) {
      pausedUntilReply = true;
    }
    InFlight request = inFlight.remove(requestId);
    if (request != null) {
      forget(request);
      if (request.bulk()) {
        probeFrom(lostFrom());
        pausedUntilReply = true;
      }
    }
  }

  /** Treats in-flight requests as lost if they have exceeded their timeout, which depends on their size. */
  void expire(long nowMs, RaftConfig config) {
    boolean bulkLost = false;
    for (Iterator<InFlight> oldest = inFlight.values().iterator(); oldest.hasNext();) {
      InFlight request = oldest.next();
      if (nowMs - request.sentAtMs() >= config.appendTimeoutMs(request.bytes())) {
        oldest.remove();
        forget(request);
        bulkLost |= request.bulk();
      }
    }
    if (bulkLost) {
      probeFrom(lostFrom());
    }
  }

  /**
   * Returns the index to resend from after a lost append. Lost pipelined entries are resent from the match index. A
   * lost probe is repeated, because it reveals nothing about where the logs diverge.
   */
  private long lostFrom() {
    return replicating ? matchIndex + 1 : nextIndex;
  }

  /**
   * Records that the follower's log matches the leader's, and is durable, up to the given index.
   *
   * @param nextRequestId the id of the next request to any peer; requests with lower ids were sent before this match
   */
  void matched(long index, boolean bulk, long nextRequestId) {
    if (index > matchIndex) {
      matchIndex = index;
      matchedBeforeRequestId = nextRequestId;
    }
    if (bulk && !replicating) {
      replicating = true;
      nextIndex = matchIndex + 1;
    }
    nextIndex = Math.max(nextIndex, matchIndex + 1);
  }

  /**
   * Returns whether a rejected append shows that the follower has lost entries that it acknowledged. This is the case
   * if the rejected index is at or below the match index and the request was sent after the match was known, which
   * rules out reordering.
   */
  boolean hasLostConfirmedEntries(long requestId, long prevIndex) {
    return prevIndex <= matchIndex && requestId >= matchedBeforeRequestId;
  }

  /** Resets the match index and restarts probing, because the follower's disk has lost acknowledged entries. */
  void confirmedEntriesLost(long firstToTry) {
    matchIndex = 0;
    probeFrom(firstToTry);
  }

  /** Switches to probing, which searches for the match index one append at a time, starting at the given index. */
  void probeFrom(long index) {
    replicating = false;
    nextIndex = Math.max(index, matchIndex + 1);
    inFlight.values().removeIf(InFlight::bulk);
    bulkInFlight = 0;
    bytesInFlight = 0;
  }

  /** Restarts the check-quorum window after this process was paused, because the silence was not the peer's fault. */
  void restartContact(long nowMs) {
    lastAckedSendTimeMs = nowMs;
  }

  QuorumReport.Peer report(long nowMs, boolean voter) {
    Transfer running = transfer;
    int percent = running == null ? -1 : (int) (running.position * 100 / running.snapshot.sizeInBytes());
    return new QuorumReport.Peer(key, voter, matchIndex, nextIndex, replicating, bulkInFlight,
        nowMs - lastAckedSendTimeMs, percent);
  }

  private void forget(InFlight request) {
    if (request.bulk()) {
      bulkInFlight--;
      bytesInFlight -= request.bytes();
    }
  }

  /** The state of a snapshot that is being sent to a follower, one chunk at a time. */
  static final class Transfer {
    private final Snapshot snapshot;
    private long position;
    private long requestId;
    private long sentAtMs;
    private boolean waiting;
    private boolean sentAll;
    private boolean sentAllAgain;
    private boolean restarted;

    Transfer(Snapshot snapshot) {
      this.snapshot = snapshot;
    }

    Snapshot snapshot() {
      return snapshot;
    }

    long position() {
      return position;
    }

    void sent(long id, boolean last, long nowMs) {
      requestId = id;
      sentAtMs = nowMs;
      waiting = true;
      sentAllAgain = sentAll && last;
      sentAll = last;
    }

    /**
     * Returns whether a reply that requests position 0 after the last chunk means that the follower found the snapshot
     * corrupt. If the last chunk was sent twice, the follower may instead have restarted in between and lost the
     * earlier chunks. A restart is assumed only once per transfer.
     */
    boolean isRejectedBy(long nextPosition) {
      boolean rejected = nextPosition == 0 && sentAll && (!sentAllAgain || restarted);
      restarted |= nextPosition == 0 && sentAll;
      return rejected;
    }

    boolean awaits(long id) {
      return waiting && requestId == id;
    }

    long sentAtMs() {
      return sentAtMs;
    }

    void continueAt(long next) {
      position = next;
      waiting = false;
    }

    /** Returns whether the next chunk may be sent, or the previous chunk resent after its timeout. */
    private boolean maySend(long nowMs, int timeoutMs) {
      return !waiting || nowMs - sentAtMs >= timeoutMs;
    }

    /** Marks the in-flight chunk as lost if it has the given request id, and returns whether it does. */
    private boolean lost(long id) {
      boolean mine = awaits(id);
      waiting &= !mine;
      return mine;
    }
  }

  /**
   * An append request that is waiting for its reply.
   *
   * @param bulk whether the request carries entries
   * @param bytes the size of those entries
   */
  record InFlight(long sentAtMs, long prevIndex, boolean bulk, long bytes) {}
}
