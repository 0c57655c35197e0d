package io.ottla.common.wire.broker;

import java.util.Map;
import java.util.Objects;

/**
 * The latencies that a broker has measured, in milliseconds. Each includes an operation that is still running.
 *
 * @param pauseMs the second longest of the process's recent pauses, because a single pause is no evidence
 * @param pausedPercent the share of the recent time that pauses have taken, without the longest
 * @param flushMs the time of a small write and its flush in the slowest log directory
 * @param directory the path of that directory
 * @param peerMs the round trip to each other active broker, by id
 */
public record LatencyReport(long pauseMs, int pausedPercent, long flushMs, String directory,
    Map<Integer, Long> peerMs) {
  /** A broker repeats a request to a peer after this time, so a longer round trip means that there is no response. */
  public static final long TIMEOUT_MS = 2_000;

  public LatencyReport {
    Objects.requireNonNull(directory, "directory");
    peerMs = Map.copyOf(peerMs);
  }
}
