package io.ottla.broker.http.api.options;

import static io.ottla.broker.records.fetch.RawRecordHeaders.EVENT_PREFIX;
import static io.ottla.broker.records.fetch.RawRecordHeaders.HEADER_PREFIX;

import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.UnknownNames;
import io.ottla.broker.http.api.docs.GuardDocs;
import io.ottla.broker.records.fetch.RawRecordHeaders;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Enumeration;
import java.util.List;

/** Distinguishes the headers that a client means as options from those of HTTP, proxies and tracing. */
final class OptionHeaders {
  private static final String EVENT_VERSION = EVENT_PREFIX + "specversion";
  private static final List<String> LAST_EVENT_ID = List.of("Last-Event-ID");
  /** The starts of the options' names, short enough to match most of their misspellings. */
  private static final String[] STARTS =
      {"re", "idem", "prod", "expecte", "if-m", "if-n", "if-u", "last", "del", "ce-", "topic-", "dry-", "validate-"};
  private static final List<String> CONDITIONS =
      List.of("If-Match", "If-None-Match", "If-Unmodified-Since", "Expected-Offset");
  /** Safeguards that no route takes from a header. A client may copy {@code Topic-Id} from a response. */
  private static final List<String> MISPLACED = List.of("Topic-Id", "Dry-Run", "Validate-Only");

  private OptionHeaders() {
  }

  /** Returns whether the request may have an option header. This is a prefilter, which runs for every request. */
  static boolean mayBePresent(HttpServletRequest request) {
    for (Enumeration<String> names = request.getHeaderNames(); names.hasMoreElements();) {
      if (mayBeOption(names.nextElement())) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayBeOption(String name) {
    int from = startsWith(name, 0, "x-") ? 2 : 0;
    for (String start : STARTS) {
      if (startsWith(name, from, start)) {
        return !startsWith(name, from, "referer") && !startsWith(name, from, "request-")
            && !startsWith(name, from, "real-ip");
      }
    }
    return false;
  }

  /** Returns whether the header is an option, or looks like one, and the route does not apply it. */
  static boolean isIgnored(String name, RouteOptions route, HttpServletRequest request) {
    if (!mayBeOption(name) || route.headers().contains(name) || isStored(name, route, request)) {
      return false;
    }
    if (startsWith(name, 0, HEADER_PREFIX) || startsWith(name, 0, RawRecordHeaders.BASE64_HEADER_PREFIX)) {
      return !takesRecordHeaders(route);
    }
    if (startsWith(name, 0, EVENT_PREFIX)) {
      return !takesRecordHeaders(route) || request.getHeader(EVENT_VERSION) == null;
    }
    if (name.equalsIgnoreCase("If-None-Match") || name.equalsIgnoreCase("If-Unmodified-Since")) {
      return !List.of("GET", "HEAD").contains(request.getMethod()); // caches add them to reads
    }
    return isMisplaced(name) || isOfRecords(name) || isOfProducers(name)
        || UnknownNames.misspellingOf(name, LAST_EVENT_ID).isPresent();
  }

  /** Returns whether a client sends the header to make a change conditional, or to make its retry safe. */
  static boolean isSafeguard(String name) {
    return startsWith(bare(name), 0, "idempoten") || isMisplaced(name)
        || UnknownNames.misspellingOf(name, CONDITIONS).isPresent();
  }

  /** Returns the advice for an ignored header that resembles no option of the route. */
  static String advice(String name, RouteOptions route) {
    if (takesRecordHeaders(route) && startsWith(name, 0, EVENT_PREFIX)) {
      return "A CloudEvent in binary mode needs the header '" + EVENT_VERSION + "'.";
    }
    if (isOfRecords(name) || startsWith(name, 0, EVENT_PREFIX)) {
      return takesRecordHeaders(route) ? "To store a header in the records, use '" + HEADER_PREFIX + "NAME'."
          : "Only POST /topics/{topic}/records and /topics/{topic}/partitions/{partition}/records take the fields of "
              + "records from headers.";
    }
    if (name.equalsIgnoreCase("If-Unmodified-Since") || isMisplaced(name)) {
      return "No request supports it. Remove the header.";
    }
    return isOfProducers(name) ? "Only a produce request has safe retries and conditions. Remove the header."
        : "Only the tail of a topic or a partition, and the stream of cluster events, can be resumed.";
  }

  /** OpenAPI cannot declare the prefixes {@code Record-Header-} and {@code ce-}, which accompany this header. */
  private static boolean takesRecordHeaders(RouteOptions route) {
    return route.headers().contains(RawRecordHeaders.KEY);
  }

  private static boolean isStored(String name, RouteOptions route, HttpServletRequest request) {
    return route.query().containsKey(QueryParameters.STORE_HEADERS)
        && QueryParameters.storedHeaders(request).stream().anyMatch(name::equalsIgnoreCase);
  }

  private static boolean isMisplaced(String name) {
    return MISPLACED.stream().anyMatch(bare(name)::equalsIgnoreCase);
  }

  private static boolean isOfRecords(String name) {
    String bare = bare(name);
    String word = bare.split("[-_]", 2)[0];
    return startsWith(bare, 0, "record") || startsWith(bare, 0, "delay") || bare.equalsIgnoreCase("Deliver-At")
        || (word.length() < bare.length() && UnknownNames.misspellingOf(word, List.of("record")).isPresent());
  }

  private static boolean isOfProducers(String name) {
    String bare = bare(name);
    return startsWith(bare, 0, "idempoten") || startsWith(bare, 0, "producer") || startsWith(bare, 0, "expected")
        || UnknownNames.misspellingOf(name, GuardDocs.allRequestHeaders()).isPresent();
  }

  private static String bare(String name) {
    return startsWith(name, 0, "x-") ? name.substring(2) : name;
  }

  private static boolean startsWith(String name, int from, String start) {
    return name.regionMatches(true, from, start, 0, start.length());
  }
}
