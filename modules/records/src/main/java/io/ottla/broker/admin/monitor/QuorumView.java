package io.ottla.broker.admin.monitor;

import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.Follower;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.VoterWire;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of the quorum, merged from the local views of the controllers that have responded. */
public record QuorumView(@Nullable Integer leaderId, @Nullable Long term, @Nullable Long commitIndex, List<Node> nodes,
    List<TermHistory.Term> history) {
  /**
   * One controller.
   *
   * @param state the stage of the controller's process, such as RUNNING
   * @param lag the number of the leader's entries that the controller lacks
   * @param lastContactMs the time since the controller and the leader were last in contact
   */
  public record Node(int nodeId, boolean voter, @Nullable String state, @Nullable String role, @Nullable Long term,
      @Nullable Long lastIndex, @Nullable Long commitIndex, @Nullable Long lag, @Nullable Long lastContactMs,
      boolean reachable) {}

  /** The controllers that are known to belong to the quorum. */
  record Members(List<VoterWire> voters, List<VoterWire> observers) {
    static final Members UNKNOWN = new Members(List.of(), List.of());

    /** Returns the members according to the best informed response, or these members if no response lists any. */
    Members updatedBy(Collection<QuorumStatusResponse> responses) {
      return responses.stream().filter(one -> !one.voters().isEmpty())
          .max(Comparator.comparingLong(QuorumStatusResponse::term).thenComparing(QuorumView::leads)
              .thenComparingLong(QuorumStatusResponse::votersIndex))
          .map(best -> new Members(best.voters(), leads(best) ? best.observers() : observers)).orElse(this);
    }

    Stream<VoterWire> all() {
      return Stream.concat(voters.stream(), observers.stream());
    }
  }

  static QuorumView of(Members members, Collection<QuorumStatusResponse> responses, List<TermHistory.Term> history) {
    Map<Integer, QuorumStatusResponse> byId = new HashMap<>();
    responses.forEach(one -> byId.merge(one.nodeId(), one, (a, b) -> a.term() >= b.term() ? a : b));
    List<QuorumStatusResponse> running = byId.values().stream().filter(one -> one.role() != null).toList();
    Long term = running.stream().map(QuorumStatusResponse::term).max(Long::compare).orElse(null);
    List<QuorumStatusResponse> current = running.stream().filter(one -> term != null && one.term() == term).toList();
    QuorumStatusResponse leader = current.stream().filter(QuorumView::leads).findFirst().orElse(null);
    // The followers may have a leader that this broker cannot reach.
    Integer leaderId = leader != null ? Integer.valueOf(leader.nodeId())
        : current.stream().filter(one -> "FOLLOWER".equals(one.role())).map(QuorumStatusResponse::leaderId)
            .filter(id -> id >= 0 && !byId.containsKey(id)).findFirst().orElse(null);
    List<Node> nodes = Stream.concat(members.all().map(VoterWire::nodeId), byId.keySet().stream()).distinct().sorted()
        .map(id -> node(id, members.voters().stream().anyMatch(voter -> voter.nodeId() == id), byId.get(id), leader))
        .toList();
    return new QuorumView(leaderId, term,
        running.stream().map(QuorumStatusResponse::commitIndex).max(Long::compare).orElse(null), nodes, history);
  }

  private static boolean leads(QuorumStatusResponse status) {
    return "LEADER".equals(status.role());
  }

  private static Node node(int id, boolean voter, @Nullable QuorumStatusResponse own,
      @Nullable QuorumStatusResponse leader) {
    QuorumStatusResponse running = own == null || own.role() == null ? null : own;
    Long lag = null;
    long contactMs = running == null ? -1 : running.sinceLeaderContactMs();
    if (leader != null && leader.nodeId() == id) {
      lag = 0L;
      contactMs = 0;
    } else if (leader != null) {
      for (Follower follower : leader.followers()) {
        // The match index is 0 until the follower has responded to this leader.
        if (follower.nodeId() == id && follower.matchIndex() > 0) {
          lag = follower.lag();
          contactMs = follower.lastAckAgeMs();
        }
      }
    }
    Long lastContactMs = contactMs < 0 ? null : contactMs;
    return running == null
        ? new Node(id, voter, own == null ? null : own.state(), null, null, null, null, lag, lastContactMs, own != null)
        : new Node(id, voter, running.state(), running.role(), running.term(), running.lastIndex(),
            running.commitIndex(), lag, lastContactMs, true);
  }

  ClusterEvent.QuorumChanged event() {
    return new ClusterEvent.QuorumChanged(term, leaderId,
        nodes.stream().filter(node -> !node.reachable()).map(Node::nodeId).toList());
  }
}
