package io.ottla.cli;

import io.ottla.cli.client.Maintenance;
import io.ottla.cli.terminal.ExitCode;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ottla configs}. */
@Command(name = "configs", subcommands = ConfigsAlterCommand.class,
    description = "Show the settings that are the same on all brokers, or those in force for one, and where each "
        + "comes from.",
    footer = {
        "", "Examples:", "  ottla configs --changed", "  ottla configs --broker 101", "",
        "`ottla configs alter` changes them, `ottla topics config` shows those of a topic."})
final class ConfigsCommand implements Callable<Integer> {
  private final Context context;
  @Mixin
  private ServerOptions server = new ServerOptions();
  @Option(names = "--broker", paramLabel = "ID", description = "Those of this broker.")
  private @Nullable Integer broker;
  @Option(names = "--changed", description = "Only those that are not at their default.")
  private boolean changed;
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  ConfigsCommand(Context context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    ConfigReport.print(context.console(),
        new Maintenance(server.client(context)).brokerConfigs(Optional.ofNullable(broker)),
        from -> !changed || !from.equals("default"), json);
    return ExitCode.OK;
  }
}
