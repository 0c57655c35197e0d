package io.ottla.controller.http.inbound;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.QuorumMessages.VoterChangeRequest;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.RaftConfig;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Voter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Resolves the node id in an operator's request to one voter or observer (a node id and directory id), using the
 * leader's view of the quorum. While a voter change is uncommitted and could still be rolled back, requests fail with
 * the retriable BUSY instead of the non-retriable INVALID_REQUEST.
 */
final class VoterChoice {
  private static final long MIN_WAIT_MS = 2_000;
  private static final int ANNOUNCE_INTERVALS = 3;

  private VoterChoice() {
  }

  /** Returns how long a new leader should wait for an observer to announce itself: a few announcement intervals. */
  static long maxWaitMs(RaftConfig timings) {
    return Math.max(MIN_WAIT_MS, (long) ANNOUNCE_INTERVALS * timings.observeIntervalMs());
  }

  /**
   * Returns the observer to add as a voter.
   *
   * @param finalAttempt whether the leader has waited long enough to have heard from all observers
   * @return empty if the observer may still announce itself; never empty if {@code finalAttempt} is true
   * @throws OttlaException BUSY while a voter change is pending; INVALID_REQUEST if the controller is already a voter,
   *     is ambiguous, or has not announced itself
   */
  static Optional<Voter> toAdd(QuorumReport report, VoterChangeRequest request, boolean finalAttempt) {
    requireNoPendingChange(report);
    List<Voter> found = named(report.observers(), request);
    if (!found.isEmpty()) {
      return Optional.of(one(found, request, ""));
    }
    List<Voter> voting = named(report.voters().voters(), request);
    // If this node is a voter with one directory, that may be the disk being replaced, so keep waiting for the new
    // directory. If it is a voter with two, an operator who meant a third directory would have specified it.
    if (request.directoryId() != null ? !voting.isEmpty() : voting.size() > 1 || (finalAttempt && !voting.isEmpty())) {
      throw alreadyVoter(voting, request);
    }
    return finalAttempt
        ? Optional.of(one(found, request,
            "follows this leader as observer; start it with an empty directory and wait until `quorum status` lists "
                + "it"))
        : Optional.empty();
  }

  /**
   * Builds the error for a controller that is already a voter. Keep the phrases that the CLI matches: "is a voter
   * already" and "no other directory of it has shown itself" here, and "follows this leader as observer" in
   * {@link #toAdd}.
   */
  private static OttlaException alreadyVoter(List<Voter> voting, VoterChangeRequest request) {
    String message = "controller " + request.nodeId() + " is a voter already, with "
        + (voting.size() == 1 ? "directory " : "directories ") + directories(voting);
    if (voting.size() > 1) {
      message += "; remove the directory that was replaced, or specify the directory to add";
    } else if (request.directoryId() == null) {
      message += "; no other directory of it has shown itself to this leader";
    }
    return new OttlaException(ErrorCode.INVALID_REQUEST, message);
  }

  /**
   * Returns the voter to remove.
   *
   * @throws OttlaException BUSY while a voter change is pending; INVALID_REQUEST if no voter or several voters match
   */
  static Voter toRemove(QuorumReport report, VoterChangeRequest request) {
    requireNoPendingChange(report);
    return one(named(report.voters().voters(), request), request, "is a voter");
  }

  /**
   * Returns the target of a leadership transfer. While a disk is being replaced, one node id has two voters, one of
   * which is permanently gone. This method chooses the voter that responded most recently, and on a tie the one with
   * the higher match index.
   *
   * @throws OttlaException INVALID_REQUEST if no other voter has the node id, or BUSY instead while a voter change is
   *     pending
   */
  static ReplicaKey toLead(QuorumReport report, int nodeId) {
    Optional<ReplicaKey> target = report.peers().stream()
        .filter(peer -> peer.voter() && peer.key().nodeId() == nodeId)
        .min(Comparator.comparingLong(QuorumReport.Peer::sinceContactMs)
            .thenComparing(Comparator.comparingLong(QuorumReport.Peer::matchIndex).reversed()))
        .map(QuorumReport.Peer::key);
    if (target.isEmpty()) {
      requireNoPendingChange(report);
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "controller " + nodeId + " is not a voter, or is already "
          + "the leader");
    }
    return target.get();
  }

  private static void requireNoPendingChange(QuorumReport report) {
    if (report.votersPending()) {
      throw new OttlaException(ErrorCode.BUSY, "a previous voter change is not committed yet; retry the request");
    }
  }

  private static List<Voter> named(List<Voter> of, VoterChangeRequest request) {
    return of.stream().filter(voter -> voter.key().nodeId() == request.nodeId()
        && (request.directoryId() == null || request.directoryId().equals(voter.key().directoryId()))).toList();
  }

  private static Voter one(List<Voter> found, VoterChangeRequest request, String what) {
    if (found.size() == 1) {
      return found.getFirst();
    }
    String disk = request.directoryId() == null ? "" : " with directory " + request.directoryId();
    throw new OttlaException(ErrorCode.INVALID_REQUEST, found.isEmpty()
        ? "no controller with the id " + request.nodeId() + disk + " " + what
        : "controller " + request.nodeId() + " has several directories; specify one: " + directories(found));
  }

  private static String directories(List<Voter> of) {
    return of.stream().map(voter -> voter.key().directoryId().toString()).collect(Collectors.joining(", "));
  }
}
