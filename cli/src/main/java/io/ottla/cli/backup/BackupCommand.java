package io.ottla.cli.backup;

import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "backup",
    description = "Copy a cluster into a directory: topics with their records, settings, consumer groups, users and "
        + "their rights. The cluster may be in use.",
    footer = {
        "", "Examples:", "  ottla backup /backups/monday",
        "  ottla backup /backups/tuesday --server http://broker:8082",
        "",
        "Each partition is copied up to its end when its turn comes.", "",
        "Users, API keys, access control entries and quotas come from the controllers: those of the local cluster, or",
        "OTTLA_CONTROLLERS, asked with the nodes' secret. With them the backup has what passwords and keys are checked",
        "with, though no password and no key: keep it as safe as a node's disk."})
public final class BackupCommand extends ClientCommand {
  @Parameters(paramLabel = "DIRECTORY")
  private Path directory = Path.of("");
  @Option(names = "--without-users", description = "Leave out users, API keys, access control entries and quotas.")
  private boolean withoutUsers;

  @Override
  public Integer call() throws InterruptedException {
    try {
      return new Backup(console(), client(), withoutUsers ? null : server.credentials(context()))
          .write(directory);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "the backup failed: " + e.getMessage());
    }
  }
}
