package io.ottla.broker.http.api;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.Timestamps;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses query parameters. An error names the parameter. */
public final class QueryParameters {
  public static final String STORE_HEADERS = "store_headers";

  private static final int MAX_PARAMETERS = 1000;

  private QueryParameters() {
  }

  /** Returns a query parameter, or null if it is absent. */
  public static @Nullable String text(HttpServletRequest request, String name) {
    return request.getQueryString() == null ? null : request.getParameter(name);
  }

  /**
   * Returns the id after which a stream's client resumes, or null. In server-sent events, an empty id means none. When
   * a polyfill of EventSource reconnects, it adds {@code lastEventId} to a URL that may have an older id.
   */
  public static @Nullable String lastEventId(HttpServletRequest request) {
    return Stream.of(request.getHeader("Last-Event-ID"), text(request, "lastEventId"), text(request, "last_event_id"))
        .filter(id -> id != null && !id.isEmpty()).findFirst().orElse(null);
  }

  /** Returns the distinct header names in {@code store_headers}, in lower case. */
  public static List<String> storedHeaders(HttpServletRequest request) {
    String[] lists = request.getQueryString() == null ? null : request.getParameterValues(STORE_HEADERS);
    return lists == null ? List.of()
        : Stream.of(String.join(",", lists).toLowerCase(Locale.ROOT).split(",", -1)).map(String::strip).distinct()
            .toList();
  }

  public static boolean flag(HttpServletRequest request, String name, boolean absent) {
    String text = text(request, name);
    if (text == null) {
      return absent;
    }
    return switch (text) {
      case "true", "TRUE", "True" -> true;
      case "false", "FALSE", "False" -> false;
      default ->
          throw invalid(name, "true or false.");
    };
  }

  /** Parses the {@code timestamp} query parameter to epoch milliseconds. */
  public static long timestamp(String text) {
    try {
      return Timestamps.parse(text);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'timestamp': " + e.getMessage() + ".");
    }
  }

  /** Parses the {@code format} query parameter, or returns null if it is absent. */
  public static @Nullable EmbeddedFormat format(HttpServletRequest request) {
    String name = text(request, "format");
    return name == null ? null : Optional.ofNullable(EmbeddedFormat.ofShortName(name))
        .orElseThrow(
            () -> ErrorCode.INVALID_REQUEST.exception("Query parameter 'format' must be auto, json, text or binary."));
  }

  /**
   * Returns the {@code format} of a read in which {@code Accept} can also select the format. Returns null if the
   * parameter is absent, and null with a warning if it is invalid or {@code Accept} excludes the format.
   */
  public static @Nullable EmbeddedFormat acceptedFormat(HttpServletRequest request, HttpServletResponse response) {
    String name = text(request, "format");
    EmbeddedFormat format = name == null ? null : EmbeddedFormat.ofShortName(name);
    if (name == null || (format != null && Accept.allows(request, format))) {
      return format;
    }
    warn(response, "format", format == null ? "It must be auto, json, text or binary."
        : "The Accept header does not allow " + format.mediaType() + ".");
    return null;
  }

  /** Reports that a parameter has no effect. */
  public static void warn(HttpServletResponse response, String name, String advice) {
    Warnings.add(response, UnknownNames.noEffect("query parameter", name, advice));
  }

  /** Parses {@code isolation}, whose default is {@code read_committed}. */
  public static Isolation isolation(HttpServletRequest request) {
    return switch (request.getParameter("isolation")) {
      case null -> Isolation.READ_COMMITTED;
      case "read_committed" -> Isolation.READ_COMMITTED;
      case "read_uncommitted" -> Isolation.READ_UNCOMMITTED;
      default -> throw invalid("isolation", "read_committed or read_uncommitted.");
    };
  }

  /** Parses {@code replica}, whose default is {@code leader}. */
  public static ReplicaChoice replica(HttpServletRequest request) {
    return switch (request.getParameter("replica")) {
      case null -> ReplicaChoice.LEADER;
      case "leader" -> ReplicaChoice.LEADER;
      case "nearest" -> ReplicaChoice.NEAREST;
      default -> throw invalid("replica", "leader or nearest.");
    };
  }

  public static @Nullable UUID uuid(HttpServletRequest request, String name) {
    return uuid(name, request.getParameter(name));
  }

  public static @Nullable UUID uuid(String name, @Nullable String text) {
    try {
      return text == null ? null : UUID.fromString(text);
    } catch (IllegalArgumentException e) {
      throw invalid(name, "an id such as " + new UUID(0, 0) + ".");
    }
  }

  /** Parses a whole number of at least {@code min}. A value above {@code cap} counts as {@code cap}. */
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
      // rejected below
    }
    throw invalid(name, "a whole number of at least " + min + ".");
  }

  /** Rejects a query string for which Tomcat would throw as soon as any code reads a parameter. */
  static void requireDecodable(HttpServletRequest request) {
    String query = request.getQueryString();
    if (query == null) {
      return;
    }
    String[] parameters = query.split("&", -1);
    if (parameters.length > MAX_PARAMETERS) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("There are more than " + MAX_PARAMETERS + " query parameters.");
    }
    for (String parameter : parameters) {
      if (parameter.startsWith("=")) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception("A query parameter has no name.");
      }
      if (parameter.indexOf('%') >= 0 && !decodes(parameter)) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + parameter.split("=", 2)[0]
            + "' is not percent-encoded UTF-8; a percent sign itself is written %25.");
      }
    }
  }

  private static boolean decodes(String parameter) {
    try {
      // The decoder replaces invalid UTF-8 with U+FFFD.
      return URLDecoder.decode(parameter, StandardCharsets.UTF_8).indexOf('\uFFFD') < 0;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static OttlaException invalid(String name, String expected) {
    return ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + name + "' must be " + expected);
  }
}
