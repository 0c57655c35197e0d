package io.ottla.cli.bench;

import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Determines the start time of each request, in nanoseconds since the start of the run. Thread-safe.
 *
 * <p>In a closed loop, each client sends its next request when it has received the previous response. At a fixed rate,
 * each request has a scheduled start time whether or not a client is free, which avoids coordinated omission: if a
 * server stalls for a second, the stall counts for all requests scheduled in that second, not only for those in flight.
 */
public final class Schedule {
  /** The result of {@link #next} when no more requests are to be sent. */
  public static final long OVER = -1;
  private static final double NANOS = 1e9;

  private final long end;
  private final double gap;
  private final AtomicLong taken = new AtomicLong();

  private Schedule(long end, double gap) {
    this.end = end;
    this.gap = gap;
  }

  /** Returns a closed-loop schedule without a time limit. The run ends when the clients have no requests left. */
  public static Schedule untilDone() {
    return new Schedule(Long.MAX_VALUE, 0);
  }

  /** Returns a schedule with a fixed total rate for all clients, or a closed loop (no pacing) if the rate is 0. */
  public static Schedule lasting(long nanos, double requestsPerSecond) {
    return new Schedule(nanos, requestsPerSecond == 0 ? 0 : NANOS / requestsPerSecond);
  }

  /**
   * Returns the scheduled start of the next request for a client that is free now, or {@link #OVER} if the schedule has
   * ended. The time may be in the past.
   */
  public long next(long now) {
    if (gap == 0) // Allow at least one request, even if a busy machine delayed it past the end.
      return taken.getAndIncrement() == 0 || now < end ? now : OVER;
    if (now >= end)
      return OVER;
    long start = (long) (taken.getAndIncrement() * gap);
    return start < end ? start : OVER;
  }

  /**
   * Records the requests that were scheduled but never sent because no client was free. Call this method at the end of
   * the run. The latency of such a request is the time from its scheduled start to the end of the schedule.
   */
  public void addMissed(Histogram latencies) {
    if (gap == 0)
      return;
    for (long due = next(0); due != OVER; due = next(0)) {
      latencies.recordValue(end - due);
    }
  }
}
