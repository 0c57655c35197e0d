package io.ottla.controller.boot;

import io.ottla.controller.runtime.ControllerStatus;
import io.ottla.controller.runtime.LoopBeat;
import io.ottla.controller.runtime.NodeState;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Adapts a {@link ControllerNode} to Spring's lifecycle. The controller starts after the management server. It starts
 * before a broker in the same process and stops after it, because the broker's controlled shutdown needs a controller.
 */
public final class ControllerRole implements SmartLifecycle {
  private static final NodeState NOT_STARTED = new NodeState(NodeState.Stage.STARTING, "");

  private final Supplier<ControllerNode> starter;
  private volatile @Nullable ControllerNode node;

  ControllerRole(Supplier<ControllerNode> starter) {
    this.starter = starter;
  }

  @Override
  public void start() {
    node = starter.get();
  }

  @Override
  public void stop() {
    ControllerNode running = node;
    if (running != null) {
      running.close();
      node = null;
    }
  }

  @Override
  public boolean isRunning() {
    return node != null;
  }

  @Override
  public int getPhase() {
    return DEFAULT_PHASE - 1; // the broker has the default phase
  }

  NodeState state() {
    ControllerNode running = node;
    return running == null ? NOT_STARTED : running.state();
  }

  @Nullable
  ControllerStatus status() {
    ControllerNode running = node;
    return running == null ? null : running.status();
  }

  public List<LoopBeat> beats() {
    ControllerNode running = node;
    return running == null ? List.of() : running.beats();
  }
}
