package io.ottla.broker.log;

import org.jspecify.annotations.Nullable;

/** Settings of logs that differ from others in one thing. */
public final class LogConfigs {
  private LogConfigs() {
  }

  /** With other things that go by themselves. */
  public static LogConfig with(LogConfig base, Retention retention) {
    return make(base, base.segmentMs(), base.segmentIndexBytes(), retention, base.compaction(), base.segmentJitterMs(),
        base.flushPolicy());
  }

  /** With the log cleaned in another way, or not at all. */
  public static LogConfig with(LogConfig base, @Nullable Compaction compaction) {
    return make(base, base.segmentMs(), base.segmentIndexBytes(), base.retention(), compaction, base.segmentJitterMs(),
        base.flushPolicy());
  }

  /** With appends forced at other times. */
  public static LogConfig with(LogConfig base, LogConfig.FlushPolicy flushing) {
    return make(base, base.segmentMs(), base.segmentIndexBytes(), base.retention(), base.compaction(),
        base.segmentJitterMs(), flushing);
  }

  /** With other bounds on a segment's time span and index, and no jitter. */
  public static LogConfig rolling(LogConfig base, long segmentMs, int segmentIndexBytes) {
    return rolling(base, segmentMs, segmentIndexBytes, 0);
  }

  /** With other bounds on a segment's time span, by up to how much less it may be, and its index. */
  public static LogConfig rolling(LogConfig base, long segmentMs, int segmentIndexBytes, long jitterMs) {
    return make(base, segmentMs, segmentIndexBytes, base.retention(), base.compaction(), jitterMs, base.flushPolicy());
  }

  private static LogConfig make(LogConfig base, long segmentMs, int segmentIndexBytes, Retention retention,
      @Nullable Compaction compaction, long jitterMs, LogConfig.FlushPolicy flushing) {
    return new LogConfig(base.segmentBytes(), base.indexIntervalBytes(), base.limits(), segmentMs, segmentIndexBytes,
        retention, base.compression(), compaction, jitterMs, flushing);
  }
}
