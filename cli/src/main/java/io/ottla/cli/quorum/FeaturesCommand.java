package io.ottla.cli.quorum;

import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "features", description = "Show the metadata level and the levels that each node supports.",
    footer = {"", "Examples:", "  ottla features", "  ottla features upgrade --dry-run", "",
        "When all nodes run a new version, use `upgrade` to enable its features."})
public final class FeaturesCommand extends ClientCommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() {
    JsonNode feature = server.clientForUpgrade(context()).list("/features").path(0);
    if (json) {
      ObjectNode result = Json.object();
      result.set("level", feature.path("level"));
      result.set("newest", feature.path("newest_level"));
      result.set("nodes", feature.path("nodes"));
      console().print(Json.compact(result));
      return ExitCode.OK;
    }
    console().printErr(feature.path("name").asString() + " is " + feature.path("level").asString());
    Table table = new Table("NODE", "ROLE", "SUPPORTS");
    feature.path("nodes").forEach(node -> table.row(node.path("node_id").asString(), node.path("role").asString(),
        node.path("max_level").isNull()
            ? console().wording("no response", "no answer")
            : node.path("min_level").asString() + " to " + node.path("max_level").asString()));
    table.printTo(console());
    return ExitCode.OK;
  }

  @Command(name = "upgrade",
      description = "Raise the metadata level. Older versions can then no longer join the cluster.",
      footer = {"", "Examples:", "  ottla features upgrade --dry-run", "  ottla features upgrade"})
  void upgrade(@Mixin ServerOptions servers,
      @Option(names = "--level",
          description = "Default: the latest level that the server supports.") @Nullable Integer level,
      @Option(names = "--dry-run", description = "Only check whether all nodes support the level.") boolean dryRun) {
    ObjectNode body = Json.object().put("validate_only", dryRun).put("level", level);
    var client = servers.clientForUpgrade(context());
    JsonNode before = client.list("/features").path(0).path("level");
    JsonNode feature = client.change("POST", "/features:upgrade", body).json();
    boolean unchanged = feature.path("level").equals(before);
    console().print(feature.path("name").asString() + (dryRun && !unchanged ? " could be raised to " : " is ")
        + feature.path("level").asString());
    if (unchanged) {
      console()
          .printErr("The cluster already has this level. `ottla features` shows the levels that each node supports.");
    }
  }
}
