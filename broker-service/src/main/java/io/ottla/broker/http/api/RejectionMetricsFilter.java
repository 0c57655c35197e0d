package io.ottla.broker.http.api;

import io.ottla.broker.metrics.RequestTimers;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.function.Supplier;

/** Records requests that a filter rejects in {@code http.server.requests}. Handlers time all other requests. */
public final class RejectionMetricsFilter extends HttpFilter {
  private final Supplier<RequestTimers> timers;

  /** @param timers resolved lazily, because the web server creates its filters before the meter registry exists */
  public RejectionMetricsFilter(Supplier<RequestTimers> timers) {
    this.timers = timers;
  }

  @Override
  protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    long startNanos = System.nanoTime();
    try {
      chain.doFilter(request, response);
    } finally {
      if (request.getAttribute(ApiFilter.DISPATCHED) == null && response.getStatus() >= 400) {
        timers.get().rejected(request.getMethod(), response.getStatus(), System.nanoTime() - startNanos);
      }
    }
  }
}
