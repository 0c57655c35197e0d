package io.ottla.cli.quorum;

import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Table;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Prints the progress of an unfinished quorum recovery. */
final class RecoveryProgress {
  private static final int MAX_PARTITIONS = 8;

  private RecoveryProgress() {
  }

  static void print(Console console, JsonNode recovery) {
    console.print("");
    console.print(console.coloured(Console.Colour.BAD, "a quorum recovery is in progress"));
    if (!recovery.path("missingBrokers").isEmpty()) {
      console.print("brokers that are not in service or have not reported: "
          + list(recovery.path("missingBrokers"), Integer.MAX_VALUE));
    }
    recovery.path("newerCopies").forEach(message -> console.printErr("warning: " + message.asString()));
    if (!recovery.path("waiting").isEmpty()) {
      Table table = new Table("TOPIC WITHOUT A LEADER", "PARTITIONS", "REASON");
      for (JsonNode one : recovery.path("waiting")) {
        table.row(one.path("topic").asString(), list(one.path("partitions"), MAX_PARTITIONS),
            one.path("reason").asString());
      }
      console.print("");
      table.printTo(console);
    }
    if (!recovery.path("keptLogs").isEmpty()) {
      Table table = new Table("TOPIC OF KEPT LOGS", "TOPIC ID", "BROKER", "PARTITIONS");
      for (JsonNode one : recovery.path("keptLogs")) {
        table.row(one.path("topic").asString(), one.path("topicId").asString(), one.path("brokerId").asString(),
            list(one.path("partitions"), MAX_PARTITIONS));
      }
      console.print("");
      table.printTo(console);
    }
    console.printErr("subscriptions, retention, compaction and balancing are paused; check settings, users and ACLs, "
        + "and then run `ottla quorum recover --finish`");
  }

  private static String list(JsonNode numbers, int limit) {
    String shown = numbers.valueStream().limit(limit).map(JsonNode::asString).collect(Collectors.joining(","));
    return numbers.size() > limit ? shown + " and " + (numbers.size() - limit) + " more" : shown;
  }
}
