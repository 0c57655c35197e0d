package io.ottla.cli.bench;

import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * When requests begin, in nanoseconds since the start of the run. In a closed loop each caller begins its next one when
 * it has the answer to the last. At a fixed rate each request has its time, whether a caller is free then or not: a
 * server that hangs for a second is charged with all requests that should have begun in it, not only with those that
 * were under way. Safe for use by many threads.
 */
public final class Schedule {
  /** Says that no further request begins. */
  public static final long OVER = -1;
  private static final double NANOS = 1e9;

  private final long end;
  private final double gap;
  private final AtomicLong taken = new AtomicLong();

  private Schedule(long end, double gap) {
    this.end = end;
    this.gap = gap;
  }

  /** A closed loop that ends when there is nothing left to do. */
  public static Schedule untilDone() {
    return new Schedule(Long.MAX_VALUE, 0);
  }

  /** A closed loop when the rate is 0, else so many requests a second, of all callers together. */
  public static Schedule lasting(long nanos, double requestsPerSecond) {
    return new Schedule(nanos, requestsPerSecond == 0 ? 0 : NANOS / requestsPerSecond);
  }

  /** When the next request of a caller that is free now should begin, or should have begun; or {@link #OVER}. */
  public long next(long now) {
    if (gap == 0) // one request at least, however busy the machine was meanwhile
      return taken.getAndIncrement() == 0 || now < end ? now : OVER;
    if (now >= end)
      return OVER;
    long start = (long) (taken.getAndIncrement() * gap);
    return start < end ? start : OVER;
  }

  /** At the end: requests whose time came, but no free caller, count with the time that they had waited by then. */
  public void addMissed(Histogram latencies) {
    if (gap == 0)
      return;
    for (long due = next(0); due != OVER; due = next(0)) {
      latencies.recordValue(end - due);
    }
  }
}
