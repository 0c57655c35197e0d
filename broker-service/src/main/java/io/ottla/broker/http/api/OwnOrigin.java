package io.ottla.broker.http.api;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Locale;

/**
 * Recognizes a same-origin request, also behind a reverse proxy. A web page cannot forge the headers that this class
 * reads: browsers set {@code Host} and {@code Sec-Fetch-Site} themselves, and send forwarding headers to another origin
 * only after a successful preflight request.
 */
final class OwnOrigin {
  private OwnOrigin() {
  }

  /** Returns whether {@code origin} is the origin under which the client reaches this broker. */
  static boolean matches(HttpServletRequest request, String origin) {
    if ("same-origin".equals(request.getHeader("Sec-Fetch-Site"))) {
      return true;
    }
    String root = BaseUrl.of(request).root();
    int authority = root.indexOf("://") + "://".length();
    int path = root.indexOf('/', authority);
    String given = normalize(origin);
    return given.equals(normalize(path < 0 ? root : root.substring(0, path)))
        || given.equals(normalize(root.substring(0, authority) + request.getHeader("Host")));
  }

  private static String normalize(String origin) {
    String lower = origin.toLowerCase(Locale.ROOT);
    String defaultPort = lower.startsWith("https:") ? ":443" : ":80";
    return lower.endsWith(defaultPort) ? lower.substring(0, lower.length() - defaultPort.length()) : lower;
  }
}
