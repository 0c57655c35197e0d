package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import jakarta.servlet.http.HttpServletRequest;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.ZipException;

/**
 * Reads request bodies into memory, and decompresses them. Memory is acquired from the budget as the bytes
 * arrive, and never beyond the size limit.
 */
public final class BodyReader {
  /** Request attribute that is set when a handler has started to read the body. */
  static final String STARTED = "io.ottla.body.started";
  private static final int FIRST_CHUNK = 8 * 1024;
  /** The heap size of parsed JSON as a multiple of its length, in the worst case of many short names and values. */
  private static final int JSON_HEAP_FACTOR = 16;

  /**
   * When one eighth of the declared length has arrived, the reader reserves all memory that the request will need. This
   * ensures that some of many concurrent large requests can complete.
   */
  private static final int RESERVE_AFTER_DIVISOR = 8;

  private final int maxBytes;

  public BodyReader(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the whole body in UTF-8, or an empty array if there is none. Also acquires memory for the objects that will
   * be parsed from the body.
   *
   * @throws OttlaException 413 as soon as the body is known to be too large; 400 if it is shorter than its declared
   *     length; 408 if it arrives too slowly; 415 for an unknown encoding; BUSY if the memory budget is exhausted
   */
  public byte[] read(HttpServletRequest request) throws IOException {
    HeldMemory memory = ApiFilter.memory(request);
    byte[] body = read(request, memory, JSON_HEAP_FACTOR);
    memory.add((long) JSON_HEAP_FACTOR * body.length);
    memory.reserve(0);
    return body;
  }

  /**
   * Reads the body like {@link #read}, but leaves it to the caller to charge the parsed records to the memory budget.
   * As many bytes as the body has stay reserved for them until the caller calls {@link HeldMemory#reserve}.
   */
  public byte[] readBytes(HttpServletRequest request) throws IOException {
    return read(request, ApiFilter.memory(request), 1);
  }

  /** Reads the body like {@link #readBytes}, but returns the decompressed bytes without treating them as text. */
  public byte[] readInflated(HttpServletRequest request) throws IOException {
    HeldMemory memory = ApiFilter.memory(request);
    return readSent(request, memory, limit(memory, 1), 1);
  }

  /** Creates the error for a body that is not valid text. */
  @FunctionalInterface
  public interface Unreadable {
    /** @param line the invalid line, counted from 1, or 0 if the error concerns the whole body */
    OttlaException error(String message, long line);
  }

  /**
   * Returns the result of {@link #readInflated} in UTF-8: the same array, or a converted copy that also counts against
   * the memory budget.
   *
   * @param json whether the body is JSON, in which UTF-16 and UTF-32 need no byte order mark
   */
  public byte[] toUtf8(HttpServletRequest request, byte[] body, boolean json, Unreadable unreadable)
      throws IOException {
    HeldMemory memory = ApiFilter.memory(request);
    return BodyEncoding.utf8(body, request.getContentType(), json,
        text -> readAll(text, memory, -1, limit(memory, 1), 1), unreadable);
  }

  /** Counts bytes toward the user's produce quota that the request writes in addition to its body. */
  public static void countExtraBytes(HttpServletRequest request, long bytes) {
    HttpTransport.of(request).addExtraBytes(bytes);
  }

  private int limit(HeldMemory memory, int heapFactor) {
    return (int) Math.min(maxBytes, (memory.largest() - memory.bytes()) / (1 + heapFactor));
  }

  /**
   * @param heapFactor the expected heap size of the parsed body, as a multiple of its length
   */
  private byte[] read(HttpServletRequest request, HeldMemory memory, int heapFactor) throws IOException {
    int limit = limit(memory, heapFactor);
    byte[] sent = readSent(request, memory, limit, heapFactor);
    return BodyEncoding.utf8(sent, request.getContentType(), text -> {
      byte[] copy = readAll(text, memory, -1, limit, heapFactor);
      memory.add(-sent.length);
      return copy;
    });
  }

  private static byte[] readSent(HttpServletRequest request, HeldMemory memory, int limit, int heapFactor)
      throws IOException {
    long declaredLength = request.getContentLengthLong();
    if (declaredLength > limit) {
      throw tooLarge(limit);
    }
    ContentCoding coding = ContentCoding.of(request.getHeader("Content-Encoding"));
    memory.expect((1L + heapFactor) * declaredLength);
    request.setAttribute(STARTED, true);
    if (coding == null) {
      byte[] body = readAll(request.getInputStream(), memory, declaredLength, limit, heapFactor);
      if (body.length < declaredLength) {
        throw ErrorCode.MALFORMED_BODY.exception("The request body is shorter than its Content-Length.");
      }
      return body;
    }
    try (InputStream inflated = HttpTransport.of(request).inflate(coding, memory)) {
      return readAll(inflated, memory, -1, limit, heapFactor);
    } catch (ZipException | EOFException e) {
      throw coding.malformed();
    }
  }

  /** Opens the decompressed body as a stream. The caller must limit how much it buffers, and close the stream. */
  public static InputStream open(HttpServletRequest request, HeldMemory memory) throws IOException {
    ContentCoding coding = ContentCoding.of(request.getHeader("Content-Encoding"));
    request.setAttribute(STARTED, true);
    try {
      return HttpTransport.of(request).inflate(coding, memory);
    } catch (ZipException | EOFException e) {
      throw Objects.requireNonNull(coding).malformed(); // gzip reads its header immediately
    }
  }

  static OttlaException tooLarge(long maxBodyBytes) {
    return ErrorCode.REQUEST_TOO_LARGE.exception("The request body is larger than " + maxBodyBytes + " bytes.");
  }

  private static byte[] readAll(InputStream in, HeldMemory memory, long declaredLength, int limit, int heapFactor)
      throws IOException {
    long before = memory.bytes();
    int maxLength = declaredLength >= 0 ? (int) declaredLength : limit + 1;
    int reserveAfter = declaredLength >= 0 ? maxLength / RESERVE_AFTER_DIVISOR : maxLength / 2;
    byte[] body = new byte[Math.min(FIRST_CHUNK, maxLength)];
    memory.hold(before + body.length);
    MinimumDataRate rate = new MinimumDataRate();
    int length = 0;
    while (length < maxLength) {
      if (length == body.length) {
        boolean whole = length >= reserveAfter;
        int larger = whole ? maxLength : 2 * length;
        if (whole && declaredLength >= 0) {
          memory.reserve(before + (1L + heapFactor) * maxLength);
        }
        memory.hold(before + length + larger);
        body = Arrays.copyOf(body, larger);
        memory.hold(before + larger);
      }
      int read = in.read(body, length, body.length - length);
      if (read < 0) {
        break;
      }
      length += read;
      if (MinimumDataRate.isTooSlow(length, rate.seconds())) {
        throw ErrorCode.CLIENT_TOO_SLOW
            .exception("The request body arrived too slowly: " + length + " bytes in " + rate.seconds()
                + " seconds.");
      }
    }
    if (length > limit) {
      throw tooLarge(limit);
    }
    if (length == body.length) {
      return body;
    }
    memory.hold(before + length + body.length);
    byte[] exact = Arrays.copyOf(body, length);
    memory.hold(before + length);
    return exact;
  }
}
