package io.ottla.common.wire.replica;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /replica/v1/fetch}: a follower asks a leader for records.
 *
 * @param brokerId the follower
 * @param brokerEpoch its registration's epoch
 * @param requestSeq grows with each request of this fetcher; older ones are ignored
 * @param maxWaitMs how long the leader may hold the request while nothing is there
 * @param minBytes answer as soon as this much is there
 * @param maxBytes bound of the whole answer
 * @param partitions where the follower stands; in a session only those that it has not asked for since it heard of them
 * @param session null when the leader is to keep nothing of this request
 */
public record FetchRequest(String clusterId, int brokerId, long brokerEpoch, long requestSeq, int maxWaitMs,
    int minBytes,
    int maxBytes, List<Partition> partitions, @Nullable Session session) {

  /** Outside of any session. */
  public FetchRequest(String clusterId, int brokerId, long brokerEpoch, long requestSeq, int maxWaitMs, int minBytes,
      int maxBytes, List<Partition> partitions) {
    this(clusterId, brokerId, brokerEpoch, requestSeq, maxWaitMs, minBytes, maxBytes, partitions, null);
  }

  /**
   * A series of requests, each sent after the answer to the one before. The leader remembers what was asked for and not
   * answered yet.
   *
   * @param round 0 for the first one, which names all partitions; {@link #HURRY} for one beside them, which says that
   *     the follower has more to ask for, so that the request under way is answered at once
   */
  public record Session(long id, int round) {
    /** The round of a request that hurries the one under way. */
    public static final int HURRY = -1;
  }

  /**
   * @param replicaIncarnation random id written when the local log was created from nothing
   * @param currentLeaderEpoch the leader epoch the follower knows
   * @param fetchOffset the follower's log end offset
   * @param lastFetchedEpoch epoch of its last record, -1 for a fresh log
   * @param durableOffset end of what it has forced
   * @param knownHighWatermark the high watermark it knows; the leader answers early when its own is higher
   */
  public record Partition(UUID topicId, int partition, UUID replicaIncarnation, int currentLeaderEpoch,
      long fetchOffset,
      int lastFetchedEpoch, long durableOffset, long knownHighWatermark, long logStartOffset, int maxBytes) {}
}
