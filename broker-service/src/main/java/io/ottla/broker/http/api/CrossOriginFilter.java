package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.web.cors.CorsConfiguration;
import org.springframework.web.cors.CorsUtils;
import org.springframework.web.filter.CorsFilter;

/** A CORS filter for the listeners that have allowed origins. The other listeners reject preflight requests. */
public final class CrossOriginFilter extends CorsFilter {
  private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
  private static final List<String> EXPOSED = List.of(ApiFilter.REQUEST_ID, "Retry-After", "Warning", "Link",
      "Start-Offset", "Next-Offset", "Next-Cursor", "Topic-Id", "High-Watermark", "Log-Start-Offset",
      "Unavailable-Partitions", "Group-Generation", "Offset-Reset", "Poll-Id", "Idempotency-Replayed", "Producer-Epoch",
      "Producer-Seq", "Producer-Expected-Seq", "Producer-Received-Seq", "ETag", "Location", "Schema-Version");

  private final IntFunction<List<String>> origins;

  /**
   * @param origins returns the allowed origins of the listener on a port
   */
  public CrossOriginFilter(IntFunction<List<String>> origins) {
    super(request -> configuration(origins.apply(request.getLocalPort())));
    this.origins = origins;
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
    }
    super.doFilterInternal(request, response, chain);
  }
}
