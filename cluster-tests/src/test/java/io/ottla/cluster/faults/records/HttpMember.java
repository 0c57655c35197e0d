package io.ottla.cluster.faults.records;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.faults.records.RecordedGroup.Progress;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * A group member that uses the REST API through any broker. Each poll releases the partitions of the previous poll, so
 * the history counts the member as an owner only from a poll's response until the commit that follows it.
 */
final class HttpMember implements RecordedGroup.Member {
  private static final String V2 = "application/vnd.kafka.v2+json";
  private static final String JSON_RECORDS = "application/vnd.kafka.json.v2+json";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final RecordedGroup group;
  private final String name;
  private final Http http;
  private final Supplier<Node> brokers;
  private final Map<Integer, Progress> progress = new TreeMap<>();
  private boolean usable;

  HttpMember(RecordedGroup group, Http http, Supplier<Node> brokers) {
    this.group = group;
    this.name = group.newMemberName("HTTP");
    this.http = http;
    this.brokers = brokers;
    String settings = """
        {"name":"%s","format":"json","auto.offset.reset":"earliest","auto.commit.enable":false}""".formatted(name);
    usable = succeeded(http.post(groupUrl(), V2, settings, TIMEOUT))
        && succeeded(http.post(url() + "/subscription", V2, "{\"topics\":[\"" + KafkaWorkload.TOPIC + "\"]}", TIMEOUT));
  }

  private String groupUrl() {
    return brokers.get().clientUrl() + "/consumers/" + group.id();
  }

  private String url() {
    return groupUrl() + "/instances/" + name;
  }

  private static boolean succeeded(Result result) {
    return result instanceof Result.Responded(Reply reply) && reply.ok();
  }

  @Override
  public void poll() {
    progress.clear();
    long start = System.nanoTime();
    Result result = http.get(url() + "/records?timeout=200", JSON_RECORDS, TIMEOUT);
    long end = System.nanoTime();
    if (!(result instanceof Result.Responded(Reply reply)) || !reply.ok()) {
      usable &= result instanceof Result.NotSent;
      return;
    }
    Map<Integer, List<Event.Seen>> polled = new TreeMap<>();
    for (JsonNode record : reply.json()) {
      polled.computeIfAbsent(record.path("partition").asInt(), _ -> new ArrayList<>()).add(new Event.Seen(
          record.path("offset").asLong(), record.path("key").asString(""), record.path("value").toString()));
    }
    polled.forEach((partition, records) -> {
      long first = records.getFirst().offset();
      group.delivered(name, partition, first, records, start, end);
      progress.put(partition, new Progress(end, first, records.getLast().offset() + 1));
    });
  }

  /** The default dialect expects the offset of the last processed record. */
  @Override
  public void commit() {
    if (progress.isEmpty()) {
      return;
    }
    String offsets = progress.entrySet().stream()
        .map(entry -> "{\"topic\":\"%s\",\"partition\":%d,\"offset\":%d}".formatted(KafkaWorkload.TOPIC, entry.getKey(),
            entry.getValue().offset() - 1))
        .collect(Collectors.joining(",", "{\"offsets\":[", "]}"));
    long start = System.nanoTime();
    Result result = http.post(url() + "/offsets", V2, offsets, TIMEOUT);
    if (succeeded(result)) {
      group.committed(name, progress, start, Outcome.OK, "");
    } else {
      WriteOutcome.Unacknowledged failure = BrokerApi.failure(result);
      boolean rejected = failure instanceof WriteOutcome.Refused;
      group.committed(name, progress, start, rejected ? Outcome.FAIL : Outcome.INFO, failure.why());
      usable &= rejected;
    }
  }

  @Override
  public boolean isUsable() {
    return usable;
  }

  /** If the request fails, the member's session expires instead. */
  @Override
  public void close() {
    Result result = http.delete(url(), TIMEOUT);
    for (int retries = 5; retries > 0 && result instanceof Result.NotSent; retries--) {
      result = http.delete(url(), TIMEOUT);
    }
  }
}
