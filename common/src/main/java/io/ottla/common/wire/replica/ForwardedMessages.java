package io.ottla.common.wire.replica;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Requests and responses that one broker forwards to the leader of a partition. */
public final class ForwardedMessages {
  private ForwardedMessages() {
  }

  /**
   * The header of {@code POST /replica/v1/append}: produce batches that reached another broker than the leader. The
   * batches follow in order (see {@link BinaryFrame}).
   *
   * @param fromBroker the broker that received the client's request
   * @param acks 0, 1 or -1 (all)
   * @param timeoutMs how long the leader may wait for the acks
   * @param clients whose records these are, so that the leader decides again whether they may write; null where there
   *     is nothing to decide, and from older brokers
   */
  public record ForwardAppendRequest(String clusterId, int fromBroker, int acks, int timeoutMs,
      List<ForwardAppendRequest.Item> items,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Caller> clients) {
    /** One batch for one partition. */
    public record Item(UUID topicId, int partition, int length) {}
  }

  /** Answers in the order of the request. */
  public record ForwardAppendResponse(List<ForwardAppendResponse.Item> items) {
    /**
     * @param error null on success; its outcome says whether anything was written
     * @param baseOffset offset of the batch's first record, -1 on error
     * @param timeMs the time that the leader gave to records, null if none got one
     * @param timeToAll whether all records got it, or only those without a timestamp
     * @param records those for which the batch was refused, null if it was not about single records
     */
    public record Item(@Nullable ErrorCode error, @Nullable String message, long baseOffset, int leaderEpoch,
        @Nullable Long timeMs, boolean timeToAll, @Nullable List<Refused> records) {}

    /** A record, by its index in the batch, and why it is refused. */
    public record Refused(int index, ErrorCode error, String message) {}
  }

  /**
   * {@code POST /replica/v1/read}: a client's read that reached another broker than the leader.
   *
   * @param offset first offset wanted, or {@link #EARLIEST}, {@link #LATEST}, {@code LATEST - n} for n before the end,
   *     or {@code AT_TIMESTAMP     + t} for the first record at or after a time
   * @param maxBytes bound; at least one batch is returned when there is one
   * @param maxWaitMs how long to wait for the first record
   * @param many set when more partitions than this one are meant; a broker that does not know it answers for this one
   * @param group set when not this partition of the offsets topic is meant but the coordinator of its groups: the call
   *     for it, which is answered with a {@link ForwardGroupResponse}
   * @param clients for whom it is, as in {@link ForwardAppendRequest}
   */
  public record ForwardReadRequest(String clusterId, UUID topicId, int partition, long offset, int maxBytes,
      int minBytes,
      int maxWaitMs, @Nullable Many many, @Nullable JsonNode group,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Caller> clients) {
    /** The first readable offset. */
    public static final long EARLIEST = Long.MIN_VALUE;
    /** The high watermark. Smaller values (down to the lowest int) count back from it. */
    public static final long LATEST = -1L;
    /**
     * Plus a timestamp, in milliseconds since 1970: the first record that is not earlier, or the high watermark if
     * there is none.
     */
    public static final long AT_TIMESTAMP = Long.MIN_VALUE + 1;
    /** Largest timestamp that can be asked for. */
    public static final long MAX_TIMESTAMP = 1L << 62;

    /** JSON has its own null. */
    public ForwardReadRequest {
      group = group == null || group.isNull() ? null : group;
    }

    /**
     * Partitions of the topic that the leader answers for at once, with a {@link ForwardReadManyResponse}.
     *
     * @param positions where to begin in each, in the order in which they are served
     * @param maxBytes bound for all of them together
     * @param newsWithinMs 0 to read; more to wait for records instead, at most so long: the answer then has none, and
     *     says only that it is time to read
     */
    public record Many(List<Position> positions, int maxBytes, int newsWithinMs) {}

    /** @param offset as {@link ForwardReadRequest#offset} */
    public record Position(int partition, long offset) {}
  }

  /**
   * The header of a read's answer; whole record batches follow, which may begin before the offset asked for (see
   * {@link BinaryFrame}).
   *
   * @param startOffset the offset the read resolved to
   * @param highWatermark first offset not committed
   * @param logStartOffset first readable offset
   * @param recordsLength bytes of batches that follow
   */
  public record ForwardReadResponse(long startOffset, long highWatermark, long logStartOffset, int leaderEpoch,
      int recordsLength) {}

  /**
   * The header of the answer to a read of many partitions; their record batches follow in the same order (see
   * {@link BinaryFrame}).
   *
   * @param parts one for each position, but for the last ones when there was no room for more; null from a broker that
   *     does not know such reads
   */
  public record ForwardReadManyResponse(@Nullable List<Part> parts) {
    /**
     * What a {@link ForwardReadResponse} says of one partition.
     *
     * @param error null when it was read; then the message is null as well
     */
    public record Part(@Nullable ErrorCode error, @Nullable String message, long startOffset, long highWatermark,
        long logStartOffset, int leaderEpoch, int recordsLength) {}
  }

  /**
   * The header of a group coordinator's answer; nothing follows (see {@link BinaryFrame}).
   *
   * @param answer null from a broker that knows no groups, and has answered with records
   */
  public record ForwardGroupResponse(@Nullable JsonNode answer) {}

  /**
   * {@link ReplicaCalls#DELETE_RECORDS}: asks a partition's leader to delete the oldest records.
   *
   * @param offset the first offset to keep, or {@link ForwardReadRequest#LATEST} for the high watermark
   * @param clients for whom it is, as in {@link ForwardAppendRequest}
   */
  public record DeleteRecordsRequest(String clusterId, UUID topicId, int partition, long offset,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Caller> clients) {}

  /**
   * The records below are gone.
   *
   * @param logStartOffset first readable offset at the leader; followers come after
   */
  public record DeleteRecordsResponse(long logStartOffset) {}
}
