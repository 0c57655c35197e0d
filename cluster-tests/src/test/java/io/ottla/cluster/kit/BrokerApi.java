package io.ottla.cluster.kit;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.common.wire.WireJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A client for the parts of one broker's REST API that the tests use. Values are JSON texts without whitespace between
 * tokens. This class is thread-safe.
 */
public final class BrokerApi {
  private static final String JSON_FORMAT = "application/vnd.kafka.json.v2+json";
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(5);
  private static final Duration READ_LIMIT = Duration.ofSeconds(15);
  private static final int READ_BYTES = 1 << 20;
  private static final int NOT_TAKEN = 50_302;
  private static final int REQUEST_TIMEOUT = 408;

  private final Http http;
  private final String base;

  /** A record to produce. */
  public record KeyedValue(String key, String value) {
    /** Creates a record whose value is a JSON string. */
    public static KeyedValue text(String key, String value) {
      return new KeyedValue(key, quoted(value));
    }
  }

  /** A page of records, and the offset after it. */
  public record Page(List<StoredRecord> records, long next) {}

  public BrokerApi(Http http, String base) {
    this.http = http;
    this.base = base;
  }

  public String base() {
    return base;
  }

  public TopicOutcome createTopic(String name, int partitions, int replicationFactor, Duration limit) {
    return createTopic(name, partitions, replicationFactor, Map.of(), limit);
  }

  public TopicOutcome createTopic(String name, int partitions, int replicationFactor, Map<String, String> configs,
      Duration limit) {
    ObjectNode body = WireJson.mapper().createObjectNode().put("topic_name", name).put("partitions_count", partitions)
        .put("replication_factor", replicationFactor);
    configs.forEach((key, value) -> body.withArray("configs").addObject().put("name", key).put("value", value));
    return changed(http.post(topicsUrl(), "application/json", body.toString(), limit));
  }

  public TopicOutcome deleteTopic(String name, Duration limit) {
    return changed(http.delete(topicsUrl() + "/" + name, limit));
  }

  /** Sends a request to a path below the cluster's URL, and retries it for as long as it has had no effect. */
  public JsonNode administer(String method, String path, Map<String, ?> body, Duration limit) {
    return Waiting.until(method + " " + path, limit, () -> {
      Result result = http.send(method, clusterUrl() + path, body, Map.of(), limit);
      if (result instanceof Result.Responded(Reply reply) && (reply.ok() || reply.errorCode() == NOT_TAKEN)) {
        return reply.ok() ? reply.json() : null;
      }
      throw new AssertionError(method + " " + path + ": " + Http.text(result));
    }, () -> "");
  }

  private String topicsUrl() {
    return clusterUrl() + "/topics";
  }

  /** Returns the base URL of the v3 API. */
  public String clusterUrl() {
    String clusterId = http.getJson(base + "/v3/clusters", STATUS_LIMIT).path("data").path(0).path("cluster_id")
        .asString();
    return base + "/v3/clusters/" + clusterId;
  }

  private static TopicOutcome changed(Result result) {
    if (result instanceof Result.Responded(Reply reply) && reply.ok()) {
      return new TopicOutcome(TopicOutcome.Kind.ACKNOWLEDGED, reply.text());
    }
    return switch (failure(result)) {
      case WriteOutcome.Refused refused -> new TopicOutcome(TopicOutcome.Kind.REFUSED, refused.why());
      case WriteOutcome.Unknown other -> new TopicOutcome(TopicOutcome.Kind.UNKNOWN, other.why());
    };
  }

  /** Classifies an error response or a missing response as a rejection or an unknown outcome. */
  public static WriteOutcome.Unacknowledged failure(Result result) {
    return switch (result) {
      case Result.Responded(Reply reply) ->
          failure(reply.errorCode(), reply.errorCode() + " " + reply.errorMessage() + " " + reply.text());
      case Result.NotSent(String reason) -> new WriteOutcome.Refused(reason);
      case Result.NoResponse(String reason) -> new WriteOutcome.Unknown(reason);
    };
  }

  /**
   * Error 50302 is a retriable rejection, and a 4xx status other than 408 is a permanent one. After any other error,
   * the outcome is unknown.
   */
  private static WriteOutcome.Unacknowledged failure(int code, String why) {
    int status = code >= 10_000 ? code / 100 : code;
    return code == NOT_TAKEN || (status / 100 == 4 && status != REQUEST_TIMEOUT)
        ? new WriteOutcome.Refused(why)
        : new WriteOutcome.Unknown(why);
  }

  public List<String> topics() {
    List<String> names = new ArrayList<>();
    http.getJson(base + "/topics", STATUS_LIMIT).forEach(name -> names.add(name.asString()));
    return names;
  }

  /** Returns the internal topics, which {@link #topics} omits. */
  public List<String> internalTopics() {
    return http.getJson(topicsUrl(), STATUS_LIMIT).path("data").valueStream()
        .filter(topic -> topic.path("is_internal").asBoolean()).map(topic -> topic.path("topic_name").asString())
        .toList();
  }

  public TopicView describe(String topic) {
    JsonNode json = http.getJson(base + "/topics/" + topic, STATUS_LIMIT);
    List<TopicView.Partition> partitions = new ArrayList<>();
    for (JsonNode one : json.path("partitions")) {
      List<Integer> replicas = new ArrayList<>();
      List<Integer> inSync = new ArrayList<>();
      for (JsonNode replica : one.path("replicas")) {
        replicas.add(replica.path("broker").asInt());
        if (replica.path("in_sync").asBoolean()) {
          inSync.add(replica.path("broker").asInt());
        }
      }
      partitions.add(new TopicView.Partition(one.path("partition").asInt(), one.path("leader").asInt(), replicas,
          inSync));
    }
    return new TopicView(json.path("name").asString(), partitions);
  }

  /** Produces records in one request with {@code acks=all}, and returns the outcome of each record in order. */
  public List<WriteOutcome> produce(String topic, List<KeyedValue> records, Duration limit) {
    StringBuilder body = new StringBuilder(records.size() * 160).append("{\"records\":[");
    for (KeyedValue one : records) {
      body.append(body.charAt(body.length() - 1) == '[' ? "" : ",").append("{\"key\":").append(quoted(one.key()))
          .append(",\"value\":").append(one.value()).append('}');
    }
    Result result = http.post(base + "/topics/" + topic, JSON_FORMAT, body.append("]}").toString(), limit);
    if (!(result instanceof Result.Responded(Reply reply)) || reply.status() != 200) {
      return Collections.nCopies(records.size(), failure(result));
    }
    JsonNode entries = reply.json().path("offsets");
    List<WriteOutcome> outcomes = new ArrayList<>(records.size());
    for (int i = 0; i < records.size(); i++) {
      outcomes.add(outcome(entries.path(i)));
    }
    return outcomes;
  }

  private static WriteOutcome outcome(JsonNode entry) {
    JsonNode code = entry.path("error_code");
    return code.isNull() && entry.path("offset").isIntegralNumber()
        ? new WriteOutcome.Acknowledged(entry.path("partition").asInt(), entry.path("offset").asLong())
        : failure(code.asInt(), entry.toString());
  }

  private static String quoted(String text) {
    return WireJson.mapper().getNodeFactory().stringNode(text).toString();
  }

  /** Requests a partition's start offset and end offset, as consumers see them. */
  public Result offsets(String topic, int partition, Duration limit) {
    return http.get(base + "/topics/" + topic + "/partitions/" + partition + "/offsets", "*/*", limit);
  }

  /** Returns the offset that the partition's next record will get, as consumers see it. */
  public long endOffset(String topic, int partition) {
    return Http.answered(base + " " + topic + "-" + partition, offsets(topic, partition, STATUS_LIMIT)).json()
        .path("end_offset").asLong();
  }

  /** Reads every partition from its start offset to its current end offset. */
  public SortedMap<Integer, List<StoredRecord>> readAll(String topic, int partitions, Duration limit) {
    SortedMap<Integer, List<StoredRecord>> all = new TreeMap<>();
    for (int partition = 0; partition < partitions; partition++) {
      all.put(partition, readPartition(topic, partition, limit));
    }
    return all;
  }

  private List<StoredRecord> readPartition(String topic, int partition, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    List<StoredRecord> records = new ArrayList<>();
    long end = Waiting.until("end of " + topic + "-" + partition + " at " + base, limit,
        () -> endOffset(topic, partition), () -> "");
    long offset = 0;
    while (offset < end) {
      Result result = read(topic, partition, offset, 1_000, READ_BYTES, READ_LIMIT);
      Page page = result instanceof Result.Responded(Reply reply) && reply.status() == 200 ? page(reply) : null;
      if (page != null && page.next() > offset) {
        records.addAll(page.records());
        offset = page.next();
      } else if (System.nanoTime() > deadline) {
        throw new AssertionError("reading " + topic + "-" + partition + " at " + base + " stands at " + offset + " of "
            + end + "\nlast read: " + Http.text(result) + "\noffsets: "
            + Http.text(offsets(topic, partition, STATUS_LIMIT)) + "\nreplicas: "
            + Http.text(http.get(base + "/topics/" + topic + "/partitions/" + partition, "*/*", STATUS_LIMIT)));
      } else {
        Waiting.pause(100);
      }
    }
    return records;
  }

  /** Requests records from the given offset, and waits up to {@code waitMs} for the first record. */
  public Result read(String topic, int partition, long offset, long waitMs, int maxBytes, Duration limit) {
    return http.get(base + "/topics/" + topic + "/partitions/" + partition + "/records?offset=" + offset + "&timeout="
        + waitMs + "&max_bytes=" + maxBytes, JSON_FORMAT, limit);
  }

  /** Parses the response to a successful read. */
  public static Page page(Reply reply) {
    List<StoredRecord> records = new ArrayList<>();
    reply.json().forEach(one -> records.add(new StoredRecord(one.path("partition").asInt(),
        one.path("offset").asLong(), one.path("key").asString(""), one.path("value").toString())));
    return new Page(records, reply.headers().firstValueAsLong("Next-Offset").orElseThrow());
  }
}
