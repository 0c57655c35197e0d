package io.ottla.cli.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.message.BasicHttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * The latest response on a connection. Offsets are counted while the body is read, and only the end of a long body is
 * kept, because buffering or parsing megabytes would take CPU time from the servers. Not thread-safe.
 */
final class Response {
  private static final byte[] LABEL = "\"offset\":".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] SHIFTS = shifts();
  /** The bytes that must be buffered after an {@code "offset":} label, so that spaces before its number are covered. */
  private static final int LOOK_AHEAD = 16;
  private static final int MAX_KEPT_BYTES = 64 << 10;

  private final @Nullable Consumer<ByteBuffer> successBodies;
  private HttpResponse head = new BasicHttpResponse(200);
  private byte[] body = new byte[1024];
  private int length;
  private int discardedOffsets;

  /** @param successBodies if not null, consumes the body of each successful response in pieces */
  Response(@Nullable Consumer<ByteBuffer> successBodies) {
    this.successBodies = successBodies;
  }

  void read(ClassicHttpResponse response) throws IOException {
    head = response;
    length = discardedOffsets = 0;
    if (response.getEntity() == null)
      return;
    try (InputStream in = response.getEntity().getContent()) {
      for (int count; (count = in.read(body, length, body.length - length)) >= 0;) {
        length += count;
        if (length == body.length && length < MAX_KEPT_BYTES)
          body = Arrays.copyOf(body, 2 * length);
        if (successBodies != null && status() == 200) {
          successBodies.accept(ByteBuffer.wrap(body, 0, length));
          length = 0;
        } else if (length == body.length) {
          discardedOffsets += countOffsets(length - LOOK_AHEAD);
          length = LOOK_AHEAD + LABEL.length - 1;
          System.arraycopy(body, body.length - length, body, 0, length);
        }
      }
    }
  }

  int status() {
    return head.getCode();
  }

  /** Returns the value of a header, or an empty string if it is absent. */
  String header(String name) {
    Header header = head.getFirstHeader(name);
    return header == null ? "" : header.getValue();
  }

  /** Returns the body, or only the end of a long body. */
  String bodyText() {
    return new String(body, 0, length, StandardCharsets.UTF_8);
  }

  /** Returns whether the server rejected the request with Retry-After, or some of its records for lack of memory. */
  boolean isOverloaded() {
    String text = bodyText();
    return !text.contains("\"outcome\":\"unknown\"") && (status() == 200 ? text.contains("\"error_code\":50302")
        : (status() == 429 || status() == 503) && head.containsHeader("Retry-After"));
  }

  /** Returns the number of offsets in the body, which is the number of records produced or consumed. */
  int offsets() {
    return discardedOffsets + countOffsets(length - 1);
  }

  /** Counts each {@code "offset":} that ends before the limit and precedes a number (Boyer-Moore-Horspool search). */
  private int countOffsets(int limit) {
    int count = 0;
    for (int end = LABEL.length - 1; end < limit;) {
      int shift = SHIFTS[body[end] & 0xff];
      if (shift == 0 && Arrays.equals(body, end + 1 - LABEL.length, end + 1, LABEL, 0, LABEL.length)
          && isNumber(end + 1))
        count++;
      end += shift == 0 ? LABEL.length : shift;
    }
    return count;
  }

  /**
   * Builds the Boyer-Moore-Horspool shift table for {@link #LABEL}: for each byte value, the distance from its last
   * occurrence to the end of the label, or the label's length if it does not occur.
   */
  private static byte[] shifts() {
    byte[] shifts = new byte[256];
    Arrays.fill(shifts, (byte) LABEL.length);
    for (int i = 0; i < LABEL.length; i++) {
      shifts[LABEL[i]] = (byte) (LABEL.length - 1 - i);
    }
    return shifts;
  }

  private boolean isNumber(int from) {
    int at = from;
    while (at < length - 1 && body[at] == ' ') {
      at++;
    }
    return body[at] >= '0' && body[at] <= '9';
  }
}
