package io.ottla.cli.cluster;

import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.local.App;
import io.ottla.cli.local.Distribution;
import io.ottla.cli.local.NodeCommandLine;
import io.ottla.cli.local.SettingsFile;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Shell;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Builds the command line of one node. A JVM cannot replace its own process, so this command prints an {@code exec}
 * statement, which the launcher script runs. The node then has the launcher's process id, signals and exit status.
 */
@Command(name = "server", description = "Run one node in the foreground, for example under systemd.",
    footer = {"", "Examples:", "  ottla server /etc/ottla/broker.properties",
        "  ottla server /etc/ottla/controller.properties --dry-run", "",
        "OTTLA_* variables override the file's settings. JAVA_OPTS adds JVM flags, such as -Xmx4g, and JAVA_GC selects "
            + "the garbage collector.",
        "", "Exit codes: 0 stopped by SIGTERM, 1 invalid settings or failed start, 2 usage, disk or internal error, "
            + "3 out of heap."})
public final class ServerCommand extends BaseCommand implements Callable<Integer> {
  /** The launcher sets this variable if it will run the statement. */
  private static final String LAUNCHER = "OTTLA_LAUNCHER_EXEC";

  @Parameters(paramLabel = "FILE", description = "A properties file with the node's settings.")
  private Path file = Path.of("");

  @Option(names = "--dry-run", description = "Print the node's command line instead of running it.")
  private boolean dryRun;

  @Override
  public Integer call() {
    if (!dryRun && !context().environment().containsKey(LAUNCHER)) {
      throw new CommandFailure(ExitCode.USAGE, "a node must be started as `ottla server FILE`, with the archive's "
          + "`ottla` script",
          "to pass the file to the image, use --spring.config.additional-location=file:" + file
              + " and set OTTLA_PROCESS_ROLES");
    }
    SettingsFile settings = SettingsFile.read(file);
    App app = settings.app(context().environment());
    String command = new NodeCommandLine(context().java(), context().environment())
        .ofServer(app, new Distribution(context().installation(), context().java()).installed(app), settings).stream()
        .map(Shell::quoted).collect(Collectors.joining(" "));
    // Nodes classify operating system errors by their message text, so the locale must produce English messages.
    console().print((dryRun ? "" : "exec ") + "env LC_ALL=C.UTF-8 " + command + "\n");
    return ExitCode.OK;
  }
}
