package io.ottla.broker.mirror.source;

import io.ottla.common.error.OttlaException;

/** The end of a connection that had been working, so that a new connection may serve the same request. */
final class ConnectionLostException extends OttlaException {
  private static final long serialVersionUID = 1L;

  ConnectionLostException(OttlaException cause) {
    super(cause.code(), cause.getMessage());
  }
}
