package io.ottla.common.http;

import io.ottla.common.config.NodeConfig;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;

/**
 * Rejects requests to the management server: those that {@link AllowedHosts} excludes, because the metrics name topics,
 * groups and queues, and those with an invalid query, which would be logged as a failure of the server.
 */
public final class ManagementFilter implements Filter {
  private final AllowedHosts hosts;

  public ManagementFilter(NodeConfig config) {
    hosts = new AllowedHosts(config);
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Optional<String> rejection = hosts.rejection((HttpServletRequest) request);
    if (rejection.isPresent()) {
      reject(response, HttpServletResponse.SC_FORBIDDEN, rejection.get());
      return;
    }
    // For a POST, Tomcat would also read a form body into memory. No endpoint accepts that method.
    if (!((HttpServletRequest) request).getMethod().equals("POST") && hasInvalidQuery(request)) {
      reject(response, HttpServletResponse.SC_BAD_REQUEST, "The query string is invalid.");
      return;
    }
    chain.doFilter(request, response);
  }

  private static boolean hasInvalidQuery(ServletRequest request) {
    try {
      request.getParameterMap();
      return false;
    } catch (IllegalStateException e) {
      return true;
    }
  }

  private static void reject(ServletResponse response, int status, String message) throws IOException {
    ((HttpServletResponse) response).setStatus(status);
    response.setContentType("text/plain;charset=UTF-8");
    response.getWriter().println(message);
  }
}
