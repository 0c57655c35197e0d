package io.ottla.cluster.mirror;

import static io.ottla.cluster.faults.RecordedTopics.MIRRORED;
import static io.ottla.cluster.mirror.KafkaSide.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Http;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The cluster mirrors an Apache Kafka broker, with TLS and SASL, while a producer commits and aborts transactions
 * there. After the last fault, the topic is promoted, and must have the source's records and group offset.
 */
@Workload.Requires(kafka = true, mirror = true, soak = true)
final class MirrorWorkload implements Workload {
  private static final String MIRROR = "/mirrors/soak";
  private static final String GROUP = "mirrored-readers";
  private static final int PARTITIONS = 3;

  private final WorkloadContext context;
  private final CheckedRun run;
  private final ApacheKafka kafka = new ApacheKafka(1);
  private final KafkaSide source;
  private final KafkaProducer<String, String> producer;
  private final AtomicInteger committed = new AtomicInteger();
  private volatile long firstEnd;

  /** Pauses the source for longer than some of the mirror's requests wait. */
  static final class SourceHangs implements Fault {
    @Override
    public Optional<Active> inject(FaultContext context) {
      return context.run().workload(MirrorWorkload.class).map(mirror -> {
        mirror.signal("STOP");
        return new Active(List.of(), "the source", 5_000L + context.random().nextInt(10_000),
            () -> mirror.signal("CONT"));
      });
    }

    @Override
    public boolean appliesTo(CheckedRun run) {
      return run.workload(MirrorWorkload.class).isPresent();
    }

    @Override
    public boolean keepsProcesses() {
      return true;
    }
  }

  MirrorWorkload(WorkloadContext context) throws Exception {
    this.context = context;
    run = context.run();
    context.allow("TOPIC", MIRRORED, "READ");
    context.allow("GROUP", GROUP, "DESCRIBE");
    kafka.startIn(run.options().dataDir.resolve("source"));
    source = new KafkaSide(kafka.bootstrapServers());
    source.create(MIRRORED, PARTITIONS, Map.of("segment.ms", "60000"));
    get(source.admin().createAcls(Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER)
        .map(type -> new AclBinding(
            new ResourcePattern(type, type == ResourceType.CLUSTER ? "kafka-cluster" : "*", PatternType.LITERAL),
            new AccessControlEntry("User:" + ApacheKafka.USER, "*", AclOperation.ALL, AclPermissionType.ALLOW)))
        .toList()).all());
    Files.writeString(Files.createDirectories(run.options().sourcesDir()).resolve("kafka.properties"),
        kafka.secureSource(ApacheKafka.PASSWORD, kafka.certificate()));
    String patience = Long.toString(CheckedRun.RETRY_DEADLINE.toMillis());
    producer = source.producer("transactional.id", "writer", "compression.type", "lz4", "max.block.ms", patience,
        "transaction.timeout.ms", patience);
  }

  @Override
  public void start() {
    administer("PUT", "", Map.of("source", "kafka", "topics", List.of(MIRRORED)));
    run.await("the mirror has created its topic",
        () -> run.cluster().isInSync(MIRRORED));
    producer.initTransactions();
    context.threads().startProducer("mirror-source", this::write);
  }

  private void administer(String method, String path, Map<String, ?> body) {
    Supplier<Result> send = () -> run.cluster().clientHttp().send(method, context.api().base() + MIRROR + path, body,
        Map.of(), CheckedRun.DEADLINE);
    run.await(() -> method + " " + MIRROR + path + ": " + Http.text(send.get()),
        () -> send.get() instanceof Result.Responded(Reply reply) && reply.ok());
  }

  private void write(Random random) {
    producer.beginTransaction();
    long end = 1 + IntStream.range(0, PARTITIONS)
        .mapToObj(partition -> producer.send(new ProducerRecord<>(MIRRORED, partition, "k", "v" + random.nextLong())))
        .toList().stream().map(KafkaSide::get).toList().getFirst().offset();
    if (random.nextInt(5) == 0) {
      producer.abortTransaction();
    } else {
      producer.commitTransaction();
      committed.addAndGet(PARTITIONS);
      firstEnd = end;
    }
    if (random.nextInt(10) == 0) {
      source.commit(GROUP, MIRRORED, new OffsetAndMetadata(end));
    }
    context.threads().pace(random, 1_500);
  }

  private void signal(String name) {
    try {
      kafka.signal(name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  @Override
  public BooleanSupplier progress() {
    long before = firstEnd;
    Random random = new Random(before);
    return () -> context.api(random).endOffset(MIRRORED, 0) > before + 1;
  }

  @Override
  public void drain() {
    source.commit(GROUP, MIRRORED, new OffsetAndMetadata(firstEnd));
    administer("POST", "/promote", Map.of("all", true));
  }

  @Override
  public String check() {
    try (KafkaSide local = new KafkaSide(context.kafkaSettings(Map.of()))) {
      assertThat(local.records(MIRRORED)).hasSize(committed.get()).isEqualTo(source.records(MIRRORED));
      assertThat(local.ends(MIRRORED)).isEqualTo(source.ends(MIRRORED));
      assertThat(local.committed(GROUP, MIRRORED).offset()).isEqualTo(firstEnd);
    }
    run.await("the mirror is deleted before its source stops", () -> run.cluster().clientHttp()
        .delete(context.api().base() + MIRROR, CheckedRun.DEADLINE) instanceof Result.Responded(Reply reply)
        && (reply.ok() || reply.status() == 404));
    return committed + " committed records copied and promoted";
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    source.close();
    try {
      kafka.stop();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
