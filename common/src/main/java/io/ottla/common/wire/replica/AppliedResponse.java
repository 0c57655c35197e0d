package io.ottla.common.wire.replica;

/**
 * The response to {@code GET /replica/v1/applied?index=&maxWaitMs=}, with the index of the last metadata log entry that
 * the broker has applied. The broker responds when it reaches the requested index, or when the wait times out.
 */
public record AppliedResponse(long index) {
  public static final String PATH = "/replica/v1/applied";
}
