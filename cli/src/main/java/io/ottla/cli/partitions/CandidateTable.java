package io.ottla.cli.partitions;

import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Table;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Prints the replicas among which an unclean election chooses, as part of its confirmation. */
final class CandidateTable {
  private CandidateTable() {
  }

  static void print(Console console, Reply reply, IntPredicate selected) {
    if (!reply.ok()) {
      console.printErr("warning: the logs cannot be compared: " + reply.errorMessage());
      return;
    }
    Predicate<JsonNode> shown = one -> selected.test(one.path("partition_id").asInt());
    Table table = new Table("PARTITION", "BROKER", "IN SERVICE", "LOG", "LEADER EPOCH", "END OFFSET", "WOULD LEAD");
    reply.json().path("candidates").valueStream().filter(shown)
        .forEach(one -> table.row(one.path("partition_id").asInt(), one.path("broker_id").asInt(),
            word(one.path("is_in_service")), one.path("log").asString().toLowerCase(Locale.ROOT),
            one.path("leader_epoch").asString("-"), one.path("end_offset").asString("-"), word(one.path("is_chosen"))));
    table.lines().forEach(console::printErr);
    reply.json().path("failures").valueStream().filter(shown)
        .forEach(one -> console.printErr(Maintenance.Partition.of(one) + ": " + one.path("message").asString()));
  }

  private static String word(JsonNode flag) {
    return flag.asBoolean() ? "yes" : "no";
  }
}
