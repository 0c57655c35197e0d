package io.ottla.common.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header of {@code POST /replica/v1/append}: produce batches that reached another broker than the leader. The
 * batches follow in order (see {@link BinaryFrame}).
 *
 * @param fromBroker the broker that received the client's request
 * @param acks 0, 1 or -1 (all)
 * @param timeoutMs how long the leader may wait for the acks
 * @param clients whose records these are, so that the leader decides again whether they may write; null where there is
 *     nothing to decide, and from older brokers
 */
public record ForwardAppendRequest(String clusterId, int fromBroker, int acks, int timeoutMs, List<Item> items,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Caller> clients) {
  /** One batch for one partition. */
  public record Item(UUID topicId, int partition, int length) {}
}
