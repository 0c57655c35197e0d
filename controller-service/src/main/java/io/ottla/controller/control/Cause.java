package io.ottla.controller.control;

import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.Map;

/**
 * Why the controller appends an entry. The cause appears in the controller's log lines, and is not stored.
 *
 * @param brokers the brokers whose state or request has caused the entry; may be empty
 * @param reasons a more specific reason for some partitions, as one lower-case word such as {@code lost_broker}
 */
public record Cause(Kind kind, List<Integer> brokers, Map<TopicIdPartition, String> reasons) {
  public Cause {
    brokers = List.copyOf(brokers);
    reasons = Map.copyOf(reasons);
  }

  /** The names, in lower case, are part of the log format. */
  public enum Kind {
    ADMIN_REQUEST,
    CLUSTER_SETUP,
    /** The broker has sent no heartbeat for the session timeout. */
    SESSION_EXPIRED,
    /** The broker's address has refused a connection. */
    PROCESS_GONE,
    CONTROLLED_SHUTDOWN,
    /** The broker has requested to be fenced. */
    BROKER_NOT_READY,
    /** The broker has caught up with the metadata, and has requested to be unfenced. */
    BROKER_READY,
    FIRST_START,
    /** A broker process has registered after a clean stop. */
    CLEAN_START,
    /** A broker process has registered after a crash, with every record that the broker has acknowledged. */
    START_AFTER_CRASH,
    /** A broker process has registered, and may have lost records. */
    UNCLEAN_START,
    /** The broker has reported an unusable log or a failed log directory. */
    LOG_LOST,
    /** The broker has reported the log directories of its replicas. */
    DIRECTORY_ASSIGNED,
    /** The broker is much slower than the others. */
    BROKER_DEGRADED,
    BROKER_RECOVERED,
    /** A log directory of the broker is full, or has space again. */
    DISK_SPACE,
    ISR_CHANGE,
    /** A partition had no active leader, and one of its replicas has become electable. */
    REPLICA_ELECTABLE,
    PREFERRED_LEADER,
    /** The new replicas of a reassignment are in sync. */
    REPLICAS_IN_SYNC,
    DECOMMISSION,
    MISSING_REPLICAS,
    BALANCE,
    QUORUM_RECOVERY
  }

  public static Cause of(Kind kind) {
    return new Cause(kind, List.of(), Map.of());
  }

  public static Cause of(Kind kind, int brokerId) {
    return new Cause(kind, List.of(brokerId), Map.of());
  }

  public static Cause balance(Map<TopicIdPartition, String> reasons) {
    return new Cause(Kind.BALANCE, List.of(), reasons);
  }
}
