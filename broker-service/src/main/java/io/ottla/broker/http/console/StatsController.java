package io.ottla.broker.http.console;

import io.ottla.broker.admin.monitor.TrafficMonitor;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.stats.TrafficSum;
import io.ottla.common.config.NodeConfig;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The REST controller for the throughput and latency of the last hour. */
@RestController
public final class StatsController {
  private final TrafficMonitor traffic;
  private final boolean enabled;

  StatsController(TrafficMonitor traffic, NodeConfig config) {
    this.traffic = traffic;
    this.enabled = config.console();
  }

  @GetMapping("/ottla/v1/stats")
  TrafficSum stats(RequestContext context, HttpServletRequest request) {
    ConsolePages.requireEnabled(enabled);
    int broker = QueryParameters.number(request, "broker", -1, 0, Integer.MAX_VALUE);
    return traffic.sum(context, broker < 0 ? null : broker, QueryParameters.text(request, "topic"));
  }
}
