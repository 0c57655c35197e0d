package io.ottla.common.fault;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a node's disk does wrong.
 *
 * @param dropUnforced whether a SIGKILL loses what was written and not forced since this was switched on, as a power
 *     cut would
 * @param writeBackPercent with dropUnforced: how often a write brings a part of what is unforced to the disk after all,
 *     in any order, as an operating system may at any time
 * @param forceDelayMs how much longer each force takes, milliseconds
 * @param failForces whether forces fail
 * @param full whether there is no room for more
 * @param hungDirectory the id of a broker's log directory in which writes block until this fault is cleared, as on a
 *     frozen file system
 */
public record StorageFaults(boolean dropUnforced, int writeBackPercent, long forceDelayMs, boolean failForces,
    boolean full, @Nullable UUID hungDirectory) {
  /** A disk as it should be. */
  public static final StorageFaults NONE = new StorageFaults(false, 0, 0, false, false);
  private static final long MOST_DELAY_MS = 60_000;

  /** Faults without a hung directory. */
  public StorageFaults(boolean dropUnforced, int writeBackPercent, long forceDelayMs, boolean failForces,
      boolean full) {
    this(dropUnforced, writeBackPercent, forceDelayMs, failForces, full, null);
  }

  /** Checks the numbers. */
  public StorageFaults {
    if (forceDelayMs < 0 || forceDelayMs > MOST_DELAY_MS) {
      throw new IllegalArgumentException("forceDelayMs must be between 0 and " + MOST_DELAY_MS);
    }
    if (writeBackPercent < 0 || writeBackPercent > 100) {
      throw new IllegalArgumentException("writeBackPercent must be between 0 and 100");
    }
  }
}
