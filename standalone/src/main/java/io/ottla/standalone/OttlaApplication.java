package io.ottla.standalone;

import io.ottla.common.boot.NodeApplication;
import io.ottla.common.config.Role;
import java.util.EnumSet;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Entry point of a process with both roles, {@code process.roles=controller,broker}. Without roles it is a node for
 * development.
 */
public final class OttlaApplication {
  private OttlaApplication() {
  }

  /** Runs both roles. */
  public static void main(String[] arguments) {
    new NodeApplication(StandaloneWiring.class, EnumSet.allOf(Role.class)) {
      @Override
      protected void complete(ConfigurableEnvironment environment) {
        DevelopmentNode.complete(environment);
      }
    }.run(arguments);
  }
}
