package io.ottla.broker.log;

/**
 * The retention settings of a log.
 *
 * @param maxAgeMs a segment is deleted when its newest record is older than this; -1 for no time limit
 * @param maxBytes the oldest segments are deleted as long as at least this many bytes remain; -1 for no size limit
 * @param deleteDelayMs how long the files of a removed segment are kept for reads in progress
 */
public record Retention(long maxAgeMs, long maxBytes, long deleteDelayMs) {
  public static final Retention KEEP_ALL = new Retention(-1, -1, 60_000);

  public Retention {
    if (maxAgeMs < -1 || maxBytes < -1 || deleteDelayMs < 0) {
      throw new IllegalArgumentException(
          "invalid retention settings: " + maxAgeMs + " ms, " + maxBytes + " bytes, delay "
              + deleteDelayMs + " ms");
    }
  }
}
