package io.ottla.cluster.faults;

import io.ottla.cluster.faults.KafkaMember.Protocol;
import io.ottla.cluster.faults.RecordedGroup.Member;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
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
 * depart continually, so that faults also occur during rebalances.
 */
final class KafkaWorkload {
  static final String TOPIC = "orders";
  static final int PARTITIONS = Workload.TOPICS.getOrDefault(TOPIC, 0);
  static final String OFFSETS_TOPIC = "__consumer_offsets";
  static final int SESSION_MS = 6_000;
  static final int MAX_POLL_INTERVAL_MS = 10_000;
  private static final Duration PROGRESS = Duration.ofMinutes(2);

  /** How a temporary member ends. Before it stalls or is suspended, it receives records that it has not committed. */
  enum Departure {
    LEAVE,
    /** The member does not poll for longer than the poll interval or the session allows, and then commits. */
    STALL,
    /** The member sends no heartbeats, often until its session has expired, and then commits. */
    SUSPEND
  }

  private final ClusterHarness cluster;
  private final List<Departure> departures;
  private final long seed;
  private final List<RecordedGroup> groups = new ArrayList<>();

  KafkaWorkload(ClusterHarness cluster, Collection<Departure> departures, long seed) {
    this.cluster = cluster;
    this.departures = List.copyOf(departures);
    this.seed = seed;
  }

  /** Adds the listener and the settings that this workload needs to a cluster that has not been started. */
  static ClusterHarness configure(ClusterHarness cluster) {
    return cluster.withKafka().with("group.consumer.session.timeout.ms", Integer.toString(SESSION_MS))
        .with("group.consumer.heartbeat.interval.ms", "500").with("group.initial.rebalance.delay.ms", "500")
        .with("offsets.topic.num.partitions", "3");
  }

  void start(Workload workload, HistoryWriter history, Terms terms) {
    Function<String, KafkaProducers> producers = name -> new KafkaProducers(name, cluster.bootstrapServers(), workload,
        history);
    KafkaProducers longLived = producers.apply("kafka-long");
    workload.startProducer("kafka-long", random -> longLived.runLongLived(random, terms.mayFail()));
    for (String name : List.of("kafka-short-0", "kafka-short-1")) {
      workload.startProducer(name, producers.apply(name)::runShortLived);
    }
    if (terms.mayFail()) {
      workload.startProducer("kafka-once", producers.apply("kafka-once")::runWithoutRetries);
    }
    for (Protocol protocol : Protocol.values()) {
      startGroup(protocol.name(), protocol, protocol, workload, history);
    }
    // The classic members of a group need a common assignor, so one run cannot mix eager and cooperative members.
    RecordedGroup mixed = startGroup("MIXED", Protocol.KIP_848, seed % 2 == 0 ? Protocol.EAGER : Protocol.COOPERATIVE,
        workload, history);
    workload.start("MIXED-http", random -> runTemporary(
        () -> new HttpMember(mixed, cluster.http(), () -> workload.broker(random)), random, workload, history));
    workload.start("committed-offsets", _ -> queryOffsets(workload, history));
  }

  private RecordedGroup startGroup(String id, Protocol permanent, Protocol temporary, Workload workload,
      HistoryWriter history) {
    RecordedGroup group = new RecordedGroup(id, history);
    groups.add(group);
    workload.start(id + "-permanent", random -> reportErrors(history, () -> {
      try (Member member = new KafkaMember(group, permanent, cluster.bootstrapServers())) {
        consume(member, random, workload::isRunning);
      }
    }));
    workload.start(id + "-temporary", random -> runTemporary(
        () -> new KafkaMember(group, temporary, cluster.bootstrapServers()), random, workload, history));
    return group;
  }

  private void runTemporary(Supplier<Member> members, Random random, Workload workload,
      HistoryWriter history) {
    Waiting.pause(200 + random.nextInt(1_000));
    if (!workload.isProducing()) {
      return;
    }
    reportErrors(history, () -> {
      try (Member member = members.get()) {
        consume(member, random, during(2_000 + random.nextInt(8_000), workload));
        if (workload.isProducing() && member.isUsable()) {
          depart(member, random, workload);
        }
      }
    });
  }

  private static void consume(Member member, Random random, BooleanSupplier continues) {
    while (continues.getAsBoolean() && member.isUsable()) {
      member.poll();
      Waiting.pause(random.nextInt(150));
      member.commit();
    }
  }

  private void depart(Member member, Random random, Workload workload) {
    Departure departure = FaultInjector.any(departures, random);
    if (departure == Departure.LEAVE) {
      return;
    }
    member.poll();
    if (departure == Departure.SUSPEND && member instanceof KafkaMember kafka) {
      DelayedCommit commit = kafka.suspend();
      sleep(during(random.nextInt(3 * SESSION_MS), workload));
      commit.send(cluster.brokers().stream().map(cluster::kafkaAddress).toList());
    } else {
      sleep(during(MAX_POLL_INTERVAL_MS + 3_000, workload));
      member.commit();
    }
  }

  /** Returns a condition that holds for the given time, or until the producers stop. */
  private static BooleanSupplier during(long milliseconds, Workload workload) {
    long deadline = System.nanoTime() + Duration.ofMillis(milliseconds).toNanos();
    return () -> workload.isProducing() && System.nanoTime() < deadline;
  }

  private static void sleep(BooleanSupplier continues) {
    while (continues.getAsBoolean()) {
      Waiting.pause(100);
    }
  }

  /** No fault of the cluster may surface as an error that would end a consumer application. */
  private static void reportErrors(HistoryWriter history, Runnable client) {
    try {
      client.run();
    } catch (KafkaException e) {
      history.add(new Event.Observation("a Kafka client receives only expected errors", false,
          Thread.currentThread().getName() + ": " + e + ", cause: " + e.getCause()));
      Waiting.pause(1_000);
    }
  }

  private void queryOffsets(Workload workload, HistoryWriter history) {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers(), "request.timeout.ms", 5_000,
        "default.api.timeout.ms", 5_000))) {
      while (workload.isRunning()) {
        groups.forEach(group -> reportErrors(history, () -> queryOffsets(admin, group.id(), history)));
        Waiting.pause(300);
      }
    }
  }

  private static void queryOffsets(Admin admin, String group, HistoryWriter history) {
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

  /** Waits until every group has received new records from every partition and has committed again. */
  void awaitProgress(Workload workload) {
    long[] ends = IntStream.range(0, PARTITIONS).mapToLong(partition -> workload.knownEnd(TOPIC, partition)).toArray();
    List<Long> commits = groups.stream().map(RecordedGroup::acknowledgedCommits).toList();
    Waiting.until("every group consumes and commits new records", PROGRESS, () -> {
      workload.check();
      return IntStream.range(0, groups.size()).allMatch(i -> groups.get(i).acknowledgedCommits() > commits.get(i)
          && IntStream.range(0, PARTITIONS)
              .allMatch(partition -> groups.get(i).deliveredUpTo(partition) > ends[partition]));
    }, groups::toString);
  }

  /** Waits until every group has reached the end of the topic. The producers must have stopped. */
  void awaitDelivery(Workload workload, HistoryWriter history) {
    boolean delivered = Waiting.holdsWithin(PROGRESS, () -> groups.stream().allMatch(group -> IntStream
        .range(0, PARTITIONS).allMatch(partition -> group.deliveredUpTo(partition) >= workload.knownEnd(TOPIC,
            partition))));
    history.add(new Event.Observation("every group reaches the end of the topic", delivered, groups.toString()));
  }
}
