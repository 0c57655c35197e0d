package io.ottla.cluster.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** The mirrors of a test cluster, through the REST API of its last running broker. */
public final class MirrorApi {
  public static final Duration LIMIT = Duration.ofSeconds(90);

  private final ClusterHarness cluster;
  private final Path sources;

  /** Configures a cluster that has not started yet. */
  public MirrorApi(ClusterHarness cluster, String name) {
    this.cluster = cluster;
    this.sources = ClusterHarness.place(name + "-sources");
    cluster.with("mirror.sources.dir", sources.toString());
  }

  public ClusterHarness cluster() {
    return cluster;
  }

  public void writeSource(String name, String text) {
    try {
      Path draft = Files.writeString(Files.createDirectories(sources).resolve("draft"), text);
      Files.move(draft, sources.resolve(name + ".properties"), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** @param body an object to send as JSON, or null for GET and DELETE */
  public Reply call(String method, String path, Object body) {
    String url = cluster.brokers().stream().filter(Node::isRunning).toList().getLast().clientUrl() + path;
    Result result = switch (method) {
      case "GET" -> cluster.clientHttp().get(url, "*/*", LIMIT);
      case "DELETE" -> cluster.clientHttp().delete(url, LIMIT);
      default -> cluster.clientHttp().send(method, url, body, Map.of(), LIMIT);
    };
    assertThat(result).as("%s %s", method, path).isInstanceOf(Result.Responded.class);
    return ((Result.Responded) result).reply();
  }

  /** Sends a request that must succeed. */
  public JsonNode ok(String method, String path, Object body) {
    Reply reply = call(method, path, body);
    assertThat(reply.ok()).as("%s %s: %s", method, path, reply.text()).isTrue();
    return reply.status() == 204 ? null : reply.json();
  }

  /** Sends a request that must fail with the error code, and returns the message. */
  public String rejected(String method, String path, Object body, int errorCode) {
    Reply reply = call(method, path, body);
    assertThat(reply.errorCode()).as("%s %s: %s", method, path, reply.text()).isEqualTo(errorCode);
    return reply.json().path("message").asString();
  }

  public JsonNode put(String mirror, String source, String... topics) {
    return ok("PUT", "/mirrors/" + mirror, Map.of("source", source, "topics", List.of(topics)));
  }

  /** Waits until the description at a path below {@code /mirrors/} meets the condition, and returns it. */
  public JsonNode await(String path, String what, Predicate<JsonNode> condition) {
    return Waiting.until(path + " " + what, LIMIT, () -> {
      Waiting.pause(150);
      Reply reply = call("GET", "/mirrors/" + path, null);
      return reply.ok() && condition.test(reply.json()) ? reply.json() : null;
    }, () -> call("GET", "/mirrors/" + path, null).text());
  }

  public JsonNode awaitTopic(String mirror, String topic, String what, Predicate<JsonNode> condition) {
    return await(mirror + "/topics/" + topic, what, condition);
  }

  /** Receives every record of a topic through a new queue, which must count none as lost. */
  public void assertQueueLosesNothing(String topic, int count) {
    ok("PUT", "/queues/jobs", Map.of("topic", topic, "lease_ms", 600_000, "max_in_flight", 10_000));
    Set<String> received = new HashSet<>();
    Waiting.until("the queue has delivered every record", LIMIT, () -> {
      received.addAll(ok("POST", "/queues/jobs/receive?timeout=1000&max_records=100&format=binary", Map.of())
          .findValuesAsString("receipt"));
      return received.size() == count;
    });
    assertThat(ok("GET", "/queues/jobs", null).findValues("lost")).isNotEmpty().allMatch(one -> one.asLong() == 0);
  }

  /** Waits until the local high watermarks of a topic are the given ones, and its lag is 0. */
  public JsonNode awaitEnds(String mirror, String topic, List<Long> ends) {
    return awaitTopic(mirror, topic, "ends at " + ends, json -> json.path("lag").asLong(-1) == 0
        && json.path("partitions").valueStream().map(one -> one.path("end_offset").asLong(-1)).toList().equals(ends));
  }
}
