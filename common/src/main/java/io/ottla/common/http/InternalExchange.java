package io.ottla.common.http;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.BinaryFrame;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reading and writing the bodies of internal calls. */
public final class InternalExchange {
  private InternalExchange() {
  }

  /** Whether the caller has proven that it knows a secret. */
  public static boolean isSigned(HttpServletRequest request) {
    return CallerCheck.isSigned(request);
  }

  /** Who the caller is by its certificate. */
  public static CertifiedNode certified(HttpServletRequest request) {
    return CallerCheck.certified(request);
  }

  /** The whole body, when it is small or others bound its memory. */
  public static byte[] body(HttpServletRequest request, int maxBytes) throws IOException {
    return body(request, maxBytes, HeldMemory.unlimited());
  }

  /**
   * The whole body.
   *
   * @throws OttlaException BUSY when there is no memory for it; nothing of it was read
   */
  public static byte[] body(HttpServletRequest request, int maxBytes, HeldMemory memory) throws IOException {
    long length = request.getContentLengthLong();
    if (length > maxBytes) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "body of " + length + " bytes exceeds " + maxBytes);
    }
    memory.add(length >= 0 ? length : maxBytes);
    InputStream in = request.getInputStream();
    if (length >= 0) {
      byte[] body = in.readNBytes((int) length);
      if (body.length < length) {
        throw new EOFException("body ended after " + body.length + " of " + length + " bytes");
      }
      CallerCheck.requireSigned(request, body);
      return body;
    }
    byte[] body = in.readNBytes(maxBytes + 1);
    if (body.length > maxBytes) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "body exceeds " + maxBytes + " bytes");
    }
    CallerCheck.requireSigned(request, body);
    return body;
  }

  /** The body as a wire record; malformed JSON is refused as INVALID_REQUEST. */
  public static <T> T json(HttpServletRequest request, int maxBytes, Class<T> type) throws IOException {
    return json(body(request, maxBytes), type);
  }

  /** As the other form, of a body that was read. */
  public static <T> T json(byte[] body, Class<T> type) {
    try {
      return WireJson.read(body, type);
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "body is not a " + type.getSimpleName() + ": " + e.getMessage());
    }
  }

  /** Answers 200 with a JSON body. */
  public static void reply(HttpServletResponse response, Object value) throws IOException {
    reply(response, WireJson.write(value));
  }

  /** Answers 200 with JSON. */
  public static void reply(HttpServletResponse response, byte[] json) throws IOException {
    write(response, 200, "application/json", json);
  }

  /** Answers 200 and writes the head of a frame; the caller writes the payload, if any. */
  public static void startFrame(HttpServletResponse response, byte[] head, long payloadLength) throws IOException {
    response.setStatus(200);
    response.setContentType(BinaryFrame.MEDIA_TYPE);
    response.setContentLengthLong(head.length + payloadLength);
    response.getOutputStream().write(head);
  }

  /** Refuses. */
  public static void refuse(HttpServletResponse response, ErrorCode code, String message,
      @Nullable LeaderAddress leader)
      throws IOException {
    // 401 and 403 are said of the calling node, not of the client for whom it calls.
    int status = code == ErrorCode.NOT_AUTHORIZED ? 409 : HttpError.of(code).status();
    write(response, status, "application/json", WireJson.write(new ErrorReply(code, message, leader)));
  }

  private static void write(HttpServletResponse response, int status, String type, byte[] body) throws IOException {
    response.setStatus(status);
    response.setContentType(type);
    response.setContentLength(body.length);
    CallerCheck.sign(response, body);
    response.getOutputStream().write(body);
  }

  /** A query parameter as a long, or the default when it is absent. */
  public static long longParameter(HttpServletRequest request, String name, long absent) {
    String text = request.getParameter(name);
    if (text == null) {
      return absent;
    }
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, name + "=" + text + " is not a whole number");
    }
  }
}
