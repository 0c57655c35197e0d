package io.ottla.broker.partition;

import io.ottla.common.metadata.KeyFence;
import org.jspecify.annotations.Nullable;

/**
 * The instructions for a guarded append or lookup that are not stored with the batch.
 *
 * @param expectedOffset the offset that the batch's first record must get, or {@link #ANY_OFFSET}
 * @param continuation whether another part of the request is committed with the same routing, so that the leader
 *     accepts the batch even if the topic has grown or the fence is outdated
 * @param knownPartitions the topic's partition count in the sender's metadata
 * @param fence null if the routing does not depend on the encoding of keys
 */
public record GuardOptions(long expectedOffset, boolean continuation, int knownPartitions, @Nullable KeyFence fence) {
  public static final long ANY_OFFSET = -1;

  public GuardOptions(long expectedOffset, boolean continuation, int knownPartitions) {
    this(expectedOffset, continuation, knownPartitions, null);
  }
}
