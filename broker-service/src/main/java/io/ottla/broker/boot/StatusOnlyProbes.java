package io.ottla.broker.boot;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HttpCodeStatusMapper;
import org.springframework.boot.health.contributor.Status;
import org.springframework.http.MediaType;

/**
 * Serves the health probes on the client port without details, because the probes require no credentials and the
 * details describe the quorum.
 */
final class StatusOnlyProbes extends HttpFilter {
  private static final Map<String, String> GROUPS = Map.of("/livez", "liveness", "/readyz", "readiness");

  private final ObjectProvider<HealthEndpoint> health;
  private final ObjectProvider<HttpCodeStatusMapper> httpStatus;

  StatusOnlyProbes(ObjectProvider<HealthEndpoint> health, ObjectProvider<HttpCodeStatusMapper> httpStatus) {
    this.health = health;
    this.httpStatus = httpStatus;
  }

  @Override
  protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    String group = GROUPS.get(request.getRequestURI());
    if (group == null || !(request.getMethod().equals("GET") || request.getMethod().equals("HEAD"))) {
      chain.doFilter(request, response);
      return;
    }
    HealthDescriptor result = health.getObject().healthForPath(group);
    Status status = result == null ? Status.DOWN : result.getStatus();
    response.setStatus(httpStatus.getObject().getStatusCode(status));
    response.setContentType(MediaType.APPLICATION_JSON_VALUE);
    response.getWriter().write("{\"status\":\"" + status.getCode() + "\"}");
  }
}
