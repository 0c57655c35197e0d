package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.ForwardedHeaders.first;
import static io.ottla.broker.http.api.ForwardedHeaders.parameter;

import io.ottla.common.config.Listener;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The URL under which a client reaches this broker, and the prefix of every link in a response. A proxy can override
 * the scheme, host, port and path prefix independently with forwarding headers. These headers are trusted from any
 * sender, because they affect only the response to the request that carries them.
 *
 * @param root the absolute URL of the API's root, without a trailing slash
 */
public record BaseUrl(String root) {
  private static final Pattern SCHEME = Pattern.compile("(?i)https?");
  private static final Pattern AUTHORITY = Pattern.compile("([\\w.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}])(:\\d{1,5})?");
  private static final Pattern WITH_PORT = Pattern.compile(".*:\\d+");
  private static final Pattern PORT = Pattern.compile("[1-9]\\d{0,4}");
  /**
   * Matches non-empty path segments that need no escaping in a header. An empty first segment would turn a relative
   * link into a link to another host.
   */
  private static final Pattern PREFIX = Pattern.compile("(/([\\w.~!$&'()*+=:@-]|%\\p{XDigit}{2})+)*");
  private static final int MAX_PREFIX_LENGTH = 256;

  public static BaseUrl of(HttpServletRequest request) {
    String element = first(request, ForwardedHeaders.FORWARDED);
    String proto = parameter(element, "proto");
    if (proto != null && !SCHEME.matcher(proto).matches()) {
      element = null; // ignore an element that describes a non-HTTP connection
    }
    String forwardedScheme = valid(SCHEME, parameter(element, "proto"), first(request, "X-Forwarded-Proto"));
    String scheme = forwardedScheme == null ? request.getScheme() : forwardedScheme.toLowerCase(Locale.ROOT);
    String port = valid(PORT, null, first(request, "X-Forwarded-Port"));
    ClientListener listener = ClientListener.of(request);
    String authority = valid(AUTHORITY, parameter(element, "host"), first(request, "X-Forwarded-Host"));
    if (authority == null) {
      authority = authority(request, listener.published(), port);
    } else if (port != null && !WITH_PORT.matcher(authority).matches()) {
      authority += ":" + port;
    }
    return new BaseUrl(scheme + "://" + listener.authority(scheme, authority) + prefix(request));
  }

  /** Returns the absolute URL of {@code /v3}, without a trailing slash. */
  public static String v3(HttpServletRequest request) {
    return of(request).root + mount(request) + "/v3";
  }

  /** Returns the path prefix that a reverse proxy has stripped, without a trailing slash, or an empty string. */
  public static String prefix(HttpServletRequest request) {
    String prefix = first(request, "X-Forwarded-Prefix");
    if (prefix == null) {
      String path = first(request, "X-Forwarded-Path");
      if (path == null) {
        return "";
      }
      // Some proxies send the whole original path in this header, and others only the part that they removed.
      prefix = withoutSuffix(withoutTrailingSlashes(path), mount(request) + request.getRequestURI());
    }
    prefix = withoutTrailingSlashes(prefix);
    return prefix.length() <= MAX_PREFIX_LENGTH && PREFIX.matcher(prefix).matches() ? prefix : "";
  }

  /**
   * Returns the host and port from the advertised address, or else from the {@code Host} header. A {@code Host} header
   * without a port means the default port of the client's scheme.
   */
  private static String authority(HttpServletRequest request, @Nullable Listener advertised,
      @Nullable String forwardedPort) {
    String host = advertised == null ? request.getServerName() : advertised.host();
    if (forwardedPort != null) {
      return host + ":" + forwardedPort;
    }
    if (advertised != null) {
      return host + ":" + advertised.port();
    }
    String header = request.getHeader("Host");
    return header == null || WITH_PORT.matcher(header).matches() ? host + ":" + request.getServerPort() : host;
  }

  private static @Nullable String valid(Pattern form, @Nullable String preferred, @Nullable String fallback) {
    if (preferred != null && form.matcher(preferred).matches()) {
      return preferred;
    }
    return fallback != null && form.matcher(fallback).matches() ? fallback : null;
  }

  private static String withoutTrailingSlashes(String path) {
    int end = path.length();
    while (end > 0 && path.charAt(end - 1) == '/') {
      end--;
    }
    return path.substring(0, end);
  }

  private static String withoutSuffix(String path, String suffix) {
    return path.endsWith(suffix) ? path.substring(0, path.length() - suffix.length()) : path;
  }

  private static String mount(HttpServletRequest request) {
    return request.getAttribute(ApiFilter.MOUNT) instanceof String mount ? mount : "";
  }
}
