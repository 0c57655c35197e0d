package io.ottla.cluster.faults.records;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.ClientThreads;
import io.ottla.cluster.faults.RecordedTopics;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.faults.records.KafkaMember.Protocol;
import io.ottla.cluster.faults.records.RecordedGroup.Member;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryChecker;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * The Kafka clients of a fault-injection test: idempotent producers, a consumer group for each rebalance protocol, and
 * a group that mixes classic, KIP-848 and HTTP members. Each group has one permanent member. Its other members join and
 * depart continually, so that faults also occur during rebalances. A group with KIP-848 members also has an
 * {@link IdleMember}. {@link HistoryChecker} is their checker.
 */
@Workload.Requires(kafka = true, settings = {"group.consumer.session.timeout.ms=" + KafkaWorkload.SESSION_MS,
    "group.consumer.heartbeat.interval.ms=500", "group.initial.rebalance.delay.ms=500",
    "offsets.topic.num.partitions=3"})
final class KafkaWorkload implements Workload {
  static final String TOPIC = "orders";
  static final int PARTITIONS = RecordedTopics.PARTITIONS.getOrDefault(TOPIC, 0);
  static final int SESSION_MS = 6_000;
  static final int MAX_POLL_INTERVAL_MS = 10_000;
  private static final String GROUP_PREFIX = "kafka-";

  /** How a temporary member ends. Before it stalls or is suspended, it receives records that it has not committed. */
  enum Departure {
    LEAVE,
    /** The member does not poll for longer than the poll interval or the session allows, and then commits. */
    STALL,
    /** The member sends no heartbeats, often until its session has expired, and then commits. */
    SUSPEND
  }

  private final WorkloadContext context;
  private final CheckedRun run;
  private final ClientThreads threads;
  private final HistoryWriter history;
  private final AtomicLong acknowledged = new AtomicLong();
  private final List<RecordedGroup> groups = new ArrayList<>();
  private final List<IdleMember> idleMembers = new ArrayList<>();

  KafkaWorkload(WorkloadContext context) {
    this.context = context;
    run = context.run();
    threads = context.threads();
    history = run.history();
    context.allow("TOPIC", TOPIC, "READ", "WRITE");
    context.allow("GROUP", GROUP_PREFIX, "READ");
  }

  @Override
  public void start() {
    Terms terms = run.options().terms();
    Function<String, KafkaProducers> producers = name -> new KafkaProducers(name, context, acknowledged);
    KafkaProducers longLived = producers.apply("kafka-long");
    threads.startProducer("kafka-long", random -> longLived.runLongLived(random, terms.mayFail()));
    for (String name : List.of("kafka-short-0", "kafka-short-1")) {
      threads.startProducer(name, producers.apply(name)::runShortLived);
    }
    if (terms.mayFail()) {
      threads.startProducer("kafka-once", producers.apply("kafka-once")::runWithoutRetries);
    }
    for (Protocol protocol : Protocol.values()) {
      startGroup(protocol.name(), protocol, protocol);
    }
    // The classic members of a group need a common assignor, so one run cannot mix eager and cooperative members.
    RecordedGroup mixed =
        startGroup("MIXED", Protocol.KIP_848, run.options().seed % 2 == 0 ? Protocol.EAGER : Protocol.COOPERATIVE);
    threads.start("MIXED-http", random -> runTemporary(
        () -> new HttpMember(mixed, context.http(), () -> run.broker(random)), random));
    threads.start("committed-offsets", _ -> queryOffsets());
  }

  private RecordedGroup startGroup(String id, Protocol permanent, Protocol temporary) {
    RecordedGroup group = new RecordedGroup(GROUP_PREFIX + id, history);
    groups.add(group);
    if (permanent == Protocol.KIP_848 || temporary == Protocol.KIP_848) {
      IdleMember idle = IdleMember.join(group.id(), context);
      idleMembers.add(idle);
      threads.start(id + "-idle", random -> {
        idle.heartbeat(run.broker(random));
        Waiting.pause(2_000);
      });
    }
    threads.start(id + "-permanent", random -> reportErrors(() -> {
      try (Member member = new KafkaMember(group, permanent, context)) {
        consume(member, random, threads::isRunning);
      }
    }));
    threads.start(id + "-temporary", random -> runTemporary(
        () -> new KafkaMember(group, temporary, context), random));
    return group;
  }

  private void runTemporary(Supplier<Member> members, Random random) {
    Waiting.pause(200 + random.nextInt(1_000));
    if (!threads.isProducing()) {
      return;
    }
    reportErrors(() -> {
      try (Member member = members.get()) {
        consume(member, random, during(2_000 + random.nextInt(8_000)));
        if (threads.isProducing() && member.isUsable()) {
          depart(member, random);
        }
      }
    });
  }

  private void consume(Member member, Random random, BooleanSupplier continues) {
    while (continues.getAsBoolean() && member.isUsable()) {
      member.poll();
      threads.pace(random, 300);
      member.commit();
    }
  }

  private void depart(Member member, Random random) {
    Departure departure = CheckedRun.any(List.of(Departure.values()), random);
    if (departure == Departure.LEAVE) {
      return;
    }
    member.poll();
    if (departure == Departure.SUSPEND && member instanceof KafkaMember kafka) {
      DelayedCommit commit = kafka.suspend();
      sleep(during(random.nextInt(3 * SESSION_MS)));
      commit.send(List.of(run.cluster().bootstrapServers().split(",")), context.account());
    } else {
      sleep(during(MAX_POLL_INTERVAL_MS + 3_000));
      member.commit();
    }
  }

  /** Returns a condition that holds for the given time, or until the producers stop. */
  private BooleanSupplier during(long milliseconds) {
    long deadline = System.nanoTime() + Duration.ofMillis(milliseconds).toNanos();
    return () -> threads.isProducing() && System.nanoTime() < deadline;
  }

  private static void sleep(BooleanSupplier continues) {
    while (continues.getAsBoolean()) {
      Waiting.pause(100);
    }
  }

  /** A consumer application can retry after a timeout. No fault of the cluster may surface as any other error. */
  private void reportErrors(Runnable client) {
    try {
      client.run();
    } catch (KafkaException e) {
      String description = Thread.currentThread().getName() + ": " + e + ", cause: " + e.getCause();
      CheckedRun.log(description);
      history.add(new Event.Observation("a Kafka client receives only expected errors", context.isTimeoutOfOutage(e),
          description));
      Waiting.pause(1_000);
    }
  }

  private void queryOffsets() {
    try (Admin admin = Admin.create(
        context.kafkaSettings(Map.of("request.timeout.ms", 5_000, "default.api.timeout.ms", 5_000)))) {
      while (threads.isRunning()) {
        groups.forEach(group -> reportErrors(() -> queryOffsets(admin, group.id())));
        Waiting.pause(600);
      }
    }
  }

  private void queryOffsets(Admin admin, String group) {
    long start = System.nanoTime();
    try {
      Map<TopicPartition, OffsetAndMetadata> offsets = admin.listConsumerGroupOffsets(group)
          .partitionsToOffsetAndMetadata().get();
      long end = System.nanoTime();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        OffsetAndMetadata committed = offsets.get(new TopicPartition(TOPIC, partition));
        history.add(new Event.CommittedOffset(group, TOPIC, partition,
            committed == null ? Event.NOWHERE : committed.offset(), start, end));
      }
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof RetriableException)) {
        throw new KafkaException("cannot query the offsets of group " + group, e.getCause());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** The producers must write new records, and every group must commit and receive records from every partition. */
  @Override
  public BooleanSupplier progress() {
    List<BooleanSupplier> conditions = new ArrayList<>(List.of(Workload.growth(acknowledged::get, 20)));
    for (RecordedGroup group : groups) {
      conditions.add(Workload.growth(group::acknowledgedCommits, 1));
      IntStream.range(0, PARTITIONS).forEach(partition -> {
        long end = run.topics().knownEnd(TOPIC, partition);
        conditions.add(() -> group.deliveredUpTo(partition) > end);
      });
    }
    return () -> conditions.stream().allMatch(BooleanSupplier::getAsBoolean);
  }

  @Override
  public void drain() {
    idleMembers.forEach(IdleMember::verifyMembership);
    run.await(() -> "every group reaches the end of the topic: " + groups,
        () -> groups.stream().allMatch(group -> IntStream.range(0, PARTITIONS)
            .allMatch(partition -> group.deliveredUpTo(partition) >= run.topics().knownEnd(TOPIC, partition))));
  }

  @Override
  public String check() {
    return acknowledged + " records acknowledged, "
        + groups.stream().mapToLong(RecordedGroup::acknowledgedCommits).sum() + " commits";
  }
}
