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
   * {@code GET /raft/v1/status}: one controller's own view, for operators and checkers. While the controller is not
   * RUNNING, only identity and state mean something.
   *
   * @param directoryId id of its metadata directory
   * @param clusterId null until it belongs to a cluster
   * @param state STARTING, FORMING, LEFT_OUT, RECOVERING, RUNNING, QUARANTINED, STOPPING or FAILED
   * @param detail what it waits for or what is wrong, and what to do; empty when running
   * @param role OBSERVER, FOLLOWER, PRE_CANDIDATE, CANDIDATE or LEADER; null unless running
   * @param active whether it decides about metadata: it leads and has applied its term's first entry
   * @param leaderId node id of the term's leader, -1 when unknown
   * @param leader where that leader answers, when known
   * @param durableIndex last index forced to its disk
   * @param logStartIndex first index still in its log
   * @param snapshotIndex last index in its newest snapshot, 0 for none
   * @param snapshotBytes size of that snapshot
   * @param digestIndex index to which {@code imageDigest} belongs
   * @param imageDigest digest of the metadata at {@code digestIndex}; null unless asked for with {@code digest=true},
   *     or when the index asked for with {@code digestIndex=} is not kept
   * @param sinceLeaderContactMs milliseconds since a follower heard its leader, -1 if never, or if it leads
   * @param voters the voters in force
   * @param votersIndex index of the entry that put them into force; where the log begins if none did
   * @param observers nodes without a vote that this leader sends the log to; empty on others
   * @param followers a leader's view of the others, observers included
   */
  public record QuorumStatusResponse(int nodeId, @Nullable UUID directoryId, @Nullable String clusterId, String state,
      String detail, @Nullable String role, boolean active, long term, int leaderId, @Nullable LeaderAddress leader,
      long commitIndex, long appliedIndex, long lastIndex, long durableIndex, long logStartIndex,
      long snapshotIndex, long snapshotBytes, long digestIndex, @Nullable String imageDigest,
      long sinceLeaderContactMs, List<VoterWire> voters, long votersIndex,
      List<VoterWire> observers, List<Follower> followers) {
    /** A voter with its directory and internal address. */
    public record VoterWire(int nodeId, UUID directoryId, String host, int port) {}

    /**
     * @param voter whether it votes
     * @param matchIndex up to here its log is known to equal the leader's
     * @param lag entries of the leader it does not have yet
     * @param lastAckAgeMs milliseconds since the sending of the newest request it answered
     * @param snapshotPercent how much of a snapshot it has received, -1 when none is being sent
     */
    public record Follower(int nodeId, UUID directoryId, boolean voter, long matchIndex, long lag, long lastAckAgeMs,
        int snapshotPercent) {}
  }

  /**
   * {@code GET /raft/v1/read-index}: a node that has applied {@code index} sees everything that was acknowledged before
   * the call.
   *
   * @param term the leader's term
   * @param index the read point
   */
  public record ReadIndexResponse(long term, long index) {}

  /**
   * {@code POST /raft/v1/snapshot}: the snapshot this controller has written.
   *
   * @param lastIndex index of the last entry it includes
   * @param lastTerm term of that entry
   * @param sizeInBytes size of its file
   * @param millis what it took to write, milliseconds
   */
  public record SnapshotResponse(long lastIndex, long lastTerm, long sizeInBytes, long millis) {}

  /**
   * {@code POST /raft/v1/transfer}, at the active controller.
   *
   * @param nodeId the voter that is to lead; null for the one that is furthest
   */
  public record TransferRequest(@Nullable Integer nodeId) {}

  /**
   * Answer to a transfer of leadership.
   *
   * @param leaderId the leader now
   * @param term the term in which it does
   */
  public record TransferResponse(int leaderId, long term) {}

  /**
   * {@code POST /raft/v1/voters/add} and {@code /remove}, at the active controller.
   *
   * @param nodeId the controller to add or remove
   * @param directoryId id of its metadata directory; needed only where the node id alone is ambiguous
   */
  public record VoterChangeRequest(int nodeId, @Nullable UUID directoryId) {}

  /**
   * Answer to a change of the voters, once it is committed.
   *
   * @param index index of the entry that made it
   * @param voters the voters in force afterwards
   */
  public record VoterChangeResponse(long index, List<QuorumStatusResponse.VoterWire> voters) {}

  /**
   * {@code GET /cluster/v1/topics}: the topics as one controller knows them.
   *
   * @param term term of the newest entry in the answer's state
   * @param index index of that entry; an answer with a higher one is newer
   * @param linearizable whether a majority has confirmed that nothing acknowledged before the question is missing;
   *     otherwise the answer may be old, though never wrong
   * @param topics by name
   */
  public record TopicsResponse(String clusterId, long term, long index, boolean linearizable, List<Topic> topics) {
    /** A topic with the number of its partitions. */
    public record Topic(String name, UUID topicId, int partitions) {}
  }

  /**
   * {@code GET /cluster/v1/credentials}: all users, API keys, access control entries and quotas, with what passwords
   * and keys are checked with.
   *
   * @param clusterId the cluster that they are of
   * @param security what makes them in a cluster that has none
   */
  public record CredentialsResponse(String clusterId, AlterSecurityRequest security) {}
}
