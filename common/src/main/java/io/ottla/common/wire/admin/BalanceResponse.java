package io.ottla.common.wire.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link BalanceRequest}. The plan starts from the targets of the reassignments in progress.
 *
 * @param mode the value of {@code replica.balance.mode}
 * @param running whether a requested run has not ended yet
 * @param movesInProgress the reassignments in progress, of any origin
 * @param moves the first {@link #MAX_MOVES} moves of the plan, in order; a partition can occur more than once
 * @param obstacles the reasons why moves are not planned or not started
 * @param metadataIndex 0 unless the request executes the plan
 */
public record BalanceResponse(String mode, boolean running, int movesInProgress, int totalMoves, long totalBytes,
    List<Move> moves, List<Obstacle> obstacles, List<BrokerLoad> brokers, long metadataIndex) implements AdminResponse {
  public static final int MAX_MOVES = 1_000;

  /** The goals of the planner, from the highest priority to the lowest. */
  public enum Reason {
    LOST_BROKER,
    REPLICATION_FACTOR,
    RACK,
    FULL_DISK,
    TOPIC_REPLICAS,
    BROKER_REPLICAS,
    /** Changes only the order of the replicas. */
    PREFERRED_LEADER
  }

  /**
   * A change that replaces or adds one replica, or changes the preferred leader.
   *
   * @param bytes the estimated size of the copy
   */
  public record Move(String topic, int partition, List<Integer> from, List<Integer> to, long bytes, Reason reason) {
    /** Returns the reason as a sentence. */
    public String description() {
      int source = from.stream().filter(id -> !to.contains(id)).findFirst().orElse(from.getFirst());
      int target = to.stream().filter(id -> !from.contains(id)).findFirst().orElse(to.getFirst());
      return switch (reason) {
        case LOST_BROKER -> "Broker " + source + " is lost.";
        case REPLICATION_FACTOR -> "The internal topic has fewer replicas than offsets.topic.replication.factor.";
        case RACK -> "Broker " + source + " shares its rack with another replica.";
        case FULL_DISK -> "The disk of broker " + source + " is fuller than replica.balance.disk.max.percent.";
        case TOPIC_REPLICAS -> "Broker " + source + " has more replicas of the topic than broker " + target + ".";
        case BROKER_REPLICAS -> "Broker " + source + " has more replicas than broker " + target + ".";
        case PREFERRED_LEADER ->
            "Broker " + source + " is the preferred leader of more partitions than broker " + target + ".";
      };
    }
  }

  /** The kinds of obstacles. */
  public enum Kind {
    /** Nothing is planned or started. */
    TOO_MANY_FENCED,
    /** Nothing is planned or started. */
    QUORUM_RECOVERY,
    /** Only missing replicas are planned. */
    BROKER_RESTARTING,
    /** Only missing replicas are planned. */
    BROKER_DEGRADED,
    /** Only missing replicas are planned. */
    DECOMMISSIONING,
    /** Only missing replicas are planned. */
    SIZES_UNKNOWN,
    /** The plan is complete, but the controller does not yet start it automatically. */
    BROKERS_CHANGED,
    NO_LEADER,
    NO_TARGET,
    FULL_DISK,
    UNEVEN
  }

  /** @param message names no topic, because the caller may not be allowed to describe it */
  public record Obstacle(Kind kind, String message) {}

  /** The state of a broker, as the planner sees it. */
  public enum State {
    IN_SERVICE,
    /** Keeps its replicas, and gets no new ones. */
    DEGRADED,
    /** Shutting down, or fenced for less than {@code replica.balance.broker.lost.ms}. */
    RESTARTING,
    LOST,
    DECOMMISSIONING
  }

  /** The load of a broker now and after the plan. The disk usage is null if the broker has not reported it. */
  public record BrokerLoad(int brokerId, @Nullable String rack, State state, int replicas, int plannedReplicas,
      @Nullable Integer diskPercent, @Nullable Integer plannedDiskPercent) {}
}
