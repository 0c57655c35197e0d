package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.cors.CorsConfiguration;
import org.springframework.web.cors.CorsUtils;
import org.springframework.web.filter.CorsFilter;

/**
 * A CORS filter for the listeners that have allowed origins. The other listeners reject preflight requests.
 * {@link CrossSiteFilter} has already rejected the changes of foreign web pages.
 */
public final class CrossOriginFilter extends CorsFilter {
  private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
  private static final List<String> EXPOSED = List.of(ApiFilter.REQUEST_ID, "Retry-After", "Warning", "Link",
      "Start-Offset", "Next-Offset", "Next-Cursor", "Topic-Id", "High-Watermark", "Last-Stable-Offset",
      "Log-Start-Offset",
      "Unavailable-Partitions", "Metadata-Level", "Typed-Parts", "Key-Format", "Filter-Applied",
      "Group-Generation", "Offset-Reset", "Offset-Skip", "Poll-Id", "Idempotency-Replayed", GuardHeaders.WINDOW,
      "Producer-Epoch", "Producer-Seq", "Producer-Expected-Seq", "Producer-Received-Seq", "ETag", "Location",
      "Schema-Version");

  private final IntFunction<List<String>> origins;
  private final IntFunction<ClientListener> listeners;

  /**
   * @param origins returns the allowed origins of the listener on a port
   * @param listeners returns the listener on a port
   */
  public CrossOriginFilter(IntFunction<List<String>> origins, IntFunction<ClientListener> listeners) {
    super(request -> configuration(origins.apply(request.getLocalPort())));
    this.origins = origins;
    this.listeners = listeners;
  }

  /** Lets the page of an allowed origin read these response headers, whose names are not known in advance. */
  public static void expose(HttpServletResponse response, Collection<String> names) {
    String exposed = response.getHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS);
    if (exposed != null) {
      response.setHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, exposed + ", " + String.join(", ", names));
    }
  }

  static @Nullable CorsConfiguration configuration(List<String> origins) {
    if (origins.isEmpty()) {
      return null;
    }
    CorsConfiguration allowed = new CorsConfiguration();
    allowed.setAllowedOrigins(origins);
    allowed.setAllowedMethods(METHODS);
    allowed.addAllowedHeader(CorsConfiguration.ALL);
    allowed.setExposedHeaders(EXPOSED);
    return allowed;
  }

  /** Skips this filter for requests without an {@code Origin} header, which only browsers send. */
  @Override
  protected boolean shouldNotFilter(HttpServletRequest request) {
    return request.getHeader("Origin") == null;
  }

  @Override
  protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    if (CorsUtils.isPreFlightRequest(request)) {
      if (origins.apply(request.getLocalPort()).isEmpty()) {
        ErrorResponseWriter.write(request, response, ErrorCode.METHOD_NOT_ALLOWED.exception("HTTP 405 Method Not "
            + "Allowed"));
        return;
      }
      response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    } else {
      String origin = request.getHeader("Origin");
      CorsConfiguration allowed = configuration(origins.apply(request.getLocalPort()));
      if (allowed == null || allowed.checkOrigin(origin) == null) {
        request.setAttribute(ClientListener.ATTRIBUTE, listeners.apply(request.getLocalPort()));
        if (OwnOrigin.matches(request, origin)) {
          chain.doFilter(request, response); // Spring does not recognize the broker's own origin behind a proxy.
          return;
        }
      }
    }
    super.doFilterInternal(request, response, chain);
  }
}
