package io.ottla.cluster.faults.kinds;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.common.fault.CallFaults;
import io.ottla.common.http.FaultEndpoints;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** The faults of the network between the nodes. */
final class NetworkFaults {
  private final FaultContext context;
  private final ClusterHarness cluster;

  /** One direction between two nodes: the requests of {@code from}, and its responses to {@code to}. */
  private record Way(Node from, Node to) {}

  /** Drops the messages of a pair, of one node, or between two halves, in one direction or in both. */
  static final class Cut implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return new NetworkFaults(context).cut(context.random());
    }

    @Override
    public boolean keepsProcesses() {
      return true;
    }
  }

  /** Delays the messages between some nodes. */
  static final class Late implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return new NetworkFaults(context).delay(context.random());
    }

    @Override
    public boolean keepsProcesses() {
      return true;
    }
  }

  private NetworkFaults(FaultContext context) {
    this.context = context;
    this.cluster = context.cluster();
  }

  private Optional<Fault.Active> cut(Random random) {
    List<Node> nodes = cluster.nodes();
    Set<Node> inside = new HashSet<>();
    Node first = CheckedRun.any(nodes, random);
    inside.add(first);
    Set<Way> ways = new HashSet<>();
    switch (random.nextInt(4)) {
      case 0 -> {
        Node other = CheckedRun.any(nodes.stream().filter(node -> node != first).toList(), random);
        ways.add(new Way(first, other));
        if (random.nextBoolean()) {
          ways.add(new Way(other, first));
        }
      }
      case 1 -> between(inside, true, true, ways);
      case 2 -> {
        boolean deaf = random.nextBoolean();
        between(inside, deaf, !deaf, ways);
      }
      default -> {
        nodes.stream().filter(_ -> random.nextBoolean()).forEach(inside::add);
        between(inside, true, true, ways);
      }
    }
    return inject(ways, 0, 500 + random.nextInt(12_000));
  }

  private static String names(Set<Way> ways) {
    return ways.stream().map(way -> way.from().id() + ">" + way.to().id()).sorted().toList().toString();
  }

  private void between(Set<Node> inside, boolean inwards, boolean outwards, Set<Way> ways) {
    for (Node one : inside) {
      for (Node other : cluster.nodes()) {
        if (!inside.contains(other)) {
          if (inwards) {
            ways.add(new Way(other, one));
          }
          if (outwards) {
            ways.add(new Way(one, other));
          }
        }
      }
    }
  }

  private Optional<Fault.Active> delay(Random random) {
    Set<Way> ways = new HashSet<>();
    for (Node from : cluster.nodes()) {
      for (Node to : cluster.nodes()) {
        if (from != to && random.nextInt(3) == 0) {
          ways.add(new Way(from, to));
        }
      }
    }
    return inject(ways, 5 + random.nextInt(300), 500 + random.nextInt(8_000));
  }

  private Optional<Fault.Active> inject(Set<Way> ways, long delayMs, long holdMs) {
    return apply(ways, delayMs)
        ? Optional.of(new Fault.Active(List.of(), names(ways), holdMs, () -> apply(Set.of(), 0)))
        : Optional.empty();
  }

  /** Returns whether any node has accepted a rule. A node that is still starting does not. */
  private boolean apply(Set<Way> ways, long delayMs) {
    boolean accepted = false;
    for (Node node : context.all()) {
      List<CallFaults> rules = new ArrayList<>();
      for (Node peer : cluster.nodes()) {
        boolean there = ways.contains(new Way(node, peer));
        boolean back = ways.contains(new Way(peer, node));
        if (there || back) {
          rules.add(delayMs > 0
              ? new CallFaults(peer.internalAddress(), false, false, there ? delayMs : 0, back ? delayMs : 0)
              : new CallFaults(peer.internalAddress(), there, back, 0, 0));
        }
      }
      if (cluster.internal().tell(node, FaultEndpoints.CALLS, new FaultEndpoints.Calls(rules))) {
        accepted |= !rules.isEmpty();
      }
    }
    return accepted;
  }
}
