package io.ottla.cluster.faults.kinds;

import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Impairment;
import io.ottla.cluster.kit.Node;
import java.util.List;
import java.util.Optional;

/** Impairs one broker for long enough that the controller can route around it. */
abstract class DegradedBroker implements Fault {
  private final Impairment impairment;

  static final class SlowFlushes extends DegradedBroker {
    SlowFlushes() {
      super(Impairment.SLOW_FLUSHES);
    }
  }

  static final class SlowLink extends DegradedBroker {
    SlowLink() {
      super(Impairment.SLOW_LINK);
    }
  }

  static final class Pauses extends DegradedBroker {
    Pauses() {
      super(Impairment.PAUSES);
    }
  }

  static final class Unreachable extends DegradedBroker {
    Unreachable() {
      super(Impairment.UNREACHABLE);
    }
  }

  static final class HungDisk extends DegradedBroker {
    HungDisk() {
      super(Impairment.HUNG_DISK);
    }
  }

  DegradedBroker(Impairment impairment) {
    this.impairment = impairment;
  }

  /** Another fault can follow this one, but cannot precede it, because a paused node accepts no rule. */
  @Override
  public Optional<Active> inject(FaultContext context) {
    ClusterHarness cluster = context.cluster();
    List<Node> victims = !context.active().isEmpty() ? List.of()
        : context.one(node -> node.isBroker() && cluster.internal().isReady(node));
    return victims.stream().findFirst()
        .map(victim -> new Active(victims, 9_000 + context.random().nextInt(4_000), impairment.start(cluster, victim)));
  }

  @Override
  public boolean keepsProcesses() {
    return true;
  }
}
