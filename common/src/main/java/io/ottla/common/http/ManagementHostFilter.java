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

/** Enforces {@link AllowedHosts} on the management server, whose metrics name topics, groups and queues. */
public final class ManagementHostFilter implements Filter {
  private final AllowedHosts hosts;

  public ManagementHostFilter(NodeConfig config) {
    hosts = new AllowedHosts(config);
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Optional<String> rejection = hosts.rejection((HttpServletRequest) request);
    if (rejection.isEmpty()) {
      chain.doFilter(request, response);
      return;
    }
    ((HttpServletResponse) response).setStatus(HttpServletResponse.SC_FORBIDDEN);
    response.setContentType("text/plain;charset=UTF-8");
    response.getWriter().println(rejection.get());
  }
}
