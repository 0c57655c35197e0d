package io.ottla.broker.log;

/** Thrown when a segment is deleted or truncated during a read. This is not a failure; the caller retries the read. */
public final class SliceGoneException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SliceGoneException(String message, Throwable cause) {
    super(message, cause);
  }
}
