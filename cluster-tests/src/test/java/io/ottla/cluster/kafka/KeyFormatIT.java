package io.ottla.cluster.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.formats.json.JsonDefaults;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.StringNode;

/** A property test: on a new topic, a generated key is the same key in the REST API, the CLI and a Kafka client. */
@Timeout(300)
@Tag(Fixture.TAG)
@Tag("clients")
class KeyFormatIT {
  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(Fixture.SINGLE);
  private static final long SEED = Long.getLong("ottla.keys.seed", 1);
  private static final int PARTITIONS = 5;
  private static final String JSON = "application/json";
  private static final String BINARY = "application/vnd.kafka.binary.v2+json";
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();
  private static final List<String> PIECES = List.of("a", "order-1", "7", "1.10", "true", "null", "\"", "\\", "/", " ",
      ",", "{", "}", "[]", "\n", "\t", "\0", "é", "語", "😀");

  private final HttpClient http = HttpClient.newHttpClient();
  private final Random random = new Random(SEED);
  private final List<String> keys = keys();
  @TempDir
  private Path home = Path.of(".");

  /** Produces one record for each key. The value is JSON, or null for a tombstone. */
  private interface Route {
    void produce(String topic, List<String> keys, @Nullable String value) throws Exception;
  }

  @AfterEach
  void close() {
    http.close();
  }

  private List<String> keys() {
    Set<String> all =
        new LinkedHashSet<>(
            List.of("order-1", "\"order-1\"", "9007199254740993", "1.10", "true", "null", "{\"b\": 1}"));
    while (all.size() < 30) {
      all.add(random.ints(1 + random.nextInt(4), 0, PIECES.size()).mapToObj(PIECES::get).collect(Collectors.joining()));
    }
    return List.copyOf(all);
  }

  private Map<String, Route> routesWithTombstones() {
    Map<String, Route> routes = new LinkedHashMap<>();
    routes.put("Kafka client", (topic, some, value) -> {
      try (var producer = new KafkaProducer<>(TARGET.settings(), new StringSerializer(), new StringSerializer())) {
        some.forEach(key -> producer.send(new ProducerRecord<>(topic, key, value)));
      }
    });
    routes.put("envelope", (topic, some, value) -> send("POST", "/topics/" + topic,
        envelope(some.stream().map(key -> "{\"key\":" + quoted(key) + ",\"value\":" + value + "}")), JSON));
    routes.put("atomic write", (topic, some, value) -> send("POST", "/transactions", envelope(some.stream()
        .map(key -> "{\"key\":" + quoted(key) + ",\"value\":" + value + ",\"topic\":\"" + topic + "\"}")), JSON));
    routes.put("Record-Key", (topic, some, value) -> {
      for (String key : some) {
        boolean plain = key.matches("[!-~]+");
        send("POST", "/topics/" + topic + "/records", value == null ? "" : value, JSON,
            plain ? "Record-Key" : "Record-Key-Base64",
            plain ? key : Base64.getEncoder().encodeToString(key.getBytes(UTF_8)), "Record-Tombstone",
            Boolean.toString(value == null));
      }
    });
    routes.put("--input record", (topic, some, value) -> ottla(
        lines(some, key -> "{\"key\":" + quoted(key) + ",\"value\":" + value + "}"), "produce", topic, "--input",
        "record"));
    return routes;
  }

  private Map<String, Route> allRoutes() {
    Map<String, Route> routes = routesWithTombstones();
    Function<String, String> document = key -> "{\"id\":" + quoted(key) + "}";
    routes.put("key_field", (topic, some, _) -> send("POST", "/topics/" + topic + "/records?key_field=id",
        lines(some, document), "application/x-ndjson"));
    routes.put("key_field with skip_invalid", (topic, some, _) -> send("POST",
        "/topics/" + topic + "/records?key_field=id&skip_invalid=true", "{\n" + lines(some, document),
        "application/x-ndjson"));
    routes.put("--key-field", (topic, some, _) -> ottla(lines(some, document), "produce", topic, "--key-field", "id"));
    routes.put("--input csv", (topic, some, _) -> ottla(
        "id,n\n" + lines(some, key -> '"' + key.replace("\"", "\"\"") + "\",1"), "produce", topic, "--input", "csv",
        "--all-rows", "--key-field", "id"));
    return routes;
  }

  @Test
  void everyRouteStoresTheSameBytesInTheSamePartition() throws Exception {
    String topic = create();
    Map<String, Route> routes = allRoutes();
    for (Route route : routes.values()) {
      route.produce(topic, keys, "1");
    }
    Map<String, List<Integer>> partitions = stored(topic).stream().collect(Collectors.groupingBy(
        one -> new String(one.key(), UTF_8), Collectors.mapping(ConsumerRecord::partition, Collectors.toList())));
    assertThat(partitions).as("seed %d", SEED).containsOnlyKeys(keys)
        .allSatisfy((_, used) -> assertThat(used).hasSize(routes.size()).containsOnly(used.getFirst()));
  }

  @Test
  void compactionErasesAKeyAfterATombstoneFromAnyRoute() throws Exception {
    String topic = create(Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1000"));
    for (Route route : allRoutes().values()) {
      route.produce(topic, keys, "1");
    }
    List<Route> erasers = List.copyOf(routesWithTombstones().values());
    for (int i = 0; i < erasers.size(); i++) { // each route erases its own share of the keys, and the first key stays
      erasers.get(i).produce(topic,
          IntStream.iterate(i + 1, at -> at < keys.size(), at -> at + erasers.size()).mapToObj(keys::get).toList(),
          null);
    }
    await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(stored(topic)).filteredOn(one -> one.value() != null)
            .extracting(one -> new String(one.key(), UTF_8)).as("seed %d", SEED).containsExactly(keys.getFirst()));
  }

  @Test
  void everyReadReturnsTheKeyAsTheSameString() throws Exception {
    String topic = create();
    requireNonNull(allRoutes().get("Kafka client")).produce(topic, keys, "1");
    String records = "/topics/" + topic + "/records?offset=earliest";
    String search = "/ottla/v1/topics/" + topic + "/search";
    String consumer = "/consumers/" + topic + "/instances/c";
    send("POST", "/consumers/" + topic, "{\"name\":\"c\",\"format\":\"json\",\"auto.offset.reset\":\"earliest\"}",
        JSON);
    send("POST", consumer + "/subscription", "{\"topics\":[\"" + topic + "\"]}", JSON);
    send("PUT", "/queues/q" + topic, "{\"topic\":\"" + topic + "\"}", JSON);

    Map<String, List<String>> reads = new LinkedHashMap<>();
    reads.put("auto", keysIn(get(records + "&format=auto")));
    reads.put("json", keysIn(get(records + "&format=json")));
    reads.put("tail", keysIn(get(records + "&max_records=" + keys.size(), "Accept", "application/x-ndjson")));
    reads.put("search", keysIn(get(search)));
    reads.put("ottla consume", keysIn(ottla("", "consume", topic, "--from-beginning")));
    reads.put("ottla tail", keysIn(ottla("", "tail", topic, "--from-beginning", "--max", "" + keys.size())));
    reads.put("ottla search", keysIn(ottla("", "search", topic, "1", "--max", "1000")));
    for (String route : List.of("GET " + consumer + "/records?timeout=1000",
        "POST /queues/q" + topic + "/receive?max_records=100&timeout=1000")) {
      List<String> received = reads.computeIfAbsent(route, _ -> new ArrayList<>());
      while (received.size() < keys.size()) {
        received.addAll(keysIn(send(route.split(" ")[0], route.split(" ")[1], "", JSON)));
      }
    }
    reads.forEach((name, read) -> assertThat(read).as("seed %d, %s", SEED, name)
        .containsExactlyInAnyOrderElementsOf(keys));
    for (String key : keys) {
      assertThat(keysIn(get(search + "?q=" + URLEncoder.encode("key = " + quoted(key), UTF_8)))).contains(key);
      // A filter also matches the key as a JSON string, which is how the clients of the REST proxies store it.
      assertThat(keysIn(get(records + "&format=auto&key=" + URLEncoder.encode(key, UTF_8)))).contains(key)
          .allMatch(found -> found.equals(key) || found.strip().startsWith("\""));
    }
    send("DELETE", consumer, "", JSON);
    send("DELETE", "/queues/q" + topic, "", JSON);
  }

  @Test
  void aRecordThatWasReadCanBeProducedAgainUnchanged() throws Exception {
    String source = create();
    List<byte[]> parts = new ArrayList<>(keys.stream().map(key -> key.getBytes(UTF_8)).toList());
    parts.addAll(List.of(new byte[0], new byte[] {-1, 0}, new byte[] {(byte) 0xed, (byte) 0xa0, (byte) 0x80}));
    try (var producer = new KafkaProducer<>(TARGET.settings(), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < parts.size(); i++) {
        var one = new ProducerRecord<>(source, parts.get(i), i == 0 ? null : parts.get(i - 1));
        one.headers().add("h", parts.get(parts.size() - 1 - i));
        producer.send(one);
      }
    }
    List<String> original = contents(source);
    String read = "/topics/" + source + "/records?offset=earliest";

    for (String page : List.of(get(read + "&format=auto"), get(read))) {
      String copy = create();
      send("POST", "/topics/" + copy, "{\"records\":" + page + "}", JSON);
      assertThat(contents(copy)).as("seed %d: %s", SEED, page).isEqualTo(original);
    }
    String binaryCopy = create();
    send("POST", "/topics/" + binaryCopy, "{\"records\":" + get(read, "Accept", BINARY) + "}", BINARY);
    assertThat(contents(binaryCopy)).isEqualTo(original);

    String tail = read + "&max_records=" + parts.size();
    for (String lines : List.of(ottla("", "consume", source, "--from-beginning"),
        lines(MAPPER.readTree(get(read)).valueStream().toList(), JsonNode::toString))) {
      String copy = create();
      ottla(lines, "produce", copy);
      assertThat(contents(copy)).as("seed %d: %s", SEED, lines).isEqualTo(original);
      String overHttp = create();
      send("POST", "/topics/" + overHttp, envelope(lines.lines()), JSON);
      assertThat(contents(overHttp)).as("seed %d: %s", SEED, lines).isEqualTo(original);
    }
    String tailCopy = create();
    send("POST", "/topics/" + tailCopy, envelope(get(tail + "&format=binary", "Accept", "application/x-ndjson").lines()
        .filter(line -> !line.isBlank())), JSON);
    assertThat(contents(tailCopy)).isEqualTo(original);
  }

  private String create() throws Exception {
    return create(Map.of());
  }

  private String create(Map<String, String> settings) throws Exception {
    String topic = KafkaTarget.uniqueName("keys");
    var configs = settings.entrySet().stream().map(one -> Map.of("name", one.getKey(), "value", one.getValue()));
    send("PUT", "/topics/" + topic,
        MAPPER.writeValueAsString(Map.of("partitions_count", PARTITIONS, "configs", configs.toList())), JSON);
    return topic;
  }

  /** Returns everything that a copy must keep of each record. */
  private static List<String> contents(String topic) {
    return stored(topic).stream().map(one -> one.partition() + " " + one.timestamp() + " " + hex(one.key()) + " "
        + hex(one.value()) + " " + hex(one.headers().lastHeader("h").value())).sorted().toList();
  }

  private static List<ConsumerRecord<byte[], byte[]>> stored(String topic) {
    Map<String, Object> settings = TARGET.settings();
    settings.putAll(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 20));
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(IntStream.range(0, PARTITIONS).mapToObj(number -> new TopicPartition(topic, number)).toList());
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        consumer.poll(Duration.ofMillis(50)).forEach(records::add);
      }
    }
    return records;
  }

  /** Returns the keys in a page or in NDJSON. A key that is not a string is null. */
  private static List<String> keysIn(String json) throws Exception {
    return MAPPER.readerFor(JsonNode.class).<JsonNode>readValues(json).readAll().stream().filter(one -> one.has("key"))
        .map(one -> one.path("key").stringValue()).toList();
  }

  private String get(String path, String... headers) throws Exception {
    return send("GET", path, "", JSON, headers);
  }

  private String send(String method, String path, String body, String type, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(TARGET.restUrl() + path))
        .header("Content-Type", type).method(method, BodyPublishers.ofString(body));
    HttpResponse<String> response =
        http.send((headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s: %s", path, response.body()).isBetween(200, 204);
    return response.body();
  }

  private String ottla(String input, String... arguments) {
    InProcessCli result = InProcessCli.run(input.getBytes(UTF_8), home, Map.of(),
        Stream.concat(Stream.of(arguments), Stream.of("--server", TARGET.restUrl())).toArray(String[]::new));
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  private static String envelope(Stream<String> records) {
    return records.collect(Collectors.joining(",", "{\"records\":[", "]}"));
  }

  private static <T> String lines(List<T> items, Function<T, String> line) {
    return items.stream().map(line).collect(Collectors.joining("\n", "", "\n"));
  }

  private static String quoted(String text) {
    return StringNode.valueOf(text).toString();
  }

  private static String hex(byte @Nullable [] bytes) {
    return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
  }
}
