package io.ottla.cli.quorum;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.ControllerOptions;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Queries every controller, so that a controller that disagrees or is unreachable is visible. */
@Command(name = "status", description = "Show each controller's term, role and log.",
    footer = {"", "Examples:", "  ottla quorum status", "  ottla quorum status --controller 127.0.0.1:9081 --json", "",
        "The exit code is 6 if there is no leader."})
public final class QuorumStatusCommand extends BaseCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  @Mixin
  private ControllerOptions controllers = new ControllerOptions();
  @Option(names = "--json", description = "Print each controller's status as a JSON array.")
  private boolean json;

  /** One controller's status report, or the reason why it could not be fetched. */
  private record Answer(URI controller, @Nullable JsonNode report, String problem) {}

  @Override
  public Integer call() throws InterruptedException {
    List<Answer> answers = ask(controllers.transport(context()), controllers.urls(context()));
    if (json) {
      printJson(answers);
    } else {
      print(answers);
    }
    return leader(answers).isPresent() ? ExitCode.OK : ExitCode.UNREACHABLE;
  }

  /** Returns the status report of the quorum's leader, or empty if no controller reports that it is the leader. */
  public static Optional<JsonNode> leader(HttpTransport transport, Collection<URI> controllers)
      throws InterruptedException {
    return leader(ask(transport, controllers));
  }

  private static List<Answer> ask(HttpTransport transport, Collection<URI> controllers)
      throws InterruptedException {
    List<Answer> answers = new ArrayList<>();
    for (URI controller : controllers) {
      answers.add(ask(transport, controller));
    }
    return answers;
  }

  private static Answer ask(HttpTransport transport, URI controller) throws InterruptedException {
    Result result = transport.exchange(controller, Call.get("/raft/v1/status", "application/json"), TIMEOUT);
    return switch (result) {
      case Result.Answered(var reply) when reply.ok() -> new Answer(controller, reply.json(), "");
      case Result.Answered(var reply) -> new Answer(controller, null, reply.errorMessage());
      case Result.NotSent(var reason) -> new Answer(controller, null, reason);
      case Result.NoAnswer(var reason) -> new Answer(controller, null, reason);
    };
  }

  /**
   * Returns the report of the leader with the highest term, because a partitioned former leader may still report itself
   * as the leader.
   */
  private static Optional<JsonNode> leader(List<Answer> answers) {
    return answers.stream().flatMap(answer -> Optional.ofNullable(answer.report()).stream())
        .filter(report -> report.path("role").asText().equalsIgnoreCase("leader"))
        .max(Comparator.comparingLong(report -> report.path("term").asLong()));
  }

  private void printJson(List<Answer> answers) {
    ArrayNode array = Json.array();
    for (Answer answer : answers) {
      ObjectNode entry = array.addObject().put("controller", answer.controller().toString());
      JsonNode report = answer.report();
      if (report == null) {
        entry.put("problem", answer.problem());
      } else {
        entry.set("status", report);
      }
    }
    console().print(Json.pretty(array));
  }

  private void print(List<Answer> answers) {
    Console console = console();
    Optional<JsonNode> leader = leader(answers);
    console.print(leader.map(report -> console.coloured(Console.Colour.GOOD,
        "leader " + report.path("nodeId").asText() + ", term " + report.path("term").asLong()))
        .orElse(console.coloured(Console.Colour.BAD, "no leader")));
    console.print("");
    Table table = new Table("ID", "CONTROLLER", "ROLE", "TERM", "COMMIT", "APPLIED", "BEHIND");
    long end = leader.map(report -> report.path("commitIndex").asLong()).orElse(-1L);
    for (Answer answer : answers) {
      String name = answer.controller().getAuthority();
      JsonNode report = answer.report();
      if (report == null) {
        table.row("?", name, answer.problem(), "-", "-", "-", "-");
      } else {
        long commit = report.path("commitIndex").asLong();
        table.row(report.path("nodeId").asText(), name,
            report.path("role").asText(report.path("state").asText()).toLowerCase(Locale.ROOT),
            report.path("term").asLong(), commit, report.path("appliedIndex").asLong(),
            end < 0 ? "-" : Math.max(0, end - commit));
        String detail = report.path("detail").asText();
        if (!detail.isEmpty()) {
          console.say("controller " + report.path("nodeId").asText() + " is " + report.path("state").asText() + ": "
              + detail);
        }
      }
    }
    table.printTo(console);
    leader.ifPresent(report -> printMembers(console, report));
  }

  /** Prints the voters and observers with their directory ids, as reported by the leader. */
  private static void printMembers(Console console, JsonNode leader) {
    if (leader.path("voters").isEmpty()) {
      return;
    }
    console.print("");
    Table table = new Table("ID", "DIRECTORY", "ADDRESS", "MEMBER", "LAG", "LAST ANSWER");
    for (String kind : List.of("voters", "observers")) {
      for (JsonNode member : leader.path(kind)) {
        String directory = member.path("directoryId").asText();
        boolean self = directory.equals(leader.path("directoryId").asText());
        JsonNode progress = progressOf(leader, directory);
        table.row(member.path("nodeId").asText(), directory,
            member.path("host").asText() + ":" + member.path("port").asText(),
            kind.substring(0, kind.length() - 1), self ? "-" : lag(progress),
            self ? "-" : progress.path("lastAckAgeMs").asText("-") + " ms");
      }
    }
    table.printTo(console);
    if (leader.path("votersIndex").asLong() > leader.path("commitIndex").asLong()) {
      console.say("the last change of the voters is not committed yet: it may still be undone");
    }
  }

  private static JsonNode progressOf(JsonNode leader, String directory) {
    for (JsonNode follower : leader.path("followers")) {
      if (follower.path("directoryId").asText().equals(directory)) {
        return follower;
      }
    }
    return MissingNode.getInstance();
  }

  private static String lag(JsonNode progress) {
    int percent = progress.path("snapshotPercent").asInt(-1);
    return percent < 0 ? progress.path("lag").asText("-") : "snapshot " + percent + " %";
  }
}
