package io.ottla.cli.bench;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one HTTP/1.1 response after another from the bytes of a connection: status, body by length or in chunks, and
 * the {@code Next-Offset} header. Not pipelined. One thread.
 */
final class HttpResponseReader {
  private enum State {
    HEAD,
    BODY,
    CHUNK_SIZE,
    CHUNK,
    CHUNK_END,
    TRAILER,
    DONE
  }

  private static final byte[] OFFSET = "\"offset\":".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] STEPS = steps();
  /** Room for blanks between a label and its number. */
  private static final int LOOK_AHEAD = 16;
  private static final int MAX_KEPT_BYTES = 64 * 1024;

  private final @Nullable Consumer<ByteBuffer> successes;
  private State state = State.HEAD;
  private byte[] line = new byte[1024];
  private int lineLength;
  private byte[] body = new byte[1024];
  private int bodyLength;
  /** In the part of the body that is not kept. */
  private int offsetsBefore;
  private long remaining;
  private boolean firstLine = true;
  private boolean chunked;
  private boolean retryAfter;
  private boolean last;
  private int status;
  private long nextOffset = -1;

  /** Keeps the end of each body, and counts the offsets in it. */
  HttpResponseReader() {
    this(null);
  }

  /** @param successes gets the bodies of successes instead, piece by piece */
  HttpResponseReader(@Nullable Consumer<ByteBuffer> successes) {
    this.successes = successes;
  }

  /** Takes what belongs to the current response; returns whether that response is complete now. */
  boolean accept(ByteBuffer bytes) {
    while (bytes.hasRemaining() && state != State.DONE) {
      switch (state) {
        case HEAD, CHUNK_SIZE, CHUNK_END, TRAILER -> takeLineByte(bytes.get());
        case BODY, CHUNK -> takeBody(bytes);
        case DONE -> throw new IllegalStateException("complete");
      }
    }
    return state == State.DONE;
  }

  private void takeLineByte(byte next) {
    if (next != '\n') {
      if (lineLength == line.length) {
        line = Arrays.copyOf(line, lineLength * 2);
      }
      line[lineLength++] = next;
      return;
    }
    int length = lineLength > 0 && line[lineLength - 1] == '\r' ? lineLength - 1 : lineLength;
    String text = new String(line, 0, length, StandardCharsets.ISO_8859_1);
    lineLength = 0;
    takeLine(text);
  }

  private void takeLine(String text) {
    switch (state) {
      case HEAD -> takeHeadLine(text);
      case CHUNK_SIZE -> {
        remaining = Long.parseLong(text.strip(), 16);
        state = remaining == 0 ? State.TRAILER : State.CHUNK;
      }
      case CHUNK_END -> state = State.CHUNK_SIZE;
      case TRAILER -> state = text.isEmpty() ? State.DONE : State.TRAILER;
      case BODY, CHUNK, DONE -> throw new IllegalStateException("no line expected");
    }
  }

  private void takeHeadLine(String text) {
    if (firstLine) {
      firstLine = false;
      if (!text.startsWith("HTTP/1.1 ")) {
        throw new CommandFailure(ExitCode.FAILED, "not an HTTP/1.1 response: " + text);
      }
      status = Integer.parseInt(text.substring(9, 12));
    } else if (text.isEmpty()) {
      state = chunked ? State.CHUNK_SIZE : remaining == 0 ? State.DONE : State.BODY;
    } else {
      takeHeader(text);
    }
  }

  private void takeHeader(String text) {
    int colon = text.indexOf(':');
    String value = text.substring(colon + 1).strip();
    switch (text.substring(0, colon).toLowerCase(Locale.ROOT)) {
      case "content-length" -> remaining = Long.parseLong(value);
      case "transfer-encoding" -> chunked = value.equalsIgnoreCase("chunked");
      case "retry-after" -> retryAfter = true;
      case "connection" -> last = value.equalsIgnoreCase("close");
      case "next-offset" -> nextOffset = Long.parseLong(value);
      default -> {
        // Not needed here.
      }
    }
  }

  private void takeBody(ByteBuffer bytes) {
    int count = (int) Math.min(remaining, bytes.remaining());
    if (successes != null && status == 200) {
      successes.accept(bytes.slice(bytes.position(), count));
      bytes.position(bytes.position() + count);
      remaining -= count;
    } else {
      remaining -= keep(bytes, count);
    }
    if (remaining == 0) {
      state = chunked ? State.CHUNK_END : State.DONE;
    }
  }

  /** Returns how many it has taken. */
  private int keep(ByteBuffer bytes, int most) {
    if (bodyLength == body.length && body.length < MAX_KEPT_BYTES) {
      body = Arrays.copyOf(body, 2 * body.length);
    } else if (bodyLength == body.length) {
      // Counted as it comes: to keep megabytes would take processors from the servers.
      offsetsBefore += offsets(bodyLength - LOOK_AHEAD);
      int kept = LOOK_AHEAD + OFFSET.length - 1;
      System.arraycopy(body, bodyLength - kept, body, 0, kept);
      bodyLength = kept;
    }
    int count = Math.min(most, body.length - bodyLength);
    bytes.get(body, bodyLength, count);
    bodyLength += count;
    return count;
  }

  /** Forgets the response, ready for the next one. */
  void reset() {
    state = State.HEAD;
    lineLength = 0;
    bodyLength = 0;
    offsetsBefore = 0;
    remaining = 0;
    firstLine = true;
    chunked = false;
    retryAfter = false;
    last = false;
    status = 0;
    nextOffset = -1;
  }

  int status() {
    return status;
  }

  /**
   * Whether the server has refused the request for now and says when to come back, or has had no room for some of its
   * records.
   */
  boolean isOverloaded() {
    String text = bodyText();
    return !text.contains("\"outcome\":\"unknown\"")
        && (status == 200 ? text.contains("\"error_code\":50302") : (status == 429 || status == 503) && retryAfter);
  }

  /** Whether the server ends the connection behind this response. */
  boolean isLast() {
    return last;
  }

  /** The {@code Next-Offset} header, -1 when there is none. */
  long nextOffset() {
    return nextOffset;
  }

  /** How many offsets the body names: the records that were written, or read. */
  int offsets() {
    return offsetsBefore + offsets(bodyLength - 1);
  }

  /** Those whose label ends before this index. */
  private int offsets(int limit) {
    int count = 0;
    int end = OFFSET.length - 1;
    while (end < limit) {
      // Most bytes tell that the label cannot end at one of the next few, which are skipped: bodies are long.
      int step = STEPS[body[end] & 0xff];
      if (step == 0) {
        if (Arrays.equals(body, end + 1 - OFFSET.length, end + 1, OFFSET, 0, OFFSET.length) && isNumber(end + 1))
          count++;
        step = OFFSET.length;
      }
      end += step;
    }
    return count;
  }

  /** For each byte how far behind it the label ends at least; 0 for its last one, which stands nowhere else in it. */
  private static byte[] steps() {
    byte[] steps = new byte[256];
    Arrays.fill(steps, (byte) OFFSET.length);
    for (int i = 0; i < OFFSET.length; i++) {
      steps[OFFSET[i]] = (byte) (OFFSET.length - 1 - i);
    }
    return steps;
  }

  private boolean isNumber(int from) {
    int at = from;
    while (at < bodyLength - 1 && body[at] == ' ') {
      at++;
    }
    return body[at] >= '0' && body[at] <= '9';
  }

  /** The body, or the end of a long one. */
  String bodyText() {
    return new String(body, 0, bodyLength, StandardCharsets.UTF_8);
  }
}
