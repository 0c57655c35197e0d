package io.ottla.cli.cluster;

import io.ottla.cli.local.KafkaAccess;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeCommandLine;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.local.RunningSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The lines that {@code up}, {@code dev} and {@code status} print about a local cluster's Kafka listeners. */
final class KafkaSummary {
  private final Map<NodeSpec, KafkaAccess> listeners = new LinkedHashMap<>();
  /** The brokers without a Kafka listener, by the remedy. */
  private final Map<String, List<String>> missing = new LinkedHashMap<>();

  KafkaSummary(LocalCluster cluster) {
    for (NodeSpec broker : cluster.spec().brokers()) {
      new RunningSettings(cluster, broker).kafka().ifPresentOrElse(access -> listeners.put(broker, access),
          () -> missing.computeIfAbsent(remedy(cluster, broker), _ -> new ArrayList<>()).add(broker.title()));
    }
  }

  private static String remedy(LocalCluster cluster, NodeSpec broker) {
    if (cluster.spec().settings().containsKey(NodeCommandLine.LISTENERS)) {
      return "add KAFKA://HOST:PORT to the setting listeners, or remove that setting with --unset listeners";
    }
    return cluster.spec().kafkaPorts().containsKey(broker.id()) ? "run this command again with --restart"
        : "no port is free in this cluster's range; free a port, or create a cluster with fewer nodes";
  }

  List<String> warnings() {
    return missing.entrySet().stream()
        .map(one -> "warning: no Kafka listener on " + String.join(", ", one.getValue()) + ": " + one.getKey())
        .toList();
  }

  /** Returns the value for {@code bootstrap.servers} and, on a secured cluster, the other client settings. */
  List<String> usage() {
    List<String> lines = new ArrayList<>();
    if (!listeners.isEmpty()) {
      lines.add("  kafka       " + listeners.values().stream().map(KafkaAccess::address)
          .collect(Collectors.joining(",")));
      List<String> settings = listeners.values().iterator().next().clientSettings();
      if (!settings.isEmpty()) {
        lines.add("              with " + String.join(" ", settings) + "; for certificates and credentials, see "
            + "docs/guides/securing-a-cluster.md");
      }
    }
    return lines;
  }

  Optional<String> addresses() {
    return listeners.isEmpty() ? Optional.empty()
        : Optional.of(listeners.entrySet().stream()
            .map(one -> one.getValue().address() + " (" + one.getKey().title() + ")")
            .collect(Collectors.joining(", ", "Kafka clients connect to ", "")));
  }
}
