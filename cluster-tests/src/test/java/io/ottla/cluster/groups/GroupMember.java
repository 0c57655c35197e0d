package io.ottla.cluster.groups;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A client with a consumer of its own, which asks any broker. One thread. */
final class GroupMember {
  private static final String V2 = "application/vnd.kafka.v2+json";
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final HttpTransport transport;
  private final Supplier<Node> brokers;
  private final GroupHistory history;
  private final String group;
  private final String name;

  GroupMember(HttpTransport transport, Supplier<Node> brokers, GroupHistory history, String group, String name) {
    this.transport = transport;
    this.brokers = brokers;
    this.history = history;
    this.group = group;
    this.name = name;
  }

  /** Creates the consumer and subscribes it. After a lost response, a retry finds that the consumer exists. */
  void join(String topic) {
    String settings = "{\"name\":\"" + name + "\",\"format\":\"json\",\"auto.offset.reset\":\"earliest\"}";
    Waiting.until(name + " joins the group", CheckedRun.RETRY_DEADLINE,
        () -> Set.of(200, 409).contains(status(call("POST", "/consumers/" + group, settings)))
            && status(call("POST", instance() + "/subscription", "{\"topics\":[\"" + topic + "\"]}")) == 204);
  }

  private String instance() {
    return "/consumers/" + group + "/instances/" + name;
  }

  /**
   * What came of a poll.
   *
   * @param refusal what the broker said instead
   */
  record Polled(Node broker, int records, @Nullable String refusal) {}

  /** One poll. A broker that dies meanwhile or is still starting is no refusal: another one answers the next. */
  Polled poll(int timeoutMs) {
    long asked = System.nanoTime();
    history.polls(name, asked);
    Node broker = brokers.get();
    Result result = call(broker, "GET", instance() + "/records?timeout=" + timeoutMs, "");
    if (!(result instanceof Result.Responded(var reply))) {
      return new Polled(broker, 0, null);
    }
    if (reply.status() != 200) {
      return new Polled(broker, 0,
          reply.text().contains("still starting") ? null : reply.status() + " " + reply.text());
    }
    Map<Integer, List<String>> records = new TreeMap<>();
    JsonNode all = reply.json();
    for (JsonNode one : all) {
      records.computeIfAbsent(one.path("partition").asInt(), _ -> new ArrayList<>())
          .add(one.path("value").asString());
    }
    if (!records.isEmpty()) {
      history.delivered(name, records, asked, System.nanoTime());
    }
    return new Polled(broker, all.size(), null);
  }

  /** Ends as members should. */
  void leave() {
    history.polls(name, System.nanoTime());
    call("DELETE", instance(), "");
  }

  /** What the group has committed, by partition; null when nobody says it. */
  @Nullable
  Map<Integer, Long> committed() {
    if (!(call("GET", "/consumers/" + group + "/offsets", "") instanceof Result.Responded(var reply))
        || reply.status() != 200) {
      return null;
    }
    Map<Integer, Long> offsets = new TreeMap<>();
    reply.json().path("offsets")
        .forEach(one -> offsets.put(one.path("partition").asInt(), one.path("offset").asLong()));
    return offsets;
  }

  private static int status(Result result) {
    return result instanceof Result.Responded(var reply) ? reply.status() : -1;
  }

  private Result call(String method, String path, String body) {
    return call(brokers.get(), method, path, body);
  }

  private Result call(Node broker, String method, String path, String body) {
    try {
      return transport.exchange(URI.create(broker.clientUrl()),
          new Call(method, path, "*/*", V2, body.getBytes(StandardCharsets.UTF_8)),
          PATIENCE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
