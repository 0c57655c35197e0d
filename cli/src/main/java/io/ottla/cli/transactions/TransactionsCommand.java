package io.ottla.cli.transactions;

import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Confirmation;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "transactions", description = "List, describe and abort transactions.",
    subcommands = {TransactionsCommand.ListTransactions.class, TransactionsCommand.Describe.class,
        TransactionsCommand.Abort.class},
    footer = {"", "Examples:", "  ottla transactions list", "  ottla transactions describe billing-1", "",
        "An open transaction blocks the consumers of its partitions at its first record."})
public final class TransactionsCommand extends CommandGroup {
  /** Replaces the control characters in a name that a client has chosen. */
  private static String printable(String name) {
    return name.replaceAll("\\p{Cc}", "?");
  }

  private static Table table(Iterable<JsonNode> transactions) {
    Table table = new Table("ID", "STATE", "AGE", "TIMEOUT", "PRODUCER", "EPOCH");
    for (JsonNode one : transactions) {
      table.row(printable(one.path("transactional_id").asString()), one.path("state").asString(),
          age(one.path("age_ms")),
          Durations.format(one.path("timeout_ms").asLong()), one.path("producer_id").asLong(),
          one.path("producer_epoch").asInt());
    }
    return table;
  }

  private static String age(JsonNode millis) {
    long age = millis.asLong();
    return millis.isNumber() ? Durations.format(age < 1000 ? age : age - age % 1000) : "-";
  }

  @Command(name = "list", description = "List the open transactions, oldest first.",
      footer = {"", "Examples:", "  ottla transactions list",
          "  ottla transactions list --all --json | jq -r '.[].transactional_id'"})
  static final class ListTransactions extends ClientCommand {
    @Option(names = "--all", description = "Also list the transactional IDs that have no open transaction.")
    private boolean all;
    @Option(names = "--limit", paramLabel = "N", description = "The maximum number of IDs. Default: 1000.")
    private int limit = 1000;
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
      if (limit < 1) {
        throw new IllegalArgumentException("--limit must be at least 1");
      }
      JsonNode listing = new TransactionClient(client()).list(all, limit);
      JsonNode transactions = listing.path("transactions");
      if (json) {
        console().print(Json.compact(transactions));
      } else {
        table(transactions).printTo(console());
      }
      int total = listing.path("total").asInt();
      if (total > transactions.size()) {
        console().printErr("listed " + transactions.size() + " of " + total + " IDs"
            + (transactions.size() == limit ? "; --limit lists more" : ""));
      }
      return ExitCode.OK;
    }
  }

  @Command(name = "describe",
      description = "Show a transactional ID, and the partitions and consumer groups of its open transaction.",
      footer = {"", "Examples:", "  ottla transactions describe billing-1",
          "  ottla transactions describe billing-1 --json | jq .partitions"})
  static final class Describe extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The transactional ID.")
    private String id = "";
    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() {
      JsonNode found = new TransactionClient(client()).describe(id);
      if (json) {
        console().print(Json.pretty(found));
        return ExitCode.OK;
      }
      table(List.of(found)).printTo(console());
      Map<String, List<String>> partitions = new TreeMap<>();
      found.path("partitions").forEach(one -> partitions
          .computeIfAbsent(one.path("topic").asString(), _ -> new ArrayList<>()).add(one.path("partition").asString()));
      if (!partitions.isEmpty()) {
        Table table = new Table("TOPIC", "PARTITIONS");
        partitions.forEach((topic, numbers) -> table.row(topic, String.join(",", numbers)));
        console().print("");
        table.printTo(console());
      }
      if (!found.path("groups").isEmpty()) {
        Table table = new Table("GROUP");
        found.path("groups").forEach(group -> table.row(printable(group.asString())));
        console().print("");
        table.printTo(console());
      }
      return ExitCode.OK;
    }
  }

  @Command(name = "abort",
      description = "Abort the ongoing transaction of a transactional ID. Asks for the ID unless --yes is given.",
      footer = {"", "Examples:", "  ottla transactions abort billing-1", "  ottla transactions abort billing-1 --yes",
          "", "The exit code is 4 if no transaction is ongoing, for example because it has just committed."})
  static final class Abort extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The transactional ID.")
    private String id = "";
    @Option(names = {"-y", "--yes"}, description = "Do not prompt for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
      String transaction = "the transaction of " + printable(id);
      if (!yes) {
        Confirmation.require(console(), id, "not aborting " + transaction,
            "This discards the records and offsets of " + transaction + ", and its producer's commit will fail.");
      }
      if (!new TransactionClient(client()).abort(id)) {
        throw new CommandFailure(ExitCode.CONFLICT, printable(id) + " has no ongoing transaction",
            "`ottla transactions describe` shows whether its last transaction committed or aborted");
      }
      console().print("aborted " + transaction);
      return ExitCode.OK;
    }
  }
}
