import io.ottla.cli.bench.Bench;
import io.ottla.cli.bench.BenchOptions;
import io.ottla.cli.bench.BenchReport;
import io.ottla.cli.bench.BenchTarget;
import io.ottla.cli.bench.HttpTarget;
import io.ottla.cli.bench.Machine;
import io.ottla.cli.bench.Measured;
import io.ottla.cli.bench.ReadFormat;
import io.ottla.cli.bench.SampleRecords;
import io.ottla.cli.bench.Schedule;
import io.ottla.cli.security.ClientCredentials;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The rows of {@code ottla bench}, in turn on Kafka, written and read by its own client, and on Ottla over HTTP.
 * kafka.sh runs this file as it is, with the jars of Kafka and of {@code ottla} on the class path: no module of the
 * build knows Kafka's server.
 */
@Command(name = "kafka.sh")
public final class KafkaBench implements BenchTarget, Callable<Integer> {
  private static final String WRITTEN = "written";
  private static final String DRAINED = "drained";
  private static final int SAMPLES = 10_000;

  @Option(names = "--bootstrap", required = true)
  private String bootstrap;
  @Option(names = "--url", required = true, split = ",")
  private List<URI> ottla;
  @Option(names = "--version-of-kafka", required = true)
  private String version;
  @Option(names = "--data", required = true)
  private Path data;
  @Mixin
  private BenchOptions options = new BenchOptions();

  private final List<ProducerRecord<byte[], byte[]>> samples = new ArrayList<>();
  private KafkaProducer<byte[], byte[]> producer;
  private KafkaConsumer<byte[], byte[]> consumer;

  public static void main(String[] arguments) {
    // The script's options come last and win.
    System.exit(new CommandLine(new KafkaBench()).setOverwrittenOptionsAllowed(true)
        .setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    options.check();
    Map<String, String> setting = Machine.described();
    setting.put("one forced write", Machine.flushMicros(data) + " µs (4 KiB, median)");
    createTopics();
    SampleRecords made = new SampleRecords(options.valueBytes, options.seed);
    for (int i = 0; i < SAMPLES; i++) {
      samples.add(new ProducerRecord<>(WRITTEN, made.key().getBytes(StandardCharsets.UTF_8),
          made.value().getBytes(StandardCharsets.UTF_8)));
    }
    // A caller waits for the answer, so there is nothing to gain from lingering.
    producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap, "acks", "all", "linger.ms", 0),
        new ByteArraySerializer(), new ByteArraySerializer());
    consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", bootstrap), new ByteArrayDeserializer(),
        new ByteArrayDeserializer());
    try (HttpTarget http = new HttpTarget(ottla, options, ClientCredentials.NONE)) {
      Bench ofKafka = new Bench(options, this, line -> System.err.println("Kafka: " + line));
      Bench ofOttla = new Bench(options, http, line -> System.err.println("Ottla: " + line));
      Bench.runInterleaved(List.of(ofKafka, ofOttla));
      BenchReport peer = ofKafka.report("Apache Kafka " + version, setting).with(Map.of("cluster",
          "3 controllers, 3 brokers, with Kafka's defaults: records are not forced to disk before the ack"));
      http.durability().ifPresent(durability -> setting.put("durability", durability));
      ofOttla.report("Ottla", setting).publishBeside(peer, options, System.out::println);
    }
    return 0; // The end of the process closes the clients.
  }

  /** Waits for all brokers first: a topic of three replicas needs them. */
  private void createTopics() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      while (admin.describeCluster().nodes().get().size() < bootstrap.split(",").length) {
        if (System.nanoTime() > deadline)
          throw new IllegalStateException("not all brokers of Kafka serve after a minute");
        Thread.sleep(100);
      }
      admin.createTopics(List.of(new NewTopic(WRITTEN, options.partitions, (short) options.replicas),
          new NewTopic(DRAINED, options.partitions, (short) options.replicas))).all().get();
    }
  }

  @Override
  public Measured produce(int records, int callers, Schedule schedule) {
    long startedAt = System.nanoTime();
    List<Future<Histogram>> running = new ArrayList<>();
    Histogram all = new Histogram(3);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < callers; i++) {
        int first = i * SAMPLES / callers;
        running.add(threads.submit(() -> call(records, first, schedule, startedAt)));
      }
      for (Future<Histogram> caller : running) {
        all.add(caller.get());
      }
    } catch (Exception e) {
      throw new IllegalStateException("a produce failed", e);
    }
    long nanos = System.nanoTime() - startedAt;
    long requests = all.getTotalCount();
    schedule.addMissed(all);
    return new Measured(requests, requests * records, nanos, all);
  }

  /** One caller: sends so many records, waits until all are acknowledged, and again. */
  private Histogram call(int records, int first, Schedule schedule, long startedAt) throws Exception {
    Histogram latencies = new Histogram(3);
    List<Future<RecordMetadata>> acks = new ArrayList<>(records);
    int next = first;
    for (long due; (due = schedule.next(System.nanoTime() - startedAt)) != Schedule.OVER;) {
      for (long early; (early = due - (System.nanoTime() - startedAt)) > 0;) {
        LockSupport.parkNanos(early);
      }
      for (int i = 0; i < records; i++) {
        acks.add(producer.send(samples.get(next++ % SAMPLES)));
      }
      for (Future<RecordMetadata> ack : acks) {
        ack.get();
      }
      acks.clear();
      latencies.recordValue(System.nanoTime() - startedAt - due);
    }
    return latencies;
  }

  @Override
  public long fill(long records) {
    List<Future<RecordMetadata>> acks = new ArrayList<>();
    for (long i = 0; i < records; i++) {
      ProducerRecord<byte[], byte[]> sample = samples.get((int) (i % SAMPLES));
      acks.add(producer.send(new ProducerRecord<>(DRAINED, sample.key(), sample.value())));
    }
    try {
      for (Future<RecordMetadata> ack : acks) {
        ack.get();
      }
    } catch (Exception e) {
      throw new IllegalStateException("a produce failed", e);
    }
    return records;
  }

  /** Kafka's consumer gets bytes, whatever they mean: the format makes no difference. */
  @Override
  public Measured drain(ReadFormat format) {
    List<TopicPartition> partitions = IntStream.range(0, options.partitions)
        .mapToObj(partition -> new TopicPartition(DRAINED, partition)).toList();
    consumer.assign(partitions);
    long expected = consumer.endOffsets(partitions).values().stream().mapToLong(Long::longValue).sum();
    consumer.seekToBeginning(partitions);
    Histogram latencies = new Histogram(3);
    long startedAt = System.nanoTime();
    long records = 0;
    while (records < expected) {
      long polledAt = System.nanoTime();
      int polled = consumer.poll(Duration.ofSeconds(40)).count();
      if (polled == 0)
        throw new IllegalStateException("nothing came at " + records + " of " + expected + " records");
      records += polled;
      latencies.recordValue(System.nanoTime() - polledAt);
    }
    return new Measured(latencies.getTotalCount(), records, System.nanoTime() - startedAt, latencies);
  }
}
