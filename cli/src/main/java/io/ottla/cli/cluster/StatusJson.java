package io.ottla.cli.cluster;

import io.ottla.cli.local.KafkaAccess;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeProbe.NodeStatus;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.local.RunningSettings;
import io.ottla.cli.terminal.Json;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the JSON output of {@code status --json}, {@code up --json} and {@code dev --json}. The format is stable. */
final class StatusJson {
  private StatusJson() {
  }

  static String of(LocalCluster cluster) throws InterruptedException {
    ObjectNode status = Json.object().put("dataDir", cluster.directory().root().toString()).put("basePort",
        cluster.spec().basePort());
    ArrayNode nodes = status.putArray("nodes");
    for (NodeStatus seen : cluster.probeNodes()) {
      nodes.add(node(cluster, seen));
    }
    return Json.pretty(status);
  }

  private static ObjectNode node(LocalCluster cluster, NodeStatus seen) {
    NodeSpec spec = seen.node();
    ObjectNode node = Json.object().put("id", spec.id());
    ArrayNode roles = node.putArray("roles");
    spec.app().roles().forEach(roles::add);
    node.put("state", seen.state().word());
    seen.process().ifPresentOrElse(process -> node.put("pid", process.pid()), () -> node.putNull("pid"));
    RunningSettings settings = new RunningSettings(cluster, spec);
    settings.printable().forEach(node.putObject("settings")::put);
    settings.pending().forEach(node.putArray("pendingSettings")::add);
    if (spec.clientPort() == 0) {
      node.putNull("clientUrl");
    } else {
      node.put("clientUrl", settings.clientUrl());
    }
    node.put("kafkaAddress", settings.kafka().map(KafkaAccess::address).orElse(null));
    return node.put("internalUrl", spec.internalUrl()).put("managementUrl", spec.managementUrl())
        .put("dataDir", cluster.directory().nodeData(spec).toString())
        .put("logFile", cluster.directory().logFile(spec).toString());
  }
}
