package io.ottla.cli.local;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The layout of a local cluster, which is chosen at the first start and stored in the data directory's
 * {@code cluster.json}. The nodes' ids and HTTP ports never change afterwards, because the quorum members use them to
 * identify each other.
 *
 * @param basePort the port from which all ports are derived, or 0 for the default ports
 * @param settings additional {@code key=value} settings for every node
 * @param kafkaPorts the port of each broker's Kafka listener by node id, as {@link KafkaPorts} assigned them
 */
public record ClusterSpec(int version, int basePort, Map<String, String> settings, List<NodeSpec> nodes,
    Map<Integer, Integer> kafkaPorts) {
  public static final int VERSION = 1;
  public static final int FIRST_BROKER_ID = 101;
  public static final int MAX_NODES_PER_ROLE = 19;
  private static final int HIGHEST_PORT = 65535;

  public ClusterSpec {
    settings = Map.copyOf(settings);
    nodes = List.copyOf(nodes);
    // The cluster.json of an earlier release does not have this field.
    kafkaPorts = kafkaPorts == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(kafkaPorts));
  }

  /** Creates a layout without Kafka listeners. */
  public ClusterSpec(int version, int basePort, Map<String, String> settings, List<NodeSpec> nodes) {
    this(version, basePort, settings, nodes, Map.of());
  }

  /**
   * Returns a layout with separate controller and broker nodes. With base port 0, the brokers' client ports start at
   * 8081 and the controllers' internal ports at 9081. With base port P, all ports are between P and P+99, so clusters
   * whose base ports are 100 apart can run concurrently.
   */
  public static ClusterSpec cluster(int controllers, int brokers, int basePort, Map<String, String> settings) {
    requireCount("controllers", controllers);
    requireCount("brokers", brokers);
    PortPlan ports = PortPlan.of(basePort);
    List<NodeSpec> nodes = new ArrayList<>();
    for (int i = 1; i <= controllers; i++) {
      nodes.add(new NodeSpec(i, App.CONTROLLER, 0, ports.controllerInternal() + i, ports.controllerManagement() + i));
    }
    for (int i = 1; i <= brokers; i++) {
      nodes.add(new NodeSpec(FIRST_BROKER_ID + i - 1, App.BROKER, ports.client() + i, ports.brokerInternal() + i,
          ports.brokerManagement() + i));
    }
    return new ClusterSpec(VERSION, basePort, settings, nodes);
  }

  /** Returns a layout with one combined node. Its client port is the base port, or 8080 if the base port is 0. */
  public static ClusterSpec combined(int basePort, Map<String, String> settings) {
    PortPlan ports = PortPlan.of(basePort);
    return new ClusterSpec(VERSION, basePort, settings, List.of(
        new NodeSpec(1, App.COMBINED, ports.client(), ports.controllerInternal(), ports.controllerManagement())));
  }

  public Optional<NodeSpec> node(int id) {
    return nodes.stream().filter(node -> node.id() == id).findFirst();
  }

  @JsonIgnore
  public List<NodeSpec> controllers() {
    return nodes.stream().filter(node -> node.app().isController()).toList();
  }

  @JsonIgnore
  public List<NodeSpec> brokers() {
    return nodes.stream().filter(node -> node.app().isBroker()).toList();
  }

  @JsonIgnore
  public List<URI> clientUrls() {
    return brokers().stream().map(node -> URI.create(clientUrl(node))).toList();
  }

  /** Returns a node's client URL (https if the client listener uses TLS), or an empty string for a controller. */
  public String clientUrl(NodeSpec node) {
    boolean tls = !settings.getOrDefault("ssl.bundle.client", "").isBlank()
        && Arrays.stream(settings.getOrDefault("listener.security.protocol.map", "").split(",")).map(String::strip)
            .noneMatch("CLIENT:PLAINTEXT"::equals);
    return tls ? node.clientUrl().replaceFirst("^http:", "https:") : node.clientUrl();
  }

  /** Returns the value of {@code controller.quorum.initial.voters}, such as {@code 1@127.0.0.1:9081,…}. */
  @JsonIgnore
  public String voters() {
    return String.join(",", controllers().stream()
        .map(node -> node.id() + "@" + NodeSpec.HOST + ":" + node.internalPort()).toList());
  }

  /** Returns a copy in which the given settings are added to the stored settings or override them. */
  public ClusterSpec withSettings(Map<String, String> changed) {
    Map<String, String> merged = new TreeMap<>(settings);
    merged.putAll(changed);
    return new ClusterSpec(version, basePort, merged, nodes, kafkaPorts);
  }

  public ClusterSpec withoutSettings(Collection<String> names) {
    Map<String, String> kept = new TreeMap<>(settings);
    names.forEach(kept::remove);
    return new ClusterSpec(version, basePort, kept, nodes, kafkaPorts);
  }

  public ClusterSpec withKafkaPorts(Map<Integer, Integer> ports) {
    return new ClusterSpec(version, basePort, settings, nodes, ports);
  }

  /** Returns whether this layout has the same nodes as the other layout, apart from any additional brokers. */
  public boolean extendsBrokersOf(ClusterSpec other) {
    return nodes.containsAll(other.nodes) && controllers().equals(other.controllers());
  }

  private static void requireCount(String what, int count) {
    if (count < 1 || count > MAX_NODES_PER_ROLE) {
      throw new IllegalArgumentException(what + " must be 1.." + MAX_NODES_PER_ROLE + ", not " + count);
    }
  }

  /** The port ranges of a layout. Each component is the port just before the first port of its range. */
  private record PortPlan(int client, int controllerInternal, int brokerInternal, int controllerManagement,
      int brokerManagement) {
    private static final int STEP = MAX_NODES_PER_ROLE + 1;

    static PortPlan of(int basePort) {
      if (basePort == 0)
        return new PortPlan(8080, 9080, 9180, 9280, 9380);
      if (basePort < 1024 || basePort + 5 * STEP > HIGHEST_PORT) {
        throw new IllegalArgumentException(
            "the base port must be 1024.." + (HIGHEST_PORT - 5 * STEP) + ", not " + basePort);
      }
      return new PortPlan(basePort, basePort + STEP, basePort + 2 * STEP, basePort + 3 * STEP, basePort + 4 * STEP);
    }
  }
}
