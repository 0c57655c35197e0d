package io.ottla.cli.quorum;

import io.ottla.cli.client.ActiveController;
import io.ottla.cli.client.Reply;
import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.ControllerOptions;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "recover", description = "Rebuild the quorum after the loss of a majority of the controllers.",
    footer = {"", "Examples:", "  ottla quorum recover --from /var/lib/ottla/metadata",
        "  ottla quorum recover --from /var/lib/ottla/metadata --i-accept-loss",
        "  ottla quorum recover --from broker-101 --to controller-1/metadata --node-id 1 --i-accept-loss",
        "  ottla quorum recover --finish", "",
        "Stop all nodes first, and follow docs/guides/recovery.md. Only --finish needs a running cluster."})
final class RecoverCommand extends BaseCommand implements Callable<Integer> {
  @Option(names = "--from", paramLabel = "DIR",
      description = "The newest copy of the metadata, as `ottla quorum inspect` names it.")
  private @Nullable Path from;
  @Option(names = "--to", paramLabel = "DIR",
      description = "The metadata.log.dir of the new only voter. Default: the controller's directory in --from.")
  private @Nullable Path to;
  @Option(names = "--node-id", paramLabel = "ID", description = "The node ID of the controller that uses --to.")
  private @Nullable Integer nodeId;
  @Option(names = "--i-accept-loss",
      description = "Recover, and lose the metadata changes that the copy lacks. Without it, only print the plan.")
  private boolean acceptLoss;

  @Option(names = "--ignore-newer-copies",
      description = "Recover even if a broker or a running controller has newer metadata than --from.")
  private boolean ignoreNewerCopies;
  @Option(names = "--ignore-running-nodes",
      description = "Recover even if a node's address still accepts connections.")
  private boolean ignoreRunningNodes;
  @Option(names = "--finish",
      description = "End the recovery, and resume retention, compaction, balancing and subscriptions.")
  private boolean finish;
  @Mixin
  private ControllerOptions controllers = new ControllerOptions();

  @Override
  public Integer call() throws InterruptedException {
    if (finish) {
      reject("cannot be combined with --finish", "--from", "--to", "--node-id", "--i-accept-loss",
          "--ignore-newer-copies", "--ignore-running-nodes");
      return finish();
    }
    if (from == null) {
      throw new CommandFailure(ExitCode.USAGE, "specify --from or --finish",
          "`ottla quorum inspect DIR...` names the copy to recover from");
    }
    reject("applies only to --finish", "--controller", "--data-dir");
    if ((to == null) != (nodeId == null) || (nodeId != null && nodeId < 0)) {
      throw new CommandFailure(ExitCode.USAGE, "specify --to together with a --node-id of at least 0");
    }
    List<String> arguments = new ArrayList<>(List.of("recover", "--from", from.toString()));
    if (to != null) {
      arguments.addAll(List.of("--to", to.toString(), "--node-id", String.valueOf(nodeId)));
    }
    if (acceptLoss) {
      arguments.add("--i-accept-loss");
    }
    if (ignoreNewerCopies) {
      arguments.add("--ignore-newer-copies");
    }
    if (ignoreRunningNodes) {
      arguments.add("--ignore-running-nodes");
    }
    runningControllers().forEach(one -> arguments.addAll(List.of("--running", one)));
    return OfflineTool.run(context(), arguments);
  }

  /** Returns the node id, commit index and cluster id of each known controller that is still running. */
  private List<String> runningControllers() throws InterruptedException {
    try {
      List<URI> urls = controllers.urls(context());
      return QuorumStatusCommand.reports(controllers.transport(context()), urls).stream()
          .filter(report -> report.path("state").asString().equals("RUNNING"))
          .map(report -> report.path("nodeId").asInt() + "," + report.path("commitIndex").asLong() + ","
              + report.path("clusterId").asString())
          .toList();
    } catch (CommandFailure e) {
      return List.of(); // A recovery must also work without the controllers' addresses and secret.
    }
  }

  private void reject(String reason, String... options) {
    Stream.of(options).filter(spec().commandLine().getParseResult()::hasMatchedOption).findFirst().ifPresent(option -> {
      throw new CommandFailure(ExitCode.USAGE, option + " " + reason);
    });
  }

  private int finish() throws InterruptedException {
    Reply reply = controllers.active(context()).post("/raft/v1/recovery/finish", Json.object());
    if (!reply.ok()) {
      throw ActiveController.failure(reply);
    }
    console().print("the recovery is finished; subscriptions, retention, compaction and balancing resume");
    QuorumStatusCommand.leader(controllers.transport(context()), controllers.urls(context()))
        .flatMap(QuorumWarnings::ofObservers).ifPresent(console()::printErr);
    return ExitCode.OK;
  }
}
