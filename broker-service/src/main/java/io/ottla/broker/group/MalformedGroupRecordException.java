package io.ottla.broker.group;

/**
 * A record of the offsets topic that this version cannot read. Going on without it could lose offsets, so the
 * coordinator does not open.
 */
public final class MalformedGroupRecordException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MalformedGroupRecordException(String message) {
    super(message);
  }
}
