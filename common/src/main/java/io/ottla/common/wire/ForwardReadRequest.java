package io.ottla.common.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /replica/v1/read}: a client's read that reached another broker than the leader.
 *
 * @param offset first offset wanted, or {@link #EARLIEST}, {@link #LATEST}, {@code LATEST - n} for n before the end, or
 *     {@code AT_TIMESTAMP     + t} for the first record at or after a time
 * @param maxBytes bound; at least one batch is returned when there is one
 * @param maxWaitMs how long to wait for the first record
 * @param many set when more partitions than this one are meant; a broker that does not know it answers for this one
 * @param group set when not this partition of the offsets topic is meant but the coordinator of its groups: the call
 *     for it, which is answered with a {@link ForwardGroupResponse}
 * @param clients for whom it is, as in {@link ForwardAppendRequest}
 */
public record ForwardReadRequest(String clusterId, UUID topicId, int partition, long offset, int maxBytes, int minBytes,
    int maxWaitMs, @Nullable Many many, @Nullable JsonNode group,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Caller> clients) {
  /** The first readable offset. */
  public static final long EARLIEST = Long.MIN_VALUE;
  /** The high watermark. Smaller values (down to the lowest int) count back from it. */
  public static final long LATEST = -1L;
  /**
   * Plus a timestamp, in milliseconds since 1970: the first record that is not earlier, or the high watermark if there
   * is none.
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
