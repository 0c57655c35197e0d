package io.ottla.formats.security;

import java.util.List;
import java.util.stream.Stream;

/**
 * The secrets that a node or the CLI holds. A broker holds only the brokers' secrets, so that a compromised broker
 * cannot vote.
 *
 * @param controllers secrets that controllers share
 * @param brokers secrets that all nodes share
 */
public record NodeSecrets(List<NodeSecret> controllers, List<NodeSecret> brokers) {
  public static final NodeSecrets NONE = new NodeSecrets(List.of(), List.of());

  /** All secrets. The controllers' secrets, which grant more access, come first. */
  public List<NodeSecret> all() {
    return Stream.concat(controllers.stream(), brokers.stream()).toList();
  }
}
