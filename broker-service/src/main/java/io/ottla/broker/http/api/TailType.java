package io.ottla.broker.http.api;

import jakarta.servlet.http.HttpServletRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The media types of a live tail. */
public enum TailType {
  EVENT_STREAM(TailType.SSE),
  NDJSON(TailType.LINES),
  NDJSON_AS_TEXT(TailType.TEXT_LINES);

  public static final String SSE = "text/event-stream";
  public static final String LINES = "application/x-ndjson";
  /**
   * NDJSON for the clients of OpenAPI Generator, which return a string only for a text type. The Java client needs
   * {@code text/plain}, and the Python client requests the first type that contains "json".
   */
  public static final String TEXT_LINES = "text/plain;format=ndjson";
  /** The path of the console's stream of cluster events, which has the limits and errors of a tail. */
  public static final String CLUSTER_EVENTS = "/ottla/v1/events";

  private static final Pattern PATH = Pattern
      .compile("/(?:topics/[^/]+(?<partition>/partitions/[^/]+)?|(?<group>consumers)/[^/]+)/records");

  private final String mediaType;

  TailType(String mediaType) {
    this.mediaType = mediaType;
  }

  public String mediaType() {
    return mediaType;
  }

  /** Returns the response's {@code Content-Type}. Without a charset, some clients decode these types as Latin-1. */
  public String contentType() {
    return mediaType + ";charset=utf-8";
  }

  /** Returns the type of the tail that a request opens, or null if it opens none. It needs no prior routing. */
  static @Nullable TailType requestedBy(HttpServletRequest request) {
    if (!request.getMethod().equals("GET")) {
      return null;
    }
    String normal = ApiPath.normalise(request.getRequestURI());
    if (normal.equals(CLUSTER_EVENTS)) {
      return Accept.namedTail(request);
    }
    Matcher path = PATH.matcher(normal);
    if (!path.matches()) {
      return null;
    }
    return path.group("group") != null ? Accept.namedTail(request)
        : Accept.preferredTail(request, path.group("partition") != null);
  }
}
