package io.ottla.cli.cluster;

import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeProbe.NodeStatus;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.local.RunningSettings;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "status", description = "Show the nodes of the local cluster, or of the cluster at --server.",
    footer = {"", "Examples:", "  ottla status", "  ottla status --server broker-1:8082",
        "  ottla status --json | jq -r '.nodes[] | select(.state != \"ready\") | .id'", "",
        "The states are ready, not-ready (responds, but must not receive requests), starting, unresponsive (running, "
            + "but does not respond) and stopped. With --server or OTTLA_SERVER, the command shows the states that "
            + "its controllers and brokers report."})
public final class StatusCommand extends ClientCommand {
  @Option(names = "--json", description = "Print each node's ID, roles, state, PID, URLs, Kafka address and data "
      + "directory as JSON.")
  private boolean json;
  @Option(names = "--in-sync",
      description = "Exit with code 1 unless all nodes are in service and all replicas are in sync.")
  private boolean mustBeInSync;

  @Override
  public Integer call() throws InterruptedException {
    LocalOptions options = new LocalOptions(server.dataDirectory());
    boolean named = context().environment().containsKey("OTTLA_SERVER");
    if (mustBeInSync || server.namesServer() || (named && options.nothingLocal(context()))) {
      RemoteStatus status = RemoteStatus.query(context(), server);
      status.print(console(), json);
      return mustBeInSync && !status.inSync() ? ExitCode.FAILED : ExitCode.OK;
    }
    List<LocalCluster> clusters = options.clusters(context());
    Console console = console();
    if (named && server.dataDirectory() == null)
      console.printErr("this is the local cluster; use --server for the cluster in OTTLA_SERVER");
    if (json) {
      // Always print exactly one JSON object for scripts: the running cluster, or else the first cluster.
      console.print(
          StatusJson.of(clusters.stream().filter(LocalCluster::isRunning)
              .findFirst().orElse(clusters.getFirst())));
      return ExitCode.OK;
    }
    for (LocalCluster cluster : clusters) {
      print(cluster);
    }
    return ExitCode.OK;
  }

  private void print(LocalCluster cluster) throws InterruptedException {
    Console console = console();
    console.print("data in " + cluster.directory().root());
    Table table = new Table("ID", "ROLES", "STATE", "PID", "CLIENT", "INTERNAL", "MANAGEMENT");
    Map<String, List<Integer>> notes = new LinkedHashMap<>();
    List<NodeStatus> statuses = cluster.probeNodes();
    for (NodeStatus seen : statuses) {
      NodeSpec node = seen.node();
      RunningSettings settings = new RunningSettings(cluster, node);
      List<String> lines = new ArrayList<>();
      if (seen.process().isPresent()) {
        settings.printable().forEach((name, value) -> lines.add("started with " + name + "=" + value));
      }
      settings.pending().forEach(name -> lines.add("restart needed to apply the change of " + name));
      lines.forEach(line -> notes.computeIfAbsent(line, _ -> new ArrayList<>()).add(node.id()));
      table.row(node.id(), String.join(",", node.app().roles()), seen.state().word(),
          seen.process().map(process -> Long.toString(process.pid())).orElse("-"),
          node.clientPort() == 0 ? "-" : settings.clientUrl(), node.internalUrl(), node.managementUrl());
    }
    table.printTo(console);
    // Print these lines to standard error, because scripts parse every line of standard output as a node.
    statuses.forEach(seen -> seen.warnings().forEach(console::printErr));
    new KafkaSummary(cluster).addresses().ifPresent(console::printErr);
    notes.forEach((line, nodes) -> console
        .printErr(line + " (nodes " + nodes.stream().map(String::valueOf).collect(Collectors.joining(", ")) + ")"));
  }
}
