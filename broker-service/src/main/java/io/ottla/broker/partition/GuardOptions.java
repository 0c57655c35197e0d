package io.ottla.broker.partition;

/**
 * The instructions for a guarded append that are not stored with the batch.
 *
 * @param expectedOffset the offset that the batch's first record must get, or {@link #ANY_OFFSET}
 * @param continuation whether another part of the request is committed with the same partition count, so that the
 *     leader accepts that count even if the topic has grown
 * @param knownPartitions the topic's partition count in the sender's metadata
 */
public record GuardOptions(long expectedOffset, boolean continuation, int knownPartitions) {
  public static final long ANY_OFFSET = -1;
}
