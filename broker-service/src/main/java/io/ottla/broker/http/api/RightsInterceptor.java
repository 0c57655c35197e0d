package io.ottla.broker.http.api;

import io.ottla.broker.access.Access;
import io.ottla.broker.access.RequestContext;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Shows settings, who may do what, and how brokers are, only to those that may see them. Who may do what is also
 * changed only by those that may: they are told what exists, and a password costs time, before anything is changed.
 * Everything else is decided where it happens.
 */
public final class RightsInterceptor implements HandlerInterceptor {
  private static final Pattern OF_CLUSTER = Pattern
      .compile("/(acls|users|api-keys|quotas|status|restart-check|decommission)");

  private static final Pattern OF_SECURITY = Pattern.compile("/(acls|users|api-keys|quotas)");

  private final Access access;

  /** Asks {@code access}. */
  public RightsInterceptor(Access access) {
    this.access = access;
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
    if (request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE) instanceof String path
        && request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> names) {
      RequestContext context = ClientEntrance.context(request);
      if (!ApiFilter.isRead(request)) {
        boolean own = path.endsWith("/password") && context.caller().principal().equals("User:" + names.get("user"));
        if (OF_SECURITY.matcher(path).find() && !own) {
          access.requireOnCluster(context, AclOperation.ALTER);
        }
      } else if (OF_CLUSTER.matcher(path).find()) {
        access.requireOnCluster(context, AclOperation.DESCRIBE);
      } else if (path.contains("configs") && names.get("topic") instanceof String topic) {
        access.require(context, AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic);
      } else if (path.contains("configs") && !path.contains("/topics/")) { // the list for all topics is filtered
        access.requireOnCluster(context, AclOperation.DESCRIBE_CONFIGS);
      }
    }
    return true;
  }
}
