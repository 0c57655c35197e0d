package io.ottla.broker.records.produce;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;

/** The error of a whole request whose idempotency key is reused or in use, or whose marker does not fit into memory. */
public final class KeyRejection extends OttlaException {
  private static final long serialVersionUID = 1L;

  private final long windowMs;

  KeyRejection(RecordResult.Failed failed, long windowMs) {
    super(failed.code() == ErrorCode.OVERLOADED ? ErrorCode.TOO_MANY_KEYS : failed.code(), failed.message());
    this.windowMs = windowMs;
  }

  /** See {@link GuardReceipt#windowMs}. */
  public long windowMs() {
    return windowMs;
  }
}
