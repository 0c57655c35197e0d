package io.ottla.cli.quorum;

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
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Queries every controller, so that a controller that disagrees or is unreachable is visible. */
@Command(name = "status", description = "Show each controller's term, role and log.",
    footer = {"", "Examples:", "  ottla quorum status", "  ottla quorum status --controller 127.0.0.1:9081 --json", "",
        "The exit code is 6 if there is no leader, and 4 if two controllers lead separate quorums."})
public final class QuorumStatusCommand extends BaseCommand implements Callable<Integer> {
  private static final ConcurrentQueries PLAIN_QUERIES =
      new ConcurrentQueries(Duration.ofSeconds(4), Duration.ofSeconds(2));
  private static final ConcurrentQueries TLS_QUERIES =
      new ConcurrentQueries(HttpTransport.defaultConnectTimeout(true), Duration.ofSeconds(4));
  @Mixin
  private ControllerOptions controllers = new ControllerOptions();
  @Option(names = "--json", description = "Print each controller's status as a JSON array.")
  private boolean json;

  /** One controller's status report, or the reason why it could not be fetched. */
  private record StatusResponse(URI controller, @Nullable JsonNode report, String problem) {}

  @Override
  public Integer call() throws InterruptedException {
    HttpTransport transport = controllers.transport(context());
    List<StatusResponse> responses = query(transport, controllers.urls(context()));
    Map<URI, JsonNode> recoveries = recoveries(transport, responses);
    if (json) {
      printJson(responses, recoveries);
    } else {
      print(responses);
      recoveries.values().forEach(recovery -> RecoveryProgress.print(console(), recovery));
    }
    leader(responses).flatMap(QuorumWarnings::ofObservers).ifPresent(console()::printErr);
    Optional<String> rivals = QuorumWarnings.ofLeaders(leaders(responses).toList());
    if (rivals.isPresent()) {
      console().printErr(rivals.get());
      return ExitCode.CONFLICT;
    }
    return leader(responses).isPresent() ? ExitCode.OK : ExitCode.UNREACHABLE;
  }

  /** Returns the status report of the quorum's leader, or empty if no controller reports that it is the leader. */
  public static Optional<JsonNode> leader(HttpTransport transport, Collection<URI> controllers)
      throws InterruptedException {
    return leader(query(transport, controllers));
  }

  /** Returns the status reports of the controllers that respond. */
  static List<JsonNode> reports(HttpTransport transport, Collection<URI> controllers) throws InterruptedException {
    return query(transport, controllers).stream().flatMap(one -> Optional.ofNullable(one.report()).stream()).toList();
  }

  private static List<StatusResponse> query(HttpTransport transport, Collection<URI> controllers)
      throws InterruptedException {
    boolean tls = controllers.stream().anyMatch(transport::usesTls);
    ConcurrentQueries queries = tls ? TLS_QUERIES : PLAIN_QUERIES;
    Map<URI, Result> results = queries.send(controllers,
        controller -> transport.exchange(controller, Call.get("/raft/v1/status", "application/json"), queries.limit()),
        Result.Responded.class::isInstance);
    Result late = new Result.NoResponse(tls ? "connect timed out" : "the request timed out");
    return controllers.stream().map(controller -> response(controller, results.getOrDefault(controller, late)))
        .toList();
  }

  private static StatusResponse response(URI controller, Result result) {
    return switch (result) {
      case Result.Responded(var reply) when reply.ok() -> new StatusResponse(controller, reply.json(), "");
      case Result.Responded(var reply) -> new StatusResponse(controller, null, reply.errorMessage());
      case Result.NotSent(var reason) -> new StatusResponse(controller, null, reason);
      case Result.NoResponse(var reason) -> new StatusResponse(controller, null, reason);
    };
  }

  /** Returns the progress of an unfinished quorum recovery, by active controller. */
  private static Map<URI, JsonNode> recoveries(HttpTransport transport, List<StatusResponse> responses)
      throws InterruptedException {
    Map<URI, JsonNode> recoveries = new LinkedHashMap<>();
    for (StatusResponse response : responses) {
      JsonNode report = response.report();
      if (report == null || !report.path("active").asBoolean()) {
        continue;
      }
      Call call = Call.get("/raft/v1/recovery", "application/json");
      Duration timeout = HttpTransport.defaultConnectTimeout(transport.usesTls(response.controller()));
      if (transport.exchange(response.controller(), call, timeout) instanceof Result.Responded(var reply) && reply.ok()
          && reply.json().path("inProgress").asBoolean()) {
        recoveries.put(response.controller(), reply.json());
      }
    }
    return recoveries;
  }

  /** Returns the report of the leader with the highest term, as a partitioned old leader may still claim to lead. */
  private static Optional<JsonNode> leader(List<StatusResponse> responses) {
    return leaders(responses).max(Comparator.comparingLong(report -> report.path("term").asLong()));
  }

  private static Stream<JsonNode> leaders(List<StatusResponse> responses) {
    return responses.stream().flatMap(response -> Optional.ofNullable(response.report()).stream())
        .filter(report -> report.path("role").asString().equalsIgnoreCase("leader"));
  }

  private void printJson(List<StatusResponse> responses, Map<URI, JsonNode> recoveries) {
    ArrayNode array = Json.array();
    for (StatusResponse response : responses) {
      ObjectNode entry = array.addObject().put("controller", response.controller().toString());
      JsonNode report = response.report();
      if (report == null) {
        entry.put("problem", response.problem());
      } else {
        entry.set("status", report);
      }
      if (recoveries.containsKey(response.controller())) {
        entry.set("recovery", recoveries.get(response.controller()));
      }
    }
    console().print(Json.pretty(array));
  }

  private void print(List<StatusResponse> responses) {
    Console console = console();
    Optional<JsonNode> leader = leader(responses);
    console.print(leader.map(report -> console.coloured(Console.Colour.GOOD,
        "leader " + report.path("nodeId").asString() + ", term " + report.path("term").asLong()))
        .orElse(console.coloured(Console.Colour.BAD, "no leader")));
    console.print("");
    Table table = new Table("ID", "CONTROLLER", "ROLE", "TERM", "COMMIT", "APPLIED", "BEHIND");
    long end = leader.map(report -> report.path("commitIndex").asLong()).orElse(-1L);
    for (StatusResponse response : responses) {
      String name = response.controller().getAuthority();
      JsonNode report = response.report();
      if (report == null) {
        table.row("?", name, response.problem(), "-", "-", "-", "-");
      } else {
        long commit = report.path("commitIndex").asLong();
        table.row(report.path("nodeId").asString(), name,
            report.path("role").asString(report.path("state").asString()).toLowerCase(Locale.ROOT),
            report.path("term").asLong(), commit, report.path("appliedIndex").asLong(),
            end < 0 ? "-" : Math.max(0, end - commit));
        String detail = report.path("detail").asString();
        if (!detail.isEmpty()) {
          console
              .printErr(
                  "controller " + report.path("nodeId").asString() + " is " + report.path("state").asString() + ": "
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
        String directory = member.path("directoryId").asString();
        boolean self = directory.equals(leader.path("directoryId").asString());
        JsonNode progress = progressOf(leader, directory);
        table.row(member.path("nodeId").asString(), directory,
            member.path("host").asString() + ":" + member.path("port").asString(),
            kind.substring(0, kind.length() - 1), self ? "-" : lag(progress),
            self ? "-" : progress.path("lastAckAgeMs").asString("-") + " ms");
      }
    }
    table.printTo(console);
    if (leader.path("votersIndex").asLong() > leader.path("commitIndex").asLong()) {
      console.printErr("the last change of the voters is not committed yet: it may still be undone");
    }
  }

  private static JsonNode progressOf(JsonNode leader, String directory) {
    for (JsonNode follower : leader.path("followers")) {
      if (follower.path("directoryId").asString().equals(directory)) {
        return follower;
      }
    }
    return MissingNode.getInstance();
  }

  private static String lag(JsonNode progress) {
    int percent = progress.path("snapshotPercent").asInt(-1);
    return percent < 0 ? progress.path("lag").asString("-") : "snapshot " + percent + " %";
  }
}
