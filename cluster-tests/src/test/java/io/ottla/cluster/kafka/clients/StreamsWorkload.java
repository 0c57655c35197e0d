package io.ottla.cluster.kafka.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.local.NodeProcess;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka Streams application with {@code exactly_once_v2} counts words. It emits every count, so a lost, repeated or
 * aborted update shows in its output. With {@code --set kafka.api.max.versions=EndTxn:4}, it runs without KIP-890.
 */
@Workload.Requires(kafka = true)
final class StreamsWorkload implements Workload {
  private static final String ID = "words";
  private static final int WORDS = 20;
  private static final int PARTITIONS = 3;

  private final WorkloadContext context;
  private final KafkaProducer<String, String> input;
  private final Map<String, Integer> sent = new ConcurrentHashMap<>();
  private final Map<String, Integer> counted = new ConcurrentHashMap<>();
  private final Queue<Exception> sendFailures = new ConcurrentLinkedQueue<>();
  private @Nullable ClientProcess application;
  private int instances;
  private int disks;

  /** Sends SIGKILL to the application. */
  static class KillStreams implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return context.run().workload(StreamsWorkload.class).filter(streams -> streams.application != null)
          .map(streams -> {
            kill(streams);
            return new Active(List.of(), "instance " + streams.instances, 0, streams::startApplication);
          });
    }

    void kill(StreamsWorkload streams) {
      streams.application().assertRunning();
      streams.application().close();
      streams.application = null;
    }

    @Override
    public boolean appliesTo(CheckedRun run) {
      return run.workload(StreamsWorkload.class).isPresent();
    }

    @Override
    public boolean keepsProcesses() {
      return true;
    }
  }

  /** Also replaces the disk. The next instance has another transactional id, so the open transaction must time out. */
  static final class WipeStreams extends KillStreams {
    @Override
    void kill(StreamsWorkload streams) {
      super.kill(streams);
      streams.disks++;
    }
  }

  StreamsWorkload(WorkloadContext context) {
    this.context = context;
    ClientPackage.KAFKA.compile("WordCount");
    context.allow("TOPIC", ID, "ALL");
    context.allow("GROUP", ID, "READ");
    context.allow("TRANSACTIONAL_ID", ID, "WRITE");
    context.createTopic(ID + "-input", PARTITIONS);
    context.createTopic(ID + "-output", PARTITIONS);
    int retryMs = (int) CheckedRun.RETRY_DEADLINE.toMillis();
    input = new KafkaProducer<>(context.kafkaSettings(Map.of("delivery.timeout.ms", retryMs, "max.block.ms", retryMs)),
        new StringSerializer(), new StringSerializer());
  }

  @Override
  public void start() {
    startApplication();
    context.threads().startProducer("streams-input", this::send);
    context.threads().start("streams-output", _ -> {
      try (var output = output()) {
        while (context.threads().isRunning()) {
          checkNextCounts(output, counted);
        }
      }
    });
  }

  /** As a static member, a new instance does not wait for the session of the killed one to expire. */
  private void startApplication() {
    List<String> arguments = new ArrayList<>(List.of(context.run().cluster().bootstrapServers(), ID,
        context.run().options().dataDir.resolve("streams-" + disks).toString(), "processing.guarantee=exactly_once_v2",
        "replication.factor=3", "statestore.cache.max.bytes=0", "group.instance.id=counter",
        "transaction.timeout.ms=20000", "max.block.ms=" + CheckedRun.RETRY_DEADLINE.toMillis(),
        "task.timeout.ms=" + CheckedRun.RETRY_DEADLINE.toMillis(),
        // The assignor gives up on the internal topics after half of this interval.
        "max.poll.interval.ms=" + 2 * CheckedRun.RETRY_DEADLINE.toMillis()));
    context.account().kafkaSettings().forEach((name, value) -> arguments.add(name + "=" + value));
    ProcessBuilder command = ClientPackage.KAFKA.java("WordCount", arguments.toArray(String[]::new));
    // Linux divides the CPU time among process sessions. In this one, a hundred client threads would starve the JVM.
    command.command(Stream.concat(NodeProcess.newSession().stream(), command.command().stream()).toList());
    try {
      application = new ClientProcess("exactly-once-" + ++instances, command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ClientProcess application() {
    return Objects.requireNonNull(application);
  }

  private void send(Random random) {
    for (int i = 0; i < 10; i++) {
      String word = "word" + random.nextInt(WORDS);
      sent.merge(word, 1, Integer::sum);
      var _ = input.send(new ProducerRecord<>(ID + "-input", random.nextInt(PARTITIONS), null, word), (_, failure) -> {
        if (failure != null) {
          sendFailures.add(failure);
        }
      });
    }
    input.flush();
    context.threads().pace(random, 1_000);
  }

  private KafkaConsumer<String, String> output() {
    var output = new KafkaConsumer<>(
        context.kafkaSettings(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest")),
        new StringDeserializer(), new StringDeserializer());
    output.assign(IntStream.range(0, PARTITIONS).mapToObj(one -> new TopicPartition(ID + "-output", one)).toList());
    return output;
  }

  /** Checks that each new count is one more than the word's previous count. */
  private static void checkNextCounts(KafkaConsumer<String, String> output, Map<String, Integer> counts) {
    for (ConsumerRecord<String, String> record : output.poll(Duration.ofMillis(200))) {
      assertThat(Integer.parseInt(record.value())).as("%s", record)
          .isEqualTo(counts.merge(record.key(), 1, Integer::sum));
    }
  }

  @Override
  public BooleanSupplier progress() {
    int before = total(sent);
    return () -> {
      application().assertRunning();
      return total(counted) > before;
    };
  }

  @Override
  public void drain() throws IOException, InterruptedException {
    assertThat(sendFailures).isEmpty();
    application().await("count every word", () -> total(counted) >= total(sent));
    application().finish();
  }

  @Override
  public String check() {
    Map<String, Integer> stored = new HashMap<>();
    try (var output = output()) {
      Map<TopicPartition, Long> ends = output.endOffsets(output.assignment());
      context.run().await("the counts are read again", () -> {
        checkNextCounts(output, stored);
        return ends.entrySet().stream().allMatch(end -> output.position(end.getKey()) >= end.getValue());
      });
    }
    assertThat(counted).isEqualTo(sent).isEqualTo(stored);
    return total(sent) + " words, " + instances + " instances";
  }

  private static int total(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  @Override
  public void close() {
    input.close(Duration.ZERO);
    if (application != null) {
      application.close();
    }
  }
}
