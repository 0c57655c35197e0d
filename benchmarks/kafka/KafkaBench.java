import io.ottla.cli.bench.Bench;
import io.ottla.cli.bench.BenchOptions;
import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.bench.BenchReport;
import io.ottla.cli.bench.BenchTarget;
import io.ottla.cli.bench.HttpTarget;
import io.ottla.cli.bench.Machine;
import io.ottla.cli.bench.Measured;
import io.ottla.cli.bench.ReadFormat;
import io.ottla.cli.bench.SampleRecords;
import io.ottla.cli.bench.Schedule;
import io.ottla.cli.security.ClientCredentials;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
  private static final int DEFAULT_BATCH_SIZE = 16 * 1024;
  private static final int SAMPLES = 10_000;

  @Option(names = "--bootstrap", required = true)
  private String bootstrap;
  @Option(names = "--url", required = true, split = ",")
  private List<URI> ottla;
  @Option(names = "--version-of-kafka", required = true)
  private String version;
  @Option(names = "--data", required = true)
  private Path data;
  @Option(names = "--all-brokers")
  private boolean allBrokers;
  @Option(names = "--large-batch-size")
  private int largeBatchSize = 256 * 1024;
  @Mixin
  private BenchOptions options = new BenchOptions();

  private final Map<Integer, List<ProducerRecord<byte[], byte[]>>> samplesByValueBytes = new HashMap<>();
  private KafkaProducer<byte[], byte[]> producer;
  /** Sends the requests that exceed Kafka's default batch.size, which would split them into many small batches. */
  private KafkaProducer<byte[], byte[]> largeProducer;
  private KafkaConsumer<byte[], byte[]> consumer;

  public static void main(String[] arguments) {
    // The script's options come last and win.
    System.exit(new CommandLine(new KafkaBench()).setOverwrittenOptionsAllowed(true)
        .setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    options.largeBatches = true;
    options.check();
    Map<String, String> setting = Machine.described();
    setting.put("one forced write", Machine.flushMicros(data) + " µs (4 KiB, median)");
    createTopics();
    producer = newProducer(DEFAULT_BATCH_SIZE);
    largeProducer = newProducer(largeBatchSize);
    consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", bootstrap), new ByteArrayDeserializer(),
        new ByteArrayDeserializer());
    try (HttpTarget http = new HttpTarget(allBrokers ? ottla : ottla.subList(0, 1), options, ClientCredentials.NONE,
        System.err::println)) {
      Bench ofKafka = new Bench(options, this, line -> System.err.println("Kafka: " + line));
      Bench ofOttla = new Bench(options, http, line -> System.err.println("Ottla: " + line));
      Bench.runInterleaved(List.of(ofKafka, ofOttla));
      BenchReport peer = ofKafka.report("Apache Kafka " + version, setting).with(Map.of("cluster",
          "3 controllers, 3 brokers, with Kafka's defaults: records are not forced to disk before the ack",
          "batch.size", largeBatchSize + " for requests with more than " + DEFAULT_BATCH_SIZE + " bytes of values"));
      http.durability().ifPresent(durability -> setting.put("durability", durability));
      setting.put("requests go to", allBrokers ? "all brokers" : "one broker");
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

  /** Creates a producer that does not linger, because each caller waits for its acknowledgements. */
  private KafkaProducer<byte[], byte[]> newProducer(int batchSize) {
    return new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap, "acks", "all", "linger.ms", 0, "batch.size",
        batchSize), new ByteArraySerializer(), new ByteArraySerializer());
  }

  private List<ProducerRecord<byte[], byte[]>> samples(int valueBytes) {
    return samplesByValueBytes.computeIfAbsent(valueBytes, _ -> {
      SampleRecords source = new SampleRecords(valueBytes, options.seed);
      return Stream.generate(() -> new ProducerRecord<>(WRITTEN, source.key().getBytes(StandardCharsets.UTF_8),
          source.value().getBytes(StandardCharsets.UTF_8))).limit(SAMPLES).toList();
    });
  }

  @Override
  public Measured produce(Shape shape, Schedule schedule) {
    List<ProducerRecord<byte[], byte[]>> samples = samples(shape.valueBytes());
    int records = shape.records();
    int callers = shape.clients();
    KafkaProducer<byte[], byte[]> sender =
        (long) records * shape.valueBytes() > DEFAULT_BATCH_SIZE ? largeProducer : producer;
    long startedAt = System.nanoTime();
    List<Future<Histogram>> running = new ArrayList<>();
    Histogram all = new Histogram(3);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < callers; i++) {
        int first = i * SAMPLES / callers;
        running.add(threads.submit(() -> call(sender, samples, records, first, schedule, startedAt)));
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
    writePageCache();
    return new Measured(requests, requests * records, nanos, all);
  }

  /** Kafka leaves its writes to the kernel, which would otherwise flush them while Ottla is measured. */
  private static void writePageCache() {
    try {
      Cluster.run("sync");
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("cannot run sync", e);
    }
  }

  /** One caller: sends so many records, waits until all are acknowledged, and again. */
  private static Histogram call(KafkaProducer<byte[], byte[]> producer, List<ProducerRecord<byte[], byte[]>> samples,
      int records, int first, Schedule schedule, long startedAt) throws Exception {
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
      ProducerRecord<byte[], byte[]> sample = samples(options.valueBytes).get((int) (i % SAMPLES));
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
