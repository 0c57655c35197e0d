package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.AllowedHosts;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Enforces {@link AllowedHosts} on the client listeners that admit anonymous clients. */
public final class AllowedHostsFilter extends HttpFilter {
  private final AllowedHosts hosts;
  private final IntFunction<List<String>> corsOrigins;

  /** @param corsOrigins returns the CORS origins of the listener on a port; their pages may use any host name */
  public AllowedHostsFilter(AllowedHosts hosts, IntFunction<List<String>> corsOrigins) {
    this.hosts = hosts;
    this.corsOrigins = corsOrigins;
  }

  @Override
  protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Optional<String> rejection = hosts.rejection(request);
    if (rejection.isPresent() && !isFromAllowedOrigin(request)) {
      ErrorResponseWriter.write(request, response, ErrorCode.HOST_NOT_ALLOWED.exception(rejection.get()));
    } else {
      chain.doFilter(request, response);
    }
  }

  private boolean isFromAllowedOrigin(HttpServletRequest request) {
    String origin = request.getHeader("Origin");
    List<String> origins = corsOrigins.apply(request.getLocalPort());
    return origin != null && (origins.contains(origin) || origins.contains("*"));
  }
}
