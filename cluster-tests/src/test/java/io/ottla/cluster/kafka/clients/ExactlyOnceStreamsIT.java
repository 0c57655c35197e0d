package io.ottla.cluster.kafka.clients;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.producer.ProducerRecord;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Streams application with {@code exactly_once_v2} counts words while it and the brokers are killed with SIGKILL. The
 * application emits every count, so a lost, repeated or aborted update shows in its output. The full size is
 * {@code -Dottla.streams.faults=12}. With {@code -Dottla.streams.versions=EndTxn:4}, it runs without KIP-890.
 */
class ExactlyOnceStreamsIT {
  private static final int FAULTS = Integer.getInteger("ottla.streams.faults", 2);
  private static final String ID = "words";
  private static final int WORDS = 20;
  private static final int PARTITIONS = 3;
  /** The number of counts that the application must commit before each fault. */
  private static final int PROGRESS = 200;

  private enum Fault {
    APPLICATION,
    TRANSACTION_COORDINATOR,
    GROUP_COORDINATOR,
    /** The next instance has another transactional id, so the open transaction must time out. */
    APPLICATION_AND_ITS_DISK,
    ANY_BROKER,
    ALL_BROKERS
  }

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(3).withKafka().with("replica.lag.time.max.ms", "4000")
      .with("offsets.topic.num.partitions", "3")
      .with("kafka.api.max.versions", System.getProperty("ottla.streams.versions", "EndTxn:5"));

  private final Random random = new Random(Long.getLong("ottla.cluster.seed", 1));
  private final Map<String, Integer> sent = new TreeMap<>();
  private final Map<String, Integer> counted = new TreeMap<>();
  private final Queue<Exception> sendFailures = new ConcurrentLinkedQueue<>();

  @Test
  void everyWordIsCountedOnce(@TempDir Path directory) throws Exception {
    ClientPackage.KAFKA.compile("WordCount");
    try (Observer observer = new Observer(cluster.bootstrapServers());
        var input = new KafkaProducer<>(observer.settings(), new StringSerializer(), new StringSerializer());
        var output = committedConsumer(observer)) {
      observer.admin().createTopics(Stream.of("-input", "-output")
          .map(suffix -> new NewTopic(ID + suffix, PARTITIONS, (short) 3)).toList()).all().get();
      output.assign(IntStream.range(0, PARTITIONS)
          .mapToObj(number -> new TopicPartition(ID + "-output", number)).toList());
      Path state = directory.resolve("state");
      ClientProcess application = start(observer, state, 0);
      try {
        for (int i = 0; i < FAULTS; i++) {
          awaitProgress(application, input, output);
          Fault fault = Fault.values()[i % Fault.values().length];
          List<Node> victims = victims(fault, observer);
          send(input, PROGRESS);
          Waiting.pause(random.nextInt(200));
          if (victims.isEmpty()) {
            application.close();
            state = fault == Fault.APPLICATION ? state : directory.resolve("state-" + i);
            application = start(observer, state, i + 1);
          } else {
            cluster.killTogether(victims);
            if (victims.size() > 1) {
              restart(victims);
            } else if (i < FAULTS - 1) {
              awaitProgress(application, input, output);
              restart(victims);
            }
          }
        }
        awaitProgress(application, input, output);
        input.flush();
        application.await("count every word", () -> check(output) >= total(sent));
        application.finish();
      } finally {
        application.close();
      }
      assertThat(sendFailures).isEmpty();
      assertThat(counted).isEqualTo(sent);
      assertThat(observer.readCommitted(ID + "-output")).hasSize(total(sent));
      System.out.println(total(sent) + " words, " + FAULTS + " faults, "
          + (observer.read(ID + "-output").size() - total(sent)) + " aborted counts");
    }
  }

  private static KafkaConsumer<String, String> committedConsumer(Observer observer) {
    Map<String, Object> settings = observer.settings();
    settings.put("isolation.level", "read_committed");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  /** As a static member, a new instance does not wait for the session of the killed one to expire. */
  private static ClientProcess start(Observer observer, Path state, int instance) throws IOException {
    return new ClientProcess("exactly-once-" + instance,
        ClientPackage.KAFKA.java("WordCount", observer.servers(), ID, state.toString(),
            "processing.guarantee=exactly_once_v2", "replication.factor=3", "statestore.cache.max.bytes=0",
            "group.instance.id=counter", "transaction.timeout.ms=20000"));
  }

  /** Returns the brokers to kill, or none if the fault kills the application. */
  private List<Node> victims(Fault fault, Observer observer) throws Exception {
    return switch (fault) {
      case APPLICATION, APPLICATION_AND_ITS_DISK -> List.of();
      case TRANSACTION_COORDINATOR -> {
        String id = observer.admin().listTransactions().all().get().stream()
            .max(Comparator.comparingLong(TransactionListing::producerId)).orElseThrow().transactionalId();
        yield List
            .of(cluster.node(observer.admin().describeTransactions(List.of(id)).description(id).get().coordinatorId()));
      }
      case GROUP_COORDINATOR -> List.of(cluster.node(
          observer.admin().describeConsumerGroups(List.of(ID)).all().get().values().iterator().next().coordinator()
              .id()));
      case ANY_BROKER -> List.of(cluster.brokers().get(random.nextInt(3)));
      case ALL_BROKERS -> cluster.brokers();
    };
  }

  private void restart(List<Node> victims) {
    cluster.startAll(victims);
    victims.forEach(cluster::awaitReady);
    Waiting.until("all replicas are in sync", ClientProcess.LIMIT,
        () -> Stream.of(ID + "-input", ID + "-output", "__transaction_state", "__consumer_offsets")
            .allMatch(cluster::isInSync));
  }

  /** Keeps the application busy until it has committed the counts of words that are sent from now on. */
  private void awaitProgress(ClientProcess application, KafkaProducer<String, String> input,
      KafkaConsumer<String, String> output) {
    int goal = total(sent) + PROGRESS;
    application.await("commit " + goal + " counts", () -> {
      if (total(sent) < goal + 5 * PROGRESS) {
        send(input, 20);
      }
      return check(output) >= goal;
    });
  }

  private void send(KafkaProducer<String, String> input, int count) {
    for (int i = 0; i < count; i++) {
      String word = "word" + random.nextInt(WORDS);
      sent.merge(word, 1, Integer::sum);
      var _ = input.send(new ProducerRecord<>(ID + "-input", random.nextInt(PARTITIONS), null, word), (_, failure) -> {
        if (failure != null) {
          sendFailures.add(failure);
        }
      });
    }
  }

  /** Checks that each new count is one more than the word's previous count, and returns the number of counts. */
  private int check(KafkaConsumer<String, String> output) {
    for (ConsumerRecord<String, String> record : output.poll(Duration.ofMillis(20))) {
      assertThat(Integer.parseInt(record.value())).as("%s", record)
          .isEqualTo(counted.merge(record.key(), 1, Integer::sum));
    }
    return total(counted);
  }

  private static int total(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }
}
