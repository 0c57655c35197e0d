package io.ottla.common.wire.replica;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The response to {@code GET /replica/v1/status}: the state of a broker's replicas, for operators and tests. */
public record ReplicaStatusResponse(int brokerId, long brokerEpoch, long appliedMetadataIndex, boolean fenced,
    List<Replica> replicas) {
  /**
   * The state of one local replica.
   *
   * @param role LEADER, FOLLOWER or OFFLINE
   * @param digest a digest of the bytes in {@code [logStartOffset, highWatermark)}; computed only if requested with
   *     {@code ?digest=true}
   * @param digestStartOffset the start of the digest's range in a tiered partition, which is the remote end, or null
   */
  public record Replica(UUID topicId, String topic, int partition, String role, int leaderEpoch, long logStartOffset,
      long highWatermark, long durableOffset, long logEndOffset, String digest,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long digestStartOffset) {}
}
