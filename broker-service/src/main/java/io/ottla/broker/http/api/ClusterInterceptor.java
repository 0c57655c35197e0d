package io.ottla.broker.http.api;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;

/** Returns 404 for a v3 path that names another cluster, before the request's body is read. */
public final class ClusterInterceptor implements HandlerInterceptor {
  /** Only the produce routes accept {@code -} in place of the cluster id. */
  private static final Pattern PRODUCE = Pattern.compile("/v3/clusters/-/topics/[^/]+/records(:batch)?");

  private final BrokerView view;

  public ClusterInterceptor(BrokerView view) {
    this.view = view;
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
    if (request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> variables
        && variables.get("cluster") instanceof String cluster && !cluster.equals(view.clusterId())
        && !(cluster.equals("-") && PRODUCE.matcher(request.getRequestURI()).matches())) {
      throw ErrorCode.NOT_FOUND.exception("Cluster " + cluster + " cannot be found.");
    }
    return true;
  }
}
