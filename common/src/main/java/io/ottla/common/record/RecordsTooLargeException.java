package io.ottla.common.record;

/** Thrown when the records of a batch decompress to more than {@link Compression#MAX_UNCOMPRESSED_BYTES}. */
public final class RecordsTooLargeException extends MalformedBatchException {
  private static final long serialVersionUID = 1L;

  RecordsTooLargeException(String message) {
    super(message);
  }
}
