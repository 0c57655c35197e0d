import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ottla.cli.bench.Machine;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The load generator of schemas.sh, which describes the options. It runs from source, like KafkaBench. */
@Command(name = "schemas.sh")
public final class SchemaBench implements Callable<Integer> {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final double MIB = 1024 * 1024;
  private static final int SAMPLES = 1_000;
  /** The schema of {@link Orders}. */
  private static final String ORDER = """
      {"type":"record","name":"Order","namespace":"shop","fields":[{"name":"order","type":"long"},
      {"name":"customer","type":"int"},{"name":"created","type":{"type":"long","logicalType":"timestamp-millis"}},
      {"name":"paid","type":"boolean"},{"name":"currency","type":"string"},
      {"name":"address","type":{"type":"record","name":"Address","fields":[{"name":"street","type":"string"},
      {"name":"city","type":"string"},{"name":"country","type":"string"}]}},
      {"name":"items","type":{"type":"array","items":{"type":"record","name":"Item","fields":[
      {"name":"sku","type":"string"},{"name":"quantity","type":"int"},{"name":"price","type":"double"}]}}},
      {"name":"channel","type":"string"},{"name":"note","type":["null","string"],"default":null}]}""";

  /** Produces to a topic until a deadline in nanoseconds, and returns the number of acknowledged records. */
  private interface Load {
    long run(String topic, long deadline) throws Exception;
  }

  private interface Caller {
    long run(HttpConnection connection) throws Exception;
  }

  @Option(names = {"--bootstrap", "--version-of-kafka"}, description = "Passed by run_load; Kafka is not started.")
  private List<String> ignored;
  @Option(names = "--data", required = true)
  private Path data;
  @Option(names = "--launcher", required = true)
  private Path launcher;
  @Option(names = "--url", required = true, split = ",")
  private List<URI> urls;
  @Option(names = "--parts", split = ",")
  private List<String> parts = List.of("kafka", "http", "registry");
  @Option(names = "--seconds")
  private double seconds = 5;
  @Option(names = "--rounds")
  private int rounds = 5;
  @Option(names = "--warmup")
  private int warmup = 30;
  @Option(names = "--partitions")
  private int partitions = 6;
  @Option(names = "--callers")
  private int callers = 8;
  @Option(names = "--batch")
  private int batch = 100;
  @Option(names = "--schemas")
  private int schemas = 10_000;

  private Cluster cluster;
  private Plan plan;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new SchemaBench()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (rounds < 1 || callers < 1 || batch < 1 || schemas < 1 || !(seconds > 0)
        || !List.of("kafka", "http", "registry").containsAll(parts)) {
      throw new IllegalArgumentException("--parts must be among kafka, http and registry, and all numbers positive");
    }
    Map<String, String> setting = Machine.described();
    setting.put("fsync", Machine.flushMicros(data) + " µs (4 KiB, median)");
    setting.put("topics", partitions + " partitions, replication factor 3, acks=all");
    setting.put("runs", rounds + " rounds of " + seconds + " s");
    setting.forEach((name, value) -> System.out.println("* " + name + ": " + value));
    cluster = Cluster.ottla(launcher, data.resolve("ottla"));
    cluster.awaitBrokers();
    plan = new Plan(List.of(new Plan.Target("typed", cluster, Map.of("value.schema.validation", "full")),
        new Plan.Target("untyped", cluster, Map.of())), partitions, seconds, rounds);
    Results results = new Results("Records/s", plan.targets());
    if (parts.contains("kafka")) {
      List<byte[]> values = encodedOrders();
      compare(results, "Kafka produce, Avro of about " + values.getFirst().length + " bytes",
          (topic, deadline) -> produce(topic, values, deadline));
    }
    if (parts.contains("http")) {
      String body = "[" + String.join(",", orders(batch)) + "]";
      compare(results, "HTTP produce, JSON of " + Orders.VALUE_BYTES + " bytes, " + batch + " per request",
          (topic, deadline) -> post(topic, body, deadline));
    }
    if (parts.contains("kafka") || parts.contains("http")) {
      results.print();
    }
    if (parts.contains("registry")) {
      fillRegistry();
    }
    return 0;
  }

  private static List<String> orders(int count) {
    Random random = new Random(1);
    return IntStream.range(0, count).mapToObj(order -> Orders.value(order, random.nextInt(10_000), random)).toList();
  }

  /** Lets a broker encode the orders. An id is the same in every subject, so every typed topic accepts the result. */
  private List<byte[]> encodedOrders() throws Exception {
    String topic = createTopic(plan.targets().getFirst());
    List<byte[]> values = new ArrayList<>();
    try (HttpConnection connection = new HttpConnection(urls.getFirst())) {
      String path = "/topics/" + topic + "/partitions/0/records";
      connection.request("POST", path, "[" + String.join(",", orders(SAMPLES)) + "]");
      while (values.size() < SAMPLES) {
        for (JsonNode record : JSON
            .readTree(connection.request("GET", path + "?format=binary&timeout=1000&offset=" + values.size(), ""))) {
          values.add(record.get("value").binaryValue());
        }
      }
    }
    cluster.deleteTopic(topic);
    return values;
  }

  private String createTopic(Plan.Target target) throws Exception {
    String topic = cluster.createTopic(partitions, target.topicSettings());
    try (HttpConnection connection = new HttpConnection(urls.getFirst())) {
      register(connection, topic + "-value", ORDER);
    }
    return topic;
  }

  private static int register(HttpConnection connection, String subject, String schema) throws Exception {
    return JSON.readTree(connection.request("POST", "/subjects/" + subject + "/versions",
        JSON.writeValueAsString(Map.of("schema", schema)))).get("id").intValue();
  }

  private void compare(Results results, String workload, Load load) throws Exception {
    for (Plan.Target target : plan.targets()) {
      rate(target, load, warmup / 2.0);
    }
    for (int round = 0; round < rounds; round++) {
      for (Plan.Target target : plan.inRound(round)) {
        results.add(workload, target, rate(target, load, seconds));
      }
    }
  }

  private double rate(Plan.Target target, Load load, double duration) throws Exception {
    String topic = createTopic(target);
    plan.settle();
    long start = System.nanoTime();
    long records = load.run(topic, start + (long) (duration * 1e9));
    double rate = records * 1e9 / (System.nanoTime() - start);
    cluster.deleteTopic(topic);
    return rate;
  }

  private long produce(String topic, List<byte[]> values, long deadline) {
    AtomicReference<Exception> failure = new AtomicReference<>();
    long sent = 0;
    try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers()), new ByteArraySerializer(),
        new ByteArraySerializer())) {
      while (System.nanoTime() < deadline && failure.get() == null) {
        for (byte[] value : values) {
          producer.send(new ProducerRecord<>(topic, value), (_, error) -> failure.compareAndSet(null, error));
        }
        sent += values.size();
      }
    }
    if (failure.get() != null) {
      throw new IllegalStateException("A produce request failed", failure.get());
    }
    return sent;
  }

  private long post(String topic, String body, long deadline) throws Exception {
    return sumOfCallers(connection -> {
      long written = 0;
      for (; System.nanoTime() < deadline; written += batch) {
        connection.request("POST", "/topics/" + topic + "/records", body);
      }
      return written;
    });
  }

  /** Runs the callers concurrently, spread over the brokers. */
  private long sumOfCallers(Caller caller) throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
      List<Future<Long>> counts = IntStream.range(0, callers).mapToObj(number -> threads.submit(() -> {
        try (HttpConnection connection = new HttpConnection(urls.get(number % urls.size()))) {
          return caller.run(connection);
        }
      })).toList();
      long sum = 0;
      for (Future<Long> count : counts) {
        sum += count.get();
      }
      return sum;
    }
  }

  /** Registers distinct schemas, and then encodes a record with each of them, so that brokers must parse them all. */
  private void fillRegistry() throws Exception {
    System.out.println();
    System.out.println("| Registry | Requests/s | Live heap of each broker, MiB | Of each controller, MiB |");
    System.out.println("|---|---|---|---|");
    printRow("before", "");
    int[] ids = new int[schemas];
    printRow(schemas + " schemas registered", forEachSchema((connection, number) -> ids[number] =
        register(connection, "subject-" + number, ORDER.replace("\"shop\"", "\"shop" + number + "\""))));
    if (IntStream.of(ids).distinct().count() != schemas) {
      throw new IllegalStateException("Different schemas have received the same id");
    }
    String topic = cluster.createTopic(partitions, Map.of());
    String order = orders(1).getFirst();
    printRow("a record encoded with each", forEachSchema((connection, number) -> connection.request("POST",
        "/topics/" + topic + "/records?value_schema_id=" + ids[number], order)));
  }

  private interface SchemaRequest {
    void send(HttpConnection connection, int number) throws Exception;
  }

  /** Sends one request for each schema, and returns the rate. */
  private String forEachSchema(SchemaRequest request) throws Exception {
    AtomicInteger next = new AtomicInteger();
    long start = System.nanoTime();
    long requests = sumOfCallers(connection -> {
      long sent = 0;
      for (int number = next.getAndIncrement(); number < schemas; number = next.getAndIncrement(), sent++) {
        request.send(connection, number);
      }
      return sent;
    });
    return Long.toString(Math.round(requests * 1e9 / (System.nanoTime() - start)));
  }

  private void printRow(String state, String rate) throws Exception {
    System.out.println("| " + state + " | " + rate + " | " + heaps(cluster.brokerPids()) + " | "
        + heaps(cluster.controllerPids()) + " |");
  }

  private static String heaps(List<Long> pids) throws Exception {
    StringJoiner heaps = new StringJoiner(", ");
    for (long pid : pids) {
      heaps.add(Long.toString(Math.round(IdleMemory.liveHeapBytes(List.of(pid)) / MIB)));
    }
    return heaps.toString();
  }
}
