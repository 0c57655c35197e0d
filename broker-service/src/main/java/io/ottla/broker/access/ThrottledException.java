package io.ottla.broker.access;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;

/** A client has to wait before it tries again. */
public sealed class ThrottledException extends OttlaException permits TooManyConnectionsException {
  private static final long serialVersionUID = 1L;

  private final long waitMs;

  ThrottledException(String message, long waitMs) {
    super(ErrorCode.THROTTLED, message + " Try again in " + seconds(waitMs) + " s.");
    this.waitMs = waitMs;
  }

  /** How long, in whole seconds. */
  public long waitSeconds() {
    return seconds(waitMs);
  }

  private static long seconds(long ms) {
    return Math.ceilDiv(ms, 1000L);
  }
}
