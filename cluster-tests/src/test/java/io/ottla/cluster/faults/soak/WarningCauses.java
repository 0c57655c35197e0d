package io.ottla.cluster.faults.soak;

import java.util.List;
import java.util.regex.Pattern;

/** The warnings and errors that each fault can cause. A message that is not listed fails the soak run. */
final class WarningCauses {
  /** The pseudo fault that covers the start of the cluster and of its clients. */
  static final String START = "START";
  /** The pseudo fault for the full collection that measures a node's heap, and pauses the node. */
  static final String HEAP_PROBE = "HEAP_PROBE";

  private static final String KILLS = "KILL|KILL_LEADER|KILL_ACTIVE|KILL_MANY|KILL_ALL|FAILOVER|POWER_CUT|FORCE_FAILS"
      + "|(LEADER_)?DISK_FULL|WIPE|DESTROY_BROKER|REASSIGN_INTERNAL";
  private static final String STARTS = KILLS + "|TERM|RESTART_ALL|ADD_BROKER|" + START;
  /** The faults that make a node unavailable or slow. */
  private static final String OUTAGES =
      STARTS + "|STOP|PAUSES|CUT|LATE|UNREACHABLE|SLOW_LINK|SLOW_DISK|SLOW_FLUSHES|HUNG_DISK|" + HEAP_PROBE;
  private static final String LEADER_CHANGE = "([Tt]he coordinator|leader epoch .* has ended|does not lead"
      + "|The leader cannot be reached|The leader's response was lost)";
  private static final String BUCKET = "BUCKET_FAILS|BUCKET_HANGS";
  private static final String BUCKET_WORK =
      "event=(upload|copy|remote_deletion|remote_read|cluster_checkpoint|cluster_checkpoint_prune|bucket_check)_failed";

  private static final List<Rule> RULES = List.of(
      new Rule("event=(faults_enabled|storage_faults flushDelayMs)", STARTS),
      new Rule("event=(storage|call)_faults", OUTAGES),
      new Rule(
          "event=(stall|balance_paused|peer_unreachable|controller_unreachable|broker_fenced|broker_degraded"
              + "|partitions_offline|leadership_resigned|markers_delayed|change_not_applied_everywhere"
              + "|producer_ids_not_given|lease_expired) ",
          OUTAGES),
      new Rule("event=metadata_answer_refused reason=\"commit index \\d+ is behind", OUTAGES),
      new Rule("event=kafka_connection_closed reason=metadata_failed", OUTAGES),
      new Rule("event=kafka_connection_closed reason=tls_handshake .*handshake took more than", OUTAGES),
      new Rule("event=node_tls_failed .*handshake timed out", OUTAGES),
      // STOP and FAILOVER can stop a process for over five seconds, also in the middle of a file operation.
      new Rule("event=(kafka_connection_closed reason=disk_hung|metadata_deferred )",
          "HUNG_DISK|SLOW_DISK|SLOW_FLUSHES|STOP|FAILOVER"),
      new Rule("event=((coordinator|groups)_not_loaded|dead_letter_not_written|atomic_write_abort_failed) .*"
          + LEADER_CHANGE, OUTAGES + "|REASSIGN"),
      new Rule("event=atomic_write_abort_failed .*the peer is still starting", STARTS),
      new Rule("event=atomic_write_abort_failed \\S+ code=NOT_ENOUGH_REPLICAS ", OUTAGES),
      new Rule("event=replica_missed_removals", OUTAGES + "|REASSIGN"),
      new Rule("event=torn_tail_cut", KILLS),
      new Rule("event=stray_log_set_aside", STARTS),
      new Rule("event=broker_lost", "DESTROY_BROKER"),
      new Rule("event=(alarm kind=LOG_DIRECTORY_FULL|copies_await_space)|.*no disk space", "(LEADER_)?DISK_FULL"),
      new Rule("event=(alarm kind=LOG_DIRECTORY_OFFLINE|broker_failed) ", "FORCE_FAILS"),
      // The thread raft-storage writes the log, and the thread raft writes the term and the vote.
      new Rule("event=controller_failed thread=raft(-storage)? ", "DISK_FULL|FORCE_FAILS"),
      new Rule(BUCKET_WORK + ".*s3://", BUCKET),
      new Rule(BUCKET_WORK + ".*The download of \\S+ failed: java\\.net\\.Socket(Timeout)?Exception", BUCKET),
      new Rule(BUCKET_WORK + ".*The download of \\S+ failed: java\\.io\\.EOFException: the response", BUCKET),
      new Rule(BUCKET_WORK + ".*controller", OUTAGES),
      new Rule(BUCKET_WORK + ".*The commit has leader epoch", OUTAGES + "|REASSIGN"),
      new Rule(BUCKET_WORK + ".*No checkpoint was written within", OUTAGES + "|" + BUCKET),
      new Rule("event=mirror_(copy|sync)_failed", OUTAGES + "|SOURCE_HANGS"));

  /** @param message a pattern for the start of the message */
  private record Rule(Pattern message, Pattern faults) {
    Rule(String message, String faults) {
      this(Pattern.compile(message), Pattern.compile(faults));
    }
  }

  private WarningCauses() {
  }

  /** Returns whether one of the faults can cause the message. */
  static boolean explain(String message, List<String> faults) {
    return RULES.stream().anyMatch(
        rule -> rule.message().matcher(message).lookingAt()
            && faults.stream().anyMatch(rule.faults().asMatchPredicate()));
  }
}
