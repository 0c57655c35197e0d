package io.ottla.broker.access;

/** A user has reached its share of a listener's connections. The adapter closes the connection after the response. */
public final class TooManyConnectionsException extends ThrottledException {
  private static final long serialVersionUID = 1L;

  TooManyConnectionsException(String message, long waitMs) {
    super(message, waitMs);
  }
}
