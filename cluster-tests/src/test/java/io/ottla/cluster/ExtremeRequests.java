package io.ottla.cluster;

import io.ottla.formats.json.JsonDefaults;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;

/**
 * A seeded generator of group, ACL and admin requests whose names, texts and lists are mostly as long as the API
 * allows.
 */
final class ExtremeRequests {
  /** The topic that the generated offsets refer to. */
  static final String TOPIC = "wide";
  static final int PARTITIONS = 400;
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final int GROUPS = 40;

  /** @param kind names the operation in the test's statistics */
  record Request(String kind, String method, String path, @Nullable Object body) {
    String json() {
      return body == null ? "" : JSON.valueToTree(body).toString();
    }
  }

  private final Random random;
  private final String v3;

  ExtremeRequests(long seed, String clusterId) {
    this.random = new Random(seed);
    this.v3 = "/v3/clusters/" + clusterId;
  }

  /** Returns requests to send in order. */
  List<Request> next() {
    return switch (random.nextInt(12)) {
      case 0, 1, 2 -> List.of(commit());
      case 3, 4 -> consumer();
      case 5 -> List.of(acls());
      case 6 -> List.of(quotas());
      case 7 -> user();
      case 8 -> topic();
      default -> List.of(list(), list());
    };
  }

  /** Returns the path of a group with the longest name. */
  private String group() {
    return encoded(random.nextInt(GROUPS) + "語".repeat(253));
  }

  private Request commit() {
    String metadata = pick("x", "語", "\1").repeat(pick(0, 4_096, 4_096));
    return new Request("commit", "PUT", "/consumers/" + group() + "/offsets", Map.of("offsets",
        many(pick(100, PARTITIONS), i -> Map.of("topic", TOPIC, "partition", i, "offset", 0, "metadata", metadata))));
  }

  /** Consumers have groups of their own, because offsets cannot be set while a group has consumers. */
  private List<Request> consumer() {
    String group = "/consumers/readers-" + random.nextInt(4);
    String name = name("語", 255);
    String instance = group + "/instances/" + encoded(name);
    Request subscribe = switch (random.nextInt(4)) {
      case 0 -> subscribe(instance, Map.of("topics", many(1_900 + random.nextInt(100), _ -> name("t", 249))));
      case 1 -> subscribe(instance, Map.of("topics", many(50_000, i -> "t" + i)));
      case 2 -> subscribe(instance, Map.of("topic_pattern", "w" + ".?".repeat(150)));
      default -> new Request("assign", "POST", instance + "/assignments",
          Map.of("partitions", many(pick(PARTITIONS, 40_000), i -> Map.of("topic", TOPIC, "partition", i))));
    };
    return List.of(new Request("consumer", "POST", group, Map.of("name", name)), subscribe,
        new Request("poll", "GET", instance + "/records?timeout=0", null));
  }

  private static Request subscribe(String instance, Object body) {
    return new Request("subscribe", "POST", instance + "/subscription", body);
  }

  private Request acls() {
    String letter = pick("a", "語");
    return new Request("acls", "POST", v3 + "/acls:batch", Map.of("data", many(pick(1_000, 2_000),
        _ -> Map.of("resource_type", "GROUP", "resource_name", name(letter, 255), "pattern_type", "PREFIXED",
            "principal",
            "User:" + name(letter, 255), "host", "*", "operation", "READ", "permission", "ALLOW"))));
  }

  private Request quotas() {
    int length = pick(255, 255, 1_000_000);
    return new Request("quotas", "POST", v3 + "/quotas:alter", Map.of("data",
        many(length == 255 ? 2_000 : 1,
            _ -> Map.of("user_name", name("語", length), "name", "request_rate", "value", 1))));
  }

  private List<Request> user() {
    String user = name("語", 255);
    return List.of(new Request("user", "POST", v3 + "/users", Map.of("user_name", user, "password", "p".repeat(64))),
        new Request("key", "POST", v3 + "/api-keys", Map.of("user_name", user, "description", "語".repeat(255))));
  }

  private List<Request> topic() {
    String topic = name("t", 249);
    String value = pick("delete", "delete,".repeat(100_000) + "compact");
    return List.of(
        new Request("topic", "POST", v3 + "/topics",
            Map.of("topic_name", topic, "partitions_count", pick(1, 1_500, 9_999), "replication_factor", 2)),
        new Request("configs", "POST", v3 + "/topics/" + topic + "/configs:alter",
            Map.of("data", List.of(Map.of("name", "cleanup.policy", "value", value)))));
  }

  private Request list() {
    String group = group();
    String groups = v3 + "/consumer-groups";
    return new Request("list", "GET",
        pick(v3 + "/acls", v3 + "/quotas", v3 + "/users", v3 + "/topics", v3 + "/topics/-/configs", groups,
            groups + "/readers-0/consumers", groups + "/" + group + "/lags", groups + "/" + group + "/offsets",
            "/consumers/" + group + "/offsets"),
        null);
  }

  /** Returns a unique name of this length. */
  private String name(String letter, int length) {
    String unique = Long.toHexString(random.nextLong());
    return unique + letter.repeat(length - unique.length());
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8);
  }

  private static List<Object> many(int count, IntFunction<Object> element) {
    return IntStream.range(0, count).mapToObj(element).toList();
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private int pick(int... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
