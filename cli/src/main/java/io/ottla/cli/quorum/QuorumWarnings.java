package io.ottla.cli.quorum;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Finds mistakes in the status reports of controllers. */
public final class QuorumWarnings {
  private static final int SAFE_VOTERS = 3;

  private QuorumWarnings() {
  }

  /** Returns a warning if the quorum tolerates no failure, although observers could become voters. */
  public static Optional<String> ofObservers(JsonNode leader) {
    List<String> observers = leader.path("observers").findValuesAsString("nodeId");
    int voters = leader.path("voters").size();
    return voters >= SAFE_VOTERS || observers.isEmpty() ? Optional.empty()
        : Optional.of("warning: the quorum has only " + (voters == 1 ? "1 voter" : voters + " voters")
            + ", and stops if a voter fails; add the observers " + observers + " with `ottla quorum add-voter ID`");
  }

  /** Returns an error if two controllers lead separate quorums. A deposed leader shares voters with its successor. */
  static Optional<String> ofLeaders(List<JsonNode> leaders) {
    return leaders.stream().flatMap(one -> leaders.stream().filter(other -> areRivals(one, other))
        .map(other -> "ottla: controllers " + one.path("nodeId").asString() + " and " + other.path("nodeId").asString()
            + " both lead a quorum; stop all nodes, and repeat the recovery (see docs/guides/quorum-recovery.md)"))
        .findFirst();
  }

  private static boolean areRivals(JsonNode one, JsonNode other) {
    return !one.path("directoryId").equals(other.path("directoryId")) && (one.path("term").equals(other.path("term"))
        || Collections.disjoint(one.path("voters").findValues("directoryId"),
            other.path("voters").findValues("directoryId")));
  }
}
