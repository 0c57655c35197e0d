package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A client for Confluent's Schema Registry API, as brokers and other registries serve it. Thread-safe. */
public final class Registry {
  /** Ottla's route for a consistent snapshot of all that the user may read. */
  public static final String EXPORT = "/schemas/export";
  private static final Backoff BACKOFF = new Backoff(100, 2000);

  private final ClusterClient client;
  private final Duration retryFor;

  /** @param retryFor how long to retry a request that a server has rejected with 429 or 503 */
  public Registry(ClusterClient client, Duration retryFor) {
    this.client = client;
    this.retryFor = retryFor;
  }

  public static String subjectPath(String subject) {
    return "/subjects/" + ClusterClient.segment(subject);
  }

  /** Returns the path of a subject's {@code config} or {@code mode}, or of the global one if the subject is null. */
  public static String settingPath(String kind, @Nullable String subject) {
    return "/" + kind + (subject == null ? "" : "/" + ClusterClient.segment(subject));
  }

  /** Sends a GET request, and returns the response regardless of its status. */
  public Reply read(String path) {
    return retried(() -> client.read(path, ClusterClient.JSON));
  }

  /** Sends another request, and returns the response regardless of its status. An empty string means no body. */
  public Reply write(String method, String path, Object body) {
    return retried(() -> client.write(method, path, body));
  }

  public JsonNode get(String path) {
    return checked(read(path));
  }

  /** Like {@link #get}, but returns empty for the status 404. */
  public Optional<JsonNode> find(String path) {
    Reply reply = read(path);
    return reply.status() == 404 ? Optional.empty() : Optional.of(checked(reply));
  }

  /** Returns the body of a successful response, and otherwise throws a {@link CommandFailure}. */
  public JsonNode checked(Reply reply) {
    return ClusterClient.checked(reply).json();
  }

  private Reply retried(Supplier<Reply> request) {
    long startNs = System.nanoTime();
    for (long pauseMs = BACKOFF.firstMs();; pauseMs = BACKOFF.nextMs(pauseMs)) {
      Reply reply = request.get();
      if ((reply.status() != 429 && reply.status() != 503) || System.nanoTime() - startNs >= retryFor.toNanos()) {
        return reply;
      }
      try {
        Thread.sleep(pauseMs);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CommandFailure(ExitCode.FAILED, "interrupted");
      }
    }
  }
}
