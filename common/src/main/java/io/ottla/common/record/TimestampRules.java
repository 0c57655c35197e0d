package io.ottla.common.record;

import io.ottla.common.error.ErrorCode;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The rules that a leader applies to the timestamps that producers send.
 *
 * @param appendTime whether the leader replaces all timestamps with its own time
 *     ({@code message.timestamp.type=LogAppendTime})
 * @param beforeMaxMs how far a timestamp may be before the leader's time ({@code message.timestamp.before.max.ms})
 * @param afterMaxMs how far a timestamp may be after the leader's time ({@code message.timestamp.after.max.ms})
 */
public record TimestampRules(boolean appendTime, long beforeMaxMs, long afterMaxMs) {
  /** The value for a record without a timestamp. */
  public static final long NONE = -1;

  public TimestampRules {
    if (beforeMaxMs < 0 || afterMaxMs < 0) {
      throw new IllegalArgumentException(
          "timestamp limits must not be negative: " + beforeMaxMs + " ms, " + afterMaxMs + " ms");
    }
  }

  /** Returns the rejection for a record with an invalid timestamp, or null if the timestamp is valid. */
  @Nullable
  RecordError rejection(int index, long timestamp, long nowMs) {
    if (appendTime || timestamp == NONE) {
      return null;
    }
    if (timestamp < 0) {
      return new RecordError(index, ErrorCode.INVALID_TIMESTAMP, "The record's timestamp " + timestamp
          + " is negative.");
    }
    if (nowMs - timestamp > beforeMaxMs) {
      return rejection(index, timestamp, "before", beforeMaxMs, nowMs);
    }
    return timestamp - nowMs > afterMaxMs ? rejection(index, timestamp, "after", afterMaxMs, nowMs) : null;
  }

  private static RecordError rejection(int index, long timestamp, String side, long limitMs, long nowMs) {
    return new RecordError(index, ErrorCode.INVALID_TIMESTAMP, "The record's timestamp " + timestamp + " ("
        + Instant.ofEpochMilli(timestamp) + ") is " + Math.abs(timestamp - nowMs) + " ms " + side
        + " the clock of the partition's leader (" + Instant.ofEpochMilli(nowMs) + "); message.timestamp." + side
        + ".max.ms allows " + limitMs + ".");
  }
}
