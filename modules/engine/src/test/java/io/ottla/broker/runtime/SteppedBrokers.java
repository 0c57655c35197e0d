package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.CatalogOf;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.PushSink;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.UsageMessages.MoveUsage;
import io.ottla.common.wire.replica.UsageMessages.Moves;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The production leaders and fetchers of three brokers, without threads and on a simulated clock. */
abstract class SteppedBrokers {
  static final int BATCH_BYTES = 1_000;
  static final int STEP_MS = 20;

  final MetadataLog log = MetadataLog.withBrokers(3);
  final Map<Integer, MemoryDisk> disks = new TreeMap<>();
  final Map<Integer, TestHost> brokers = new TreeMap<>();
  long nowMs;

  @BeforeEach
  void start() throws Exception {
    for (int id = 1; id <= 3; id++) {
      start(id);
    }
  }

  @AfterEach
  void stop() {
    List.copyOf(brokers.keySet()).forEach(this::stop);
  }

  void start(int id) throws InterruptedException {
    brokers.put(id, create(id, log.image().broker(id).orElseThrow().brokerEpoch(),
        List.of(decorate(id, disks.computeIfAbsent(id, _ -> new MemoryDisk())))));
    Leases.grant(broker(id).session);
    Leases.confirmTime(broker(id).clock);
    publish();
  }

  TestHost create(int id, long brokerEpoch, List<LogDirectory> directories) throws InterruptedException {
    return TestHost.stepped(id, brokerEpoch, directories, this::readClock, durability(), fetchersOfEachKind());
  }

  /** Returns the connection on which a leader may push to the sender of the request. */
  @Nullable
  PushSink sink(int leader, FetchRequest request) {
    return null;
  }

  String durability() {
    return "sync";
  }

  int fetchersOfEachKind() {
    return 1;
  }

  /** Lets a test observe the disk of a broker. */
  LogDirectory decorate(int id, LogDirectory disk) {
    return disk;
  }

  void stop(int id) {
    TestHost stopped = Objects.requireNonNull(brokers.remove(id));
    stopped.store.closeCleanly(stopped.session.brokerEpoch());
    assertThat(stopped.failures).isEmpty();
  }

  void restart(int id) throws InterruptedException {
    log.add(BrokerChange.fence(id, log.image().broker(id).orElseThrow().brokerEpoch()));
    log.register(id);
    start(id);
  }

  long readClock() {
    return nowMs;
  }

  TestHost broker(int id) {
    return Objects.requireNonNull(brokers.get(id));
  }

  void publish() {
    brokers.values().forEach(one -> CatalogOf.publish(one.catalog, log.image()));
    brokers.values().stream().map(one -> one.manager.metadata())
        .forEach(metadata -> metadata.onDelta(MetadataDelta.between(metadata.image(), log.image())));
  }

  void set(ConfigResource resource, String name, long value) {
    log.add(new ConfigRecord(resource, name, Long.toString(value)));
    publish();
  }

  /** Creates a topic whose partitions each have this many committed batches. */
  UUID topic(int partitions, int batches, Integer... replicas) {
    UUID topic = log.create("t" + log.end(), partitions, replicas);
    publish();
    IntStream.range(0, partitions * batches).forEach(i -> append(topic, i % partitions));
    run(5 * STEP_MS);
    return topic;
  }

  CompletableFuture<AppendOutcome> append(UUID topic, int partition) {
    BatchBuilder batch = new BatchBuilder(BATCH_BYTES);
    batch.add(System.currentTimeMillis(), null, new byte[BATCH_BYTES - 70], List.of());
    ByteBuffer bytes = batch.build();
    assertThat(bytes.remaining()).isEqualTo(BATCH_BYTES);
    return broker(state(topic, partition).leader()).manager.append(new TopicIdPartition(topic, partition), bytes, -1,
        60_000);
  }

  PartitionState state(UUID topic, int partition) {
    return log.image().partition(topic, partition).orElseThrow();
  }

  void addReplica(UUID topic, int broker) {
    for (int partition = 0; partition < log.image().topic(topic).orElseThrow().partitions().size(); partition++) {
      List<Integer> replicas = new ArrayList<>(state(topic, partition).replicas());
      replicas.add(broker);
      log.add(new PartitionChange(topic, partition, replicas, null, null, null, List.of(broker), List.of(), null, null,
          replicas.stream().map(id -> new UUID(2, id)).toList()));
    }
    publish();
  }

  void changeIsr(UUID topic, int leader, Integer... isr) {
    log.change(topic, 0, List.of(isr), leader == state(topic, 0).leader() ? null : leader);
    publish();
  }

  FetchRounds rounds(int follower, int leader) {
    return rounds(follower, new FetcherId(leader, 0));
  }

  FetchRounds rounds(int follower, FetcherId id) {
    return Objects.requireNonNull(Objects.requireNonNull(broker(follower).fetchers).loops().get(id)).rounds();
  }

  CompletableFuture<FetchReply> send(int leader, FetchRequest one, int waitMs) {
    return broker(leader).manager.fetch(new FetchRequest(one.clusterId(), one.brokerId(), one.brokerEpoch(),
        one.requestSeq(), waitMs, one.minBytes(), one.maxBytes(), one.partitions(), one.session(), one.copyBytes()),
        HeldMemory.unlimited(), sink(leader, one));
  }

  LeaderFetchCalls.Reply exchange(int leader, FetchRequest request) {
    FetchReply reply = send(leader, request, 0).join();
    ByteBuffer records = ByteBuffer.allocate(reply.records().stream().mapToInt(ByteBuffer::remaining).sum());
    reply.records().forEach(one -> records.put(one.duplicate()));
    return new LeaderFetchCalls.Reply(reply.header(), records.flip());
  }

  /** Lets each fetcher do one round in each step. */
  void run(long ms) {
    for (long end = nowMs + ms; nowMs < end; nowMs += STEP_MS) {
      brokers.values().forEach(follower -> Objects.requireNonNull(follower.fetchers).loops().forEach((id, loop) -> {
        FetchRequest request = loop.rounds().next(nowMs);
        if (request != null) {
          loop.rounds().flush(loop.rounds().append(exchange(id.peer(), request)));
        }
      }));
    }
  }

  LocalReplica replica(int broker, UUID topic, int partition) {
    return broker(broker).manager.hosted().stream()
        .filter(one -> one.id().equals(new TopicIdPartition(topic, partition))).findFirst().orElseThrow();
  }

  /** Returns the number of batches that the broker has of partition 0. */
  long end(int broker, UUID topic) {
    return replica(broker, topic, 0).log().logEndOffset();
  }

  MoveUsage progress(int leader) {
    return MoveReporter.report(broker(leader).manager, new Moves(null), null).getFirst();
  }
}
