package io.ottla.common.memory;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;

/**
 * Reports that a request needs more memory than the budget could grant if no other request held any. The code is BUSY,
 * so that a caller never takes the record at which the memory ran out for an invalid one. A protocol whose clients
 * retry the whole request responds with {@link #forClient} instead.
 */
public final class ExceedsBudgetException extends OttlaException {
  private static final long serialVersionUID = 1L;

  ExceedsBudgetException(long maxBytes) {
    super(ErrorCode.BUSY, "The request needs more than the " + (maxBytes >> 20) + " MiB of memory that this broker has "
        + "for one request. Split it into smaller requests, or give the broker a larger heap.");
  }

  /** Returns the permanent error for a request that failed as a whole. */
  public OttlaException forClient() {
    return new OttlaException(ErrorCode.REQUEST_TOO_LARGE, String.valueOf(getMessage()));
  }
}
