package io.ottla.cli.work;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.QueueClient;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Sends a worker's requests, and retries them at the other brokers with exponential backoff. Thread-safe. */
final class LeaseClient {
  static final Duration FOREVER = Duration.ofDays(36_500);
  private static final Duration SHORTEST_ATTEMPT = Duration.ofSeconds(1);
  private static final long FIRST_BACKOFF_MS = 50;
  private static final int MAX_DOUBLINGS = 4;
  private final ClusterClient client;
  private final String queue;
  private final Duration retryFor;
  private final Consumer<String> warnings;
  private final AtomicBoolean retrying = new AtomicBoolean();

  /** The result of a command, as the action that settles its record. */
  enum Settlement {
    ACK,
    RELEASE,
    REJECT
  }

  /** @param afterUnknown whether an earlier attempt may have taken effect */
  private record Response(Reply reply, boolean afterUnknown) {}

  /** Thrown when no broker has served a request within the time for retries. */
  static final class RetriesExhausted extends CommandFailure {
    private static final long serialVersionUID = 1L;

    RetriesExhausted(Duration limit, String reason) {
      super(ExitCode.UNREACHABLE, "no broker served the request within " + limit.toSeconds() + " s: " + reason);
    }
  }

  LeaseClient(ClusterClient client, String queue, Duration retryFor, Consumer<String> warnings) {
    this.client = client;
    this.queue = queue;
    this.retryFor = retryFor;
    this.warnings = warnings;
  }

  /** Returns the queue's lease duration. Fails immediately if no broker can be reached, as other commands do. */
  Duration leaseDuration() throws InterruptedException {
    Reply reply = client.read(Kind.QUEUE.path(queue), ClusterClient.JSON);
    client.refreshBrokers();
    return Duration.ofMillis((isRetriable(reply) ? describe() : checked(reply)).path("lease_ms").asLong());
  }

  /**
   * Returns whether the queue has no unsettled records. An empty response to a receive request does not prove this: a
   * partition may have no leader, or the response with a lease may have been lost.
   */
  boolean isEmpty() throws InterruptedException {
    JsonNode description = describe();
    return description.path("unavailable_partitions").isEmpty() && Stream.of("available", "leased", "delayed")
        .allMatch(count -> description.path("counts").path(count).asLong(-1) == 0);
  }

  private JsonNode describe() throws InterruptedException {
    return checked(send(Call.get(Kind.QUEUE.path(queue), ClusterClient.JSON), client.timeout(), retryFor).reply());
  }

  /** @param retryLimit how long to retry after the first failure */
  List<Delivery> receive(int max, Duration lease, Duration wait, Duration retryLimit) throws InterruptedException {
    client.refreshBrokers();
    Call call = post("receive?format=binary&max_records=" + max + "&lease_ms=" + lease.toMillis() + "&timeout="
        + wait.toMillis(), "");
    return checked(send(call, wait.plus(client.timeout()), retryLimit).reply()).valueStream().map(Delivery::new)
        .toList();
  }

  /** Renews a lease, and retries until the thread is interrupted. Returns false if the lease is lost. */
  boolean extend(Delivery delivery, Duration lease) throws InterruptedException {
    Call call = post("extend", Json.compact(receipts(delivery).put("lease_ms", lease.toMillis())));
    return isHeld(send(call, firstAttempt(lease), FOREVER).reply());
  }

  /** Returns false if the lease is lost. */
  boolean settle(Delivery delivery, Settlement how, int exitCode, Duration lease) throws InterruptedException {
    ObjectNode body = receipts(delivery);
    if (how == Settlement.REJECT)
      body.put("reason", "The command exited with code " + exitCode + ".");
    Response response =
        send(post(how.name().toLowerCase(Locale.ROOT), Json.compact(body)), firstAttempt(lease), retryFor);
    // A release invalidates its receipt, so the retry of a successful release also finds the lease lost.
    return isHeld(response.reply()) || (how == Settlement.RELEASE && response.afterUnknown());
  }

  /** Returns a timeout that leaves time to try another broker before the lease expires. */
  private Duration firstAttempt(Duration lease) {
    return Collections.min(List.of(client.timeout(), Collections.max(List.of(SHORTEST_ATTEMPT, lease.dividedBy(6)))));
  }

  private boolean isHeld(Reply reply) {
    if (reply.status() == 409)
      return false;
    checked(reply);
    return true;
  }

  private static ObjectNode receipts(Delivery delivery) {
    ObjectNode body = Json.object();
    body.putArray("receipts").add(delivery.receipt());
    return body;
  }

  private Call post(String action, String body) {
    return new Call("POST", Kind.QUEUE.path(queue) + "/" + action, ClusterClient.JSON, ClusterClient.JSON,
        body.getBytes(StandardCharsets.UTF_8));
  }

  private JsonNode checked(Reply reply) {
    return new QueueClient(client, Kind.QUEUE).checked(queue, reply).json();
  }

  /** @param firstTimeout the timeout of the first attempt, which later attempts double up to the client's timeout */
  private Response send(Call call, Duration firstTimeout, Duration retryLimit) throws InterruptedException {
    boolean unknown = false;
    long firstFailureNs = 0;
    Duration timeout = firstTimeout;
    for (int attempt = 0;; attempt++) {
      String reason;
      switch (client.attempt(call, attempt, timeout)) {
        case Result.Responded(Reply reply) -> {
          if (!isRetriable(reply)) {
            retrying.set(false);
            return new Response(reply, unknown);
          }
          unknown |= !reply.outcome().equals("refused");
          reason = ClusterClient.failure(reply).text();
        }
        case Result.NotSent notSent -> reason = notSent.reason();
        case Result.NoResponse noResponse -> {
          unknown = true;
          reason = noResponse.reason();
          if (timeout.compareTo(client.timeout()) < 0)
            timeout = Collections.min(List.of(client.timeout(), timeout.multipliedBy(2)));
        }
      }
      if (attempt == 0)
        firstFailureNs = System.nanoTime();
      if (System.nanoTime() - firstFailureNs >= retryLimit.toNanos())
        throw new RetriesExhausted(retryLimit, reason);
      if (retrying.compareAndSet(false, true))
        warnings.accept("retrying: " + reason);
      Thread.sleep(FIRST_BACKOFF_MS << Math.min(attempt, MAX_DOUBLINGS));
    }
  }

  private static boolean isRetriable(Reply reply) {
    return reply.status() >= 500 || reply.status() == 429 || reply.status() == 408;
  }
}
