package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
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
 * A CORS filter for the listeners that have allowed origins. The other listeners reject preflight requests, and mark
 * the requests of foreign web pages for {@link #rejectForeignPage}.
 */
public final class CrossOriginFilter extends CorsFilter {
  private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
  private static final List<String> EXPOSED = List.of(ApiFilter.REQUEST_ID, "Retry-After", "Warning", "Link",
      "Start-Offset", "Next-Offset", "Next-Cursor", "Topic-Id", "High-Watermark", "Last-Stable-Offset",
      "Log-Start-Offset",
      "Unavailable-Partitions", "Metadata-Level",
      "Group-Generation", "Offset-Reset", "Offset-Skip", "Poll-Id", "Idempotency-Replayed", GuardHeaders.WINDOW,
      "Producer-Epoch", "Producer-Seq", "Producer-Expected-Seq", "Producer-Received-Seq", "ETag", "Location",
      "Schema-Version");

  /** Request attribute that is set if a web page of an origin that is not allowed tries to change something. */
  private static final String FOREIGN = "io.ottla.origin.foreign";
  /** Request attribute that is set if a web page of an origin that is not allowed sends a GET or HEAD request. */
  private static final String FOREIGN_READ = "io.ottla.origin.foreign.read";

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

  /**
   * Protects an endpoint against cross-site request forgery. Browsers send text and form bodies without a preflight
   * request, so any web page could otherwise write to a broker that its visitor can reach.
   *
   * @throws OttlaException NOT_AUTHORIZED if the method is neither GET nor HEAD, and the {@code Origin} is neither the
   *     broker's own nor an allowed one
   */
  public static void rejectForeignPage(HttpServletRequest request) {
    if (request.getAttribute(FOREIGN) != null) {
      throw foreignPage(request);
    }
  }

  /**
   * Like {@link #rejectForeignPage}, for a GET endpoint that changes state. A page can omit the {@code Origin} of a GET
   * request with the fetch mode {@code no-cors}, in which it cannot read the response.
   */
  public static void rejectForeignRead(HttpServletRequest request) {
    if (request.getAttribute(FOREIGN_READ) != null) {
      throw foreignPage(request);
    }
    if ("no-cors".equals(request.getHeader("Sec-Fetch-Mode"))) {
      throw ErrorCode.NOT_AUTHORIZED.exception("Web pages may not send this request in the fetch mode no-cors.");
    }
  }

  private static OttlaException foreignPage(HttpServletRequest request) {
    return ErrorCode.NOT_AUTHORIZED.exception("Web pages of the origin '" + request.getHeader("Origin")
        + "' may not send this request. Add the origin to the setting http.cors.allowed.origins.");
  }

  /** Lets the page of an allowed origin read these response headers, whose names are not known in advance. */
  public static void expose(HttpServletResponse response, Collection<String> names) {
    String exposed = response.getHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS);
    if (exposed != null) {
      response.setHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, exposed + ", " + String.join(", ", names));
    }
  }

  private static @Nullable CorsConfiguration configuration(List<String> origins) {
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
        if (!ApiFilter.isRead(request)) {
          if (allowed != null) {
            ErrorResponseWriter.write(request, response, foreignPage(request));
            return;
          }
          request.setAttribute(FOREIGN, true);
        } else {
          request.setAttribute(FOREIGN_READ, true);
        }
      }
    }
    super.doFilterInternal(request, response, chain);
  }
}
