package io.ottla.cli.local;

import java.util.List;

/** The three applications that a node can run, one for each combination of roles. */
public enum App {
  CONTROLLER("controller-service"),
  BROKER("broker-service"),
  /** A controller and a broker in one process. */
  COMBINED("standalone");

  private final String module;

  App(String module) {
    this.module = module;
  }

  /** Returns the Maven module that builds this application's {@code -exec} jar. */
  public String module() {
    return module;
  }

  /** Returns the values of {@code process.roles}. */
  public List<String> roles() {
    return switch (this) {
      case CONTROLLER -> List.of("controller");
      case BROKER -> List.of("broker");
      case COMBINED -> List.of("controller", "broker");
    };
  }

  public boolean isController() {
    return this != BROKER;
  }

  public boolean isBroker() {
    return this != CONTROLLER;
  }
}
