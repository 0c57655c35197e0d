package io.ottla.common.wire.replica;

/**
 * {@code GET /replica/v1/applied?index=&maxWaitMs=}: how far a broker has applied the metadata, once that is the index
 * asked for or the wait is over.
 *
 * @param index the last entry applied
 */
public record AppliedResponse(long index) {
  /** Where to ask. */
  public static final String PATH = "/replica/v1/applied";
}
