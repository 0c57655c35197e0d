package io.ottla.broker.log;

import org.jspecify.annotations.Nullable;

/**
 * The retention settings of a log.
 *
 * @param maxAgeMs a segment is deleted when its newest record is older than this; -1 for no time limit
 * @param maxBytes the oldest segments are deleted as long as at least this many bytes remain; -1 for no size limit
 * @param deleteDelayMs how long the files of a removed segment are kept for reads in progress
 * @param local the limits for the local disk if the log is tiered, or else null
 */
public record Retention(long maxAgeMs, long maxBytes, long deleteDelayMs, @Nullable Retention local) {
  public static final Retention KEEP_ALL = new Retention(-1, -1, 60_000);

  public Retention {
    if (maxAgeMs < -1 || maxBytes < -1 || deleteDelayMs < 0) {
      throw new IllegalArgumentException(
          "invalid retention settings: " + maxAgeMs + " ms, " + maxBytes + " bytes, delay "
              + deleteDelayMs + " ms");
    }
  }

  /** Creates the settings of a log that is not tiered. */
  public Retention(long maxAgeMs, long maxBytes, long deleteDelayMs) {
    this(maxAgeMs, maxBytes, deleteDelayMs, null);
  }

  /** Returns these settings for a tiered log with the given limits for the local disk. */
  public Retention withLocal(long localMaxAgeMs, long localMaxBytes) {
    return new Retention(maxAgeMs, maxBytes, deleteDelayMs, new Retention(localMaxAgeMs, localMaxBytes, deleteDelayMs));
  }

  public boolean isTiered() {
    return local != null;
  }
}
