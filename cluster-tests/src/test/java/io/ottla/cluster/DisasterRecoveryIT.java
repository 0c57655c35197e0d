package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.remote.bucket.AdoptionMarker;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cluster.kafka.clients.WordCountProcess;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.SeaweedFs;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows the guide to disaster recovery: a drill while the source runs, and then the loss of all its machines. */
@Tag("recovery")
class DisasterRecoveryIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String APP = "words";
  private static final List<String> TOPICS = List.of("orders", "prices", "dead", APP + "-input");

  private final String prefix = "recovery-" + UUID.randomUUID();
  private final List<Site> sites = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  @TempDir
  private Path home = Path.of(".");
  private String sourceId = "";
  private String checkpointIntervalMs = "60000";
  private boolean passed;

  @AfterEach
  void stopClusters() throws IOException {
    for (Site site : sites) {
      site.cluster.stop(!passed);
    }
  }

  @Test
  void aDrillChangesNothingAndALostClusterContinuesWithExactCounts() throws Exception {
    SeaweedFs.shared();
    WordCountProcess.compile();
    Files.writeString(home.resolve("secret"), "a secret that is kept outside the cluster");
    Files.writeString(home.resolve("password"), "correct horse battery");
    Site source = new Site("source", 1);
    sourceId = source.api.clusterId();
    source.follow("Prepare the cluster");
    source.ottla("configs", "alter", "--config", "log.segment.delete.delay.ms=0");
    fill(source);
    source.follow("Upload everything");

    drill(source);

    countWords(source, "a b a", "c a b");
    source.ottla("topics", "delete", "scratch", "--yes");
    source.follow("Upload everything");
    Map<String, String> before = contents(source);
    source.destroy();

    Site target = new Site("target", 3);
    assertThat(target.run("restore", url()).err()).contains("--cluster-id", sourceId);
    assertThat(target.follow("Restore the cluster", "--replication-factor", "3")).contains("1 users");
    assertThat(contents(target)).isEqualTo(before);
    checkState(target);
    countWords(target, "a d", "b a c");
    assertThat(counts).containsEntry("a", 5);
    target.cluster.awaitConverged("prices", 1, LIMIT);
    adopt(target);
    passed = true;
  }

  @Test
  void inputWhoseOutputWasNotUploadedIsProcessedAgain() throws IOException {
    SeaweedFs.shared();
    Files.writeString(home.resolve("secret"), "a secret that is kept outside the cluster");
    checkpointIntervalMs = "500";
    Site source = new Site("unsynced", 1);
    source.follow("Prepare the cluster");
    List.of("orders", "fees", "dead").forEach(topic -> source.ottla("topics", "create", topic, "--partitions", "1"));
    for (int i = 0; i < 3; i++) {
      source.send("POST", "/topics/orders/partitions/0/records", Integer.toString(i));
    }
    source.send("PUT", "/queues/work", "{'topic':'orders','dead_letter_topic':'dead'}");
    source.commit("orders", 1);
    source.follow("Upload everything");

    source.send("POST", "/transactions", "{'records':[{'topic':'fees','value':1}],"
        + "'commit':{'group':'billing','offsets':[{'topic':'orders','partition':0,'next_offset':3}]}}");
    source.send("POST", "/queues/work/reject", "{'receipts':['" + source.receive().at("/0/receipt").asString() + "']}");
    Waiting.until("a checkpoint has the newest positions", LIMIT, () -> {
      JsonNode stored = source.api.get("/storage/clusters/" + source.api.clusterId() + "/checkpoint");
      return stored.at("/checkpoint/groups/0/offsets/0/offset").asLong() == 3
          && stored.at("/checkpoint/queues/0/positions/0").asLong() == 1;
    });
    Waiting.until("the status names a partition", LIMIT,
        () -> source.ottla("storage", "status").contains("await the upload of"));
    source.destroy();

    Site target = new Site("rewound", 1);
    target.ottla("restore", url());
    assertThat(List.of(target.end("fees"), target.end("dead"))).containsOnly(0L);
    assertThat(target.committed()).containsEntry("orders", 1L);
    assertThat(target.receive().valueStream().map(job -> job.path("value").asString())).containsExactly("0");
    passed = true;
  }

  /** Of the orders, 0 is deleted, 1 acknowledged, 2 dead, 3 and 4 available, 5 aborted and 7 committed. */
  private void fill(Site site) throws IOException {
    for (String topic : List.of("orders", "dead", APP + "-input")) {
      site.ottla("topics", "create", topic, "--partitions", topic.equals(APP + "-input") ? "2" : "1");
    }
    for (String topic : List.of("prices", APP + "-output")) {
      site.ottla("topics", "create", topic, "--partitions", "1", "--config", "cleanup.policy=compact");
    }
    site.ottla("topics", "create", "scratch", "--partitions", "1", "--config", "remote.storage.enable=false");
    site.send("POST", "/subjects/orders-value/versions", "{'schema':'{\\'type\\':\\'string\\'}'}");
    try (var plain = site.producer(Map.of()); var atomic = site.producer(Map.of("transactional.id", "shop"))) {
      for (int i = 0; i < 5; i++) {
        plain.send(new ProducerRecord<>("orders", Integer.toString(i)));
        plain.send(new ProducerRecord<>("prices", "key" + i % 2, Integer.toString(i)));
        plain.send(new ProducerRecord<>("scratch", Integer.toString(i)));
        plain.flush();
      }
      atomic.initTransactions();
      for (String value : List.of("500", "700")) {
        atomic.beginTransaction();
        List.of("orders", "prices").forEach(topic -> atomic.send(new ProducerRecord<>(topic, "key0", value)));
        atomic.flush();
        if (value.equals("500")) {
          atomic.abortTransaction();
        } else {
          atomic.commitTransaction();
        }
      }
    }
    Waiting.until("the markers are written", LIMIT, () -> site.end("orders") == 9 && site.end("prices") == 9);
    site.ottla("topics", "delete-records", "orders", "--partition", "0:1", "--yes");
    site.commit("orders", 3);
    site.commit("scratch", 4);
    site.send("PUT", "/queues/work", "{'topic':'orders','dead_letter_topic':'dead'}");
    for (String action : List.of("ack", "reject")) {
      site.send("POST", "/queues/work/" + action,
          "{'receipts':['" + site.receive().at("/0/receipt").asString() + "']}");
    }
    Waiting.until("the dead record is settled", LIMIT,
        () -> site.api.get("/queues/work/positions").at("/positions/0").asLong() == 3);
    site.ottla("users", "create", "alice", "--new-password-file", home.resolve("password").toString());
    site.ottla("acls", "add", "--allow-principal", "User:alice", "--operation", "Read", "--topic", "orders");
  }

  private void drill(Site source) throws IOException {
    List<String> objects = sourceObjects();
    Site drill = new Site("drill", 1);
    drill.ottla("topics", "create", "prices");
    assertThat(drill.run("restore", url()).exitCode()).isEqualTo(ExitCode.CONFLICT);
    drill.ottla("topics", "delete", "prices", "--yes");
    InProcessCli preview = drill.run("restore", url(), "--dry-run");
    assertThat(preview.out()).as(preview.err()).contains("would restore topic orders with 1 partitions, 8 offsets");
    assertThat(drill.ottla("topics", "list")).doesNotContain("orders");

    // The first run restores one topic, and cannot restore its queue without the dead-letter topic.
    assertThat(drill.run("restore", url(), "--topic", "orders").exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(drill.ottla("topics", "config", "orders")).contains("9999999999999");
    InProcessCli rest = drill.run("restore", url());
    assertThat(rest.exitCode()).as(rest.err()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(rest.err()).contains("neither tiered nor copied: scratch;", "scratch-0 is lowered from 4");
    assertThat(contents(drill)).isEqualTo(contents(source));
    checkState(drill);

    drill.commit("orders", 4);
    assertThat(drill.ottla("restore", url())).contains("restored 0 topics");
    assertThat(drill.committed()).containsEntry("orders", 4L).containsEntry("scratch", 0L);
    repeatAfterDeletions(drill);
    source.commit("scratch", 5);
    source.follow("Upload everything");
    InProcessCli adoption = drill.run("storage", "adopt", sourceId);
    assertThat(adoption.exitCode()).as(adoption.err()).isEqualTo(ExitCode.CONFLICT);

    drill.ottla("topics", "delete-records", "orders", "--partition", "0:9", "--yes");
    drill.ottla("topics", "delete", "prices", "--yes");
    drill.follow("Upload everything");
    drill.destroy();
    assertThat(sourceObjects()).containsAll(objects);
  }

  /** Only an explicit request undoes the deletions, and a corrupt object delays only its own topic. */
  private void repeatAfterDeletions(Site drill) {
    drill.ottla("topics", "delete", "prices", "--yes");
    drill.ottla("users", "delete", "alice");
    assertThat(drill.ottla("restore", url())).contains("restored 0 topics");
    assertThat(drill.ottla("topics", "list")).doesNotContain("prices");
    assertThat(drill.ottla("users", "list")).doesNotContain("alice");

    invertCopies();
    InProcessCli stalled = drill.run("restore", url(), "--recreate-deleted", "--download-timeout", "6s");
    assertThat(stalled.exitCode()).as(stalled.err()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(stalled.err()).contains("prices-0 has made no progress", "is corrupt");
    assertThat(stalled.out()).contains("restored 1 users");
    invertCopies();
    assertThat(drill.ottla("restore", url())).contains("restored topic prices");
    assertThat(drill.ottla("consume", "prices", "--from-beginning", "--raw")).hasLineCount(6);
  }

  /** Corrupts the objects of the source's copies, or repairs them on the second call. */
  private void invertCopies() {
    try (S3Bucket bucket = SeaweedFs.shared().open(prefix)) {
      for (String key : sourceObjects().stream().filter(one -> one.contains("/copy/")).toList()) {
        byte[] bytes = bucket.read(key, 1 << 20);
        bytes[0] ^= 1;
        bucket.put(key, Content.of(bytes));
      }
    }
  }

  private void checkState(Site site) throws IOException {
    assertThat(site.committed()).containsEntry("orders", 3L);
    assertThat(site.api.get("/subjects/orders-value/versions/1").path("id").asInt()).isEqualTo(1);
    assertThat(site.ottla("topics", "config", "orders")).doesNotContain("9999999999999");
    assertThat(site.ottla("topics", "config", "prices")).contains("compact").doesNotContain("9999999999999");
    String[] alice = {"topics", "list", "--user", "alice", "--password-file", home.resolve("password").toString()};
    assertThat(site.ottla(alice)).contains("orders").doesNotContain("prices");
    assertThat(site.run("restore", url(), "--cluster-id", sourceId, alice[2], alice[3], alice[4], alice[5]).exitCode())
        .isEqualTo(ExitCode.DENIED);
    List<String> delivered = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      delivered.addAll(site.receive().findValuesAsString("value"));
    }
    assertThat(delivered).containsExactly("3", "4", "700");
    assertThat(site.ottla("queues", "redrive", "work")).contains("1 redriven");
    assertThat(site.receive().findValuesAsString("value")).containsExactly("2");
    site.send("POST", "/topics/orders/partitions/0/records", "8");
    assertThat(site.end("orders")).isEqualTo(10);
  }

  /** Runs the exactly-once application with an empty state directory, until it has counted these lines too. */
  private void countWords(Site site, String... lines) throws IOException, InterruptedException {
    try (var producer = site.producer(Map.of())) {
      for (int i = 0; i < lines.length; i++) {
        producer.send(new ProducerRecord<>(APP + "-input", i % 2, "line", lines[i]));
        Stream.of(lines[i].split(" ")).forEach(word -> counts.merge(word, 1, Integer::sum));
      }
    }
    try (var streams = new WordCountProcess("recovery-" + site.name, site.cluster.bootstrapServers(), APP,
        home.resolve(site.name), "processing.guarantee=exactly_once_v2", "repartition.purge.interval.ms=500")) {
      streams.await("count " + counts, () -> counts(site).equals(counts));
      streams.finish();
    }
    assertThat(counts(site)).isEqualTo(counts);
  }

  private static Map<String, Integer> counts(Site site) {
    Map<String, Integer> latest = new TreeMap<>();
    site.api.get("/topics/" + APP + "-output/partitions/0/records?offset=0&format=text")
        .forEach(record -> latest.put(record.path("key").asString(), record.path("value").asInt()));
    return latest;
  }

  private void adopt(Site site) throws IOException {
    site.follow("Adopt the objects");
    try (S3Bucket bucket = SeaweedFs.shared().open(prefix)) {
      assertThat(AdoptionMarker.adopterOf(bucket, sourceId)).isEqualTo(site.api.clusterId());
    }
    List<String> objects = sourceObjects();
    site.ottla("topics", "delete", APP + "-input", "--yes");
    Waiting.until("the deleted topic's source objects are deleted", LIMIT, () -> !sourceObjects().containsAll(objects));
    assertThat(site.ottla("consume", "orders", "--from-beginning")).contains("700");
  }

  /** Returns the committed records of each topic, with their offsets, timestamps and headers. */
  private static Map<String, String> contents(Site site) {
    Map<String, String> contents = new TreeMap<>();
    TOPICS.forEach(topic -> contents.put(topic,
        String.join("\n", site.ottla("consume", topic, "--from-beginning", "--raw").lines().sorted().toList())));
    assertThat(contents.get("orders")).hasLineCount(5);
    assertThat(contents.get("prices")).hasLineCount(6);
    return contents;
  }

  private List<String> sourceObjects() {
    List<String> keys = new ArrayList<>();
    try (S3Bucket bucket = SeaweedFs.shared().open(prefix)) {
      bucket.entries(sourceId + "/", false).forEach(entry -> keys.add(entry.key()));
    }
    keys.removeIf(key -> !key.endsWith(".log"));
    assertThat(keys).isNotEmpty();
    return keys;
  }

  private String url() {
    return SeaweedFs.url(prefix);
  }

  /** A cluster with passwords and ACLs, in which a client without credentials is a super user. */
  private final class Site {
    private final String name;
    private final ClusterHarness cluster;
    private final ClusterClient api;

    Site(String name, int nodes) throws IOException {
      this.name = name;
      cluster = ClusterHarness.combined(nodes).withKafka().withBucket(prefix)
          .with("remote.storage.secret.file", home.resolve("secret").toString())
          .with("remote.log.manager.task.interval.ms", "200")
          .with("remote.storage.checkpoint.interval.ms", checkpointIntervalMs)
          .with("authentication.mechanisms", "basic").with("allow.anonymous", "true").with("authorizer", "acl")
          .with("super.users", "User:ANONYMOUS").with("listener.security.protocol.map", "CLIENT:PLAINTEXT")
          .with("offsets.topic.num.partitions", "2").with("group.initial.rebalance.delay.ms", "0")
          .with("broker.session.timeout.ms", "20000");
      sites.add(this);
      ClusterHarness.deleteTree(directory());
      cluster.start(directory());
      api = new ClusterClient(List.of(URI.create(cluster.brokers().getFirst().clientUrl())), LIMIT);
    }

    private Path directory() {
      return ClusterHarness.place("DisasterRecoveryIT-" + name);
    }

    /** Kills all nodes, and deletes their directories. */
    void destroy() throws IOException {
      sites.remove(this);
      cluster.stop(false);
    }

    /** Runs the commands of a section of the guide, and returns their output. */
    String follow(String heading, String... options) throws IOException {
      String guide = Files.readString(ClusterHarness.projectRoot().resolve("docs/guides/disaster-recovery.md"));
      List<String> commands = Stream.of(guide.split("\n## ")).filter(section -> section.startsWith(heading))
          .flatMap(String::lines).map(String::strip).filter(line -> line.startsWith("$ ottla ")).toList();
      assertThat(commands).isNotEmpty();
      StringBuilder output = new StringBuilder();
      for (String command : commands) {
        String[] words = command.replace("s3://BUCKET/PREFIX", url()).replace("SOURCE_ID", sourceId).split(" ");
        output.append(ottla(Stream.concat(Stream.of(words).skip(2), Stream.of(options)).toArray(String[]::new)));
      }
      return output.toString();
    }

    InProcessCli run(String... arguments) {
      Map<String, String> environment = new HashMap<>(cluster.environment());
      environment.put("OTTLA_BROKER_SECRET_FILE",
          String.valueOf(new DataDirectory(directory()).secretFiles().get("broker")));
      environment.put("OTTLA_SERVER", cluster.brokers().getLast().clientUrl());
      InProcessCli result = InProcessCli.run(home, environment, arguments);
      System.out.println(name + "$ ottla " + String.join(" ", arguments) + "\n" + result.err());
      return result;
    }

    String ottla(String... arguments) {
      InProcessCli result = run(arguments);
      assertThat(result.exitCode()).as("%s: %s", List.of(arguments), result.err()).isEqualTo(ExitCode.OK);
      return result.out();
    }

    void send(String method, String path, String json) throws IOException {
      ClusterClient.checked(api.write(method, path, Json.mapper().readTree(json.replace('\'', '"'))));
    }

    JsonNode receive() {
      return ClusterClient.checked(api.write("POST", "/queues/work/receive?timeout=20000", "")).json();
    }

    long end(String topic) {
      return api.get("/topics/" + topic + "/partitions/0/offsets").path("end_offset").asLong();
    }

    void commit(String topic, long offset) throws IOException {
      send("PUT", api.cluster() + "/consumer-groups/billing/offsets",
          "{'offsets':[{'topic_name':'" + topic + "','partition_id':0,'offset':" + offset + "}]}");
    }

    Map<String, Long> committed() {
      Map<String, Long> offsets = new TreeMap<>();
      api.get(api.cluster() + "/consumer-groups/billing/offsets").path("offsets")
          .forEach(one -> offsets.put(one.path("topic_name").asString(), one.path("offset").asLong()));
      return offsets;
    }

    KafkaProducer<String, String> producer(Map<String, String> settings) {
      Map<String, Object> all = new HashMap<>(settings);
      all.put("bootstrap.servers", cluster.bootstrapServers());
      return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }
  }
}
