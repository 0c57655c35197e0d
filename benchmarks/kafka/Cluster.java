import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;

/** A running cluster of Ottla or Apache Kafka on this machine: its processes and its topics. */
final class Cluster {
  static final Path JDK_BIN = Path.of(System.getProperty("java.home"), "bin");
  private static final int REPLICAS = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Starts a stopped node and returns its process ID. */
  private interface Starter {
    long start(int nodeId) throws Exception;
  }

  private final String bootstrapServers;
  private final Map<Integer, Long> pids;
  private final Starter starter;
  private final Admin admin;
  private int topics;

  private Cluster(String bootstrapServers, Map<Integer, Long> pids, Starter starter) {
    this.bootstrapServers = bootstrapServers;
    this.pids = pids;
    this.starter = starter;
    this.admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers));
  }

  static Cluster ottla(Path launcher, Path data) throws Exception {
    Callable<JsonNode> status = () -> new ObjectMapper()
        .readTree(run(launcher.toString(), "status", "--json", "--data-dir", data.toString())).path("nodes");
    JsonNode nodes = status.call();
    List<String> addresses = new ArrayList<>();
    for (JsonNode node : nodes) {
      if (node.hasNonNull("kafkaAddress")) {
        addresses.add(node.get("kafkaAddress").asText());
      }
    }
    return new Cluster(String.join(",", addresses), pids(nodes), id -> {
      run(launcher.toString(), "node", "start", Integer.toString(id), "--data-dir", data.toString());
      return pids(status.call()).get(id);
    });
  }

  private static Map<Integer, Long> pids(JsonNode nodes) {
    Map<Integer, Long> pids = new HashMap<>();
    nodes.forEach(node -> pids.put(node.get("id").intValue(), node.get("pid").longValue()));
    return pids;
  }

  /** @param data the directory in which clusters.sh has started Kafka; it stops the processes of the PID files there */
  static Cluster kafka(String bootstrapServers, Path data) throws IOException {
    Map<Integer, Long> pids = new HashMap<>();
    for (int id : List.of(1, 2, 3, 101, 102, 103)) {
      pids.put(id, Long.parseLong(Files.readString(data.resolve("run/" + id + ".pid")).strip()));
    }
    return new Cluster(bootstrapServers, pids, id -> {
      long pid = new ProcessBuilder(JDK_BIN.resolve("java").toString(), "@" + data.resolve(id + ".args"))
          .redirectErrorStream(true).redirectOutput(Redirect.appendTo(data.resolve("kafka.log").toFile())).start()
          .pid();
      Files.writeString(data.resolve("run/" + id + ".pid"), pid + "\n");
      return pid;
    });
  }

  /** Runs a command, which must succeed, and returns its standard output. */
  static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(
          String.join(" ", command) + " exited with " + process.exitValue() + ": " + output);
    }
    return output;
  }

  String bootstrapServers() {
    return bootstrapServers;
  }

  Admin admin() {
    return admin;
  }

  void awaitBrokers() throws Exception {
    await("all brokers are available", () -> brokerPids().size() == bootstrapServers.split(",").length);
  }

  List<Long> brokerPids() throws Exception {
    return admin.describeCluster().nodes().get().stream().map(node -> pids.get(node.id())).toList();
  }

  List<Long> controllerPids() throws Exception {
    List<Long> brokers = brokerPids();
    return pids.values().stream().filter(pid -> !brokers.contains(pid)).toList();
  }

  /** Returns the CPU time that the running controllers and brokers have used. */
  Duration cpuTime() {
    return pids.values().stream().flatMap(pid -> ProcessHandle.of(pid).stream())
        .flatMap(process -> process.info().totalCpuDuration().stream()).reduce(Duration.ZERO, Duration::plus);
  }

  void kill(int nodeId) {
    ProcessHandle.of(pids.get(nodeId)).orElseThrow().destroyForcibly();
  }

  void restart(int nodeId) throws Exception {
    pids.put(nodeId, starter.start(nodeId));
    awaitBrokers();
  }

  /** Creates a topic with a new name, and returns that name when the leaders of all partitions serve requests. */
  String createTopic(int partitions, Map<String, String> settings) throws Exception {
    String topic = "bench-" + ++topics;
    Map<String, String> all = new HashMap<>(settings);
    all.put("min.insync.replicas", "2");
    admin.createTopics(List.of(new NewTopic(topic, partitions, (short) REPLICAS).configs(all))).all().get();
    awaitInSync(topic);
    await("the leaders of " + topic + " respond", () -> !admin.listOffsets(describe(topic).stream().collect(
        Collectors.toMap(info -> new TopicPartition(topic, info.partition()), _ -> OffsetSpec.latest()))).all().get()
        .isEmpty());
    return topic;
  }

  void deleteTopic(String topic) throws Exception {
    admin.deleteTopics(List.of(topic)).all().get();
  }

  List<TopicPartitionInfo> describe(String topic) throws Exception {
    List<TopicPartitionInfo> found = new ArrayList<>();
    await(topic + " is known", () -> found
        .addAll(admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions()));
    return found;
  }

  void awaitInSync(String topic) throws Exception {
    await("all replicas of " + topic + " are in sync",
        () -> describe(topic).stream().allMatch(info -> info.leader() != null && info.isr().size() == REPLICAS));
  }

  static void await(String description, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < deadline) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof RetriableException)) {
          throw e;
        }
      }
      Thread.sleep(50);
    }
    throw new IllegalStateException("Timed out after " + TIMEOUT.toSeconds() + " s waiting until " + description);
  }
}
