package io.ottla.cli.command;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Moves the options that every client command has out of a command's synopsis, into a section of their own. */
public final class ConnectionHelp extends Help {
  private final List<OptionSpec> connection;

  private ConnectionHelp(CommandSpec command, ColorScheme colours) {
    super(command, colours);
    this.connection = command.mixins().values().stream().filter(mixin -> mixin.userObject() instanceof ServerOptions)
        .flatMap(mixin -> mixin.options().stream()).toList();
  }

  public static void install(CommandLine root) {
    root.setHelpFactory(ConnectionHelp::new);
  }

  @Override
  protected Ansi.Text createDetailedSynopsisOptionsText(Collection<ArgSpec> done, Comparator<OptionSpec> order,
      boolean clusterFlags) {
    return createDetailedSynopsisOptionsText(done, ownOptions(), order, clusterFlags)
        .concat(connection.isEmpty() ? "" : " [CONNECTION OPTIONS]");
  }

  @Override
  public String optionList() {
    return connection.isEmpty() ? super.optionList()
        : optionListExcludingGroups(ownOptions()) + optionListGroupSections()
            + createHeading("%nConnection options:%n") + optionListExcludingGroups(connection);
  }

  private List<OptionSpec> ownOptions() {
    return commandSpec().options().stream().filter(option -> !option.hidden() && !connection.contains(option)).toList();
  }
}
