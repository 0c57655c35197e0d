package io.ottla.broker.http.api;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Map;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;

/** Returns 404 for a v3 path that names another cluster, before the body is read. {@code -} names this cluster. */
public final class ClusterInterceptor implements HandlerInterceptor {
  private final BrokerView view;

  public ClusterInterceptor(BrokerView view) {
    this.view = view;
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
    if (request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> variables
        && variables.get("cluster") instanceof String cluster && !cluster.equals(view.clusterId())
        && !cluster.equals("-")) {
      throw ErrorCode.NOT_FOUND.exception("Cluster " + cluster + " cannot be found.");
    }
    return true;
  }
}
