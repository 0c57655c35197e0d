package io.ottla.broker.records.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.FakePartitions;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.Record;
import io.ottla.common.time.MonotonicClock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Reads all partitions of a topic in one request. This broker leads partitions 0 and 1, a peer leads 2 and 3, and 4 has
 * no leader.
 */
class TopicReadTest {
  private static final UUID TOPIC = new UUID(1, 1);
  private static final int SELF = 101;
  private static final int PEER = 102;

  private final FakePartitions local = new FakePartitions();
  private final FakePartitions peer = new FakePartitions();
  private final ClusterRecordGateway gateway = new ClusterRecordGateway(new FixedView(SELF, 1, metadata()), () -> local,
      (_, _) -> peer,
      MonotonicClock.system(), new GatewayLimits(2, 100_000, 100), OptionalLong::empty, _ -> {}, EventLoop.NONE);

  private static MetadataImage metadata() {
    MetadataImage image = MetadataImage.EMPTY;
    for (int broker : List.of(SELF, PEER)) {
      image = MetadataDelta.apply(image, image.index() + 1, 1,
          List.of(new MetadataRecord.RegisterBroker(broker, new UUID(broker, 2), List.of(new UUID(broker, 3)),
              List.of(new Endpoint("INTERNAL", "peer", broker)), null, new TreeMap<>())));
      image = MetadataDelta.apply(image, image.index() + 1, 1,
          List.of(new MetadataRecord.BrokerChange(broker, image.index(), false, null, null)));
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.TopicRecord(TOPIC, "orders"));
    List<UUID> directories = List.of(PartitionState.UNASSIGNED_DIRECTORY);
    int partition = 0;
    for (int leader : List.of(SELF, SELF, PEER, PEER)) {
      records.add(new MetadataRecord.PartitionRecord(TOPIC, partition,
          PartitionState.created(List.of(leader), List.of(leader), directories)));
      partition++;
    }
    PartitionState led = PartitionState.created(List.of(PEER), List.of(PEER), directories);
    records.add(new MetadataRecord.PartitionRecord(TOPIC, partition, new PartitionState(led.replicas(), led.isr(),
        List.of(), PartitionState.NO_LEADER, List.of(), List.of(), PartitionState.NO_LEADER,
        led.leaderRecoveryState(), 0, 0, directories)));
    return MetadataDelta.apply(image, image.index() + 1, 1, records);
  }

  private void write(int partition, int count) {
    FakePartitions leader = partition < 2 ? local : peer;
    synchronized (leader) {
      List<Record> log = leader.logs.computeIfAbsent(new TopicIdPartition(TOPIC, partition), key -> new ArrayList<>());
      for (int i = 0; i < count; i++) {
        byte[] value = (partition + ":" + log.size()).getBytes(StandardCharsets.UTF_8);
        log.add(new Record(log.size(), 1_000, null, value, List.of()));
      }
    }
  }

  private static TopicReadCommand from(List<ReadPosition> positions, int maxRecords, int timeoutMs) {
    return new TopicReadCommand("orders", positions, OffsetSpec.earliest(), 10_000, 1, maxRecords, timeoutMs, TOPIC);
  }

  private TopicReadResult read(TopicReadCommand command) {
    return gateway.readTopic(command, HeldMemory.unlimited());
  }

  private static List<String> values(TopicReadResult result) {
    return result.records().stream().flatMap(part -> part.records().stream())
        .map(record -> String.valueOf(FakePartitions.text(record.value()))).toList();
  }

  private static ReadPosition at(int partition, long offset) {
    return new ReadPosition(partition, new OffsetSpec.At(offset));
  }

  @Test
  void oneRequestToEachLeaderReadsAllPartitions() {
    write(0, 2);
    write(2, 1);
    write(3, 1);
    TopicReadResult result = read(from(List.of(), 100, 0));
    assertThat(values(result)).containsExactly("0:0", "0:1", "2:0", "3:0");
    assertThat(result.next()).containsExactly(at(0, 2), at(1, 0), at(2, 1), at(3, 1),
        new ReadPosition(4, OffsetSpec.earliest()));
    assertThat(result.unavailable()).as("it has no leader, and keeps its place").containsExactly(4);
    assertThat(local.calls).hasValue(1);
    assertThat(peer.calls).hasValue(1);
  }

  @Test
  void smallPagesServeThePartitionsRoundRobinAndEachRecordOnce() {
    for (int partition = 0; partition < 4; partition++) {
      write(partition, 30);
    }
    List<String> seen = new ArrayList<>();
    List<ReadPosition> next = List.of();
    for (int reads = 0; reads < 40; reads++) {
      TopicReadResult result = read(from(next, 3, 0));
      seen.addAll(values(result));
      next = result.next();
      if (reads == 3) {
        assertThat(seen.stream().map(value -> value.charAt(0)).distinct()).as("nobody starves").hasSize(4);
      }
    }
    assertThat(seen).hasSize(120).doesNotHaveDuplicates();
    for (int partition = 0; partition < 4; partition++) {
      String prefix = partition + ":";
      assertThat(seen.stream().filter(value -> value.startsWith(prefix)).map(value -> value.substring(2)))
          .isSortedAccordingTo((a, b) -> Integer.compare(Integer.parseInt(a), Integer.parseInt(b)));
    }
  }

  private TopicReadResult poll(List<ReadPosition> positions) {
    return gateway.readNow(new TopicReadCommand("orders", positions, OffsetSpec.latest(), 1_000, 1, Integer.MAX_VALUE,
        1, TOPIC, AccessCheck.NONE, Long.MAX_VALUE, Isolation.READ_COMMITTED, true, true), HeldMemory.unlimited());
  }

  private static Set<Integer> partitions(TopicReadResult result) {
    return result.records().stream().map(PartitionRecords::partition).collect(Collectors.toSet());
  }

  @Test
  void aPollReadsOneOfTheKnownBacklogsAndEveryOtherPartition() {
    write(1, 5_000);
    write(2, 5_000);
    List<ReadPosition> backlogs = List.of(at(1, 0), at(2, 0));
    assertThat(partitions(poll(backlogs))).containsExactly(1, 2);
    write(0, 1);
    Set<Set<Integer>> seen = new HashSet<>();
    for (int polls = 0; polls < 60; polls++) {
      seen.add(partitions(poll(backlogs)));
      assertThat(partitions(poll(List.of(at(0, 0), at(1, 0), at(2, 0))))).contains(0);
    }
    assertThat(seen).containsExactlyInAnyOrder(Set.of(1), Set.of(2));
  }

  @Test
  void aPollReadsTheOtherBacklogsIfTheChosenOneFails() {
    write(1, 5_000);
    write(2, 5_000);
    List<ReadPosition> start = List.of(at(1, 0), at(2, 0));
    poll(start);
    peer.forbidden = true;
    for (int polls = 0; polls < 60; polls++) {
      assertThat(partitions(poll(start))).containsExactly(1);
    }
  }

  @Test
  void oneBusyPartitionGetsTheWholePage() {
    write(2, 1_000);
    assertThat(values(read(from(List.of(), 1_000, 0)))).as("more than a partition's share of 10,000 bytes")
        .hasSizeGreaterThan(100);
  }

  @Test
  void aWaitEndsWithTheFirstRecordOfAnyPartition() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<TopicReadResult> waiting = threads.submit(() -> read(from(List.of(), 100, 60_000)));
      while (peer.calls.get() == 0) {
        Thread.onSpinWait();
      }
      write(3, 1);
      assertThat(values(waiting.get(20, TimeUnit.SECONDS))).containsExactly("3:0");
    }
  }

  @Test
  void anUnauthorizedReadDoesNotWait() {
    local.forbidden = true;
    peer.forbidden = true;
    assertThatThrownBy(() -> read(from(List.of(), 100, 60_000))).isInstanceOfSatisfying(OttlaException.class,
        rejection -> assertThat(rejection.code()).isEqualTo(ErrorCode.NOT_AUTHORIZED));
    assertThat(local.calls).hasValue(1);
  }

  @Test
  void aWaitingReadGetsAnEmptyResponseWhenTheBrokerStops() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<TopicReadResult> waiting = threads.submit(() -> read(from(List.of(), 100, 60_000)));
      while (peer.calls.get() == 0) {
        Thread.onSpinWait();
      }
      gateway.endPolls();
      assertThat(waiting.get(20, TimeUnit.SECONDS).records()).isEmpty();
    }
  }

  @Test
  void anUnresponsiveLeaderDoesNotBlockTheOthers() {
    write(0, 1);
    write(2, 1);
    peer.frozen = true;
    TopicReadResult result = read(from(List.of(), 100, 0));
    assertThat(values(result)).containsExactly("0:0");
    assertThat(result.unavailable()).containsExactly(2, 3, 4);
    write(0, 1);
    assertThat(values(read(from(result.next(), 100, 0)))).containsExactly("0:1");
    assertThat(peer.calls).as("it still owes an answer").hasValue(1);
  }

  /** The response contains no records with the error, so that a client cannot overlook it. */
  @Test
  void removedRecordsAreReportedAndTheNextPositionsSkipThem() {
    write(0, 5);
    write(1, 5);
    write(2, 5);
    local.logStart = 3;
    TopicReadResult result = read(from(List.of(at(0, 1), at(1, 4), at(2, 2)), 100, 0));
    assertThat(result.lost()).isInstanceOfSatisfying(OttlaException.class, lost -> {
      assertThat(lost.code()).isEqualTo(ErrorCode.OFFSET_TRIMMED);
      assertThat(lost).hasMessageContaining("Offset 1 of partition 0 was removed");
    });
    assertThat(result.records()).isEmpty();
    assertThat(result.next()).startsWith(at(0, 3), at(1, 4), at(2, 2));
    assertThat(values(read(from(result.next(), 100, 0)))).containsExactly("0:3", "0:4", "1:4", "2:2", "2:3", "2:4");
  }

  @Test
  void anOffsetBeyondTheEndIsReported() {
    write(0, 5);
    TopicReadResult result = read(from(List.of(at(0, 9)), 100, 0));
    assertThat(result.lost()).isInstanceOfSatisfying(OttlaException.class,
        lost -> assertThat(lost.code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE));
    assertThat(result.next()).startsWith(at(0, 5));
  }

  @Test
  void positionsOfADeletedTopicAreNotUsedInItsSuccessor() {
    assertThatThrownBy(() -> read(new TopicReadCommand("orders", List.of(at(0, 1)), OffsetSpec.earliest(), 1_000, 1,
        10, 0, new UUID(5, 5)))).isInstanceOfSatisfying(OttlaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID));
  }
}
