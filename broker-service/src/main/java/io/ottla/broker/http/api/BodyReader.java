package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import jakarta.servlet.http.HttpServletRequest;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Reads bodies into memory, inflated when they are sent as gzip. Memory is taken as bytes arrive, never more than
 * allowed.
 */
public final class BodyReader {
  /** Request attribute that is set when a handler has started to read the body. */
  static final String STARTED = "io.ottla.body.started";
  private static final int FIRST_CHUNK = 8 * 1024;
  /** What JSON takes as objects, in its own length: many short names, strings and numbers are the worst. */
  private static final int OBJECTS = 16;

  /**
   * Once this part of an announced length has come, room is kept for all that it needs: of many large bodies, some then
   * come through.
   */
  private static final int SHOWN = 8;

  private final int maxBytes;

  /** @param maxBytes {@code http.max.body.bytes} */
  public BodyReader(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * The whole body in UTF-8, empty when there is none, with memory for the objects that are made of it.
   *
   * @throws OttlaException 413 as soon as it is known to be too large; 400 when it ends before its announced length;
   *     408 when it comes too slowly; 415 for an unknown encoding
   * @throws io.ottla.common.error.OttlaException BUSY when this broker has no memory for it now
   */
  public byte[] read(HttpServletRequest request) throws IOException {
    HeldMemory memory = ApiFilter.memory(request);
    byte[] body = read(request, memory, OBJECTS);
    memory.add((long) OBJECTS * body.length);
    memory.reserve(0);
    return body;
  }

  /**
   * As {@link #read}, for a caller who takes memory for the records made of it. As much as the body is reserved for
   * them, until the caller says otherwise.
   */
  public byte[] readBytes(HttpServletRequest request) throws IOException {
    return read(request, ApiFilter.memory(request), 1);
  }

  /** @param objects what is made of the body, in its own length */
  private byte[] read(HttpServletRequest request, HeldMemory memory, int objects) throws IOException {
    int limit = (int) Math.min(maxBytes, (memory.largest() - memory.bytes()) / (1 + objects));
    byte[] sent = readSent(request, memory, limit, objects);
    return BodyEncoding.utf8(sent, request.getContentType(), text -> {
      byte[] copy = readAll(text, memory, -1, limit, objects);
      memory.add(-sent.length);
      return copy;
    });
  }

  private static byte[] readSent(HttpServletRequest request, HeldMemory memory, int limit, int objects)
      throws IOException {
    long announced = request.getContentLengthLong();
    if (announced > limit) {
      throw tooLarge(limit);
    }
    boolean gzip = isGzip(request.getHeader("Content-Encoding"));
    memory.expect((1L + objects) * announced);
    request.setAttribute(STARTED, true);
    if (!gzip) {
      byte[] body = readAll(request.getInputStream(), memory, announced, limit, objects);
      if (body.length < announced) {
        throw ErrorCode.MALFORMED_BODY.exception("The request body is shorter than its Content-Length.");
      }
      return body;
    }
    try (InputStream inflated = HttpTransport.of(request).inflate(FIRST_CHUNK)) {
      return readAll(inflated, memory, -1, limit, objects);
    } catch (ZipException | EOFException e) {
      throw ErrorCode.MALFORMED_BODY.exception("The request body is not whole gzip, as its Content-Encoding says.");
    }
  }

  /** The body as it comes, inflated when it was sent so, for a caller who takes it in parts and bounds these. */
  public static InputStream open(HttpServletRequest request) throws IOException {
    boolean gzip = isGzip(request.getHeader("Content-Encoding"));
    request.setAttribute(STARTED, true);
    return gzip ? HttpTransport.of(request).inflate(FIRST_CHUNK) : request.getInputStream();
  }

  static OttlaException tooLarge(long maxBodyBytes) {
    return ErrorCode.REQUEST_TOO_LARGE.exception("The request body is larger than " + maxBodyBytes + " bytes.");
  }

  private static boolean isGzip(@Nullable String header) {
    boolean gzip = false;
    for (String encoding : header == null ? new String[0] : header.split(",", -1)) {
      switch (encoding.strip().toLowerCase(Locale.ROOT)) {
        case "", "identity" -> {
          // nothing is done to it
        }
        case "gzip", "x-gzip" -> {
          if (gzip) {
            throw unsupported(header);
          }
          gzip = true;
        }
        default -> throw unsupported(header);
      }
    }
    return gzip;
  }

  private static OttlaException unsupported(@Nullable String header) {
    return ErrorCode.UNSUPPORTED_MEDIA_TYPE.exception(
        "Content-Encoding '" + header + "' is not supported; send the body as gzip, or as it is.");
  }

  private static byte[] readAll(InputStream in, HeldMemory memory, long announced, int limit, int objects)
      throws IOException {
    long before = memory.bytes();
    int most = announced >= 0 ? (int) announced : limit + 1;
    int shown = announced >= 0 ? most / SHOWN : most / 2;
    byte[] body = new byte[Math.min(FIRST_CHUNK, most)];
    memory.hold(before + body.length);
    MinimumDataRate rate = new MinimumDataRate();
    int length = 0;
    while (length < most) {
      if (length == body.length) {
        boolean whole = length >= shown;
        int larger = whole ? most : 2 * length;
        if (whole && announced >= 0) {
          memory.reserve(before + (1L + objects) * most);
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
            .exception("The request body came too slowly: " + length + " bytes in " + rate.seconds()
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
