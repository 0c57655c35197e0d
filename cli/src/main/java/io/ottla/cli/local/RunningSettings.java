package io.ottla.cli.local;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the settings that a node's process was started with to the cluster's stored settings. They differ after
 * {@code up --set} until the node is restarted.
 */
public final class RunningSettings {
  private final LocalCluster cluster;
  private final NodeSpec node;
  private final Optional<Map<String, String>> started;

  public RunningSettings(LocalCluster cluster, NodeSpec node) {
    this.cluster = cluster;
    this.node = node;
    this.started = cluster.process(node).settings();
  }

  /** Returns the names of the settings that a restart would change. The list is empty if the node is stopped. */
  public List<String> pending() {
    if (started.isEmpty()) {
      return List.of();
    }
    Map<String, String> wanted = wanted();
    TreeSet<String> names = new TreeSet<>(wanted.keySet());
    names.addAll(started.get().keySet());
    names.removeIf(name -> Objects.equals(wanted.get(name), started.get().get(name)));
    return new ArrayList<>(names);
  }

  /**
   * Returns whether a restart would change nothing except to add the default Kafka listener. This is the case for a
   * broker that started while no Kafka port was free.
   */
  public boolean lacksOnlyKafkaListener() {
    return pending().equals(List.of(NodeCommandLine.LISTENERS))
        && !cluster.spec().settings().containsKey(NodeCommandLine.LISTENERS)
        && NodeCommandLine.httpListeners(node).equals(started.orElseThrow().get(NodeCommandLine.LISTENERS));
  }

  private Map<String, String> wanted() {
    return NodeCommandLine.settings(cluster.directory(), cluster.spec(), node);
  }

  /** Returns the {@code --set} settings of the running process, or the stored ones if the node is stopped. */
  public NavigableMap<String, String> effective() {
    if (started.isEmpty()) {
      return new TreeMap<>(cluster.spec().settings());
    }
    ClusterSpec plain = cluster.spec().withoutSettings(cluster.spec().settings().keySet()).withKafkaPorts(Map.of());
    NavigableMap<String, String> settings = new TreeMap<>(started.get());
    NodeCommandLine.settings(cluster.directory(), plain, node).forEach(settings::remove);
    String listeners = settings.getOrDefault(NodeCommandLine.LISTENERS, "");
    if (NodeCommandLine.isDefaultWithKafka(node, listeners)
        && !listeners.equals(cluster.spec().settings().get(NodeCommandLine.LISTENERS))) {
      settings.remove(NodeCommandLine.LISTENERS);
    }
    return settings;
  }

  /** Returns the same settings as {@link #effective}, with the values of passwords and secrets masked. */
  public NavigableMap<String, String> printable() {
    NavigableMap<String, String> settings = effective();
    settings.replaceAll(
        (name, value) -> name.matches("(?i).*(password|secret|token|private-?key)") || value.contains("-----BEGIN")
            ? "***" : value);
    return settings;
  }

  /** Returns the URL at which clients currently reach the node. */
  public String clientUrl() {
    ClusterSpec spec = cluster.spec();
    return new ClusterSpec(spec.version(), spec.basePort(), effective(), spec.nodes()).clientUrl(node);
  }

  /** Returns how Kafka clients reach the running process, or the node's next process if the node is stopped. */
  public Optional<KafkaAccess> kafka() {
    return node.app().isBroker() ? KafkaAccess.of(started.orElseGet(this::wanted)) : Optional.empty();
  }
}
