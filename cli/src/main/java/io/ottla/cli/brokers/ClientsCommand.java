package io.ottla.cli.brokers;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.ByteSizes;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(name = "clients", description = "List the busiest clients of the last minute.",
    footer = {"", "Examples:", "  ottla clients", "  ottla clients --sort requests --limit 5 --json", "",
        "The exit code is 8 if a broker has not responded."})
public final class ClientsCommand extends ClientCommand {
  @Option(names = "--sort", paramLabel = "bytes|requests", defaultValue = "bytes",
      description = "What makes a client busy (default: ${DEFAULT-VALUE}).")
  private String sort = "";

  @Option(names = "--limit", paramLabel = "N", defaultValue = "20",
      description = "The maximum number of clients, up to 100 (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  public Integer call() {
    JsonNode response = client().get("/ottla/v1/clients?sort=" + ClusterClient.segment(sort) + "&limit=" + limit);
    if (json) {
      console().print(Json.compact(response.path("clients")));
    } else {
      Table table = new Table("USER", "ADDRESS", "PROTOCOL", "REQUESTS", "IN", "OUT", "CLIENT");
      for (JsonNode one : response.path("clients")) {
        table.row(visible(one.path("user")), visible(one.path("address")),
            one.path("protocol").asString().toLowerCase(Locale.ROOT), one.path("requests").asLong(),
            ByteSizes.format(one.path("bytes_in").asLong()), ByteSizes.format(one.path("bytes_out").asLong()),
            one.hasNonNull("client_id") ? visible(one.path("client_id")) : "(other ids)");
      }
      table.printTo(console());
    }
    if (response.path("missing").isEmpty()) {
      return ExitCode.OK;
    }
    console().printErr("the traffic of the brokers " + response.path("missing") + " is missing");
    return ExitCode.PARTLY_DONE;
  }

  /** Replaces the characters that could control a terminal or reorder its text. */
  private static String visible(JsonNode text) {
    return text.asString().isEmpty() ? "-" : text.asString().replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
  }
}
