package io.ottla.common.wire.replica;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The body of a {@link ReplicaCalls#FETCH} request, with which a follower fetches records from a leader.
 *
 * @param brokerId the follower's broker id
 * @param brokerEpoch the follower's broker epoch
 * @param requestSeq increases with each request from this process; the leader ignores older requests
 * @param maxWaitMs how long the leader may delay the response while there are no records
 * @param minBytes the leader responds as soon as this many bytes are available
 * @param maxBytes the size limit of the whole response
 * @param partitions the follower's fetch positions; within a session, only the partitions that the follower has not
 *     requested again since they last appeared in a response
 * @param session the fetch session, or null if the leader should keep no state for this request
 * @param copyBytes how many bytes of throttled records the follower accepts in the response, or null for none
 * @param declinesConsumers whether the leader must not redirect consumers to the follower
 */
public record FetchRequest(String clusterId, int brokerId, long brokerEpoch, long requestSeq, int maxWaitMs,
    int minBytes,
    int maxBytes, List<Partition> partitions, @Nullable Session session,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer copyBytes,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean declinesConsumers) {

  public FetchRequest(String clusterId, int brokerId, long brokerEpoch, long requestSeq, int maxWaitMs, int minBytes,
      int maxBytes, List<Partition> partitions, @Nullable Session session, @Nullable Integer copyBytes) {
    this(clusterId, brokerId, brokerEpoch, requestSeq, maxWaitMs, minBytes, maxBytes, partitions, session, copyBytes,
        false);
  }

  public FetchRequest(String clusterId, int brokerId, long brokerEpoch, long requestSeq, int maxWaitMs, int minBytes,
      int maxBytes, List<Partition> partitions, @Nullable Session session) {
    this(clusterId, brokerId, brokerEpoch, requestSeq, maxWaitMs, minBytes, maxBytes, partitions, session, null);
  }

  public FetchRequest(String clusterId, int brokerId, long brokerEpoch, long requestSeq, int maxWaitMs, int minBytes,
      int maxBytes, List<Partition> partitions) {
    this(clusterId, brokerId, brokerEpoch, requestSeq, maxWaitMs, minBytes, maxBytes, partitions, null);
  }

  /**
   * An incremental fetch session. The follower sends each request only after the previous response, and the leader
   * remembers the requested partitions that it has not yet included in a response.
   *
   * @param round 0 for the first request, which lists all partitions; {@link #HURRY} for an out-of-band request, which
   *     signals that the follower has more to fetch, so the leader must complete the pending request immediately
   * @param fetcher the number of the follower's fetcher, each of which has its own session. Odd numbers fetch the
   *     replicas outside the ISR.
   */
  public record Session(long id, int round, @JsonInclude(JsonInclude.Include.NON_DEFAULT) int fetcher) {
    /** The {@code round} of an out-of-band request that makes the leader respond to the delayed fetch immediately. */
    public static final int HURRY = -1;
    /** The number of sessions that a leader keeps for one follower. */
    public static final int MAX_FETCHERS = 32;

    public Session(long id, int round) {
      this(id, round, 0);
    }
  }

  /** Returns {@link Session#fetcher}, or 0 without a session. */
  public int fetcher() {
    return session == null ? 0 : session.fetcher();
  }

  /**
   * A page of the leader's producer state.
   *
   * @param startOffset the page describes the batches below this offset
   * @param sinceOffset if above 0, the page omits the producers that have no open transaction and have not written at
   *     or above this offset
   * @param afterId the page has the producers with higher ids. If this is {@link Long#MAX_VALUE}, the page has the
   *     requests of producer sessions that end after {@code sinceOffset}.
   */
  public record Producers(long startOffset, long sinceOffset, long afterId) {}

  /**
   * The follower's fetch position in one partition.
   *
   * @param replicaIncarnation a random id that was stored when the follower created its log from scratch
   * @param currentLeaderEpoch the leader epoch known to the follower
   * @param fetchOffset the follower's log end offset
   * @param lastFetchedEpoch the leader epoch of the follower's last record, or -1 for a new log
   * @param durableOffset the offset up to which the follower has flushed its log
   * @param knownHighWatermark the follower's high watermark; the leader responds early if its own is higher
   * @param knownRemovalHorizon the leader's removal horizon as the follower knows it, or null if the response
   *     should omit it
   * @param producers the page of producer state to return instead of records, or null
   * @param hasReaders whether consumers read from the follower, so that the leader must report a new high watermark
   *     immediately
   * @param copyEnd for a replica that is being added or rebuilt, the offset at which its throttled copy ends, or -1 if
   *     no leader has assigned that offset yet; otherwise null.
   * @param matchingEnd for a follower that has committed records which the leader lacks, the offset up to which the
   *     logs match; otherwise null. Release 0.4.0 ignores the field.
   */
  public record Partition(UUID topicId, int partition, UUID replicaIncarnation, int currentLeaderEpoch,
      long fetchOffset, int lastFetchedEpoch, long durableOffset, long knownHighWatermark, long logStartOffset,
      int maxBytes, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long knownRemovalHorizon,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Producers producers,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasReaders,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long copyEnd,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long matchingEnd) {

    /** Creates the position of a follower without consumers that is not being added or rebuilt. */
    public Partition(UUID topicId, int partition, UUID replicaIncarnation, int currentLeaderEpoch, long fetchOffset,
        int lastFetchedEpoch, long durableOffset, long knownHighWatermark, long logStartOffset, int maxBytes,
        @Nullable Long knownRemovalHorizon, @Nullable Producers producers) {
      this(topicId, partition, replicaIncarnation, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, durableOffset,
          knownHighWatermark, logStartOffset, maxBytes, knownRemovalHorizon, producers, false, null, null);
    }

    /** Creates the position of a follower that requests records. */
    public Partition(UUID topicId, int partition, UUID replicaIncarnation, int currentLeaderEpoch, long fetchOffset,
        int lastFetchedEpoch, long durableOffset, long knownHighWatermark, long logStartOffset, int maxBytes,
        @Nullable Long knownRemovalHorizon) {
      this(topicId, partition, replicaIncarnation, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, durableOffset,
          knownHighWatermark, logStartOffset, maxBytes, knownRemovalHorizon, null);
    }

    /** Creates the position of a follower that requests no removal horizon. */
    public Partition(UUID topicId, int partition, UUID replicaIncarnation, int currentLeaderEpoch, long fetchOffset,
        int lastFetchedEpoch, long durableOffset, long knownHighWatermark, long logStartOffset, int maxBytes) {
      this(topicId, partition, replicaIncarnation, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, durableOffset,
          knownHighWatermark, logStartOffset, maxBytes, null);
    }

    Partition withKnownRemovalHorizon(long horizon) {
      return new Partition(topicId, partition, replicaIncarnation, currentLeaderEpoch, fetchOffset, lastFetchedEpoch,
          durableOffset, knownHighWatermark, logStartOffset, maxBytes, horizon);
    }

    /** Returns this position for a follower from which consumers read. */
    public Partition withReaders() {
      return new Partition(topicId, partition, replicaIncarnation, currentLeaderEpoch, fetchOffset, lastFetchedEpoch,
          durableOffset, knownHighWatermark, logStartOffset, maxBytes, knownRemovalHorizon, producers, true,
          copyEnd, matchingEnd);
    }

    /** Returns whether the response must include the leader's removal horizon. */
    public boolean lacksRemovalHorizon(long horizon) {
      return knownRemovalHorizon != null && knownRemovalHorizon != horizon;
    }
  }
}
