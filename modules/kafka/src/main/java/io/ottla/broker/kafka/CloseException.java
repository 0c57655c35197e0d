package io.ottla.broker.kafka;

import java.io.IOException;

/** Thrown to make the broker close a client's connection. */
final class CloseException extends IOException {
  private static final long serialVersionUID = 1L;

  private final CloseReason reason;

  CloseException(CloseReason reason, String detail) {
    super(detail);
    this.reason = reason;
  }

  CloseReason reason() {
    return reason;
  }
}
