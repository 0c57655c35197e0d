package io.ottla.broker.http.console;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.monitor.ChangeLog;
import io.ottla.broker.admin.monitor.EventFeed;
import io.ottla.broker.admin.monitor.QuorumMonitor;
import io.ottla.broker.admission.TailLimits;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.StreamedResponse;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.ObjectMapper;

/** Opens streams of cluster events, which count against the limits of live tails. */
@RestController
public final class EventsController {
  /** The heap of a stream's thread and objects. The listener accounts for the socket. */
  private static final int STREAM_BYTES = 8 * 1024;

  private final AdminFacade adminFacade;
  private final RecordFacade recordFacade;
  private final TailLimits limits;
  private final MemoryBudget budget;
  private final ChangeLog changes;
  private final QuorumMonitor quorum;
  private final ObjectMapper json;
  private final MonotonicClock clock;
  private final long maxAgeMs;

  EventsController(AdminFacade adminFacade, RecordFacade recordFacade, TailLimits limits, MemoryBudget budget,
      ChangeLog changes,
      QuorumMonitor quorum, ObjectMapper json, MonotonicClock clock, NodeConfig config) {
    this.adminFacade = adminFacade;
    this.recordFacade = recordFacade;
    this.limits = limits;
    this.budget = budget;
    this.changes = changes;
    this.quorum = quorum;
    this.json = json;
    this.clock = clock;
    this.maxAgeMs = config.http().maxTailAgeMs();
  }

  @Tag(name = "Console")
  @Operation(operationId = "consoleEvents",
      summary = "Stream the changes of topics, partitions, brokers and the quorum",
      description = "The stream does not end, so Swagger UI cannot show it. Use `curl -N`.")
  @Parameter(name = "keepalive", in = ParameterIn.QUERY,
      description = "After this many milliseconds without data, the broker sends a comment.",
      schema = @Schema(implementation = Integer.class, minimum = "1000", defaultValue = "15000"))
  @Parameter(name = "Last-Event-ID", in = ParameterIn.HEADER,
      description = "Resumes after the event with this id.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "last_event_id", in = ParameterIn.QUERY,
      description = "Like the header `Last-Event-ID`, which takes precedence.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "lastEventId", in = ParameterIn.QUERY,
      description = "Like `last_event_id`, over which it takes precedence.",
      schema = @Schema(implementation = String.class))
  @ApiResponse(responseCode = "200", description = "The events `topic`, `partition`, `key_order`, `broker`, `quorum`, "
      + "`reset` and `failure`.", content = @Content(mediaType = TailType.SSE, schema = @Schema(type = "string")))
  @GetMapping(TailType.CLUSTER_EVENTS)
  void events(RequestContext opening, HttpServletRequest request, HttpServletResponse response) throws IOException {
    int keepAliveMs = QueryParameters.number(request, "keepalive", 15_000, 1_000, 60_000);
    StreamedResponse body = new StreamedResponse(opening, TailType.EVENT_STREAM, request);
    RequestContext context = opening.detached(body);
    RecordGateway records = recordFacade.forClient(context);
    if (records.pollsEnded()) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("This broker is stopping. Open the stream on another broker.");
    }
    long expiresMs = clock.millis() + maxAgeMs;
    ClusterEventStream stream =
        new ClusterEventStream(new EventFeed(adminFacade.forClient(context), changes, quorum, lastEventId(request)),
            context.authentication(), body, json, ErrorResponseWriter.detached(request), clock);
    limits.acquire(context.caller());
    HeldMemory memory = budget.open(MemoryUse.READ).chargeTo(context.caller().limitedPrincipal());
    Runnable release = () -> {
      memory.close();
      limits.release(context.caller());
    };
    boolean started = false;
    try {
      memory.hold(STREAM_BYTES);
      if (!body.prepare(request, response)) {
        return;
      }
      NodeThreads.startVirtual("ottla-events", () -> {
        stream.run(keepAliveMs, () -> records.pollsEnded() || clock.millis() >= expiresMs);
        release.run();
        stream.close();
      });
      started = true;
      body.detach(request, response, memory);
    } finally {
      if (!started) {
        release.run();
      }
    }
  }

  private static @Nullable Long lastEventId(HttpServletRequest request) {
    String id = QueryParameters.lastEventId(request);
    if (id == null) {
      return null;
    }
    if (!id.matches("\\d{1,18}")) {
      throw ErrorCode.INVALID_QUERY_PARAMETER
          .exception("Last-Event-ID and 'last_event_id' must be the id of an event of this stream, such as 58.");
    }
    return Long.valueOf(id);
  }
}
