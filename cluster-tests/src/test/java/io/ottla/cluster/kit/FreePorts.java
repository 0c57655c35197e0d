package io.ottla.cluster.kit;

import io.ottla.cli.local.Ports;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;

/**
 * Allocates free loopback ports. The ports are below the ephemeral port range, so that an outgoing connection cannot
 * take a node's port while the node is down.
 */
public final class FreePorts {
  private static final int LOWEST = 12_000;
  private static final int HIGHEST = 30_000;
  private static final int MOST_ATTEMPTS = 10_000;

  private final Random random = new Random();
  private final Set<Integer> given = new HashSet<>();

  /** Returns a free port that has not been returned before. */
  public int next() {
    for (int attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
      int port = random.nextInt(LOWEST, HIGHEST);
      if (!given.contains(port) && Ports.isFree(port)) {
        given.add(port);
        return port;
      }
    }
    throw new IllegalStateException("no free port between " + LOWEST + " and " + HIGHEST);
  }
}
