package io.ottla.broker.log.journal;

import io.ottla.broker.log.port.DiskSpace;
import io.ottla.broker.log.port.LogDirectory;

/**
 * Decides how large the journal may grow, when a checkpoint starts, and how fast it proceeds. A checkpoint costs one
 * flush for each written log, so a round lasts longer the more logs it has.
 */
public final class CheckpointPolicy {
  /** The maximum number of entries in a round, because replay keeps their positions on the heap. */
  public static final int MAX_ROUND_ENTRIES = 256 * 1024;
  /** The time without entries after which the journal frees its disk space. */
  public static final long IDLE_MS = 10_000;
  private static final long MIN_ROUND_MS = 1_000;
  private static final long MAX_ROUND_MS = 30_000;
  private static final long ROUND_MS_PER_LOG = 30;
  /** The used fraction of a round's bytes or entries at which its checkpoint starts. */
  private static final double DUE_FILL = 0.5;
  /** The fraction of the next round over which a checkpoint spreads its flushes. */
  private static final double SPREAD = 0.7;
  private static final int MIN_ROUND_BYTES = 1024 * 1024;
  /** The largest free-space margin of a log directory. */
  private static final long MARGIN_BYTES = 64L * 1024 * 1024;
  private static final int FREE_SPACE_FRACTION = 4;

  private CheckpointPolicy() {
  }

  /** Returns the size limit of each of the two files, which now use {@code allocatedBytes} together. */
  public static int maxRoundBytes(int maxJournalBytes, DiskSpace space, long allocatedBytes) {
    long share = space.totalBytes() == 0 ? maxJournalBytes
        : (space.usableBytes() - MARGIN_BYTES) / FREE_SPACE_FRACTION + allocatedBytes / FREE_SPACE_FRACTION;
    return (int) Math.min(maxJournalBytes / 2, Math.max(MIN_ROUND_BYTES, share / 2));
  }

  /** Returns whether a round that has used the fraction {@code fill} of its capacity should end. */
  public static boolean isDue(int logs, long ageMs, double fill) {
    return progress(logs, ageMs, fill) >= 1;
  }

  /** Returns how many of its logs a checkpoint should have flushed, given the age and the fill of the next round. */
  public static int flushesDue(int logs, long ageMs, double fill) {
    return (int) Math.min(logs, LogDirectory.CONCURRENCY + logs * progress(logs, ageMs, fill) / SPREAD);
  }

  private static double progress(int logs, long ageMs, double fill) {
    return Math.max((double) ageMs / Math.clamp(logs * ROUND_MS_PER_LOG, MIN_ROUND_MS, MAX_ROUND_MS), fill / DUE_FILL);
  }
}
