package io.ottla.broker.lifecycle;

import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.HeartbeatResponse;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which heartbeats carry a {@link DiskReport}: one in each interval, and one as soon as the controller lacks a
 * report because it is new or has just unfenced this broker. A report follows only a successful heartbeat, so that a
 * broker which is trying to renew its lease sends small requests. This class is not thread-safe.
 */
final class DiskReportSchedule {
  private static final int HEARTBEATS_PER_REPORT = 20;
  private static final long NO_TERM = -1;

  private final long intervalMs;
  private final Supplier<@Nullable DiskReport> source;
  private long term = NO_TERM;
  private long sentAtMs;
  private boolean wanted;
  private boolean acknowledged;

  DiskReportSchedule(int heartbeatIntervalMs, Supplier<@Nullable DiskReport> source) {
    this.intervalMs = (long) HEARTBEATS_PER_REPORT * heartbeatIntervalMs;
    this.source = source;
  }

  /** Returns the report for the next heartbeat, or null if none is due or available. */
  @Nullable
  DiskReport next(long nowMs) {
    DiskReport report = acknowledged && (wanted || nowMs - sentAtMs >= intervalMs) ? source.get() : null;
    acknowledged = false;
    if (report != null) {
      wanted = false;
      sentAtMs = nowMs;
    }
    return report;
  }

  void onResponse(HeartbeatResponse response) {
    acknowledged = !response.fenced();
    wanted |= response.fenced() || response.term() != term;
    term = response.term();
  }
}
