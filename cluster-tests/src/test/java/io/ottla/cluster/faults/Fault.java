package io.ottla.cluster.faults;

import io.ottla.cluster.kit.Node;
import java.util.List;
import java.util.Optional;

/** A kind of fault. The fault run finds every implementation below {@code io.ottla.cluster}. */
public interface Fault {
  /** The position of a fault within a round. */
  enum Position {
    FIRST,
    /** Adds a broker. The next position removes one, so that most faults do not pay for a fourth broker's CPU time. */
    SCALE_OUT,
    SCALE_IN,
    RANDOM,
    LAST
  }

  /** An injected fault. The run calls {@code heal} after {@code holdMs}, and keeps other faults off the victims. */
  record Active(List<Node> victims, String target, long holdMs, Runnable heal) {
    public Active(List<Node> victims, long holdMs, Runnable heal) {
      this(victims, victims.toString(), holdMs, heal);
    }
  }

  /** Injects the fault. Returns empty if that is not possible now; the run then retries on a healthy cluster. */
  Optional<Active> inject(FaultContext context);

  /** Returns whether the run has the nodes and workloads that this fault needs. */
  default boolean appliesTo(CheckedRun run) {
    return true;
  }

  /** Returns whether the fault leaves all nodes running. Only then can a soak run see what accumulates in them. */
  default boolean keepsProcesses() {
    return false;
  }

  default Position position() {
    return Position.RANDOM;
  }
}
