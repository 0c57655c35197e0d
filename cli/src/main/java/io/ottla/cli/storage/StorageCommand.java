package io.ottla.cli.storage;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.Durations;
import io.ottla.cli.command.LeadingDashId;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "storage", description = "Inspect tiered storage, upload now, or adopt a lost cluster's objects.",
    subcommands = {StorageStatusCommand.class, StorageCommand.Sync.class, StorageCommand.Adopt.class},
    footer = {"", "Examples:", "  ottla storage status", "  ottla storage sync"})
public final class StorageCommand extends CommandGroup {
  @Command(name = "sync", description = "Upload all stable records and then a checkpoint, and wait for both.",
      footer = {"", "Examples:", "  ottla storage sync", "  ottla storage sync --max-wait 1h", "",
          "The exit code is 0 only if every tiered topic and every copy of a compacted topic is complete. The records "
              + "of open transactions, and all records after them, are not stable yet."})
  static final class Sync extends ClientCommand {
    private static final Duration LONGEST_WAIT = Duration.ofHours(1);

    @Option(names = "--max-wait", paramLabel = "DURATION", defaultValue = "10m", converter = Durations.class,
        description = "How long to wait for the uploads, at most 1h (default: ${DEFAULT-VALUE}).")
    private Duration maxWait = Duration.ZERO;

    @Override
    public Integer call() {
      if (maxWait.toMillis() < 1 || maxWait.compareTo(LONGEST_WAIT) > 0) {
        throw new CommandFailure(ExitCode.USAGE, "--max-wait must be from 1ms to 1h");
      }
      ClusterClient client = client();
      Reply reply = client.write("POST", client.cluster() + "/storage/sync?timeout_ms=" + maxWait.toMillis(), "",
          maxWait.plus(client.timeout()));
      if (reply.status() == 503) { // some partitions may be uploaded, which the exit code UNREACHABLE would deny
        throw new CommandFailure(ExitCode.FAILED, reply.errorMessage(),
            "`ottla storage status` shows the errors; the sync can be repeated");
      }
      ClusterClient.checked(reply);
      console().print("uploaded all stable records and a checkpoint");
      return ExitCode.OK;
    }
  }

  @Command(name = "adopt", preprocessor = LeadingDashId.class,
      description = "Confirm that a restore's source is gone, so that retention and deletion apply to its objects.",
      footer = {"", "Examples:", "  ottla storage adopt SOURCE_CLUSTER_ID",
          "  ottla storage adopt SOURCE_CLUSTER_ID --server http://new-cluster:8082", "",
          "Never adopt in a drill: this cluster would delete records that the running source still needs. "
              + "`ottla storage status` lists the sources."})
  static final class Adopt extends ClientCommand {
    @Parameters(paramLabel = "CLUSTER_ID", description = "The ID of the cluster that was restored.")
    private String source = "";
    @Option(names = "--force", description = "Adopt although the source has a newer checkpoint than the restored one, "
        + "or another cluster has adopted it.")
    private boolean force;

    @Override
    public Integer call() {
      client().change("POST",
          "/storage/sources/" + ClusterClient.segment(source) + "/adopt" + (force ? "?force=true" : ""), "");
      console().print("adopted the objects of cluster " + source);
      return ExitCode.OK;
    }
  }
}
