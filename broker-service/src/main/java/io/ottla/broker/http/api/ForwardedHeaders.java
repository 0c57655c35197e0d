package io.ottla.broker.http.api;

import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code Forwarded} (RFC 7239) and {@code X-Forwarded-*} headers. Any client can send them, so callers must
 * validate the values.
 */
final class ForwardedHeaders {
  static final String FORWARDED = "Forwarded";
  /** Request attribute that is set if the peer is in {@code http.trusted.proxies}. */
  static final String FROM_TRUSTED_PROXY = "io.ottla.trusted.proxy";
  private static final String FOR = "X-Forwarded-For";
  private static final List<String> PROXY_HEADERS = List.of(FORWARDED, FOR, "X-Forwarded-Host", "X-Forwarded-Proto",
      "X-Real-IP", "Via");

  private ForwardedHeaders() {
  }

  /** Returns whether the request came from a trusted proxy or has a header that proxies add. */
  static boolean isProxied(HttpServletRequest request) {
    return request.getAttribute(FROM_TRUSTED_PROXY) != null
        || PROXY_HEADERS.stream().anyMatch(name -> request.getHeader(name) != null);
  }

  /** Returns the first element of a list header, which the proxy nearest to the client has written. */
  static @Nullable String first(HttpServletRequest request, String header) {
    String value = request.getHeader(header);
    return value == null || value.isBlank() ? null : value.split(",", 2)[0].strip();
  }

  /** Returns a parameter of one element of the {@code Forwarded} header, without its quotation marks. */
  static @Nullable String parameter(@Nullable String element, String name) {
    for (String pair : element == null ? new String[0] : element.split(";")) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2 && parts[0].strip().equalsIgnoreCase(name)) {
        return parts[1].replace('"', ' ').strip();
      }
    }
    return null;
  }

  /**
   * Returns the reported address of each hop, starting with the client. {@code Forwarded} is used only if there is no
   * {@code X-Forwarded-For}.
   */
  static List<String> hops(HttpServletRequest request) {
    boolean standard = request.getHeader(FOR) == null;
    List<String> hops = new ArrayList<>();
    for (String line : Collections.list(request.getHeaders(standard ? FORWARDED : FOR))) {
      for (String element : line.split(",", -1)) {
        String hop = standard ? parameter(element, "for") : element.strip();
        hops.add(hop == null ? "" : hop);
      }
    }
    return hops;
  }
}
