package io.ottla.cli.quorum;

import static io.ottla.cli.terminal.Progress.nowMs;

import io.ottla.cli.client.ActiveController;
import io.ottla.cli.client.OutcomeUnknown;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.ServerUnreachable;
import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.ControllerOptions;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Progress;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "quorum", description = "Inspect and change the controller quorum.",
    subcommands = {QuorumStatusCommand.class, QuorumCommand.AddVoter.class, QuorumCommand.RemoveVoter.class,
        QuorumCommand.Transfer.class, QuorumCommand.Snapshot.class, InspectCommand.class, RecoverCommand.class},
    footer = {"", "Examples:", "  ottla quorum status", "  ottla quorum status --json", "  ottla quorum add-voter 4",
        "  ottla quorum transfer --to 2"})
public final class QuorumCommand extends CommandGroup {
  private static String voters(JsonNode response) {
    return response.path("voters").valueStream()
        .map(voter -> voter.path("nodeId").asString() + " (directory " + voter.path("directoryId").asString() + ")")
        .collect(Collectors.joining(", ", "voters: ", ""));
  }

  /** A command that sends a request to the active controller. */
  abstract static class Change extends BaseCommand implements Callable<Integer> {
    @Mixin
    private ControllerOptions controllers = new ControllerOptions();

    @Option(names = "--json", description = "Print the response as JSON.")
    private boolean json;

    ActiveController active() {
      return controllers.active(context());
    }

    int report(Reply reply, Function<JsonNode, String> text) {
      if (!reply.ok()) {
        throw ActiveController.failure(reply);
      }
      console().print(json ? Json.pretty(reply.json()) : text.apply(reply.json()));
      return ExitCode.OK;
    }
  }

  abstract static class VoterChange extends Change {
    @Parameters(paramLabel = "NODE", description = "The controller's node ID.")
    int nodeId;

    @Option(names = "--directory", paramLabel = "UUID",
        description = "The ID of the controller's metadata directory, if the node ID is ambiguous.")
    @Nullable
    UUID directory;

    ObjectNode voter() {
      ObjectNode body = Json.object().put("nodeId", nodeId);
      return directory == null ? body : body.put("directoryId", directory.toString());
    }
  }

  @Command(name = "add-voter", description = "Promote a controller from observer to voter.",
      footer = {"", "Examples:", "  ottla quorum add-voter 3", "  ottla quorum add-voter 4 --timeout 300", "",
          "The controller must be running and following the quorum. The command waits until it has caught up."})
  static final class AddVoter extends VoterChange {
    private static final long RETRY_MS = 200;
    /**
     * How long to wait for the leader to see a controller's new metadata directory. A controller whose disk was
     * replaced may still be starting; until it has started, the leader knows only its old directory, which is already a
     * voter.
     */
    private static final long APPEARS_MS = 20_000;
    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60",
        description = "How long to wait for the controller to appear and catch up (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Override
    public Integer call() throws InterruptedException {
      ActiveController active = active();
      long startMs = nowMs();
      long deadlineMs = startMs + timeoutSeconds * 1_000L;
      Progress progress = new Progress(console());
      boolean responseLost = false;
      while (true) {
        Reply reply = null;
        String reason;
        try {
          reply = active.post("/raft/v1/voters/add", voter());
          reason = message(reply);
        } catch (ServerUnreachable | OutcomeUnknown elected) {
          // An election is in progress or has interrupted the request. A retry is safe: a voter is added only once.
          if (isLast(deadlineMs)) {
            progress.clear();
            throw responseLost && elected instanceof ServerUnreachable ? doubtful(elected.text()) : elected;
          }
          responseLost |= elected instanceof OutcomeUnknown;
          reason = elected.text();
        }
        boolean mayCome = reply != null && (mayCome(reply) || (mayAppear(reply) && nowMs() - startMs < APPEARS_MS));
        if (reply != null && (!mayCome || isLast(deadlineMs))) {
          progress.clear();
          return conclude(reply, responseLost);
        }
        String why = reason;
        progress.update(() -> "waiting for controller " + nodeId + ": " + why);
        Thread.sleep(RETRY_MS);
      }
    }

    /** Returns whether there is no time left for another attempt. */
    private static boolean isLast(long deadlineMs) {
      return nowMs() + RETRY_MS >= deadlineMs;
    }

    /** Reports the final response. After a lost response, an error does not prove that the earlier attempt failed. */
    private int conclude(Reply reply, boolean responseLost) {
      if (reply.ok() || !responseLost) {
        return report(reply, QuorumCommand::voters);
      }
      if (!message(reply).contains("is a voter already")) {
        throw doubtful(message(reply));
      }
      if (directory == null) {
        throw lostBefore(message(reply), "this voter may be the intended directory, or the directory that it replaces");
      }
      console().printErr("controller " + nodeId + " is a voter");
      return ExitCode.OK;
    }

    private static OutcomeUnknown doubtful(String message) {
      return lostBefore(message, "the controller may or may not be a voter");
    }

    private static OutcomeUnknown lostBefore(String message, String doubt) {
      return new OutcomeUnknown(message + ". An earlier response was lost: " + doubt + "; check with `ottla quorum "
          + "status`");
    }

    private static String message(Reply reply) {
      return reply.json().path("message").asString();
    }

    private static boolean mayAppear(Reply reply) {
      return !reply.ok() && message(reply).contains("no other directory of it has shown itself");
    }

    /** Returns whether a retry may succeed, because the controller has merely not appeared or caught up yet. */
    private static boolean mayCome(Reply reply) {
      return ActiveController.isBusy(reply)
          || (!reply.ok() && message(reply).contains("follows this leader as observer"));
    }
  }

  @Command(name = "remove-voter", description = "Remove a controller from the voters. It can continue as an observer.",
      footer = {"", "Examples:", "  ottla quorum remove-voter 3",
          "  ottla quorum remove-voter 3 --directory 87dfcb46-a293-4761-9111-51a5a642a07c"})
  static final class RemoveVoter extends VoterChange {
    @Override
    public Integer call() throws InterruptedException {
      return report(active().post("/raft/v1/voters/remove", voter()), QuorumCommand::voters);
    }
  }

  @Command(name = "transfer", description = "Transfer leadership of the quorum to another voter.",
      footer = {"", "Examples:", "  ottla quorum transfer", "  ottla quorum transfer --to 2"})
  static final class Transfer extends Change {
    @Option(names = "--to", paramLabel = "NODE", description = "The new leader. Default: the most up-to-date voter.")
    private @Nullable Integer target;

    @Override
    public Integer call() throws InterruptedException {
      ObjectNode body = Json.object();
      if (target != null) {
        body.put("nodeId", target);
      }
      Reply reply = active().post("/raft/v1/transfer", body);
      return report(reply,
          result -> "leader " + result.path("leaderId").asString() + ", term " + result.path("term").asString());
    }
  }

  @Command(name = "snapshot", description = "Write a metadata snapshot on the active controller.",
      footer = {"", "Examples:", "  ottla quorum snapshot", "  ottla quorum snapshot --json", "",
          "Controllers write snapshots automatically after 20 MiB of log or one hour."})
  static final class Snapshot extends Change {
    @Override
    public Integer call() throws InterruptedException {
      Reply reply = active().post("/raft/v1/snapshot", Json.object());
      return report(reply,
          result -> "snapshot up to index " + result.path("lastIndex").asString() + ", term "
              + result.path("lastTerm").asString() + ", " + result.path("sizeInBytes").asString() + " bytes, "
              + result.path("millis").asString() + " ms");
    }
  }
}
