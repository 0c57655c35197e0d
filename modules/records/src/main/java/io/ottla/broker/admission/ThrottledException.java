package io.ottla.broker.admission;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;

/** Rejects a request without any effect, and carries the time after which the client may retry. */
public sealed class ThrottledException extends OttlaException permits UserLimits.TooManyConnectionsException {
  private static final long serialVersionUID = 1L;

  private final long waitMs;

  /** Rejects a request that exceeds a quota or a limit of its user. */
  public ThrottledException(String message, long waitMs) {
    this(ErrorCode.THROTTLED, message + " Retry in " + Math.ceilDiv(waitMs, 1000L) + " s.", waitMs);
  }

  ThrottledException(ErrorCode code, String message, long waitMs) {
    super(code, message);
    this.waitMs = waitMs;
  }

  /** Returns the time until the client may retry, rounded up to whole seconds. */
  public long waitSeconds() {
    return Math.ceilDiv(waitMs, 1000L);
  }
}
