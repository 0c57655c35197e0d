package io.ottla.broker.http.api.v2;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.ForwardReadRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Where a reader of a whole topic stands, as text for a URL: {@code 0:57,1:12@<topic id>}. A partition's number is left
 * out when it follows the one before it, so that a thousand partitions fit; the first one is served first. {@code t}
 * and milliseconds since 1970 stand for the first record that is not earlier, where an offset was not known yet. What
 * is not named begins at its first record.
 */
record TopicCursor(List<ReadPosition> positions, UUID topicId) {
  static final String PARAMETER = "cursor";
  /** What fits twice into an answer's head, which every request takes memory for. */
  private static final int LONGEST = 7_500;

  /** @throws OttlaException 400 when the text is no cursor */
  static TopicCursor parse(String text) {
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
    return ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'cursor' must be what the header Next-Cursor "
        + "of an answer said.");
  }

  /**
   * The text.
   *
   * @param beganMs when the read began: what was to begin at the end of a partition that could not be asked begins with
   *     what came since
   */
  String text(long beganMs) {
    StringBuilder text = new StringBuilder();
    int before = -2;
    for (ReadPosition position : positions) {
      String offset = switch (position.from()) {
        case OffsetSpec.At at -> Long.toString(at.offset());
        case OffsetSpec.AtTime time -> "t" + time.timestamp();
        case OffsetSpec.BeforeEnd _ -> "t" + beganMs;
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
    if (text.length() > LONGEST) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("This topic has too many partitions to be read with one "
          + "cursor; read each at /topics/{topic}/partitions/{partition}/records.");
    }
    return text.append('@').append(topicId).toString();
  }
}
