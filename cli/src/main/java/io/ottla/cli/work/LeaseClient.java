package io.ottla.cli.work;

import io.ottla.cli.client.AutoFormat;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.TypedParts;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.Backoff;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends a worker's requests, and retries them at the other brokers with exponential backoff. Thread-safe. */
final class LeaseClient {
  static final Duration FOREVER = Duration.ofDays(36_500);
  private static final Duration SHORTEST_ATTEMPT = Duration.ofSeconds(1);
  private static final Backoff BACKOFF = new Backoff(50, 800);
  private static final Duration POLICY_MAX_AGE = Duration.ofSeconds(1);
  private final ClusterClient client;
  private final QueueAddress queue;
  private final Duration retryFor;
  private final Consumer<String> warnings;
  private final AtomicBoolean retrying = new AtomicBoolean();
  private final AtomicBoolean paused = new AtomicBoolean();
  private volatile @Nullable Policy policy;
  private volatile boolean decodes;
  /** Whether the broker returns text keys as JSON strings. */
  private volatile boolean stringKeys;
  /** Guarded by this object's monitor. */
  private long policyReadNs;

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

  LeaseClient(ClusterClient client, QueueAddress queue, Duration retryFor, Consumer<String> warnings) {
    this.client = client;
    this.queue = queue;
    this.retryFor = retryFor;
    this.warnings = warnings;
  }

  /** Reads the queue's settings. Fails immediately if no broker can be reached, as other commands do. */
  synchronized Policy readPolicy() throws InterruptedException {
    Reply reply = client.read(queue.path(""), ClusterClient.JSON);
    client.refreshBrokers();
    policy = Policy.of(isRetriable(reply) ? describe() : described(reply));
    policyReadNs = System.nanoTime();
    return policy();
  }

  /** Makes {@link #receive} return decoded JSON if the queue's topic is typed. Requires {@link #readPolicy}. */
  void decodeIfTyped() throws InterruptedException {
    Call call = Call.get("/topics/" + ClusterClient.segment(policy().topic()), ClusterClient.V2);
    Reply reply = send(call, client.timeout(), retryFor).reply();
    // If the topic is missing, the first receive request reports the queue's state.
    decodes = reply.status() != 404 && TypedParts.of(ClusterClient.checked(reply)).any();
    stringKeys = decodes && Topics.hasTextKeys(reply);
  }

  /** Returns the queue's settings, and reads them again at most once a second. A failure keeps the earlier ones. */
  synchronized Policy refreshPolicy() throws InterruptedException {
    if (System.nanoTime() - policyReadNs >= POLICY_MAX_AGE.toNanos()) {
      Result result = client.attempt(Call.get(queue.path(""), ClusterClient.JSON), 0, SHORTEST_ATTEMPT);
      if (result instanceof Result.Responded(Reply reply) && reply.status() == 200)
        policy = Policy.of(reply.json());
      policyReadNs = System.nanoTime();
    }
    return policy();
  }

  /** Returns the settings that were read last. */
  Policy policy() {
    return Objects.requireNonNull(policy);
  }

  /**
   * Returns whether the queue has no unsettled records. An empty response to a receive request does not prove this: a
   * partition may have no leader, or the response with a lease may have been lost.
   */
  boolean isEmpty() throws InterruptedException {
    JsonNode description = describe();
    return description.path("unavailable_partitions").isEmpty() && Stream.of("available", "leased", "delayed")
        .allMatch(count -> description.path("counts").path(count).asLong(-1) == 0)
        && description.path("counts").path("waiting_for_key").asLong() == 0;
  }

  private JsonNode describe() throws InterruptedException {
    return described(send(Call.get(queue.path(""), ClusterClient.JSON), client.timeout(), retryFor).reply());
  }

  /** @param retryLimit how long to retry after the first failure */
  List<Delivery> receive(int max, Duration lease, Duration wait, Duration retryLimit) throws InterruptedException {
    client.refreshBrokers();
    Call call = post("receive?format=" + (decodes ? "auto" : "binary") + "&max_records=" + max + "&lease_ms="
        + lease.toMillis() + "&timeout=" + wait.toMillis(), "");
    Reply reply = send(call, wait.plus(client.timeout()), retryLimit).reply();
    return (decodes && reply.ok() ? AutoFormat.records(reply) : checked(reply)).valueStream()
        .map(json -> new Delivery(stringKeys ? AutoFormat.withTextKey(json) : json))
        .toList();
  }

  /** Renews a lease, and retries until the thread is interrupted. Returns false if the lease is lost. */
  boolean extend(Delivery delivery, Duration lease) throws InterruptedException {
    Call call = post("extend", Json.compact(receipts(delivery).put("lease_ms", lease.toMillis())));
    return isHeld(send(call, firstAttempt(lease), FOREVER).reply());
  }

  /**
   * Returns false if the lease is lost.
   *
   * @param delay the wait after a release, instead of the queue's
   */
  boolean settle(Delivery delivery, Settlement how, int exitCode, Optional<Duration> delay, Duration lease)
      throws InterruptedException {
    ObjectNode body = receipts(delivery);
    delay.ifPresent(wait -> body.put("delay_ms", wait.toMillis()));
    if (how != Settlement.ACK)
      body.put("reason", "The command exited with code " + exitCode + ".");
    Response response = send(how.name().toLowerCase(Locale.ROOT), body, lease);
    return how == Settlement.RELEASE ? isReleased(response) : isHeld(response.reply());
  }

  /** Releases a record that was not processed, without counting its delivery. Returns false if the lease is lost. */
  boolean giveBack(Delivery delivery, Duration delay, Duration lease) throws InterruptedException {
    ObjectNode body = receipts(delivery).put("count_delivery", false).put("delay_ms", delay.toMillis());
    return isReleased(send("release", body, lease));
  }

  /** A release invalidates its receipt, so the retry of a successful release also finds the lease lost. */
  private boolean isReleased(Response response) {
    return isHeld(response.reply()) || response.afterUnknown();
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
    return new Call("POST", queue.path("/" + action), ClusterClient.JSON, ClusterClient.JSON,
        body.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a description, and reports it if the queue has been paused since the previous one. */
  private JsonNode described(Reply reply) {
    JsonNode description = checked(reply);
    boolean isPaused = description.path("paused").asBoolean();
    if (!paused.getAndSet(isPaused) && isPaused)
      warnings.accept(queue.title() + " is paused, and delivers no record until `" + queue.command("resume") + "`");
    return description;
  }

  private JsonNode checked(Reply reply) {
    return new QueueClient(client, Kind.QUEUE).checked(queue, reply).json();
  }

  private Response send(String action, ObjectNode body, Duration lease) throws InterruptedException {
    return send(post(action, Json.compact(body)), firstAttempt(lease), retryFor);
  }

  /** @param firstTimeout the timeout of the first attempt, which later attempts double up to the client's timeout */
  private Response send(Call call, Duration firstTimeout, Duration retryLimit) throws InterruptedException {
    boolean unknown = false;
    long firstFailureNs = 0;
    Duration timeout = firstTimeout;
    for (int attempt = 0;; attempt++) {
      String reason;
      Duration quotaDelay = Duration.ZERO;
      switch (client.attempt(call, attempt, timeout)) {
        case Result.Responded(Reply reply) -> {
          if (!isRetriable(reply)) {
            retrying.set(false);
            return new Response(reply, unknown);
          }
          unknown |= !reply.outcome().equals("refused");
          reason = ClusterClient.failure(reply).text();
          quotaDelay = reply.quotaDelay().orElse(Duration.ZERO);
        }
        case Result.NotSent notSent -> reason = notSent.reason();
        case Result.NoResponse noResponse -> {
          unknown = true;
          reason = noResponse.reason();
          if (timeout.compareTo(client.timeout()) < 0)
            timeout = Collections.min(List.of(client.timeout(), timeout.multipliedBy(2)));
        }
      }
      if (attempt == 0 || quotaDelay.isPositive())
        firstFailureNs = System.nanoTime() + quotaDelay.toNanos();
      if (System.nanoTime() - firstFailureNs >= retryLimit.toNanos())
        throw new RetriesExhausted(retryLimit, reason);
      if (retrying.compareAndSet(false, true))
        warnings.accept("retrying: " + reason);
      Thread.sleep(BACKOFF.pauseMs(attempt));
    }
  }

  private static boolean isRetriable(Reply reply) {
    return reply.status() >= 500 || reply.status() == 429 || reply.status() == 408;
  }
}
