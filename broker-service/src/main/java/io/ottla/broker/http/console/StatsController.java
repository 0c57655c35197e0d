package io.ottla.broker.http.console;

import io.ottla.broker.admin.monitor.TrafficMonitor;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.stats.TrafficSum;
import io.ottla.common.config.NodeConfig;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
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

  @Tag(name = "Console")
  @Operation(operationId = "consoleStats", summary = "Get the throughput and the produce latency of the last hour")
  @Parameter(name = "broker", in = ParameterIn.QUERY,
      description = "Only this broker.",
      schema = @Schema(implementation = Integer.class, minimum = "0"))
  @Parameter(name = "topic", in = ParameterIn.QUERY,
      description = "Only this topic.",
      schema = @Schema(implementation = String.class))
  @ApiDoc(errors = ErrorResponse.NO_CONSOLE)
  @GetMapping(path = "/ottla/v1/stats", produces = MediaTypes.JSON)
  TrafficSum stats(RequestContext context, HttpServletRequest request) {
    ConsolePages.requireEnabled(enabled);
    int broker = QueryParameters.number(request, "broker", -1, 0, Integer.MAX_VALUE);
    return traffic.sum(context, broker < 0 ? null : broker, QueryParameters.text(request, "topic"));
  }
}
