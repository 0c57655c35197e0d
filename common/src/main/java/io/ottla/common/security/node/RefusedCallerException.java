package io.ottla.common.security.node;

import java.io.IOException;

/** The caller is not to be answered; nothing was done. */
public final class RefusedCallerException extends IOException {
  private static final long serialVersionUID = 1L;

  private final Refusal reason;

  /** @param reason is not told to the caller */
  public RefusedCallerException(Refusal reason) {
    super(reason.toString());
    this.reason = reason;
  }

  /** For the log and for metrics. */
  public Refusal reason() {
    return reason;
  }
}
