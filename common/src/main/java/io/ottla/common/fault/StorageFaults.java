package io.ottla.common.fault;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The faults injected into a node's storage.
 *
 * @param dropUnforced whether a SIGKILL simulates a power failure by losing the unflushed data that was written since
 *     this fault was enabled
 * @param writeBackPercent with {@code dropUnforced}, the percentage of writes that also persist part of the unflushed
 *     data, in any order, as the operating system's write-back may do at any time
 * @param forceDelayMs the delay added to each flush, in milliseconds
 * @param failForces whether flushes fail
 * @param full whether the disk is full
 * @param hungDirectory the id of a broker's log directory in which writes block until this fault is cleared, as on a
 *     frozen file system
 */
public record StorageFaults(boolean dropUnforced, int writeBackPercent, long forceDelayMs, boolean failForces,
    boolean full, @Nullable UUID hungDirectory) {
  public static final StorageFaults NONE = new StorageFaults(false, 0, 0, false, false);
  private static final long MAX_DELAY_MS = 60_000;

  public StorageFaults(boolean dropUnforced, int writeBackPercent, long forceDelayMs, boolean failForces,
      boolean full) {
    this(dropUnforced, writeBackPercent, forceDelayMs, failForces, full, null);
  }

  public StorageFaults {
    if (forceDelayMs < 0 || forceDelayMs > MAX_DELAY_MS) {
      throw new IllegalArgumentException("forceDelayMs must be between 0 and " + MAX_DELAY_MS);
    }
    if (writeBackPercent < 0 || writeBackPercent > 100) {
      throw new IllegalArgumentException("writeBackPercent must be between 0 and 100");
    }
  }
}
