package io.ottla.cli.partitions;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.partitions.ReplicaReports.Agreement;
import io.ottla.cli.partitions.ReplicaReports.Replica;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Queries every broker for its own replicas, so that differences between brokers are visible. */
@Command(name = "describe",
    description = "Show each replica as its broker reports it, and whether the replicas match.",
    footer = {"", "Examples:", "  ottla partitions describe orders --digests",
        "  ottla partitions describe orders --broker 10.0.0.1:9090,10.0.0.2:9090 --json", "",
        "With --digests, the contents are also compared: replicas with the same offsets must contain the same bytes. "
            + "The exit code is 1 if contents differ, 3 if no responding broker has the topic, and 6 if no broker "
            + "responds."})
final class PartitionsDescribeCommand extends BaseCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Parameters(paramLabel = "TOPIC")
  private String topic = "";
  @Option(names = "--digests", description = "Also compare checksums of the replicas' contents.")
  private boolean digests;
  @Option(names = "--broker", paramLabel = "URL", split = ",",
      description = "Internal URL or host:port of a broker; specify all brokers. Default: the local cluster's brokers.")
  private List<String> brokers = new ArrayList<>();
  @Option(names = "--data-dir", paramLabel = "DIR", description = "Use the local cluster in this data directory.")
  private @Nullable Path dataDirectory;
  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    ReplicaReports reports = queryBrokers();
    if (reports.partitions().isEmpty()) {
      throw reports.anyResponse()
          ? new CommandFailure(ExitCode.NOT_FOUND, "no responding broker has a replica of " + topic)
          : new CommandFailure(ExitCode.UNREACHABLE, "no broker responds: " + reports.problems());
    }
    if (json) {
      printJson(reports);
    } else {
      print(reports);
    }
    return reports.count(Agreement.DIFFERENT) > 0 ? ExitCode.FAILED : ExitCode.OK;
  }

  private ReplicaReports queryBrokers() throws InterruptedException {
    HttpTransport transport = context().internalTransport(dataDirectory);
    ReplicaReports reports = new ReplicaReports(topic, digests);
    for (URI broker : urls()) {
      Result result = transport.exchange(broker, Call.get("/replica/v1/status?digest=" + digests, "application/json"),
          TIMEOUT);
      switch (result) {
        case Result.Responded(var reply) when reply.ok() -> reports.add(reply.json());
        case Result.Responded(var reply) -> reports.addProblem(broker, reply.errorMessage());
        case Result.NotSent(var reason) -> reports.addProblem(broker, reason);
        case Result.NoResponse(var reason) -> reports.addProblem(broker, reason);
      }
    }
    return reports;
  }

  private List<URI> urls() {
    if (!brokers.isEmpty()) {
      return brokers.stream().map(ServerOptions::url).toList();
    }
    return context().runningCluster(dataDirectory)
        .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "no local cluster is running",
            "start one with `ottla up`, or specify the brokers' internal listeners with `--broker HOST:PORT`"))
        .spec().brokers().stream().map(NodeSpec::internalUrl).map(URI::create).toList();
  }

  private void print(ReplicaReports reports) {
    Console console = console();
    reports.problems().forEach(problem -> console.printErr("no response from " + problem));
    int different = reports.count(Agreement.DIFFERENT);
    int apart = reports.count(Agreement.APART);
    console.print(topic + ": " + (different > 0
        ? console.coloured(Console.Colour.BAD, console.count(different, "partition")
            + " with DIFFERENT contents")
        : apart > 0
            ? console.coloured(Console.Colour.WARN, console.count(apart, "partition")
                + console.wording(" whose replicas have different offsets",
                    " whose replicas stand at different places"))
            : console.coloured(Console.Colour.GOOD,
                digests ? "replicas are equal"
                    : console.wording("replicas have the same offsets", "replicas stand at the same place"))));
    console.print("");
    Table table = digests
        ? new Table("PARTITION", "BROKER", "ROLE", "EPOCH", "START", "HW", "DURABLE", "END", "REPLICAS", "DIGEST")
        : new Table("PARTITION", "BROKER", "ROLE", "EPOCH", "START", "HW", "DURABLE", "END", "REPLICAS");
    for (Map.Entry<Integer, List<Replica>> partition : reports.partitions().entrySet()) {
      String agreement = reports.agreement(partition.getKey()).name().toLowerCase(Locale.ROOT);
      for (Replica one : partition.getValue()) {
        List<Object> cells = new ArrayList<>(List.of(partition.getKey(), one.broker(),
            one.role().toLowerCase(Locale.ROOT), one.leaderEpoch(), one.logStart(), one.highWatermark(),
            one.durable(), one.logEnd(), agreement));
        if (digests) {
          cells.add(one.digest());
        }
        table.row(cells.toArray());
      }
    }
    table.printTo(console);
  }

  private void printJson(ReplicaReports reports) {
    ObjectNode root = Json.object().put("topic", topic);
    ArrayNode problems = root.putArray("problems");
    reports.problems().forEach(problems::add);
    ArrayNode partitions = root.putArray("partitions");
    reports.partitions().forEach((number, replicas) -> {
      ArrayNode list = partitions.addObject().put("partition", number)
          .put("replicas_are", reports.agreement(number).name().toLowerCase(Locale.ROOT))
          .putArray("replicas");
      for (Replica one : replicas) {
        ObjectNode entry = list.addObject().put("broker", one.broker()).put("role", one.role())
            .put("leader_epoch", one.leaderEpoch()).put("log_start_offset", one.logStart())
            .put("high_watermark", one.highWatermark()).put("durable_offset", one.durable())
            .put("log_end_offset", one.logEnd());
        if (digests) {
          entry.put("digest", one.digest());
        }
      }
    });
    console().print(Json.pretty(root));
  }
}
