package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.formats.Timestamps;
import jakarta.servlet.http.HttpServletRequest;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Query parameters with the API's refusals: 400/400 naming the parameter. */
public final class QueryParameters {
  private QueryParameters() {
  }

  /**
   * As it was sent, null when absent. Most requests have no query, and the server would look for a form in their
   * bodies.
   */
  public static @Nullable String text(HttpServletRequest request, String name) {
    return request.getQueryString() == null ? null : request.getParameter(name);
  }

  /** {@code true} or {@code false}. */
  public static boolean flag(HttpServletRequest request, String name, boolean absent) {
    String text = text(request, name);
    if (text == null) {
      return absent;
    }
    return switch (text) {
      case "true", "TRUE", "True" -> true;
      case "false", "FALSE", "False" -> false;
      default ->
          throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + name + "' must be true or false.");
    };
  }

  /** Parses the parameter {@code timestamp} to milliseconds since 1970. */
  public static long timestamp(String text) {
    try {
      return Timestamps.parse(text);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'timestamp': " + e.getMessage() + ".");
    }
  }

  /** The id of a thing, null when absent. */
  public static @Nullable UUID uuid(HttpServletRequest request, String name) {
    String text = request.getParameter(name);
    try {
      return text == null ? null : UUID.fromString(text);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + name + "' must be an id such "
          + "as " + new UUID(0, 0) + ".");
    }
  }

  /** A whole number of at least {@code min}; what lies above {@code cap} counts as {@code cap}. */
  public static int number(HttpServletRequest request, String name, int absent, int min, int cap) {
    String text = text(request, name);
    if (text == null) {
      return absent;
    }
    try {
      long value = Long.parseLong(text);
      if (value >= min) {
        return (int) Math.min(value, cap);
      }
    } catch (NumberFormatException e) {
      // told below
    }
    throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + name + "' must be a whole number of at "
        + "least " + min + ".");
  }
}
