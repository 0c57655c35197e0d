package io.ottla.cli.client;

import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A client for the active controller. It sends a request to each controller in order, and skips those that are
 * unreachable or respond that they are not active. Not thread-safe.
 */
public final class ActiveController {
  private final HttpTransport transport;
  private final List<URI> controllers;
  private final Duration timeout;

  /**
   * @param controllers the URLs of the controllers' internal listeners
   */
  public ActiveController(HttpTransport transport, List<URI> controllers, Duration timeout) {
    this.transport = transport;
    this.controllers = List.copyOf(controllers);
    this.timeout = timeout;
  }

  /** Sends a GET request to the active controller. See {@link #post} for the result and the exceptions. */
  public Reply get(String path) throws InterruptedException {
    return exchange(Call.get(path, ClusterClient.JSON));
  }

  /**
   * Sends a POST request to the active controller.
   *
   * @return the controller's response, which may be an error response
   * @throws OutcomeUnknown if the response was lost
   * @throws ServerUnreachable if no controller is both reachable and active
   */
  public Reply post(String path, Object body) throws InterruptedException {
    return exchange(new Call("POST", path, ClusterClient.JSON, ClusterClient.JSON,
        Json.compact(body).getBytes(StandardCharsets.UTF_8)));
  }

  private Reply exchange(Call call) throws InterruptedException {
    Map<URI, String> reasons = new LinkedHashMap<>();
    for (URI controller : controllers) {
      switch (transport.exchange(controller, call, timeout)) {
        case Result.Responded(Reply reply) when isNotActive(reply) -> reasons.put(controller, reply.errorMessage());
        case Result.Responded(Reply reply) -> {
          return reply;
        }
        case Result.NotSent(String reason) -> reasons.put(controller, reason);
        case Result.NoResponse(String reason) when call.again() -> reasons.put(controller, reason);
        case Result.NoResponse(String reason) -> throw new OutcomeUnknown(
            call.method() + " " + call.path() + " at " + controller + ": " + reason + "; the outcome is unknown");
      }
    }
    if (controllers.isEmpty()) {
      throw new ServerUnreachable("no controller is known", "set OTTLA_CONTROLLERS to the controllers' internal "
          + "listeners");
    }
    throw new ServerUnreachable("no active controller among "
        + String.join(", ", controllers.stream().map(URI::toString).toList()) + ": "
        + ServerUnreachable.describe(reasons),
        "`ottla quorum status` shows the state of each controller");
  }

  /**
   * Returns whether the response indicates that this controller is not active. Internal endpoints return error codes as
   * names, so that a code cannot be mistaken for an HTTP status.
   */
  private static boolean isNotActive(Reply reply) {
    return !reply.ok() && reply.json().path("code").asString("").matches("NOT_CONTROLLER|CONTROLLER_NOT_AVAILABLE");
  }

  /** Returns whether the controller responded that it is busy, in which case a retry may succeed. */
  public static boolean isBusy(Reply reply) {
    return !reply.ok() && reply.json().path("code").asString("").equals("BUSY");
  }

  public static CommandFailure failure(Reply reply) {
    boolean unknown = reply.json().path("code").asString("").equals("INDETERMINATE");
    int exit = unknown ? ExitCode.UNKNOWN_OUTCOME : ExitCode.FAILED;
    return new CommandFailure(exit, reply.json().path("message").asString("HTTP status " + reply.status()));
  }
}
