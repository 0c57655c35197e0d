package io.ottla.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.Murmur2;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A broker's produce and read as the command sees them, for tests of order and completeness: records go to the
 * partition of their key, and two requests that carry the same key at the same time are noted as a fault.
 */
final class FakeBroker implements AutoCloseable {
  private final HttpServer server;
  private final HttpServer second;
  private final FakeGroup group = new FakeGroup(this);
  private final List<List<JsonNode>> partitions = new ArrayList<>();
  private final Set<String> keysInFlight = new HashSet<>();
  private final List<String> faults = new ArrayList<>();
  private final Random random = new Random(42);
  private int requests;
  private int pages;
  private volatile long logStart;
  private volatile boolean hidesEnds;
  private volatile String topicId = "first";

  FakeBroker(int partitionCount) throws IOException {
    for (int i = 0; i < partitionCount; i++) {
      partitions.add(new ArrayList<>());
    }
    server = start();
    second = start();
  }

  private HttpServer start() throws IOException {
    HttpServer started = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 64);
    started.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    started.createContext("/topics/t", this::handle);
    started.createContext("/consumers/g", group::handle);
    started.createContext("/v3/clusters", this::cluster);
    started.start();
    return started;
  }

  String url() {
    return url(server);
  }

  private static String url(HttpServer one) {
    return "http://127.0.0.1:" + one.getAddress().getPort();
  }

  /** Deletes the records before an offset in all partitions, for the consumer group. */
  void trim(long before) {
    logStart = before;
  }

  /** Reports every partition as empty, as if its records arrived after a client has asked for the offsets. */
  void hideEnds() {
    hidesEnds = true;
  }

  long logStart() {
    return logStart;
  }

  /** The consumer group that reads the topic. */
  FakeGroup group() {
    return group;
  }

  /** Ends the broker at {@link #url}; the cluster's other one goes on. */
  void kill() {
    server.stop(0);
  }

  synchronized List<JsonNode> partition(int partition) {
    return List.copyOf(partitions.get(partition));
  }

  int partitions() {
    return partitions.size();
  }

  synchronized List<JsonNode> everything() {
    return partitions.stream().flatMap(List::stream).toList();
  }

  synchronized List<String> faults() {
    return List.copyOf(faults);
  }

  /** Deletes the topic and makes it again. */
  synchronized void recreate() {
    partitions.forEach(List::clear);
    topicId = "second";
  }

  synchronized int requests() {
    return requests;
  }

  /** Returns the number of read responses that had records. */
  synchronized int pages() {
    return pages;
  }

  @Override
  public void close() {
    server.stop(0);
    second.stop(0);
  }

  /** Tells of the second broker. */
  private void cluster(HttpExchange exchange) throws IOException {
    ObjectNode answer = Json.object();
    answer.putArray("data").addObject().put("cluster_id", "c1").put("host", "127.0.0.1").put("port",
        second.getAddress().getPort());
    answer(exchange, 200, answer);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    byte[] body = exchange.getRequestBody().readAllBytes();
    Object answer;
    int status = 200;
    if ("POST".equals(exchange.getRequestMethod())) {
      answer = produce(Json.parse(body).path("records"));
    } else if (path.endsWith("/offsets")) {
      int end = hidesEnds ? 0 : partition(partitionOf(path)).size();
      answer =
          Json.object().put("beginning_offset", Math.min(logStart, end)).put("end_offset", end + group().markers());
    } else if (path.endsWith("/records")) {
      String query = exchange.getRequestURI().getQuery();
      if (query.contains("topic_id=") && !query.contains("topic_id=" + topicId)) {
        status = 404;
        answer = Json.object().put("error_code", 40_403).put("message", "Topic t is another one.").put("outcome",
            "refused");
      } else {
        answer = page(exchange, path, query);
      }
    } else {
      answer = describe();
    }
    exchange.getResponseHeaders().add("Topic-Id", topicId);
    exchange.getResponseHeaders().add("Metadata-Level", "5");
    answer(exchange, status, answer);
  }

  static void answer(HttpExchange exchange, int status, Object answer) throws IOException {
    byte[] bytes = Json.compact(answer).getBytes(StandardCharsets.UTF_8);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
    } else {
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
    exchange.close();
  }

  private JsonNode describe() {
    ObjectNode topic = Json.object().put("name", "t");
    ArrayNode array = topic.putArray("partitions");
    for (int i = 0; i < partitions.size(); i++) {
      array.addObject().put("partition", i).put("leader", 101);
    }
    return topic;
  }

  private static int partitionOf(String path) {
    return Integer.parseInt(path.split("/")[4]);
  }

  private JsonNode produce(JsonNode records) {
    List<String> keys = new ArrayList<>();
    records.forEach(entry -> keys.add(entry.path("key").asString()));
    begin(keys);
    // Requests overtake each other, as they may on a network.
    LockSupport.parkNanos(random.nextInt(3_000_000));
    return end(keys, records);
  }

  private synchronized void begin(List<String> keys) {
    requests++;
    for (String key : new HashSet<>(keys)) {
      if (!key.isEmpty() && !keysInFlight.add(key))
        faults.add("key " + key + " in two requests at once");
    }
  }

  private synchronized JsonNode end(List<String> keys, JsonNode records) {
    ObjectNode answer = Json.object();
    ArrayNode offsets = answer.putArray("offsets");
    for (JsonNode entry : records) {
      byte[] key = Base64.getDecoder().decode(entry.path("key").asString(""));
      int partition = entry.path("partition").asInt(key.length == 0 ? 0 : Murmur2.partition(key, partitions.size()));
      List<JsonNode> log = partitions.get(partition);
      offsets.addObject().put("partition", partition).put("offset", log.size()).putNull("error_code");
      log.add(((ObjectNode) entry).put("topic", "t").put("partition", partition).put("offset", log.size()));
    }
    keysInFlight.removeAll(keys);
    return answer;
  }

  private synchronized JsonNode page(HttpExchange exchange, String path, String query) {
    List<JsonNode> log = partitions.get(partitionOf(path));
    int offset = Integer.parseInt(Arrays.stream(query.split("&")).filter(part -> part.startsWith("offset=")).findFirst()
        .orElseThrow().substring("offset=".length()));
    ArrayNode answer = Json.mapper().createArrayNode();
    log.subList(offset, Math.min(log.size(), offset + 100)).forEach(answer::add);
    exchange.getResponseHeaders().add("Next-Offset", Integer.toString(offset + answer.size()));
    if (exchange.getRequestMethod().equals("GET") && !answer.isEmpty()) {
      pages++;
    }
    return answer;
  }
}
