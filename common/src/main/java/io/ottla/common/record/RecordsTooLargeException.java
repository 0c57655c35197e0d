package io.ottla.common.record;

/** Thrown when the records of a batch decompress or decode to more than their {@link Expansion} allows. */
public final class RecordsTooLargeException extends MalformedBatchException {
  private static final long serialVersionUID = 1L;

  RecordsTooLargeException(String message) {
    super(message);
  }
}
