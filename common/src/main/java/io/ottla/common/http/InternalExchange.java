package io.ottla.common.http;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.common.wire.WireJson;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Helpers for reading request bodies and writing responses on the internal server. */
public final class InternalExchange {
  private InternalExchange() {
  }

  /** Returns whether the caller has authenticated with a shared secret. */
  public static boolean isSigned(HttpServletRequest request) {
    return CallerCheck.isSigned(request);
  }

  /** Returns the caller's identity according to its certificate. */
  public static CertifiedNode certified(HttpServletRequest request) {
    return CallerCheck.certified(request);
  }

  /** Returns a check of whether the caller's certificate has expired, for a connection that outlives the request. */
  public static BooleanSupplier expiryCheck(HttpServletRequest request) {
    return CallerCheck.expiryCheck(request);
  }

  /** Reads the whole body without charging the memory budget. For small bodies, or those that are limited elsewhere. */
  public static byte[] body(HttpServletRequest request, int maxBytes) throws IOException {
    return body(request, maxBytes, HeldMemory.unlimited());
  }

  /** Reserves memory for the body and reads it. Throws BUSY, before reading, if the memory cannot be reserved. */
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

  /** Reads the body as a wire message. Malformed JSON is rejected with INVALID_REQUEST. */
  public static <T> T json(HttpServletRequest request, int maxBytes, Class<T> type) throws IOException {
    return json(body(request, maxBytes), type);
  }

  /** Parses a body that has already been read. Malformed JSON is rejected with INVALID_REQUEST. */
  public static <T> T json(byte[] body, Class<T> type) {
    try {
      return WireJson.read(body, type);
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "body is not a " + type.getSimpleName() + ": " + e.getMessage());
    }
  }

  /** Responds with status 200 and the value as JSON. */
  public static void reply(HttpServletResponse response, Object value) throws IOException {
    reply(response, WireJson.write(value));
  }

  /** Responds with status 200 and already encoded JSON. */
  public static void reply(HttpServletResponse response, byte[] json) throws IOException {
    write(response, 200, "application/json", json);
  }

  public static void reject(HttpServletResponse response, ErrorCode code, String message,
      @Nullable LeaderAddress leader)
      throws IOException {
    // Statuses 401 and 403 refer to the calling node, not to the client on whose behalf the node sends the request.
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

  /** Returns a query parameter as a long, or {@code absent} if the parameter is missing. */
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
