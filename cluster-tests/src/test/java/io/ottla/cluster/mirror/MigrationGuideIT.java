package io.ottla.cluster.mirror;

import static io.ottla.cluster.mirror.KafkaSide.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kafka.clients.WordCountProcess;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.Programs;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide for migrating from Kafka. {@code MigrationScenario} tests its way back with MirrorMaker. */
@Tag("mirror")
class MigrationGuideIT {
  private static final String NAME = "MigrationGuideIT";
  private static final String APP = "words";
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final Path CLIENTS = ClusterHarness.projectRoot().resolve(".ottla/kafka-clients");
  private static final Pattern COUNT = Pattern.compile(" (\\w+)=(\\d+) ");

  /** Each reader prints its number of records and its position, once it has reached the given offset. */
  private static final String PYTHON_READERS = """
      import sys, confluent_kafka, kafka
      servers, end = sys.argv[1], int(sys.argv[2])

      consumer = confluent_kafka.Consumer({"bootstrap.servers": servers, "group.id": "unused",
                                           "enable.auto.commit": False, "enable.partition.eof": True})
      partition = confluent_kafka.TopicPartition("orders", 0, confluent_kafka.OFFSET_BEGINNING)
      consumer.assign([partition])
      count = 0
      while not (message := consumer.poll()).error():
          count += 1
      print(count, consumer.position([partition])[0].offset)
      consumer.close()

      consumer = kafka.KafkaConsumer(bootstrap_servers=servers, auto_offset_reset="earliest")
      partition = kafka.TopicPartition("orders", 0)
      consumer.assign([partition])
      count = 0
      while consumer.position(partition) < end:
          count += len(consumer.poll(100).get(partition, []))
      print(count, consumer.position(partition))
      """;
  private static final String KAFKAJS_READER = """
      const { Kafka, logLevel } = require('kafkajs');
      const [servers, end] = process.argv.slice(2);
      const consumer = new Kafka({ brokers: [servers], logLevel: logLevel.NOTHING }).consumer({ groupId: 'js' });
      let count = 0;
      consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => {
        if (Number(payload.lastOffset) + 1 >= Number(end)) {
          console.log(`${count} ${Number(payload.lastOffset) + 1}`);
          process.exit(0);
        }
      });
      consumer.subscribe({ topics: ['orders'], fromBeginning: true })
        .then(() => consumer.run({ eachMessage: async () => count++ }));
      """;

  @RegisterExtension
  static final ApacheKafka KAFKA = new ApacheKafka(1);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(1).withKafka().with("min.insync.replicas", "1")
      .with("authentication.mechanisms", "basic").with("allow.anonymous", "true").with("authorizer", "acl")
      .with("super.users", "User:ANONYMOUS").with("group.initial.rebalance.delay.ms", "0");
  private final MirrorApi mirrors = new MirrorApi(cluster, NAME);
  private final Map<String, Integer> words = new TreeMap<>();
  private final List<String> consumedOrders = new ArrayList<>();
  /** The position of a consumer that commits no offsets. */
  private long storedOffset = 2;
  @TempDir
  private Path home = Path.of(".");

  @Test
  @Timeout(600)
  void applicationsContinueOnOttlaWhereTheyStoppedOnKafka() throws Exception {
    WordCountProcess.compile();
    try (var kafka = new KafkaSide(KAFKA.bootstrapServers());
        var ottla = new KafkaSide(cluster.bootstrapServers());
        var guide = new GuideSteps("migrating-from-kafka.md", home, Map.of("", new Operator(cluster, Map.of())))) {
      useKafka(kafka);
      connect(guide);
      guide.next("Copy ACLs, topics and offsets");
      assertThat(get(ottla.admin().describeAcls(AclBindingFilter.ANY).values())).hasSize(4)
          .containsExactlyInAnyOrderElementsOf(get(kafka.admin().describeAcls(AclBindingFilter.ANY).values()));
      guide.next("Copy ACLs, topics and offsets");

      write(kafka, "to be is to do", "do be do");
      count(kafka, KAFKA.bootstrapServers());
      write(kafka, "not to do", "or be");
      otherClientsReachTheEnd(kafka.records(ORDERS.topic()).size(), kafka.ends(ORDERS.topic()).getFirst());
      guide.next("Switch the applications");
      guide.next("Switch the applications");
      goBackAndResume(guide, kafka, ottla);
      for (String topic : get(kafka.admin().listTopics().names())) {
        assertThat(ottla.records(topic)).as(topic).isEqualTo(kafka.records(topic));
        assertThat(ottla.ends(topic)).as(topic).isEqualTo(kafka.ends(topic));
      }

      write(ottla, "to be", "is not");
      count(ottla, cluster.bootstrapServers());
      order(ottla, 15, 20);
      consumeOrders(ottla, 18);
      assertThat(consumedOrders).isEqualTo(IntStream.range(2, 20).mapToObj(n -> "order-" + n).toList());
      guide.next("Finish");
      guide.assertFinished();
    }
  }

  private void goBackAndResume(GuideSteps guide, KafkaSide kafka, KafkaSide ottla)
      throws IOException, InterruptedException {
    guide.nextIn("Going back to Kafka");
    write(kafka, "to be back");
    get(ottla.admin().listTopics().names()).stream().filter(topic -> !topic.equals(ORDERS.topic()))
        .forEach(topic -> ottla.set(topic, "read.only", "true"));
    assertThat(mirrors.rejected("POST", "/mirrors/move/attach", Map.of("all", true), 40919))
        .contains("selects no topic");
    guide.nextIn("Going back to Kafka");
    guide.repeat("Switch the applications");
  }

  /** The orders start above offset 0, contain aborted records, and end with a marker. */
  private void useKafka(KafkaSide kafka) {
    kafka.create(APP + "-input", 2, Map.of());
    kafka.create(APP + "-output", 1, Map.of());
    kafka.create(ORDERS.topic(), 1, Map.of());
    order(kafka, 0, 10);
    order(kafka, 10, 15);
    get(kafka.admin().deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(storedOffset))).all());
    consumeOrders(kafka, 10);
  }

  private void connect(GuideSteps guide) throws IOException, InterruptedException {
    prepare(guide, home, KAFKA, mirrors, NAME);
    guide.skip(OpenKafkaMigrationIT.SECTION);
    guide.next("Connect to Kafka");
  }

  /** Provides the tool, the addresses and the source file that the guide uses. */
  static void prepare(GuideSteps guide, Path home, ApacheKafka kafka, MirrorApi mirrors, String name)
      throws IOException {
    Path tool = Files.createDirectory(home.resolve("bin")).resolve("kafka-acls.sh");
    Files.writeString(tool, "exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s/kafka/*' %s \"$@\""
        .formatted(System.getProperty("java.home"), CLIENTS, "org.apache.kafka.tools.AclCommand"));
    Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwx------"));
    Files.createFile(home.resolve("admin.properties"));
    guide.replace("kafka-1.example.org:9092", kafka.bootstrapServers());
    mirrors.writeSource("old", guide.sourceFile().replace("kafka-1.example.org:9093", kafka.secureAddress())
        .replace("SECRET", ApacheKafka.PASSWORD));
    Files.copy(kafka.certificate(), ClusterHarness.place(name + "-sources").resolve("old-ca.crt"),
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** Commits a transaction with these orders, and then aborts another one. */
  private static void order(KafkaSide side, int from, int to) {
    try (var producer = side.producer("transactional.id", "shop")) {
      producer.initTransactions();
      producer.beginTransaction();
      IntStream.range(from, to).mapToObj(n -> producer.send(new ProducerRecord<>(ORDERS.topic(), "order-" + n)))
          .toList().forEach(KafkaSide::get);
      producer.commitTransaction();
      producer.beginTransaction();
      long aborted = get(producer.send(new ProducerRecord<>(ORDERS.topic(), "aborted"))).offset();
      producer.abortTransaction();
      Waiting.until("the marker is written", MirrorApi.LIMIT, () -> side.ends(ORDERS.topic()).getFirst() > aborted + 1);
    }
  }

  private void consumeOrders(KafkaSide side, int total) {
    try (var consumer = side.consumer("max.poll.records", "1", "auto.offset.reset", "none")) {
      consumer.assign(List.of(ORDERS));
      consumer.seek(ORDERS, storedOffset);
      Waiting.until("the consumer has " + total + " orders", MirrorApi.LIMIT, () -> {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> {
          consumedOrders.add(record.value());
          storedOffset = record.offset() + 1;
        });
        return consumedOrders.size() >= total;
      });
    }
  }

  private void otherClientsReachTheEnd(int records, long end) throws IOException, InterruptedException {
    mirrors.awaitEnds("move", ORDERS.topic(), List.of(end));
    String arguments = cluster.bootstrapServers() + " " + end;
    String expected = records + " " + end;
    if (Programs.isAvailable("kcat")) {
      assertThat(GuideSteps.shell(home, "kcat -C -e -t orders -b " + cluster.bootstrapServers())).hasLineCount(records);
    }
    if (isInstalled("python")) {
      Files.writeString(home.resolve("read.py"), PYTHON_READERS);
      assertThat(GuideSteps.shell(home, "'" + CLIENTS + "/python/env/bin/python' -u read.py " + arguments).lines())
          .containsExactly(expected, expected);
    }
    if (isInstalled("kafkajs")) {
      Files.writeString(home.resolve("read.js"), KAFKAJS_READER);
      assertThat(GuideSteps.shell(home, "NODE_PATH='" + CLIENTS + "/kafkajs/node_modules' node read.js " + arguments)
          .lines()).containsExactly(expected);
    }
  }

  private static boolean isInstalled(String client) {
    return Programs.isAvailable(Files.exists(CLIENTS.resolve(client).resolve("installed")),
        "The package " + client + " is not installed. Run cluster-tests/kafka-clients/install.sh " + client);
  }

  /** Writes one line to each partition of the application's input. */
  private void write(KafkaSide side, String... lines) {
    for (int partition = 0; partition < lines.length; partition++) {
      side.produce(APP + "-input", partition, 1, lines[partition]);
      Stream.of(lines[partition].split(" ")).forEach(word -> words.merge(word, 1, Integer::sum));
    }
  }

  /** Runs the application until it has counted all words. It keeps its local state between the runs. */
  private void count(KafkaSide side, String servers) throws IOException, InterruptedException {
    try (var streams = new WordCountProcess("migration", servers, APP, home.resolve("state"),
        "processing.guarantee=exactly_once_v2", "repartition.purge.interval.ms=200")) {
      streams.await("count " + words, () -> counts(side).equals(words));
      streams.finish();
    }
    assertThat(counts(side)).isEqualTo(words);
  }

  private static Map<String, Integer> counts(KafkaSide side) {
    Map<String, Integer> latest = new TreeMap<>();
    side.records(APP + "-output").stream().flatMap(record -> COUNT.matcher(record).results())
        .forEach(count -> latest.put(count.group(1), Integer.valueOf(count.group(2))));
    return latest;
  }
}
