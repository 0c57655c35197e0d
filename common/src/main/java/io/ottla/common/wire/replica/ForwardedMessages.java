package io.ottla.common.wire.replica;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Requests and responses that one broker forwards to the leader of a partition. */
public final class ForwardedMessages {
  private ForwardedMessages() {
  }

  /**
   * The header of a {@link ReplicaCalls#APPEND} request, which forwards produce batches from the broker that received
   * them to the leader. The batches follow in the order of the items (see {@link BinaryFrame}).
   *
   * @param fromBroker the broker that received the client's request
   * @param acks 0, 1 or -1 (all)
   * @param timeoutMs how long the leader may wait for acknowledgements
   * @param clients the clients that produced the records, so that the leader can authorize the write again; null if no
   *     authorization is needed
   * @param transactionalId the id of the atomic write that the batches belong to, or null
   */
  public record ForwardAppendRequest(String clusterId, int fromBroker, int acks, int timeoutMs,
      List<ForwardAppendRequest.Item> items,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Caller> clients,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String transactionalId) {
    /** Creates the header of batches that belong to no transaction. */
    public ForwardAppendRequest(String clusterId, int fromBroker, int acks, int timeoutMs,
        List<ForwardAppendRequest.Item> items, @Nullable List<Caller> clients) {
      this(clusterId, fromBroker, acks, timeoutMs, items, clients, null);
    }

    /** The partition and the length in bytes of one forwarded batch. */
    public record Item(UUID topicId, int partition, int length) {}
  }

  /** The response to a {@link ForwardAppendRequest}, with one result per batch in request order. */
  public record ForwardAppendResponse(List<ForwardAppendResponse.Item> items) {
    /**
     * The result for one batch.
     *
     * @param error null on success; otherwise, the error's outcome indicates whether the batch was written
     * @param baseOffset the offset of the batch's first record, or -1 on error
     * @param timeMs the timestamp that the leader assigned to records, or null if it assigned none
     * @param timeToAll whether the leader assigned {@code timeMs} to all records, or only to records without a
     *     timestamp
     * @param records the records that caused the batch to be rejected, or null if the error is not specific to records
     */
    public record Item(@Nullable ErrorCode error, @Nullable String message, long baseOffset, int leaderEpoch,
        @Nullable Long timeMs, boolean timeToAll, @Nullable List<RejectedRecord> records) {}

    /** The index in the batch of a rejected record, and the reason for the rejection. */
    public record RejectedRecord(int index, ErrorCode error, String message) {}
  }

  /**
   * The body of a {@link ReplicaCalls#READ} request, which forwards a client's read to the leader.
   *
   * @param offset the first offset to read; or {@link #EARLIEST}, {@link #LATEST}, {@code LATEST - n} for n records
   *     before the end, or {@code AT_TIMESTAMP + t} for the first record at or after time t
   * @param maxBytes the size limit; if a batch is available, at least one is returned regardless
   * @param maxWaitMs how long to wait for the first record
   * @param many set for a multi-partition read, which ignores the other position and limits
   * @param group set if this is not a read but a request to the group coordinator for this partition of the offsets
   *     topic; the response is then a {@link ForwardGroupResponse}
   * @param clients the clients to authorize, as in {@link ForwardAppendRequest}
   * @param uncommitted whether to also read the records of open and aborted transactions
   */
  public record ForwardReadRequest(String clusterId, UUID topicId, int partition, long offset, int maxBytes,
      int minBytes,
      int maxWaitMs, @Nullable Many many, @Nullable JsonNode group,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Caller> clients,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean uncommitted) {
    /** The {@code offset} value that selects the first readable offset. */
    public static final long EARLIEST = Long.MIN_VALUE;
    /**
     * The {@code offset} value that selects the end of the readable offsets. {@code LATEST - n}, down to {@link
     * Integer#MIN_VALUE}, selects the offset n records before that end.
     */
    public static final long LATEST = -1L;
    /**
     * The base {@code offset} value for a search by time. Adding a timestamp in epoch milliseconds selects the first
     * record at or after that time, or the end if there is no such record.
     */
    public static final long AT_TIMESTAMP = Long.MIN_VALUE + 1;
    /** The largest timestamp that can be added to {@link #AT_TIMESTAMP}. */
    public static final long MAX_TIMESTAMP = 1L << 62;

    /** Normalizes a JSON null node in {@code group} to a Java null. */
    public ForwardReadRequest {
      group = group == null || group.isNull() ? null : group;
    }

    /**
     * A read of several partitions of the topic, to which the leader responds with one {@link ForwardReadManyResponse}.
     *
     * @param positions the start offset in each partition, in the order in which the leader reads them
     * @param maxBytes the size limit for all partitions together
     * @param newsWithinMs 0 to read records; a positive value to only wait up to that long for new records, in which
     *     case the response contains no records and only signals that the sender should read again
     */
    public record Many(List<Position> positions, int maxBytes, int newsWithinMs) {}

    /** The start position in one partition. The offset has the same meaning as {@link ForwardReadRequest#offset}. */
    public record Position(int partition, long offset) {}
  }

  /**
   * The header of a read response. Whole record batches follow (see {@link BinaryFrame}); the first batch may start
   * before the requested offset.
   *
   * @param startOffset the absolute offset that the requested offset resolved to
   * @param highWatermark the first uncommitted offset
   * @param logStartOffset the first readable offset
   * @param recordsLength the size in bytes of the batches that follow
   * @param lastStableOffset null if no open transaction holds it below the high watermark
   */
  public record ForwardReadResponse(long startOffset, long highWatermark, long logStartOffset, int leaderEpoch,
      int recordsLength,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long lastStableOffset) {}

  /**
   * The header of the response to a multi-partition read. The record batches follow in the order of {@code parts} (see
   * {@link BinaryFrame}).
   *
   * @param parts one result per requested position, omitting the last positions if the size limit was reached; null
   *     only in a malformed response
   */
  public record ForwardReadManyResponse(@Nullable List<Part> parts) {
    /** One partition's result, as in {@link ForwardReadResponse}. The error and message are null on success. */
    public record Part(@Nullable ErrorCode error, @Nullable String message, long startOffset, long highWatermark,
        long logStartOffset, int leaderEpoch, int recordsLength,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long lastStableOffset) {}
  }

  /** The header of a group coordinator's response, which has no payload (see {@link BinaryFrame}). */
  public record ForwardGroupResponse(JsonNode answer) {}

  /**
   * The body of a {@link ReplicaCalls#DELETE_RECORDS} request, which makes a partition's leader delete its oldest
   * records.
   *
   * @param offset the first offset to keep, or {@link ForwardReadRequest#LATEST} for the high watermark
   * @param clients the clients to authorize, as in {@link ForwardAppendRequest}
   */
  public record DeleteRecordsRequest(String clusterId, UUID topicId, int partition, long offset,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Caller> clients) {}

  /** The leader's log start offset after a {@link DeleteRecordsRequest}. */
  public record DeleteRecordsResponse(long logStartOffset) {}
}
