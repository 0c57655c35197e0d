package io.ottla.cli.local;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Assigns the ports of a local cluster's Kafka listeners, first fit. Unlike a node's other ports, a Kafka port may
 * change between two starts, because nodes do not use it to reach each other.
 */
public final class KafkaPorts {
  /** The port on which Kafka clients expect a broker by default. */
  static final int STANDARD = 9092;
  /** The last port before the default ports of the brokers' internal listeners. */
  private static final int LAST_DEFAULT = 9179;
  private static final int BLOCK = ClusterSpec.MAX_NODES_PER_ROLE + 1;

  private KafkaPorts() {
  }

  /**
   * Returns a copy of the layout in which each broker has a Kafka port, as far as free ports exist. A broker keeps its
   * port unless the port is no longer available. The exception is the first broker of a cluster without a base port,
   * which returns to {@link #STANDARD} if that port is free while all brokers are stopped.
   *
   * @param running whether a node is running, in which case its own process may be using its port
   * @param free whether no process uses a port
   */
  public static ClusterSpec assign(ClusterSpec spec, Predicate<NodeSpec> running, IntPredicate free) {
    if (spec.settings().containsKey(NodeCommandLine.LISTENERS)) {
      return spec;
    }
    Set<Integer> used = new HashSet<>();
    spec.nodes().forEach(node -> used.addAll(node.ports()));
    String management = spec.settings().getOrDefault("management.server.port", "").strip();
    if (management.matches("\\d{1,5}")) {
      used.add(Integer.valueOf(management));
    }
    Map<Integer, Integer> ports = new TreeMap<>();
    NodeSpec first = spec.brokers().getFirst();
    if (spec.basePort() == 0 && spec.brokers().stream().noneMatch(running) && free.test(STANDARD)
        && used.add(STANDARD)) {
      ports.put(first.id(), STANDARD);
    }
    for (NodeSpec broker : spec.brokers()) {
      Integer port = spec.kafkaPorts().get(broker.id());
      if (port != null && !ports.containsKey(broker.id()) && (running.test(broker) || free.test(port))
          && used.add(port)) {
        ports.put(broker.id(), port);
      }
    }
    for (NodeSpec broker : spec.brokers()) {
      if (!ports.containsKey(broker.id())) {
        // Only the first broker may take the standard port.
        candidates(spec).filter(port -> !used.contains(port) && (port != STANDARD || broker.equals(first)))
            .filter(free).findFirst().ifPresent(port -> {
              used.add(port);
              ports.put(broker.id(), port);
            });
      }
    }
    return spec.withKafkaPorts(ports);
  }

  /** Returns the ports that a Kafka listener may use, in order of preference. */
  private static IntStream candidates(ClusterSpec spec) {
    if (spec.basePort() == 0) {
      return IntStream.rangeClosed(STANDARD, LAST_DEFAULT);
    }
    List<Integer> offsets = new ArrayList<>();
    if (spec.brokers().getFirst().app() == App.COMBINED) {
      // A cluster with separate roles and the same base port uses this port last.
      offsets.add(2 * BLOCK);
    }
    // The number of controllers never changes, so the unused parts of their two blocks stay unused.
    IntStream.range(BLOCK + 11, 2 * BLOCK).forEach(offsets::add);
    IntStream.range(3 * BLOCK + 11, 4 * BLOCK).forEach(offsets::add);
    IntStream.rangeClosed(1, 10).forEach(i -> offsets.addAll(List.of(BLOCK + i, 3 * BLOCK + i)));
    offsets.addAll(List.of(4 * BLOCK, 2 * BLOCK, 3 * BLOCK, BLOCK, 0));
    // Brokers that are added later need the three remaining blocks, from the bottom up.
    for (int i = BLOCK - 1; i > 0; i--) {
      offsets.addAll(List.of(i, 2 * BLOCK + i, 4 * BLOCK + i));
    }
    return offsets.stream().mapToInt(offset -> spec.basePort() + offset).filter(port -> port != STANDARD);
  }
}
