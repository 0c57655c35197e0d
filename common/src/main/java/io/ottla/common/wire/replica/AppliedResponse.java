package io.ottla.common.wire.replica;

/**
 * The response to {@code GET /replica/v1/applied?index=&maxWaitMs=}. The broker responds when it has applied the
 * metadata log up to the requested index, or when the wait times out.
 *
 * @param index the index of the last applied entry
 */
public record AppliedResponse(long index) {
  public static final String PATH = "/replica/v1/applied";
}
