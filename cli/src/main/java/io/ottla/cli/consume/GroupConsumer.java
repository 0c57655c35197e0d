package io.ottla.cli.consume;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A client for one consumer instance in a consumer group. The instance's state is kept by the group coordinator, so
 * each request can go to any broker and is retried until one responds.
 *
 * <p>Every request is safe to retry. A poll includes the id of the last response that arrived, so the broker redelivers
 * the records of a lost response. If the first response is lost, the consumer is re-created and continues from the
 * committed offsets.
 *
 * <p>Thread-safe, except that only one thread may poll.
 */
final class GroupConsumer {
  private static final Duration MARGIN = Duration.ofSeconds(10);
  private static final long PAUSE_MS = 50;
  private static final long LONGEST_PAUSE_MS = 1000;
  private static final int EXISTS_CODE = 40_902;
  private static final int GONE_CODE = 40_403;
  private final ClusterClient client;
  private final Settings settings;
  private final Consumer<String> retryReasons;
  private final String group;
  private final String instance;
  private final String name = "ottla-" + UUID.randomUUID();
  /** The id of the last poll response, or null before the first one. */
  private @Nullable String lastPollId;

  /**
   * The result of a poll.
   *
   * @param skippedTo by partition, the position after the poll if it is beyond the last record
   * @param succeeded false if the poll failed, in which case an empty page does not mean that there are no more records
   */
  record Page(List<FetchedRecord> records, List<OffsetReset> resets, Map<Partition, Long> skippedTo,
      boolean succeeded) {}

  /**
   * The consumer's configuration.
   *
   * @param fromBeginning whether to start at the first record, instead of at the end, in a partition where the group
   *     has no offset
   * @param retryTimeout how long a request is retried before it fails
   */
  record Settings(String group, List<String> topics, boolean fromBeginning, boolean uncommitted, boolean nearest,
      ReadFormat format, Duration retryTimeout) {}

  /**
   * @param retryReasons receives the reason for each retry
   */
  GroupConsumer(ClusterClient client, Settings settings, Consumer<String> retryReasons) {
    this.client = client;
    this.settings = settings;
    this.retryReasons = retryReasons;
    this.group = "/consumers/" + ClusterClient.segment(settings.group());
    this.instance = group + "/instances/" + name;
  }

  /** Joins the group and subscribes to the topics. If the consumer is already a member, it leaves the group first. */
  void join() throws InterruptedException {
    leave(settings.retryTimeout());
    lastPollId = null;
    Reply created = post(group, Json.object().put("name", name).put("format", settings.format().label())
        .put("auto.offset.reset", settings.fromBeginning() ? "earliest" : "latest")
        .put("isolation.level", settings.uncommitted() ? "read_uncommitted" : "read_committed")
        .put("trimmed.offset.reset", "earliest").put("auto.commit.enable", false));
    // If the instance exists, an earlier attempt created it and that response was lost.
    if (created.errorCode() != EXISTS_CODE) {
      ClusterClient.checked(created);
    }
    ObjectNode subscription = Json.object();
    settings.topics().forEach(subscription.putArray("topics")::add);
    ClusterClient.checked(post(instance + "/subscription", subscription));
  }

  /** Returns the next records, or an empty page if none arrive within {@code waitMs}. */
  Page poll(int maxBytes, long waitMs) throws InterruptedException {
    String receipt = lastPollId == null ? "" : "&last_poll_id=" + lastPollId;
    Call call = Call.get(instance + "/records?timeout=" + waitMs + "&max_bytes=" + maxBytes + receipt
        + ReplicaOption.query(settings.nearest()), settings.format().mediaType()).once();
    Optional<Reply> reply = call(call, MARGIN.plusMillis(waitMs), settings.retryTimeout(), false);
    if (reply.isEmpty() && lastPollId != null) {
      reply = call(call, MARGIN.plusMillis(waitMs), settings.retryTimeout(), false);
    }
    if (reply.isPresent() && !isGoneOrConflict(reply.get())) {
      Reply page = ClusterClient.checked(reply.get());
      lastPollId = page.headers().firstValue("Poll-Id").filter(text -> text.matches("[0-9a-f]{1,16}")).orElse(null);
      return new Page(settings.format().records(page), OffsetReset.of(page), skippedTo(page), true);
    }
    reply.ifPresent(error -> retryReasons.accept(error.errorMessage()));
    join();
    return new Page(List.of(), List.of(), Map.of(), false);
  }

  private static Map<Partition, Long> skippedTo(Reply page) {
    return OffsetReset.parse(page, "Offset-Skip").stream()
        .collect(Collectors.toMap(OffsetReset::partition, OffsetReset::to));
  }

  /** Returns whether a response indicates that the consumer no longer exists (404) or cannot continue (409). */
  private static boolean isGoneOrConflict(Reply reply) {
    return reply.status() == 404 || reply.status() == 409;
  }

  /**
   * Commits the next offset to consume for each partition. A rejected offset is ignored, because the partition no
   * longer belongs to this consumer: its topic was deleted, or another member now has the partition and consumes the
   * records again.
   */
  void commit(Map<Partition, Long> offsets, Duration retryTimeout) throws InterruptedException {
    ObjectNode body = Json.object();
    ArrayNode entries = body.putArray("offsets");
    offsets.forEach((partition, next) -> entries.addObject().put("topic", partition.topic())
        .put("partition", partition.number()).put("next_offset", next));
    Reply reply = sendWithRetries("POST", instance + "/offsets", body, retryTimeout);
    if (!isGoneOrConflict(reply)) {
      ClusterClient.checked(reply);
    } else if (offsets.size() > 1 && reply.errorCode() != GONE_CODE) {
      for (var one : offsets.entrySet()) {
        commit(Map.of(one.getKey(), one.getValue()), retryTimeout);
      }
    }
  }

  JsonNode committed() throws InterruptedException {
    return get(group + "/offsets").path("offsets");
  }

  /** Returns this consumer's assigned partitions. The request also acts as a heartbeat for its group session. */
  Set<Partition> assigned() throws InterruptedException {
    Set<Partition> assigned = new HashSet<>();
    get(instance + "/assignments").path("partitions")
        .forEach(one -> assigned.add(new Partition(one.path("topic").asString(), one.path("partition").asInt())));
    return assigned;
  }

  /** Deletes the consumer instance, so that its partitions are immediately reassigned to other members. */
  void leave(Duration retryTimeout) throws InterruptedException {
    Reply reply = sendWithRetries("DELETE", instance, Json.object(), retryTimeout);
    if (reply.status() != 404) {
      ClusterClient.checked(reply);
    }
  }

  private JsonNode get(String path) throws InterruptedException {
    Reply reply = call(Call.get(path, ClusterClient.V2), client.timeout(), settings.retryTimeout(), true).orElseThrow();
    return reply.status() == 404 ? Json.object() : ClusterClient.checked(reply).json();
  }

  private Reply post(String path, ObjectNode body) throws InterruptedException {
    return sendWithRetries("POST", path, body, settings.retryTimeout());
  }

  private Reply sendWithRetries(String method, String path, ObjectNode body, Duration retryTimeout)
      throws InterruptedException {
    byte[] bytes = body.isEmpty() ? new byte[0] : Json.compact(body).getBytes(StandardCharsets.UTF_8);
    Duration limit = retryTimeout.compareTo(client.timeout()) < 0 ? retryTimeout : client.timeout();
    return call(new Call(method, path, ClusterClient.V2, ClusterClient.V2, bytes), limit, retryTimeout, true)
        .orElseThrow();
  }

  /**
   * Sends a request to the brokers in rotation until one responds or {@code retryTimeout} has elapsed. Returns empty if
   * the response was lost and the request is not {@code retriable}.
   */
  private Optional<Reply> call(Call call, Duration limit, Duration retryTimeout, boolean retriable)
      throws InterruptedException {
    long startNs = System.nanoTime();
    for (int attempt = 0;; attempt++) {
      String reason;
      boolean lost = false;
      switch (client.attempt(call, attempt, limit)) {
        case Result.Responded(Reply reply) when reply.status() < 500 && reply.status() != 429 -> {
          return Optional.of(reply);
        }
        case Result.Responded(Reply reply) -> {
          reason = reply.errorMessage();
          startNs = reply.quotaDelay().map(delay -> System.nanoTime() + delay.toNanos()).orElse(startNs);
        }
        case Result.NotSent(String why) -> reason = why;
        case Result.NoResponse(String why) -> {
          reason = why;
          lost = true;
        }
      }
      retryReasons.accept(reason);
      if (lost && !retriable) {
        return Optional.empty();
      }
      if (System.nanoTime() - startNs > retryTimeout.toNanos()) {
        throw client.unreachable(reason, lost);
      }
      Thread.sleep(Math.min(LONGEST_PAUSE_MS, PAUSE_MS * attempt));
    }
  }
}
