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
 * The active one of several controllers: each is asked until one does not say that it is another's business. For one
 * thread.
 */
public final class ActiveController {
  private final HttpTransport transport;
  private final List<URI> controllers;
  private final Duration timeout;

  /** @param controllers internal URLs */
  public ActiveController(HttpTransport transport, List<URI> controllers, Duration timeout) {
    this.transport = transport;
    this.controllers = List.copyOf(controllers);
    this.timeout = timeout;
  }

  /** Asks the active controller; answers and failures are as of {@link #post}. */
  public Reply get(String path) throws InterruptedException {
    return exchange(Call.get(path, ClusterClient.JSON));
  }

  /**
   * Posts to the active controller.
   *
   * @return its answer, 2xx or a refusal
   * @throws OutcomeUnknown when the answer was lost
   * @throws ServerUnreachable when none of them is active, or none can be reached
   */
  public Reply post(String path, Object body) throws InterruptedException {
    return exchange(new Call("POST", path, ClusterClient.JSON, ClusterClient.JSON,
        Json.compact(body).getBytes(StandardCharsets.UTF_8)));
  }

  private Reply exchange(Call call) throws InterruptedException {
    Map<URI, String> reasons = new LinkedHashMap<>();
    for (URI controller : controllers) {
      switch (transport.exchange(controller, call, timeout)) {
        case Result.Answered(Reply reply) when isElsewhere(reply) -> reasons.put(controller, reply.errorMessage());
        case Result.Answered(Reply reply) -> {
          return reply;
        }
        case Result.NotSent(String reason) -> reasons.put(controller, reason);
        case Result.NoAnswer(String reason) when call.again() -> reasons.put(controller, reason);
        case Result.NoAnswer(String reason) -> throw new OutcomeUnknown(
            call.method() + " " + call.path() + " at " + controller + ": " + reason + "; the outcome is unknown");
      }
    }
    if (controllers.isEmpty()) {
      throw new ServerUnreachable("no controller is known", "OTTLA_CONTROLLERS names their internal listeners");
    }
    throw new ServerUnreachable("no active controller among "
        + String.join(", ", controllers.stream().map(URI::toString).toList()) + ": "
        + ServerUnreachable.describe(reasons),
        "`ottla quorum status` shows what each of them says");
  }

  /** Between nodes the code is a name, so that it cannot be mistaken for a status. */
  private static boolean isElsewhere(Reply reply) {
    return !reply.ok() && reply.json().path("code").asText().matches("NOT_CONTROLLER|CONTROLLER_NOT_AVAILABLE");
  }

  /** Whether the same request may succeed later. */
  public static boolean isBusy(Reply reply) {
    return !reply.ok() && reply.json().path("code").asText().equals("BUSY");
  }

  /** The failure that a refusal means. */
  public static CommandFailure failure(Reply reply) {
    boolean unknown = reply.json().path("code").asText().equals("INDETERMINATE");
    int exit = unknown ? ExitCode.UNKNOWN_OUTCOME : ExitCode.FAILED;
    return new CommandFailure(exit, reply.json().path("message").asText("HTTP status " + reply.status()));
  }
}
