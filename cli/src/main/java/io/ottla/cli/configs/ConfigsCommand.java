package io.ottla.cli.configs;

import io.ottla.cli.client.Maintenance;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "configs", subcommands = ConfigsCommand.Alter.class,
    description = "Show the cluster-wide settings, or one broker's effective settings, with their sources.",
    footer = {"", "Examples:", "  ottla configs --changed", "  ottla configs --broker 101", "",
        "Use `ottla configs alter` to change settings, and `ottla topics config` to show a topic's settings."})
public final class ConfigsCommand extends ClientCommand {
  @Option(names = "--broker", paramLabel = "ID", description = "Show this broker's effective settings.")
  private @Nullable Integer broker;
  @Option(names = "--changed", description = "Show only settings that are not at their default.")
  private boolean changed;
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  public Integer call() {
    ConfigReport.print(console(),
        new Maintenance(client()).brokerConfigs(Optional.ofNullable(broker)),
        from -> !changed || !from.equals("default"), json);
    return ExitCode.OK;
  }

  @Command(name = "alter", description = "Change cluster-wide settings without a restart.",
      footer = {"", "Examples:", "  ottla configs alter --config log.retention.ms=86400000 --dry-run",
          "  ottla configs alter --config num.partitions=6 --reset log.retention.ms", "",
          "All changes are applied atomically. Changing a per-node setting requires a restart."})
  static final class Alter extends ClientCommand {
    @Mixin
    private ConfigChanges changes = new ConfigChanges();
    @Option(names = "--json", description = "Print the changes as JSON.")
    private boolean json;

    @Override
    public Integer call() {
      if (changes.isEmpty()) {
        throw new CommandFailure(ExitCode.USAGE, "nothing to change: specify --config or --reset");
      }
      new Maintenance(client()).alterClusterConfigs(changes.get());
      if (json) {
        var changed = Json.object();
        changes.report(changed);
        console().print(Json.compact(changed));
      } else {
        console().print((changes.isDryRun() ? "could be changed: " : "changed ") + changes);
      }
      return ExitCode.OK;
    }
  }
}
