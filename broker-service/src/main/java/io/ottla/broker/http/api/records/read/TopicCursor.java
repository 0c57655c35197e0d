package io.ottla.broker.http.api.records.read;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * A pagination cursor with a client's position in each partition of a topic, such as {@code 0:57,1:12@<topic id>}.
 *
 * <p>A partition number is omitted if it is one higher than the previous number, so that a thousand partitions fit in a
 * header. The partition listed first is read first. If an offset is not known yet, the position is {@code t} followed
 * by a timestamp, and means the first record at or after that time. An unlisted partition starts at its first record.
 */
public record TopicCursor(List<ReadPosition> positions, UUID topicId) {
  static final String PARAMETER = "cursor";
  /** The maximum length of a cursor, which must fit twice into the header buffer that every response reserves. */
  private static final int MAX_LENGTH = 7_500;

  public static TopicCursor parse(String text) {
    int at = text.indexOf('@');
    List<ReadPosition> positions = new ArrayList<>();
    Set<Integer> named = new HashSet<>();
    try {
      int partition = -1;
      for (String entry : at <= 0 ? new String[0] : text.substring(0, at).split(",", -1)) {
        int colon = entry.indexOf(':');
        partition = colon < 0 ? partition + 1 : Integer.parseUnsignedInt(entry, 0, colon, 10);
        ReadPosition position = new ReadPosition(partition, from(entry.substring(colon + 1)));
        if (partition < 0 || !named.add(partition)) {
          throw malformed();
        }
        positions.add(position);
      }
      return new TopicCursor(positions, UUID.fromString(text.substring(at + 1)));
    } catch (IllegalArgumentException e) {
      throw malformed();
    }
  }

  private static OffsetSpec from(String text) {
    boolean time = text.startsWith("t");
    long number = Long.parseLong(time ? text.substring(1) : text);
    if (number < 0 || (time && number > ForwardReadRequest.MAX_TIMESTAMP)) {
      throw malformed();
    }
    return time ? new OffsetSpec.AtTime(number) : new OffsetSpec.At(number);
  }

  private static OttlaException malformed() {
    return ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'cursor' must be the value of the Next-Cursor "
        + "header of a previous response.");
  }

  /**
   * Returns the cursor's text form. A partition whose end offset is unknown, because its leader was unavailable, gets
   * the time at which the read started ({@code startMs}) as its position.
   */
  public String text(long startMs) {
    StringBuilder text = new StringBuilder();
    int before = -2;
    for (ReadPosition position : positions) {
      String offset = switch (position.from()) {
        case OffsetSpec.At at -> Long.toString(at.offset());
        case OffsetSpec.AtTime time -> "t" + time.timestamp();
        case OffsetSpec.BeforeEnd _ -> "t" + startMs;
        case OffsetSpec.Earliest _ -> "";
      };
      if (!offset.isEmpty()) {
        text.append(text.isEmpty() ? "" : ",");
        if (position.partition() != before + 1) {
          text.append(position.partition()).append(':');
        }
        text.append(offset);
        before = position.partition();
      }
    }
    if (text.length() > MAX_LENGTH) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("This topic has too many partitions to be read with one "
          + "cursor; read each at /topics/{topic}/partitions/{partition}/records.");
    }
    return text.append('@').append(topicId).toString();
  }
}
