package io.ottla.broker.http.api;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;

/** Every resource path names its cluster, and there is only one: 404 for others, before anything else is read. */
public final class ClusterInterceptor implements HandlerInterceptor {
  /** Writing records is the one thing for which clients may leave the name out. */
  private static final Pattern PRODUCE = Pattern.compile("/v3/clusters/-/topics/[^/]+/records(:batch)?");

  private final BrokerView view;

  /** Serves the cluster of {@code view}. */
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
