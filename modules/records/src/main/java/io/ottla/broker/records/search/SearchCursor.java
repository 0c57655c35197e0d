package io.ottla.broker.records.search;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.UUID;

/**
 * The offsets that a search has yet to scan. The text form is URL-safe Base64 of the topic id and three varints for
 * each unfinished partition, so that a thousand partitions fit into a URL.
 *
 * @param ranges the unfinished partitions, in ascending order
 */
public record SearchCursor(UUID topicId, List<Range> ranges) {
  /** The end of a partition whose leader has not responded yet. */
  public static final long UNKNOWN = -1;
  private static final byte VERSION = 1;

  /** @param end the exclusive end offset, or {@link #UNKNOWN} */
  public record Range(int partition, OffsetSpec next, long end) {}

  public String text() {
    ByteBuffer out = ByteBuffer.allocate(17 + 25 * ranges.size()).put(VERSION).putLong(topicId.getMostSignificantBits())
        .putLong(topicId.getLeastSignificantBits());
    int previous = -1;
    for (Range range : ranges) {
      write(out, range.partition() - previous - 1L);
      write(out, range.next().wire());
      write(out, range.end() + 1);
      previous = range.partition();
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(out.array(), out.position()));
  }

  /** @throws OttlaException INVALID_QUERY_PARAMETER */
  public static SearchCursor parse(String text) {
    try {
      ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      require(in.get() == VERSION);
      UUID topicId = new UUID(in.getLong(), in.getLong());
      List<Range> ranges = new ArrayList<>();
      for (long partition = 0; in.hasRemaining(); partition++) {
        long skipped = read(in);
        require(skipped >= 0 && skipped <= Integer.MAX_VALUE - partition);
        partition += skipped;
        OffsetSpec next = OffsetSpec.ofWire(read(in));
        long end = read(in);
        require(end >= 0);
        ranges.add(new Range((int) partition, next, end - 1));
      }
      return new SearchCursor(topicId, ranges);
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw malformed();
    }
  }

  private static void write(ByteBuffer out, long number) {
    long rest = number;
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    out.put((byte) rest);
  }

  private static long read(ByteBuffer in) {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = in.get();
      number |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return number;
      }
    }
    throw malformed();
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw malformed();
    }
  }

  private static OttlaException malformed() {
    return ErrorCode.INVALID_QUERY_PARAMETER
        .exception("Query parameter 'cursor' must be the cursor of a previous search or read.");
  }
}
