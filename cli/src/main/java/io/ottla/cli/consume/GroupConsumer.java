package io.ottla.cli.consume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import org.jspecify.annotations.Nullable;

/**
 * A consumer of a group. It lives with the group's coordinator, so every call goes to whichever broker answers, again
 * and again until one does. Every request can be retried. A poll names the last response that arrived, so the broker
 * repeats the records of a lost one. If a broker is too old for that, the consumer is re-created and continues from the
 * committed offsets. Thread-safe, except for polls.
 */
final class GroupConsumer {
  private static final String BINARY = "application/vnd.kafka.binary.v2+json";
  private static final Duration MARGIN = Duration.ofSeconds(10);
  private static final long PAUSE_MS = 50;
  private static final long LONGEST_PAUSE_MS = 1000;
  private static final int EXISTS_CODE = 40_902;
  private static final int GONE_CODE = 40_403;
  private final ClusterClient client;
  private final Settings settings;
  private final Consumer<String> troubles;
  private final String group;
  private final String instance;
  private final String name = "ottla-" + UUID.randomUUID();
  /** The id of the last response; null before the first one, and if the broker was too old to send an id. */
  private @Nullable String lastPollId;

  /**
   * The result of a poll.
   *
   * @param answered false if the poll failed, so that the absence of records proves nothing
   */
  record Page(JsonNode records, List<OffsetReset> resets, boolean answered) {}

  /**
   * What it reads.
   *
   * @param fromBeginning where the group begins in a partition in which it has no offset: with the first record, or
   *     with new ones
   * @param patience how long no broker may answer before a call fails
   */
  record Settings(String group, List<String> topics, boolean fromBeginning, Duration patience) {}

  /** @param troubles hears why a call has to be repeated */
  GroupConsumer(ClusterClient client, Settings settings, Consumer<String> troubles) {
    this.client = client;
    this.settings = settings;
    this.troubles = troubles;
    this.group = "/consumers/" + ClusterClient.segment(settings.group());
    this.instance = group + "/instances/" + name;
  }

  /** Becomes a member of the group; one that it is already ends first. */
  void join() throws InterruptedException {
    leave(settings.patience());
    lastPollId = null;
    Reply created = post(group, Json.object().put("name", name).put("format", "binary")
        .put("auto.offset.reset", settings.fromBeginning() ? "earliest" : "latest")
        .put("trimmed.offset.reset", "earliest").put("auto.commit.enable", false));
    if (created.errorCode() != EXISTS_CODE) { // else by a call whose answer was lost
      ClusterClient.checked(created);
    }
    ObjectNode subscription = Json.object();
    settings.topics().forEach(subscription.putArray("topics")::add);
    ClusterClient.checked(post(instance + "/subscription", subscription));
  }

  /** Returns the next records, or none after {@code waitMs}. */
  Page poll(int maxBytes, long waitMs) throws InterruptedException {
    String receipt = lastPollId == null ? "" : "&last_poll_id=" + lastPollId;
    Call call = Call.get(instance + "/records?timeout=" + waitMs + "&max_bytes=" + maxBytes + receipt, BINARY).once();
    Optional<Reply> reply = call(call, MARGIN.plusMillis(waitMs), settings.patience(), false);
    boolean retried = reply.isEmpty() && lastPollId != null;
    if (retried) {
      reply = call(call, MARGIN.plusMillis(waitMs), settings.patience(), false);
    }
    if (reply.isPresent() && !isOver(reply.get())) {
      Reply page = ClusterClient.checked(reply.get());
      Optional<String> id = page.headers().firstValue("Poll-Id").filter(text -> text.matches("[0-9a-f]{1,16}"));
      if (id.isPresent() || !retried) { // otherwise an older broker served the retry and has skipped the lost records
        lastPollId = id.orElse(null);
        return new Page(page.json(), OffsetReset.of(page), true);
      }
    } else {
      reply.ifPresent(told -> troubles.accept(told.errorMessage()));
    }
    join();
    return new Page(Json.array(), List.of(), false);
  }

  /** Whether an answer means that the consumer is gone, or not in a state to go on. */
  private static boolean isOver(Reply reply) {
    return reply.status() == 404 || reply.status() == 409;
  }

  /**
   * Commits where to read on. What is refused is not this consumer's any more: its topic was deleted, or another member
   * has the partition and reads the records again.
   */
  void commit(Map<Partition, Long> offsets, Duration patience) throws InterruptedException {
    ObjectNode body = Json.object();
    ArrayNode entries = body.putArray("offsets");
    offsets.forEach((partition, next) -> entries.addObject().put("topic", partition.topic())
        .put("partition", partition.number()).put("next_offset", next));
    Reply reply = repeat("POST", instance + "/offsets", body, patience);
    if (!isOver(reply)) {
      ClusterClient.checked(reply);
    } else if (offsets.size() > 1 && reply.errorCode() != GONE_CODE) {
      for (var one : offsets.entrySet()) {
        commit(Map.of(one.getKey(), one.getValue()), patience);
      }
    }
  }

  /** Offsets that the group has committed. */
  JsonNode committed() throws InterruptedException {
    return get(group + "/offsets").path("offsets");
  }

  /** The partitions that are this consumer's now. Asking keeps them: a consumer may not be silent for long. */
  Set<Partition> assigned() throws InterruptedException {
    Set<Partition> assigned = new HashSet<>();
    get(instance + "/assignments").path("partitions")
        .forEach(one -> assigned.add(new Partition(one.path("topic").asText(), one.path("partition").asInt())));
    return assigned;
  }

  /** Ends the consumer: its partitions go to others at once. */
  void leave(Duration patience) throws InterruptedException {
    Reply reply = repeat("DELETE", instance, Json.object(), patience);
    if (reply.status() != 404) {
      ClusterClient.checked(reply);
    }
  }

  private JsonNode get(String path) throws InterruptedException {
    Reply reply = call(Call.get(path, ClusterClient.V2), client.timeout(), settings.patience(), true).orElseThrow();
    return reply.status() == 404 ? Json.object() : ClusterClient.checked(reply).json();
  }

  private Reply post(String path, ObjectNode body) throws InterruptedException {
    return repeat("POST", path, body, settings.patience());
  }

  private Reply repeat(String method, String path, ObjectNode body, Duration patience) throws InterruptedException {
    byte[] bytes = body.isEmpty() ? new byte[0] : Json.compact(body).getBytes(StandardCharsets.UTF_8);
    Duration limit = patience.compareTo(client.timeout()) < 0 ? patience : client.timeout();
    return call(new Call(method, path, ClusterClient.V2, ClusterClient.V2, bytes), limit, patience, true).orElseThrow();
  }

  /**
   * Asks one broker after the other until one answers; nothing when an answer was lost of a call that is not to be
   * repeated.
   */
  private Optional<Reply> call(Call call, Duration limit, Duration patience, boolean repeatable)
      throws InterruptedException {
    long startNs = System.nanoTime();
    for (int turn = 0;; turn++) {
      String reason;
      boolean lost = false;
      switch (client.attempt(call, turn, limit)) {
        case Result.Answered(Reply reply) when reply.status() < 500 && reply.status() != 429 -> {
          return Optional.of(reply);
        }
        case Result.Answered(Reply reply) -> reason = reply.errorMessage();
        case Result.NotSent(String why) -> reason = why;
        case Result.NoAnswer(String why) -> {
          reason = why;
          lost = true;
        }
      }
      troubles.accept(reason);
      if (lost && !repeatable) {
        return Optional.empty();
      }
      if (System.nanoTime() - startNs > patience.toNanos()) {
        throw client.unreachable(reason, lost);
      }
      Thread.sleep(Math.min(LONGEST_PAUSE_MS, PAUSE_MS * turn));
    }
  }
}
