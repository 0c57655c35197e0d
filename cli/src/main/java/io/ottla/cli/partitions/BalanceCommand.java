package io.ottla.cli.partitions;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Reply;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "balance", description = "Show or execute the plan that repairs and balances the replicas.",
    footer = {"", "Examples:", "  ottla partitions balance", "  ottla partitions balance --execute --wait", "",
        "The setting replica.balance.mode determines which moves the controller starts automatically. After --wait, "
            + "the exit code is 8 if moves or problems remain, and 4 if the controller has paused all moves."})
final class BalanceCommand extends ClientCommand {
  /** The controller computes a plan for each poll. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  @Option(names = "--execute", description = "Reassign partitions until the plan is empty, in any mode.")
  private boolean execute;
  @Option(names = "--wait", description = "Wait until the requested or automatic moves are complete.")
  private boolean wait;
  @Option(names = "--json", description = "Print the plan as JSON; with --wait, the last plan.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    ClusterClient client = client();
    String path = client.cluster() + "/balance";
    BalancePlan plan = parse(execute ? client.write("POST", path, "") : client.read(path, ClusterClient.JSON));
    if (!json) {
      plan.printTo(console());
    }
    if (wait && !isFinished(plan)) {
      plan = new MoveWatch(console(), new Maintenance(client), server.timeout(), POLL_INTERVAL)
          .until(() -> poll(client, path), this::isFinished, state -> state.progress(console()));
      if (!json) {
        console().print("");
        plan.printTo(console());
      }
    }
    if (json) {
      console().print(Json.compact(plan.json()));
    }
    if (wait && plan.isPaused()) {
      return ExitCode.CONFLICT;
    }
    return wait && !plan.isBalanced() ? ExitCode.PARTLY_DONE : ExitCode.OK;
  }

  private boolean isFinished(BalancePlan plan) {
    return plan.isPaused() || (plan.isIdle() && (execute || !plan.expectsAutomaticMoves()));
  }

  /** Reports a controller failover or a busy controller like an unreachable broker, so that the wait continues. */
  private static BalancePlan poll(ClusterClient client, String path) {
    Reply reply = client.read(path, ClusterClient.JSON);
    if (reply.status() >= 500 || reply.status() == 429 || reply.status() == 408) {
      throw client.unreachable(reply.errorMessage(), true);
    }
    return parse(reply);
  }

  private static BalancePlan parse(Reply reply) {
    return new BalancePlan(ClusterClient.checked(reply).json());
  }
}
