package io.ottla.broker.log;

/** Thrown when a segment is deleted, truncated or compacted during a read. The caller retries the read. */
public final class SliceGoneException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SliceGoneException(String message) {
    super(message);
  }

  public SliceGoneException(String message, Throwable cause) {
    super(message, cause);
  }
}
