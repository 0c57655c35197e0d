package io.ottla.cluster.faults.kinds;

import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** The faults that send signals to nodes. */
final class ProcessFaults {
  private ProcessFaults() {
  }

  /** Sends SIGKILL to any node. */
  static final class Kill implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return kill(context, context.one());
    }
  }

  /** Sends SIGKILL to the leader of a partition. */
  static final class KillLeader implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      Node leader = context.cluster().leader("orders", context.random().nextInt(6));
      return kill(context, context.one(node -> node.equals(leader)));
    }
  }

  /** Sends SIGKILL to the active controller. */
  static final class KillActive implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      Node active = context.cluster().activeController();
      return kill(context, context.one(node -> node.equals(active)));
    }
  }

  /** Sends SIGKILL to several nodes simultaneously. */
  static final class KillMany implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return kill(context, context.several(2));
    }
  }

  /** Sends SIGKILL to all nodes. It ends each round, so that the checkers see state that was recovered from disk. */
  static final class KillAll implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return kill(context, context.all());
    }

    @Override
    public Position position() {
      return Position.LAST;
    }
  }

  /** Sends SIGSTOP to any node, and later SIGCONT. */
  static final class Stop implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      Random random = context.random();
      return context.one().stream().findFirst().map(node -> {
        node.pause();
        return new Active(List.of(node), random.nextBoolean() ? 100 + random.nextInt(1_000) : random.nextInt(12_000),
            node::resume);
      });
    }

    @Override
    public boolean keepsProcesses() {
      return true;
    }
  }

  /** Sends SIGTERM to any node. */
  static final class Term implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return terminate(context, context.one());
    }
  }

  /** Sends SIGTERM to all nodes simultaneously. */
  static final class RestartAll implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return terminate(context, context.all());
    }
  }

  static Optional<Fault.Active> kill(FaultContext context, List<Node> victims) {
    context.cluster().killTogether(victims);
    return victims.isEmpty() ? Optional.empty()
        : Optional.of(new Fault.Active(victims, context.random().nextInt(6_000), () -> restart(context, victims)));
  }

  private static Optional<Fault.Active> terminate(FaultContext context, List<Node> victims) {
    if (victims.isEmpty()) {
      return Optional.empty();
    }
    victims.forEach(Node::signalTerm);
    return Optional.of(new Fault.Active(victims, context.random().nextInt(4_000), () -> {
      victims.forEach(Node::awaitTermination);
      restart(context, victims);
    }));
  }

  private static void restart(FaultContext context, List<Node> nodes) {
    for (Node node : context.shuffled(nodes)) {
      node.start();
      if (context.random().nextInt(3) == 0) {
        Waiting.pause(context.random().nextInt(1_500));
      }
    }
  }
}
