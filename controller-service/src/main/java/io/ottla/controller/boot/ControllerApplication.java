package io.ottla.controller.boot;

import io.ottla.common.boot.NodeApplication;
import io.ottla.common.config.Role;
import java.util.Set;

/**
 * Entry point of a controller process. Exit codes beside those of every node: 3 damaged directory that needs an
 * operator.
 */
public final class ControllerApplication {
  private ControllerApplication() {
  }

  /** Runs a controller. */
  public static void main(String[] arguments) {
    new NodeApplication(ControllerWiring.class, Set.of(Role.CONTROLLER)).run(arguments);
  }
}
