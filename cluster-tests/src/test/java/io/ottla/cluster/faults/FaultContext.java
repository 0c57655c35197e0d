package io.ottla.cluster.faults;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** Selects the victims of a fault. It leaves out the nodes that another fault affects. */
public record FaultContext(CheckedRun run, Random random, Collection<Fault.Active> active) {
  public ClusterHarness cluster() {
    return run.cluster();
  }

  public List<Node> all() {
    return cluster().nodes().stream()
        .filter(node -> node.isRunning() && active.stream().noneMatch(fault -> fault.victims().contains(node)))
        .toList();
  }

  /** Returns a random node that matches, or no node. */
  public List<Node> one(Predicate<Node> filter) {
    return shuffled(all()).stream().filter(filter).limit(1).toList();
  }

  public List<Node> one() {
    return one(_ -> true);
  }

  /** Returns at least {@code min} random nodes, or no node. */
  public List<Node> several(int min) {
    List<Node> nodes = shuffled(all());
    return nodes.size() < min ? List.of() : nodes.subList(0, random.nextInt(min, nodes.size() + 1));
  }

  public <T> List<T> shuffled(List<T> items) {
    List<T> order = new ArrayList<>(items);
    Collections.shuffle(order, random);
    return order;
  }
}
