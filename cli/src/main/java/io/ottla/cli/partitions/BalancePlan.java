package io.ottla.cli.partitions;

import static io.ottla.cli.partitions.PartitionsCommand.ids;

import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.terminal.ByteSizes;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Table;
import java.util.Locale;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** A response of the route {@code balance}: what it means for a waiting command, and its text form. */
record BalancePlan(JsonNode json) {
  private static final Set<String> PAUSING = Set.of("TOO_MANY_FENCED", "QUORUM_RECOVERY");
  /** With these obstacles, the plan lacks the moves that balance load. */
  private static final Set<String> DEFERRING =
      Set.of("BROKER_RESTARTING", "BROKER_DEGRADED", "DECOMMISSIONING", "SIZES_UNKNOWN");
  /** The reasons of the moves that the controller starts in the mode {@code repair}. */
  private static final Set<String> REPAIRS = Set.of("LOST_BROKER", "REPLICATION_FACTOR", "RACK");

  boolean isPaused() {
    return hasAny("obstacles", PAUSING);
  }

  boolean isIdle() {
    return !json.path("is_running").asBoolean() && json.path("moves_in_progress").asInt() == 0;
  }

  /** A recent change of the brokers only delays moves, so it is no problem if there are none. */
  boolean isBalanced() {
    return isIdle() && totalMoves() == 0
        && json.path("obstacles").valueStream()
            .allMatch(one -> one.path("reason").asString().equals("BROKERS_CHANGED"));
  }

  boolean expectsAutomaticMoves() {
    return switch (json.path("mode").asString()) {
      case "auto" -> totalMoves() > 0 || hasAny("obstacles", DEFERRING);
      case "repair" -> hasAny("moves", REPAIRS);
      default -> false;
    };
  }

  private boolean hasAny(String list, Set<String> reasons) {
    return json.path(list).valueStream().anyMatch(one -> reasons.contains(one.path("reason").asString()));
  }

  private int totalMoves() {
    return json.path("total_moves").asInt();
  }

  String progress(Console console) {
    String obstacle = json.path("obstacles").path(0).path("message").asString();
    return obstacle.isEmpty() ? counts(console) : counts(console) + "; " + obstacle;
  }

  private String counts(Console console) {
    return console.count(totalMoves(), "move") + " planned (" + ByteSizes.format(json.path("total_bytes").asLong())
        + "), " + json.path("moves_in_progress").asInt() + " in progress";
  }

  void printTo(Console console) {
    if (!json.path("moves").isEmpty()) {
      Table moves = new Table("PARTITION", "REPLICAS", "TARGET", "SIZE", "REASON");
      for (JsonNode move : json.path("moves")) {
        moves.row(Partition.of(move), ids(move.path("replicas")), ids(move.path("target_replicas")),
            ByteSizes.format(move.path("bytes").asLong()), move.path("message").asString());
      }
      moves.printTo(console);
      int unlisted = totalMoves() - json.path("moves").size();
      console.print(unlisted > 0 ? "and " + console.count(unlisted, "more move") + "\n" : "");
    }
    Table brokers = new Table("BROKER", "RACK", "STATE", "REPLICAS", "DISK");
    for (JsonNode broker : json.path("brokers")) {
      brokers.row(broker.path("broker_id").asInt(), broker.path("rack").asString("-"),
          broker.path("state").asString().toLowerCase(Locale.ROOT).replace('_', ' '), change(broker, "replicas", ""),
          change(broker, "disk_percent", "%"));
    }
    brokers.printTo(console);
    console.print("");
    json.path("obstacles").forEach(obstacle -> console.print(obstacle.path("message").asString()));
    console.print((isBalanced() ? "the replicas are balanced" : counts(console)) + "; " + nextStep());
  }

  private String nextStep() {
    if (json.path("is_running").asBoolean()) {
      return "the plan is being executed";
    }
    String mode = "replica.balance.mode is " + json.path("mode").asString();
    return totalMoves() > 0 && !expectsAutomaticMoves() ? mode + ", so use --execute to start the moves" : mode;
  }

  /** Returns a broker's current value, followed by its value after the plan if that differs. */
  private static String change(JsonNode broker, String field, String unit) {
    JsonNode now = broker.path(field);
    JsonNode planned = broker.path("planned_" + field);
    if (!now.isNumber()) {
      return "-";
    }
    return now.asString() + unit
        + (planned.isNumber() && !planned.equals(now) ? " -> " + planned.asString() + unit : "");
  }
}
