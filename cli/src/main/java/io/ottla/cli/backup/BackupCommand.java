package io.ottla.cli.backup;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "backup",
    description = "Back up topics, records, settings, the schema registry, consumer groups, queues, subscriptions, "
        + "users and ACLs to a directory. The cluster can stay in use.",
    footer = {"", "Examples:", "  ottla backup /backups/monday",
        "  ottla backup /backups/tuesday --server http://broker:8082",
        "  ottla backup /backups/state-0900 --without-records", "",
        "All partitions and group offsets are copied as of one point in time, with each transaction completely or not "
            + "at all.",
        "",
        "Users, API keys, ACLs and quotas are read with the nodes' secret from the controllers of the local cluster "
            + "or of OTTLA_CONTROLLERS. The backup then contains hashes of passwords and API keys, but not the "
            + "secrets themselves. Protect it as you would a node's disk."})
public final class BackupCommand extends ClientCommand {
  @Parameters(paramLabel = "DIRECTORY")
  private Path directory = Path.of("");
  @Option(names = "--without-users", description = "Exclude users, API keys, ACLs and quotas.")
  private boolean withoutUsers;
  @Option(names = "--without-schemas", description = "Exclude the schema registry.")
  private boolean withoutSchemas;
  @Option(names = "--without-records",
      description = "Exclude the records, because a mirror copies them. Restore such a backup with `ottla restore "
          + "--mirror`.")
  private boolean withoutRecords;
  @Option(names = "--transaction-wait", paramLabel = "DURATION", converter = Durations.class, defaultValue = "2m",
      description = "How long to wait for the transactions that are open at the backup's point in time (default: 2m).")
  private Duration transactionWait = Duration.ZERO;

  @Override
  public Integer call() throws InterruptedException {
    if (withoutRecords && spec().commandLine().getParseResult().hasMatchedOption("--transaction-wait")) {
      throw new IllegalArgumentException("--transaction-wait cannot be combined with --without-records");
    }
    HttpTransport.useLargeBuffers();
    try {
      return new Backup(console(), client(), withoutUsers ? null : server.credentials(context()), transactionWait)
          .write(directory, !withoutSchemas, !withoutRecords);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "the backup failed: " + e.getMessage());
    }
  }
}
