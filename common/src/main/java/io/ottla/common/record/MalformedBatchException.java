package io.ottla.common.record;

/**
 * Thrown when bytes are not a well-formed record batch or fail the checksum. The reader must not use any of the bytes.
 */
public sealed class MalformedBatchException extends RuntimeException permits RecordsTooLargeException {
  private static final long serialVersionUID = 1L;

  /**
   * @param message describes the problem and, if known, its offset
   */
  public MalformedBatchException(String message) {
    super(message);
  }
}
