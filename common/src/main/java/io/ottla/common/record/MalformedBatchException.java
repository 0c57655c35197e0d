package io.ottla.common.record;

/** Thrown when a record batch is malformed or fails its checksum. The reader must not use any of its bytes. */
public sealed class MalformedBatchException extends RuntimeException permits RecordsTooLargeException {
  private static final long serialVersionUID = 1L;

  /** The message describes the problem and, if known, its offset. */
  public MalformedBatchException(String message) {
    super(message);
  }
}
