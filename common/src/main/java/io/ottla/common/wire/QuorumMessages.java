package io.ottla.common.wire;

import io.ottla.common.wire.admin.AlterSecurityRequest;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Requests and responses with which operators query and change the controller quorum. */
public final class QuorumMessages {
  private QuorumMessages() {
  }

  /**
   * The response to {@code GET /raft/v1/status}: one controller's local view of the quorum, for operators and test
   * checkers. Unless the state is RUNNING, only the identity and state fields are meaningful.
   *
   * @param directoryId the id of the controller's metadata directory
   * @param clusterId null until the controller has joined a cluster
   * @param state STARTING, FORMING, LEFT_OUT, RECOVERING, RUNNING, QUARANTINED, STOPPING or FAILED
   * @param detail what the controller is waiting for or what has failed, and what to do; empty when running
   * @param role OBSERVER, FOLLOWER, PRE_CANDIDATE, CANDIDATE or LEADER; null unless running
   * @param active whether this is the active controller: the leader, once it has applied the first entry of its term
   * @param leaderId the node id of the current term's leader, or -1 if unknown
   * @param leader the leader's address, if known
   * @param durableIndex the last index flushed to disk
   * @param logStartIndex the first index that is still in the log
   * @param snapshotIndex the last index in the latest snapshot, or 0 if there is no snapshot
   * @param snapshotBytes the size of the latest snapshot
   * @param digestIndex the index at which {@code imageDigest} was computed
   * @param imageDigest the digest of the metadata at {@code digestIndex}; null unless requested with
   *     {@code digest=true}, and null if the index requested with {@code digestIndex=} is not retained
   * @param sinceLeaderContactMs the time since a follower last heard from its leader; -1 if it never has, and on the
   *     leader
   * @param voters the current voter set
   * @param votersIndex the index of the entry that established the voter set, or the log start if there is no such
   *     entry
   * @param observers the non-voting nodes to which this leader replicates the log; empty on other controllers
   * @param followers the leader's view of all other controllers, including observers
   */
  public record QuorumStatusResponse(int nodeId, @Nullable UUID directoryId, @Nullable String clusterId, String state,
      String detail, @Nullable String role, boolean active, long term, int leaderId, @Nullable LeaderAddress leader,
      long commitIndex, long appliedIndex, long lastIndex, long durableIndex, long logStartIndex,
      long snapshotIndex, long snapshotBytes, long digestIndex, @Nullable String imageDigest,
      long sinceLeaderContactMs, List<VoterWire> voters, long votersIndex,
      List<VoterWire> observers, List<Follower> followers) {
    /** A controller's node id, metadata directory id and internal listener address. */
    public record VoterWire(int nodeId, UUID directoryId, String host, int port) {}

    /**
     * The replication state of one follower or observer, as seen by the leader.
     *
     * @param voter false for an observer
     * @param matchIndex the highest index up to which the follower's log is known to match the leader's
     * @param lag the number of the leader's entries that the follower does not have yet
     * @param lastAckAgeMs the time since the leader sent the latest request that the follower has responded to
     * @param snapshotPercent the progress of the snapshot transfer to the follower, or -1 if there is no transfer
     */
    public record Follower(int nodeId, UUID directoryId, boolean voter, long matchIndex, long lag, long lastAckAgeMs,
        int snapshotPercent) {}
  }

  /**
   * The response to {@code GET /raft/v1/read-index}: the leader's term and the Raft read index. A node that has applied
   * the log up to {@code index} sees every change that was acknowledged before the request.
   */
  public record ReadIndexResponse(long term, long index) {}

  /**
   * The response to {@code POST /raft/v1/snapshot}, which describes the snapshot that the controller has written.
   *
   * @param lastIndex the index of the last entry in the snapshot
   * @param millis the time taken to write the snapshot
   */
  public record SnapshotResponse(long lastIndex, long lastTerm, long sizeInBytes, long millis) {}

  /**
   * The request body of {@code POST /raft/v1/transfer}, which makes the active controller transfer its leadership.
   *
   * @param nodeId the voter to become leader, or null for the most up-to-date voter
   */
  public record TransferRequest(@Nullable Integer nodeId) {}

  /** The response to a Raft leadership transfer: the new leader's node id and term. */
  public record TransferResponse(int leaderId, long term) {}

  /**
   * The request body of {@code POST /raft/v1/voters/add} and {@code /remove}, sent to the active controller.
   *
   * @param directoryId the id of the controller's metadata directory; required only if the node id alone is ambiguous
   */
  public record VoterChangeRequest(int nodeId, @Nullable UUID directoryId) {}

  /** The response once a voter change is committed: the index of the change's log entry and the new voter set. */
  public record VoterChangeResponse(long index, List<QuorumStatusResponse.VoterWire> voters) {}

  /**
   * The response to {@code GET /cluster/v1/topics}: the topics in one controller's metadata image.
   *
   * @param term the term of the last entry in the image
   * @param index the index of the last entry in the image; a response with a higher index is newer
   * @param linearizable whether a majority has confirmed that the image includes every change acknowledged before the
   *     request; if false, the response is correct as of {@code index} but may be stale
   * @param topics the topics, sorted by name
   */
  public record TopicsResponse(String clusterId, long term, long index, boolean linearizable, List<Topic> topics) {
    public record Topic(String name, UUID topicId, int partitions) {}
  }

  /**
   * The response to {@code GET /cluster/v1/credentials}: all users, API keys, ACLs and quotas, including the password
   * verifiers and key hashes.
   *
   * @param clusterId the cluster that the data was exported from
   * @param security the request that re-creates the data in an empty cluster
   * @param level the cluster's metadata level
   */
  public record CredentialsResponse(String clusterId, AlterSecurityRequest security, int level) {}

  /**
   * The response to {@code POST /cluster/v1/credentials}, which waits until the brokers have applied the change.
   *
   * @param metadataIndex the index of the metadata log entry that contains the change
   * @param unconfirmedBrokers the unfenced brokers that did not confirm the change in time
   */
  public record CredentialsChanged(long metadataIndex, List<Integer> unconfirmedBrokers) {}
}
