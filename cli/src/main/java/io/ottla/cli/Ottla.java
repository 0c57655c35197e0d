package io.ottla.cli;

import io.ottla.cli.access.AclsCommand;
import io.ottla.cli.access.KeysCommand;
import io.ottla.cli.access.QuotasCommand;
import io.ottla.cli.access.UsersCommand;
import io.ottla.cli.backup.BackupCommand;
import io.ottla.cli.backup.RestoreCommand;
import io.ottla.cli.bench.BenchCommand;
import io.ottla.cli.brokers.BrokersCommand;
import io.ottla.cli.brokers.ClientsCommand;
import io.ottla.cli.cluster.DownCommand;
import io.ottla.cli.cluster.NodeCommand;
import io.ottla.cli.cluster.ServerCommand;
import io.ottla.cli.cluster.StartCommand;
import io.ottla.cli.cluster.StatusCommand;
import io.ottla.cli.cluster.TrainCommand;
import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.ConnectionHelp;
import io.ottla.cli.command.Context;
import io.ottla.cli.configs.ConfigsCommand;
import io.ottla.cli.consume.ConsumeCommand;
import io.ottla.cli.consume.SearchCommand;
import io.ottla.cli.consume.TailCommand;
import io.ottla.cli.groups.GroupsCommand;
import io.ottla.cli.local.Installation;
import io.ottla.cli.mirrors.MirrorsCommand;
import io.ottla.cli.partitions.PartitionsCommand;
import io.ottla.cli.produce.ProduceCommand;
import io.ottla.cli.queues.QueuesCommand;
import io.ottla.cli.queues.SubscriptionsCommand;
import io.ottla.cli.quorum.FeaturesCommand;
import io.ottla.cli.quorum.MetadataCommand;
import io.ottla.cli.quorum.QuorumCommand;
import io.ottla.cli.schemas.SchemasCommand;
import io.ottla.cli.storage.StorageCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.topics.TopicsCommand;
import io.ottla.cli.transactions.TransactionsCommand;
import io.ottla.cli.work.WorkCommand;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The root command. It runs a subcommand and maps failures to messages and exit codes. */
@Command(name = "ottla", description = "A replicated log cluster with an HTTP API.",
    versionProvider = Ottla.Version.class,
    footer = {"", "Quick start:", "  ottla up", "  ottla topics create demo --partitions 6",
        "  git log --pretty='%%an %%s' | ottla produce demo", "  ottla consume demo --from-beginning", "",
        "Exit codes: 0 success, 1 failure, 2 usage error, 3 not found, 4 conflict, 5 access denied, 6 unreachable, 7 "
            + "outcome unknown, 8 partial success."})
public final class Ottla extends CommandGroup {
  private static final List<Class<?>> COMMANDS = List.of(StartCommand.Up.class, StartCommand.Dev.class,
      StatusCommand.class, NodeCommand.class, DownCommand.class, ServerCommand.class, TrainCommand.class,
      TopicsCommand.class, SchemasCommand.class, PartitionsCommand.class, BrokersCommand.class, ClientsCommand.class,
      ProduceCommand.class, ConsumeCommand.class, TailCommand.class, SearchCommand.class,
      QueuesCommand.class, WorkCommand.class, SubscriptionsCommand.class,
      GroupsCommand.class, TransactionsCommand.class, ConfigsCommand.class, UsersCommand.class, AclsCommand.class,
      KeysCommand.class, QuotasCommand.class, FeaturesCommand.class, QuorumCommand.class, MetadataCommand.class,
      BenchCommand.class, BackupCommand.class, RestoreCommand.class, StorageCommand.class, MirrorsCommand.class,
      Completion.class);

  private final Context context;

  @Option(names = {"-h",
      "--help"}, usageHelp = true, scope = CommandLine.ScopeType.INHERIT, description = "Show this help.")
  private boolean help;
  @Option(names = {"-V", "--version"}, versionHelp = true, description = "Print the version of this command.")
  private boolean version;
  @Option(names = "--debug", scope = CommandLine.ScopeType.INHERIT,
      description = "Print the stack trace of a failure.")
  private boolean debug;

  private Ottla(Context context) {
    this.context = context;
  }

  @Override
  protected Context context() {
    return context;
  }

  public static void main(String[] arguments) {
    // By default, a long-running command would reconnect to a moved broker's old address for 30 seconds.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    Map<String, String> environment = System.getenv();
    Console console = Console.system(environment, System.getProperty("ottla.tty", ""));
    String named = System.getProperty("ottla.home");
    Path home = named == null ? Installation.around(Ottla.class).home() : Path.of(named).toAbsolutePath().normalize();
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    int exitCode = run(new Context(console, home, java, environment), arguments);
    console.flush();
    System.exit(exitCode);
  }

  /** Runs one command line and returns the exit status. */
  public static int run(Context context, String... arguments) {
    CommandLine line = commandLine(context, arguments);
    Console console = context.console();
    line.setOut(new PrintWriter(console.out(), true, StandardCharsets.UTF_8));
    line.setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8));
    line.setColorScheme(CommandLine.Help.defaultColorScheme(console.colour() ? Ansi.ON : Ansi.OFF));
    line.setUsageHelpAutoWidth(false).setUsageHelpWidth(100).setAbbreviatedOptionsAllowed(false)
        .setCaseInsensitiveEnumValuesAllowed(true).setExpandAtFiles(false);
    line.setParameterExceptionHandler((failure, args) -> usage(console, failure, args));
    ConnectionHelp.install(line);
    line.setExecutionExceptionHandler((failure, failed, parsed) -> report(console, failure, failed));
    return line.execute(arguments);
  }

  /**
   * Builds the parser of the command that the first argument names, or else of all commands. Picocli takes longer to
   * inspect all commands than most of them take to run.
   */
  static CommandLine commandLine(Context context, String... arguments) {
    List<Class<?>> named = COMMANDS.stream()
        .filter(command -> arguments.length > 0 && command.getAnnotation(Command.class).name().equals(arguments[0]))
        .toList();
    CommandLine line = new CommandLine(new Ottla(context));
    (named.isEmpty() ? COMMANDS : named).forEach(line::addSubcommand);
    return line;
  }

  private static int usage(Console console, ParameterException failure, String[] arguments) {
    CommandLine line = failure.getCommandLine();
    console.printErr("ottla: " + failure.getMessage());
    if (line.getCommandSpec().findOption("--server") != null
        && Stream.of(arguments).anyMatch(one -> one.matches("--(bootstrap-servers?|broker-list)(=.*)?"))) {
      console.printErr("       this command uses the REST API: pass a broker's HTTP port, as in --server HOST:8082");
    } else if (!CommandLine.UnmatchedArgumentException.printSuggestions(failure, line.getErr())) {
      console.printErr("       `" + line.getCommandSpec().qualifiedName() + " --help` shows the usage");
    }
    return ExitCode.USAGE;
  }

  private static int report(Console console, Exception failure, CommandLine failed) {
    if (failed.getCommandSpec().root().userObject() instanceof Ottla root && root.debug) {
      console.flush();
      failure.printStackTrace(console.err());
    }
    // Print the error as JSON only if --json is a flag. In some commands, --json specifies an output file instead.
    boolean json = failed.getParseResult() != null
        && Boolean.TRUE.equals(failed.getParseResult().matchedOptionValue("--json", (Object) false));
    return switch (failure) {
      case CommandFailure expected -> report(console, expected, json);
      case IllegalArgumentException wrong ->
          report(console, new CommandFailure(ExitCode.USAGE, "" + wrong.getMessage()), json);
      case InterruptedException interrupted ->
          report(console, new CommandFailure(ExitCode.FAILED, "interrupted"), json);
      default ->
          report(console, new CommandFailure(ExitCode.FAILED, "unexpected error: " + failure, "add --debug to print "
              + "the stack trace"), json);
    };
  }

  private static int report(Console console, CommandFailure failure, boolean json) {
    if (json) {
      var error = Json.object();
      error.putObject("error").put("exit_code", failure.exitCode()).put("message", failure.text()).put("hint",
          failure.hint());
      console.printErr(Json.compact(error));
    } else {
      console.printErr(console.coloured(Console.Colour.BAD, "ottla: ") + failure.text());
      if (!failure.hint().isEmpty())
        console.printErr("       " + failure.hint());
    }
    return failure.exitCode();
  }

  @Command(name = "completion", description = "Print a completion script for bash and zsh.",
      footer = {"", "Examples:", "  source <(ottla completion)",
          "  ottla completion | sudo tee /etc/bash_completion.d/ottla"})
  static final class Completion extends BaseCommand implements Callable<Integer> {
    @Override
    public Integer call() {
      console().print(AutoComplete.bash("ottla", commandLine(context())));
      return ExitCode.OK;
    }
  }

  /** Provides the output of {@code ottla --version}, which is read from the jar's manifest. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Version.class.getPackage().getImplementationVersion();
      return new String[] {"ottla " + (version == null ? "(unpackaged build)" : version)};
    }
  }
}
