package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A client for the topic operations of the REST API. */
public final class Topics {
  private static final int EXISTS_CODE = 40002;
  private static final Duration DEFAULT_KEY_WINDOW = Duration.ofDays(1);
  private static final long DEFAULT_MAX_KEYS = 100_000;
  private final ClusterClient client;

  public Topics(ClusterClient client) {
    this.client = client;
  }

  public record Summary(String name, int partitions, int replicationFactor, boolean internal) {}

  /** A topic to create. If the partition count or replication factor is absent, the cluster's default applies. */
  public record NewTopic(String name, OptionalInt partitions, OptionalInt replicationFactor,
      Map<String, String> configs) {}

  /** Returns all topics, sorted by name. */
  public List<Summary> list() {
    List<Summary> topics = new ArrayList<>();
    for (JsonNode topic : client.get(topicsPath()).path("data")) {
      topics.add(new Summary(topic.path("topic_name").asString(), topic.path("partitions_count").asInt(),
          topic.path("replication_factor").asInt(), topic.path("is_internal").asBoolean()));
    }
    return topics;
  }

  /** Returns the topic's partitions, leaders, replicas and effective configuration. Fails if it does not exist. */
  public JsonNode describe(String name) {
    return description(name).json();
  }

  /**
   * A topic as {@link #describe} returns it, and its id.
   *
   * @param id null if the broker does not report it
   */
  public record Identified(JsonNode json, @Nullable String id) {}

  /** Describes a topic before a deletion. Fails if it does not exist. */
  public Identified identify(String name) {
    Reply reply = description(name);
    return new Identified(reply.json(), reply.headers().firstValue("Topic-Id").orElse(null));
  }

  /** A topic as {@link #describe} returns it, its typed parts, and whether its keys are text. */
  public record Description(JsonNode json, TypedParts typed, boolean textKeys) {}

  /** Describes a topic for a consumer, with one request that the ACL to read permits. Fails if it does not exist. */
  public Description consumeSource(String name) {
    Reply reply = description(name);
    return new Description(reply.json(), TypedParts.of(reply), hasTextKeys(reply));
  }

  /** Reads the header of a topic's description, which a user gets even without access to the topic's settings. */
  public static boolean hasTextKeys(Reply description) {
    return description.headers().firstValue("Key-Format").orElse("json").equals("text");
  }

  /**
   * The properties of a topic that a producer needs.
   *
   * @param keyWindow how long the topic remembers an idempotency key
   * @param maxKeys how many idempotency keys each partition remembers
   */
  public record ProduceTarget(int partitions, Duration keyWindow, long maxKeys, TypedParts typed, boolean textKeys) {}

  /** Describes a topic for a producer, with one request that the ACL to write permits. Fails if it does not exist. */
  public ProduceTarget produceTarget(String name) {
    Reply reply = description(name);
    JsonNode topic = reply.json();
    // The response has no settings unless the user may describe them.
    long windowMs = topic.path("configs").path("idempotency.window.ms").asLong(DEFAULT_KEY_WINDOW.toMillis());
    return new ProduceTarget(topic.path("partitions").size(), Duration.ofMillis(windowMs),
        topic.path("configs").path("idempotency.max.keys").asLong(DEFAULT_MAX_KEYS), TypedParts.of(reply),
        hasTextKeys(reply));
  }

  private Reply description(String name) {
    Reply reply = client.read("/topics/" + ClusterClient.segment(name), ClusterClient.V2);
    if (reply.status() == 404)
      throw notFound(name);
    return ClusterClient.checked(reply);
  }

  /** Returns whether the described topic has this many partitions, each with a leader and this many ISR members. */
  public static boolean isInSync(JsonNode description, int partitions, int replicas) {
    return partitions == description.path("partitions").valueStream()
        .filter(one -> one.path("leader").asInt(-1) >= 0
            && one.findValues("in_sync").stream().filter(JsonNode::booleanValue).count() == replicas)
        .count();
  }

  /**
   * A partition's offset range.
   *
   * @param end the last stable offset, which is the high watermark unless a transaction is open
   */
  public record Offsets(long beginning, long end, long highWatermark) {}

  public Offsets offsets(String name, int partition) {
    Reply reply = ClusterClient.checked(
        client.read("/topics/" + ClusterClient.segment(name) + "/partitions/" + partition + "/offsets", "*/*"));
    JsonNode offsets = reply.json();
    long end = offsets.path("end_offset").asLong();
    return new Offsets(offsets.path("beginning_offset").asLong(), end,
        reply.headers().firstValueAsLong("High-Watermark").orElse(end));
  }

  /** Returns the offset ranges of these partitions, by partition number. */
  public SortedMap<Integer, Offsets> offsets(String name, IntStream partitions) {
    SortedMap<Integer, Offsets> ranges = new TreeMap<>();
    Concurrently.map(partitions.boxed(), partition -> Map.entry(partition, offsets(name, partition)))
        .forEach(range -> ranges.put(range.getKey(), range.getValue()));
    return ranges;
  }

  /** Returns the offsets and replicas of all partitions, with one request. */
  public JsonNode replicas(String name) {
    String path = "/ottla/v1/topics/" + ClusterClient.segment(name) + "/replicas";
    return ClusterClient.checked(client.read(path, "*/*")).json().path("partitions");
  }

  /**
   * Returns the offset of the first record at or after the given time, or the end offset if there is no such record.
   * The time is the text that the user typed; the broker parses it.
   */
  public long offsetAt(String name, int partition, String time) {
    return client.get("/topics/" + ClusterClient.segment(name) + "/partitions/" + partition + "/offsets?timestamp="
        + ClusterClient.segment(time)).path("offset").asLong();
  }

  /** Creates the topic and returns its description. Fails with "conflict" if the topic already exists. */
  public JsonNode create(NewTopic topic) {
    ObjectNode body = Json.object().put("topic_name", topic.name());
    topic.partitions().ifPresent(count -> body.put("partitions_count", count));
    topic.replicationFactor().ifPresent(factor -> body.put("replication_factor", factor));
    if (!topic.configs().isEmpty()) {
      ArrayNode configs = body.putArray("configs");
      topic.configs().forEach((key, value) -> configs.addObject().put("name", key).put("value", value));
    }
    Reply reply = client.write("POST", topicsPath(), body);
    // The API uses the same error code for an existing topic as for other errors, so check whether the topic exists.
    if (reply.errorCode() == EXISTS_CODE && exists(topic.name())) {
      throw new CommandFailure(ExitCode.CONFLICT, "topic " + topic.name() + " already exists",
          "add --if-not-exists to treat this as a success");
    }
    return ClusterClient.checked(reply).json();
  }

  /** Deletes the topic and its records. Fails with "not found" if the topic does not exist. */
  public void delete(String name) {
    delete(name, null);
  }

  /** Deletes the topic, unless {@code id} is not null and the topic has been re-created with another id. */
  public void delete(String name, @Nullable String id) {
    Reply reply = client.write("DELETE", topicsPath() + "/" + ClusterClient.segment(name) + idQuery(id), "");
    rejectIfRecreated(reply, name, id);
    if (reply.status() == 404)
      throw notFound(name);
    ClusterClient.checked(reply);
  }

  static String idQuery(@Nullable String id) {
    return id == null ? "" : "?topic_id=" + ClusterClient.segment(id);
  }

  /** The API uses the same error code for a missing topic as for one with another id. */
  void rejectIfRecreated(Reply deletion, String name, @Nullable String id) {
    if (id != null && deletion.status() == 404
        && client.read("/topics/" + ClusterClient.segment(name), ClusterClient.V2)
            .headers().firstValue("Topic-Id").filter(current -> !current.equals(id)).isPresent()) {
      throw new CommandFailure(ExitCode.CONFLICT, "topic " + name + " has been re-created; the new topic is unchanged",
          "check the new topic with `ottla topics describe " + Shell.quoted(name) + "`");
    }
  }

  public boolean exists(String name) {
    return client.read("/topics/" + ClusterClient.segment(name), ClusterClient.V2).ok();
  }

  private CommandFailure notFound(String name) {
    return new CommandFailure(ExitCode.NOT_FOUND, "topic " + name + " does not exist",
        "`ottla topics list` shows the existing topics, `ottla topics create " + Shell.quoted(name)
            + "` creates this topic");
  }

  private String topicsPath() {
    return client.cluster() + "/topics";
  }
}
