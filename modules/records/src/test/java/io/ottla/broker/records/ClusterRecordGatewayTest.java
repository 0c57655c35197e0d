package io.ottla.broker.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.Validation;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import io.ottla.formats.Murmur2;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests partitioning, batching, routing and retries against in-memory partition logs. */
class ClusterRecordGatewayTest {
  private static final UUID TOPIC = new UUID(1, 1);
  private static final int SELF = 101;
  private static final int PEER = 102;

  private final FakePartitions local = new FakePartitions();
  private final FakePartitions peer = new FakePartitions();
  /** The callers of each request that was forwarded to the peer. */
  private final ConcurrentLinkedQueue<Set<Caller>> forwardedFor = new ConcurrentLinkedQueue<>();
  private final View view = new View();
  private final ClusterRecordGateway gateway = new ClusterRecordGateway(view, () -> local, (endpoint, callers) -> {
    assertThat(endpoint.port()).isEqualTo(PEER);
    forwardedFor.add(Set.copyOf(callers));
    return peer;
  }, MonotonicClock.system(), new GatewayLimits(2, 100_000, 200), this::nextProducerId, _ -> {}, EventLoop.NONE);
  private final AtomicLong producerIds = new AtomicLong(1_000);
  private volatile boolean idsUnavailable;
  private ClusterRecordGateway stopping = gateway;

  /** This broker leads partition 0, and the peer leads partition 1. Partition 2 does not exist. */
  private static final class View implements BrokerView {
    private final ConcurrentLinkedQueue<Duration> waits = new ConcurrentLinkedQueue<>();
    /** Runs once, when a request waits for newer metadata. */
    private @Nullable Runnable onWait;
    private volatile MetadataImage image = image(SELF, PEER);

    static MetadataImage image(int leaderOf0, int leaderOf1) {
      List<MetadataRecord> records = new ArrayList<>();
      MetadataImage image = MetadataImage.EMPTY;
      for (int broker : List.of(SELF, PEER)) {
        image = MetadataDelta.apply(image, image.index() + 1, 1,
            List.of(new MetadataRecord.RegisterBroker(broker, new UUID(broker, 2), List.of(new UUID(broker, 3)),
                List.of(new Endpoint("INTERNAL", "peer", broker)), null, new TreeMap<>())));
        long epoch = image.index();
        image = MetadataDelta.apply(image, epoch + 1, 1,
            List.of(new MetadataRecord.BrokerChange(broker, epoch, false, null, null)));
      }
      records.add(new MetadataRecord.TopicRecord(TOPIC, "orders"));
      List<UUID> directories = List.of(PartitionState.UNASSIGNED_DIRECTORY, PartitionState.UNASSIGNED_DIRECTORY);
      int number = 0;
      for (int leader : List.of(leaderOf0, leaderOf1)) {
        records.add(new MetadataRecord.PartitionRecord(TOPIC, number,
            PartitionState.created(List.of(leader, leader == SELF ? PEER : SELF), List.of(leader), directories)));
        number++;
      }
      return MetadataDelta.apply(image, image.index() + 1, 1, records);
    }

    @Override
    public int brokerId() {
      return SELF;
    }

    @Override
    public String clusterId() {
      return "c";
    }

    @Override
    public MetadataImage image() {
      return image;
    }

    @Override
    public long brokerEpoch() {
      return 1;
    }

    @Override
    public boolean awaitIndex(long index, Duration timeout) {
      waits.add(timeout);
      Runnable action = onWait;
      if (action != null) {
        onWait = null;
        action.run();
      }
      return image.index() >= index;
    }
  }

  private OptionalLong nextProducerId() {
    return idsUnavailable ? OptionalLong.empty() : OptionalLong.of(producerIds.getAndIncrement());
  }

  /** Returns a leader's producer state for partition 0. */
  private static ProducerStates producerStates(FakePartitions leader) {
    return leader.producers.getOrDefault(new TopicIdPartition(TOPIC, 0), ProducerStates.EMPTY);
  }

  /** Makes this broker the leader of partition 1, with the next leader epoch. */
  private void moveToSelf() {
    view.image = MetadataDelta.apply(view.image, view.image.index() + 1, 1,
        List.of(new MetadataRecord.PartitionChange(TOPIC, 1, null, List.of(SELF, PEER), null, null, null, null, SELF,
            null, null)));
  }

  private static ProducerRecord record(@Nullable Integer partition, @Nullable String key, String value) {
    return new ProducerRecord(partition, null, key == null ? null : key.getBytes(StandardCharsets.UTF_8),
        value.getBytes(StandardCharsets.UTF_8), List.of());
  }

  private List<RecordResult> produce(int timeoutMs, ProducerRecord... records) {
    return gateway.produce(new ProduceCommand("orders", List.of(records), Acks.ALL, timeoutMs), HeldMemory.unlimited());
  }

  private static List<String> values(FakePartitions log, int partition) {
    List<String> values = new ArrayList<>();
    synchronized (log) {
      for (Record record : log.logs.getOrDefault(new TopicIdPartition(TOPIC, partition), List.of())) {
        values.add(String.valueOf(FakePartitions.text(record.value())));
      }
    }
    return values;
  }

  @Test
  void recordsGoToTheirRequestedPartitionsAndResultsKeepTheRequestsOrder() {
    List<RecordResult> results = produce(1000, record(1, null, "a"), record(0, null, "b"), record(7, null, "c"),
        record(1, null, "d"));
    assertThat(results.get(0)).isEqualTo(new RecordResult.Written(1, 0, 1_000_000L));
    assertThat(results.get(1)).isEqualTo(new RecordResult.Written(0, 0, 1_000_000L));
    assertThat(results.get(2)).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.UNKNOWN_PARTITION));
    assertThat(results.get(3)).isEqualTo(new RecordResult.Written(1, 1, 1_000_000L));
    assertThat(values(peer, 1)).containsExactly("a", "d");
    assertThat(values(local, 0)).containsExactly("b");
  }

  /** P44: the write is rejected immediately, because waiting does not free disk space. */
  @Test
  void aFullDiskIsReportedImmediately() {
    local.refusals.add(new AppendOutcome.Failed(ErrorCode.STORAGE_FULL, "no room"));
    assertThat(produce(1000, record(0, null, "a"))).singleElement().isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.STORAGE_FULL));
    assertThat(values(local, 0)).as("nothing was sent again").isEmpty();
  }

  @Test
  void batchesUseTheTopicsCompressionType() {
    String value = "to be stored small ".repeat(50);
    produce(1000, record(0, null, value));
    view.image = MetadataDelta.apply(view.image, view.image.index() + 1, 1, List.of(
        new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), TopicConfigs.COMPRESSION_TYPE, "zstd")));
    produce(1000, record(0, null, value));
    assertThat(local.compressions).containsExactly(Compression.NONE, Compression.ZSTD);
    assertThat(values(local, 0)).containsExactly(value, value);
  }

  @Test
  void aCompactedTopicRejectsARecordWithoutAKey() {
    view.image = MetadataDelta.apply(view.image, view.image.index() + 1, 1, List.of(
        new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), TopicConfigs.CLEANUP_POLICY,
            "delete,compact")));
    List<RecordResult> results = produce(1000, record(0, "k", "a"), record(0, null, "b"), record(0, "", "c"));
    assertThat(results.get(1)).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.INVALID_REQUEST));
    assertThat(values(local, 0)).containsExactly("a", "c");
  }

  private BatchPage batches(int partition, long offset, int maxRecords, int timeoutMs) {
    return gateway.readBatches(
        new ReadCommand("orders", partition, new OffsetSpec.At(offset), 1_000, 1, maxRecords, timeoutMs, null),
        HeldMemory.unlimited());
  }

  @Test
  void aPageOfBatchesEndsWhereTheNextStarts() {
    produce(1000, record(1, null, "a"), record(1, null, "b"), record(1, null, "c"), record(1, null, "d"));

    BatchPage page = batches(1, 1, 2, 0);

    assertThat(RecordBatches.records(page.batches(), 0, 9)).extracting(Record::offset).containsExactly(1L, 2L);
    assertThat(List.of(page.startOffset(), page.nextOffset(), page.range().end())).containsExactly(1L, 3L, 4L);
  }

  @Test
  void aBatchReadSkipsCompactedOffsetsAndKeepsItsPositionAtTheLogEnd() {
    local.vacantBelow = 5;

    assertThat(batches(0, 2, 1, 0).nextOffset()).isEqualTo(4);
    for (BatchPage empty : List.of(batches(0, 5, 1, 0), batches(0, 7, 1, 1))) {
      assertThat(empty.batches().remaining()).isZero();
      assertThat(empty.nextOffset()).isEqualTo(empty.startOffset());
    }
  }

  @Test
  void aReadContinuesAfterBatchesThatCompactionEmptied() {
    produce(1000, record(0, null, "a"));
    local.vacantBelow = 5;
    ReadResult result =
        gateway.read(new ReadCommand("orders", 0, new OffsetSpec.At(2), 1_000, 1, 10, 0, null), HeldMemory.unlimited());
    assertThat(result.records()).isEmpty();
    assertThat(result.nextOffset()).isEqualTo(5);
  }

  @Test
  void keysArePartitionedWithMurmur2() {
    for (String key : List.of("user-1", "user-2", "user-3", "user-4")) {
      int expected = Murmur2.partition(key.getBytes(StandardCharsets.UTF_8), 2);
      assertThat(produce(1000, record(null, key, key)).getFirst()).isInstanceOfSatisfying(RecordResult.Written.class,
          written -> assertThat(written.partition()).isEqualTo(expected));
    }
  }

  @Test
  void keylessRequestsReachMoreThanOnePartitionButStayTogether() {
    IntStream.range(0, 64).forEach(i -> {
      List<RecordResult> results = produce(1000, record(null, null, "a"), record(null, null, "b"));
      assertThat(results.stream().map(r -> ((RecordResult.Written) r).partition()).distinct()).hasSize(1);
    });
    assertThat(values(local, 0)).isNotEmpty();
    assertThat(values(peer, 1)).isNotEmpty();
  }

  @Test
  void anUnknownTopicRejectsTheWholeRequest() {
    assertThatThrownBy(
        () -> gateway.produce(new ProduceCommand("nope", List.of(record(null, null, "x")), Acks.ALL, 1000),
            HeldMemory.unlimited()))
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_TOPIC));
  }

  @Test
  void aRetriableRejectionIsRetried() {
    local.refusals.add(new AppendOutcome.Failed(ErrorCode.NOT_LEADER, "moved"));
    local.refusals.add(new AppendOutcome.Failed(ErrorCode.NOT_ENOUGH_REPLICAS, "isr"));
    assertThat(produce(5000, record(0, null, "a")).getFirst()).isInstanceOf(RecordResult.Written.class);
    assertThat(values(local, 0)).containsExactly("a");
  }

  /** A new leader learns its role from the same metadata as this broker, but slightly later. */
  @Test
  void aLeaderWithStaleMetadataIsRetriedAfterAShortBackoff() {
    for (int i = 0; i < 6; i++) {
      local.refusals.add(new AppendOutcome.Failed(ErrorCode.NOT_LEADER, "not yet"));
    }
    assertThat(produce(5000, record(0, null, "a")).getFirst()).isInstanceOf(RecordResult.Written.class);
    assertThat(view.waits).extracting(Duration::toMillis).containsExactly(5L, 10L, 20L, 40L, 50L, 50L);
  }

  /** P39: without a producer id, the leader cannot distinguish a retry from new records. */
  @Test
  void withoutAProducerIdAnUnknownOutcomeIsNeverRetried() {
    idsUnavailable = true;
    local.refusals.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "leadership lost"));
    assertThat(produce(5000, record(0, null, "a")).getFirst()).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.INDETERMINATE));
    assertThat(values(local, 0)).isEmpty();
  }

  /** P9, P37: in each case the batch is in the log, and only the response is lost. */
  @ParameterizedTest
  @EnumSource(value = ErrorCode.class, names = {"INDETERMINATE", "REQUEST_TIMED_OUT",
      "NOT_ENOUGH_REPLICAS_AFTER_APPEND", "STORAGE_ERROR"})
  void aBatchWhoseOutcomeIsUnknownIsRetriedAndWrittenOnce(ErrorCode code) {
    for (int i = 0; i < 3; i++) {
      local.lostAnswers.add(new AppendOutcome.Failed(code, "who knows"));
      assertThat(produce(5000, record(0, null, "a" + i)).getFirst())
          .isEqualTo(new RecordResult.Written(0, i, 1_000_000L));
    }
    assertThat(values(local, 0)).containsExactly("a0", "a1", "a2");
  }

  @Test
  void aBatchThatMayHaveBeenWrittenIsNotRetriedAfterItsProducerMayHaveExpired() {
    AtomicLong nowMs = new AtomicLong();
    ClusterRecordGateway expiring = new ClusterRecordGateway(view, () -> local, (_, _) -> peer, nowMs::get,
        new GatewayLimits(2, 100_000, 200).withProducerExpiry(1_000), this::nextProducerId, _ -> {}, EventLoop.NONE);
    local.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "connection reset"));
    view.onWait = () -> {
      nowMs.addAndGet(1_000);
      local.producers.clear();
    };
    List<RecordResult> results = expiring
        .produce(new ProduceCommand("orders", List.of(record(0, null, "a")), Acks.ALL, 30_000), HeldMemory.unlimited());
    assertThat(values(local, 0)).containsExactly("a");
    assertThat(results.getFirst()).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.INDETERMINATE));
  }

  /** F27: the old leader replicated the batch before it failed, so the new leader detects the duplicate. */
  @Test
  void aLeaderChangeInMidProduceIsInvisible() {
    assertThat(produce(5000, record(1, null, "before")).getFirst()).isInstanceOf(RecordResult.Written.class);
    peer.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "connection reset"));
    view.onWait = () -> {
      local.follow(peer);
      moveToSelf();
    };
    assertThat(produce(5000, record(1, null, "a")).getFirst()).isEqualTo(new RecordResult.Written(1, 1, 1_000_000L));
    assertThat(values(local, 1)).containsExactly("before", "a");
    assertThat(produce(5000, record(1, null, "after")).getFirst())
        .isEqualTo(new RecordResult.Written(1, 2, 1_000_000L));
  }

  /** As in the previous test, but the old leader never replicated the batch. */
  @Test
  void aBatchThatWasLostWithItsLeaderIsWrittenByTheNextLeader() {
    local.follow(peer);
    peer.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "connection reset"));
    view.onWait = this::moveToSelf;
    assertThat(produce(5000, record(1, null, "a")).getFirst()).isEqualTo(new RecordResult.Written(1, 0, 1_000_000L));
    assertThat(values(local, 1)).containsExactly("a");
  }

  /** F10: a stalled leader sends no response, not even to report that it has lost the leadership. */
  @Test
  void theWaitForAStalledLeaderEndsWhenANewLeaderIsElected() throws Exception {
    peer.silent = true;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<RecordResult>> under = threads.submit(() -> produce(60_000, record(1, null, "a")));
      while (values(peer, 1).isEmpty()) {
        Thread.onSpinWait();
      }
      local.follow(peer);
      moveToSelf();
      assertThat(under.get(4, TimeUnit.SECONDS).getFirst()).as("long before the call is given up")
          .isEqualTo(new RecordResult.Written(1, 0, 1_000_000L));
    }
    assertThat(values(local, 1)).containsExactly("a");
  }

  /** The rejection of a retry does not reveal the outcome of the earlier attempt. */
  @Test
  void anUnknownOutcomeStaysUnknownIfTheRetryIsRejected() {
    local.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "connection reset"));
    view.onWait = () -> local.down = true;
    assertThat(produce(150, record(0, null, "a")).getFirst()).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.INDETERMINATE));
  }

  /** An abandoned batch must leave no sequence gap that blocks later batches, and must not be written after them. */
  @Test
  void theLaneContinuesAfterAnAbandonedBatch() {
    produce(5000, record(0, null, "a"));
    local.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INTERNAL, "a bug"));
    assertThat(produce(5000, record(0, null, "b")).getFirst()).isInstanceOf(RecordResult.Failed.class);
    local.refusals.add(new AppendOutcome.Failed(ErrorCode.CORRUPT_BATCH, "no"));
    assertThat(produce(5000, record(0, null, "c")).getFirst()).isInstanceOf(RecordResult.Failed.class);
    assertThat(produce(5000, record(0, null, "d")).getFirst()).isEqualTo(new RecordResult.Written(0, 2, 1_000_000L));
    assertThat(values(local, 0)).containsExactly("a", "b", "d");
    assertThat(producerStates(local).entries()).hasEntrySatisfying(1_000L,
        lane -> assertThat(lane.epoch()).as("one epoch for each batch given up").isEqualTo((short) 2));
  }

  @Test
  void aRejectedRetryKeepsTheUnknownOutcomeOfTheFirstAttempt() {
    local.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "connection reset"));
    view.onWait = () -> local.refusals.add(new AppendOutcome.Failed(ErrorCode.INVALID_PRODUCER_EPOCH, "fenced"));
    assertThat(produce(5000, record(0, null, "a")).getFirst()).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.INDETERMINATE));
    assertThat(values(local, 0)).containsExactly("a");
  }

  /** An unclean election may have removed this producer's earlier batches. */
  @Test
  void aProducerContinuesAfterTheLeaderHasLostItsLatestState() {
    produce(5000, record(0, null, "a"));
    ProducerStates early = producerStates(local);
    produce(5000, record(0, null, "b"));
    local.producers.put(new TopicIdPartition(TOPIC, 0), early);
    assertThat(produce(5000, record(0, null, "c")).getFirst()).isEqualTo(new RecordResult.Written(0, 2, 1_000_000L));
    assertThat(produce(5000, record(0, null, "d")).getFirst()).isInstanceOf(RecordResult.Written.class);
  }

  @Test
  void aBatchWithLeaderAcksIsNotRetriedAfterAnUnknownOutcome() {
    local.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "connection reset"));
    RecordResult result = gateway
        .produce(new ProduceCommand("orders", List.of(record(0, null, "a")), Acks.LEADER, 5_000),
            HeldMemory.unlimited())
        .getFirst();
    assertThat(result).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.INDETERMINATE));
    assertThat(producerStates(local).entries()).isEmpty();
  }

  /**
   * Requests are rejected, responses are lost or delayed at random, and the leader changes. Each record must still be
   * written once, in the order in which its thread sent it.
   */
  @Test
  void underRandomFailuresEveryRecordIsWrittenOnce() throws Exception {
    Random random = new Random(11);
    ErrorCode[] unknown = {ErrorCode.INDETERMINATE, ErrorCode.REQUEST_TIMED_OUT,
        ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND};
    for (int i = 0; i < 500; i++) {
      local.lostAnswers.add(new AppendOutcome.Failed(unknown[random.nextInt(3)], "lost"));
      local.refusals.add(new AppendOutcome.Failed(ErrorCode.NOT_LEADER, "no"));
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Void>> runs = new ArrayList<>();
      for (int t = 0; t < 12; t++) {
        int thread = t;
        runs.add(threads.submit(() -> {
          for (int i = 0; i < 40; i++) {
            String value = thread + ":" + i;
            RecordResult.Written written = (RecordResult.Written) produce(60_000, record(0, null, value)).getFirst();
            assertThat(values(local, 0).get((int) written.offset())).isEqualTo(value);
          }
          return null;
        }));
      }
      for (Future<Void> run : runs) {
        run.get();
      }
    }
    assertThat(values(local, 0)).hasSize(480).doesNotHaveDuplicates();
  }

  @Test
  void aNewLeaderIsFoundWhenTheMetadataChanges() {
    peer.down = true;
    CompletableFuture.runAsync(() -> view.image = View.image(SELF, SELF));
    assertThat(produce(5000, record(1, null, "a")).getFirst()).isInstanceOf(RecordResult.Written.class);
    assertThat(values(local, 1)).containsExactly("a");
  }

  @Test
  void requestsThatArriveWhileBatchesAreInFlightShareTheNextBatch() throws Exception {
    local.hold = true;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<List<RecordResult>>> first = new ArrayList<>();
      first.add(threads.submit(() -> produce(10_000, record(0, null, "first"))));
      local.awaitHeld(1);
      first.add(threads.submit(() -> produce(10_000, record(0, null, "second"))));
      local.awaitHeld(2);
      List<Future<List<RecordResult>>> rest = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        String value = "r" + i;
        rest.add(threads.submit(() -> produce(10_000, record(0, null, value))));
      }
      while (!gateway.waiting(new TopicIdPartition(TOPIC, 0), 50)) {
        Thread.onSpinWait();
      }
      local.release();
      List<Long> offsets = new ArrayList<>();
      for (Future<List<RecordResult>> one : rest) {
        offsets.add(((RecordResult.Written) one.get().getFirst()).offset());
      }
      assertThat(offsets).doesNotHaveDuplicates();
      for (int i = 0; i < 50; i++) {
        assertThat(values(local, 0).get((int) (long) offsets.get(i))).isEqualTo("r" + i);
      }
      assertThat(local.batchSizes).containsExactly(1, 1, 50);
      for (Future<List<RecordResult>> one : first) {
        assertThat(one.get().getFirst()).isInstanceOf(RecordResult.Written.class);
      }
    }
  }

  private List<RecordResult> produceAs(Caller client, String value) {
    return gateway.forCallers(List.of(client))
        .produce(new ProduceCommand("orders", List.of(record(1, null, value)), Acks.ALL, 10_000),
            HeldMemory.unlimited());
  }

  @Test
  void oneBadRequestInASharedBatchFailsAlone() throws Exception {
    Caller alice = Caller.user("alice", "10.0.0.1");
    Caller bob = Caller.user("bob", "10.0.0.1");
    peer.hold = true;
    peer.poison = "bad";
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<RecordResult>> a = threads.submit(() -> produce(10_000, record(1, null, "a")));
      peer.awaitHeld(1);
      Future<List<RecordResult>> b = threads.submit(() -> produce(10_000, record(1, null, "b")));
      peer.awaitHeld(2);
      Future<List<RecordResult>> good = threads.submit(() -> produceAs(alice, "good"));
      Future<List<RecordResult>> bad = threads.submit(() -> produceAs(bob, "bad"));
      while (!gateway.waiting(new TopicIdPartition(TOPIC, 1), 2)) {
        Thread.onSpinWait();
      }
      peer.release();
      assertThat(good.get().getFirst()).isInstanceOf(RecordResult.Written.class);
      assertThat(bad.get().getFirst()).isInstanceOf(RecordResult.Failed.class);
      assertThat(List.of(a.get(), b.get())).hasSize(2);
    }
    assertThat(values(peer, 1)).containsExactly("a", "b", "good");
    assertThat(forwardedFor).as("the leader learns whose records it gets").containsExactlyInAnyOrder(Set.of(),
        Set.of(), Set.of(alice, bob), Set.of(alice), Set.of(bob));
  }

  /** Otherwise, a caller whose ACL has since been removed would keep the others from learning their outcome. */
  @Test
  void aSharedBatchWithAnUnknownOutcomeIsRetriedWithoutItsCallers() throws Exception {
    Caller alice = Caller.user("alice", "10.0.0.1");
    Caller bob = Caller.user("bob", "10.0.0.1");
    peer.hold = true;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<RecordResult>> a = threads.submit(() -> produceAs(alice, "a"));
      peer.awaitHeld(1);
      Future<List<RecordResult>> b = threads.submit(() -> produceAs(alice, "b"));
      peer.awaitHeld(2);
      Future<List<RecordResult>> c = threads.submit(() -> produceAs(alice, "c"));
      Future<List<RecordResult>> d = threads.submit(() -> produceAs(bob, "d"));
      while (!gateway.waiting(new TopicIdPartition(TOPIC, 1), 2)) {
        Thread.onSpinWait();
      }
      peer.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "connection reset"));
      peer.release();
      for (Future<List<RecordResult>> one : List.of(a, b, c, d)) {
        assertThat(one.get().getFirst()).isInstanceOf(RecordResult.Written.class);
      }
    }
    assertThat(forwardedFor).containsExactly(Set.of(alice), Set.of(alice), Set.of(alice, bob), Set.of());
  }

  @Test
  void oneCallersBatchWithAnUnknownOutcomeIsRetriedAsThatCaller() {
    Caller alice = Caller.user("alice", "10.0.0.1");
    peer.refusals.add(new AppendOutcome.Failed(ErrorCode.NOT_LEADER, "not yet"));
    peer.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "connection reset"));
    assertThat(produceAs(alice, "a").getFirst()).isInstanceOf(RecordResult.Written.class);
    assertThat(forwardedFor).containsExactly(Set.of(alice), Set.of(alice), Set.of(alice));
    assertThat(values(peer, 1)).containsExactly("a");
  }

  @Test
  void aRequestThatTimesOutBeforeItIsSentIsRejected() throws Exception {
    local.hold = true;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<RecordResult>> a = threads.submit(() -> produce(10_000, record(0, null, "a")));
      local.awaitHeld(1);
      Future<List<RecordResult>> b = threads.submit(() -> produce(10_000, record(0, null, "b")));
      local.awaitHeld(2);
      RecordResult late = produce(50, record(0, null, "late")).getFirst();
      assertThat(late).isInstanceOfSatisfying(RecordResult.Failed.class,
          failed -> assertThat(failed.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE));
      local.release();
      assertThat(a.get().getFirst()).isInstanceOf(RecordResult.Written.class);
      assertThat(b.get().getFirst()).isInstanceOf(RecordResult.Written.class);
    }
    assertThat(values(local, 0)).containsExactly("a", "b");
  }

  @Test
  void everyRequestGetsOneResponseUnderContention() throws Exception {
    Map<Long, String> byOffset = new TreeMap<>();
    ConcurrentLinkedQueue<RecordResult> all = new ConcurrentLinkedQueue<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Void>> runs = new ArrayList<>();
      for (int t = 0; t < 40; t++) {
        int thread = t;
        runs.add(threads.submit(() -> {
          for (int i = 0; i < 50; i++) {
            String value = thread + ":" + i;
            RecordResult result = produce(20_000, record(0, null, value)).getFirst();
            all.add(result);
            synchronized (byOffset) {
              assertThat(byOffset.put(((RecordResult.Written) result).offset(), value)).isNull();
            }
          }
          return null;
        }));
      }
      for (Future<Void> run : runs) {
        run.get();
      }
    }
    assertThat(all).hasSize(2_000);
    assertThat(values(local, 0)).containsExactlyElementsOf(byOffset.values());
  }

  @Test
  void anOversizedRecordAndAFutureTimestampAreRejectedIndividually() {
    ProducerRecord huge = new ProducerRecord(0, null, null, new byte[1_100_000], List.of());
    ProducerRecord future = new ProducerRecord(0, 1_000_000L + 3_600_001, null, new byte[1], List.of());
    List<RecordResult> results = produce(1000, huge, future, record(0, null, "fine"));
    assertThat(((RecordResult.Failed) results.get(0)).code()).isEqualTo(ErrorCode.RECORD_TOO_LARGE);
    assertThat(((RecordResult.Failed) results.get(1)).code()).isEqualTo(ErrorCode.INVALID_TIMESTAMP);
    assertThat(results.get(2)).isEqualTo(new RecordResult.Written(0, 0, 1_000_000L));
  }

  @Test
  void oneInvalidRecordRejectsARequestThatIsValidatedFirstBeforeAnyPartitionIsWritten() {
    ProducerRecord huge = new ProducerRecord(0, null, null, new byte[1_100_000], List.of());
    ProduceCommand command = new ProduceCommand("orders", List.of(record(0, null, "a"), record(1, null, "b"), huge),
        Acks.ALL, 1000, Validation.ALL_FIRST);

    assertThatThrownBy(() -> gateway.produce(command, HeldMemory.unlimited())).hasMessageStartingWith("Record 2 ")
        .isInstanceOfSatisfying(OttlaException.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.RECORD_TOO_LARGE));

    assertThat(produce(1000, record(0, null, "c"), record(1, null, "d")))
        .extracting(result -> ((RecordResult.Written) result).offset()).containsExactly(0L, 0L);
  }

  /** This broker leads partition 0, and a peer leads partition 1. The gateway relies on neither leader's clock. */
  @Test
  void eachLeaderAssignsAndValidatesTimestampsWithItsOwnClock() {
    long hours = 7_200_000;
    local.nowMs = 10 * hours;
    peer.nowMs = 5 * hours;
    ProducerRecord timed = new ProducerRecord(1, 10 * hours, null, new byte[1], List.of());
    ProducerRecord past = new ProducerRecord(1, 0L, null, new byte[1], List.of());

    List<RecordResult> results = produce(1000, record(0, null, "a"), record(1, null, "b"), timed, past,
        record(1, null, "c"));

    assertThat(results.get(0)).isEqualTo(new RecordResult.Written(0, 0, 10 * hours));
    assertThat(results.get(1)).isEqualTo(new RecordResult.Written(1, 0, 5 * hours));
    assertThat(results.get(2)).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.message()).contains("36000000 ms after the clock of the partition's leader"));
    assertThat(results.get(3)).isEqualTo(new RecordResult.Written(1, 1, 0));
    assertThat(results.get(4)).isEqualTo(new RecordResult.Written(1, 2, 5 * hours));
    assertThat(peer.logs.values().iterator().next()).extracting(Record::timestamp).containsExactly(5 * hours, 0L,
        5 * hours);
  }

  @Test
  void aRequestThatNeedsAllMemoryIsRejectedAsBusyUnlessItRunsAlone() {
    List<ProducerRecord> many = IntStream.range(0, 24)
        .mapToObj(i -> new ProducerRecord(0, null, null, new byte[90_000], List.of())).toList();
    MemoryBudget budget = new MemoryBudget(500_000);
    HeldMemory memory = budget.open(MemoryUse.PRODUCE);
    HeldMemory others = budget.open(MemoryUse.PRODUCE);
    others.hold(50_000);
    assertThatThrownBy(() -> gateway.produce(new ProduceCommand("orders", many, Acks.ALL, 1000), memory))
        .isInstanceOfSatisfying(OttlaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
    assertThat(values(local, 0)).isEmpty();

    others.close();
    assertThat(gateway.produce(new ProduceCommand("orders", many, Acks.ALL, 1000), memory)).hasSize(24)
        .hasOnlyElementsOfType(RecordResult.Written.class);
  }

  @Test
  void deletingRecordsIsRetriedAfterARejectionAndAnUnknownOutcome() {
    TopicIdPartition partition = new TopicIdPartition(TOPIC, 1);
    peer.logs.put(partition, new ArrayList<>(List.of(new Record(0, 1, null, null, List.of()),
        new Record(1, 1, null, null, List.of()), new Record(2, 1, null, null, List.of()))));
    peer.refusals.add(new AppendOutcome.Failed(ErrorCode.NOT_LEADER, "not yet"));
    peer.refusals.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "lost"));
    assertThatExceptionOfType(OttlaException.class)
        .isThrownBy(() -> gateway.deleteRecords("orders", 1, 3, new UUID(-1, -1)))
        .extracting(OttlaException::code).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
    assertThat(gateway.deleteRecords("orders", 1, 2, null)).isEqualTo(2);
    assertThat(gateway.deleteRecords("orders", 1, 1, null)).as("they are gone already").isEqualTo(2);
    assertThat(gateway.deleteRecords("orders", 1, -1, null)).isEqualTo(3);
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> gateway.deleteRecords("orders", 1, 4, null))
        .matches(rejection -> rejection.code() == ErrorCode.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void theUnknownOutcomeOfADeletionStaysUnknownIfTheRetryIsRejected() {
    AppendOutcome.Failed forbidden = new AppendOutcome.Failed(ErrorCode.NOT_AUTHORIZED, "not any more");
    peer.refusals.add(forbidden);
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> gateway.deleteRecords("orders", 1, 0, null))
        .matches(rejection -> rejection.code() == ErrorCode.NOT_AUTHORIZED);
    peer.refusals.add(new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "lost"));
    peer.refusals.add(forbidden);
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> gateway.deleteRecords("orders", 1, 0, null))
        .matches(rejection -> rejection.code() == ErrorCode.INDETERMINATE);
  }

  @Test
  void aReadBeyondTheEndIsRejectedUnlessItMayWait() {
    assertThatThrownBy(() -> gateway.read(new ReadCommand("orders", 0, new OffsetSpec.At(5), 1000, 1, 10, 0, null),
        HeldMemory.unlimited()))
        .isInstanceOfSatisfying(OttlaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE));
    assertThat(
        gateway.read(new ReadCommand("orders", 0, new OffsetSpec.At(5), 1000, 1, 10, 80, null), HeldMemory.unlimited()))
        .isEqualTo(new ReadResult(List.of(), 5, new PartitionOffsets(0, 0), TOPIC));
  }

  @Test
  void aWaitingReadReturnsWhenTheBrokerStops() {
    PartitionService parking = new PartitionService() {
      @Override
      public CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from, Isolation isolation,
          int maxBytes,
          int minBytes,
          long maxWaitMs, HeldMemory memory) {
        if (maxWaitMs == 0) {
          return local.read(partition, from, isolation, maxBytes, minBytes, 0, memory);
        }
        stopping.endPolls();
        return new CompletableFuture<>();
      }

      @Override
      public CompletableFuture<AppendOutcome> append(TopicIdPartition partition, ByteBuffer batch, int acks,
          long timeoutMs) {
        throw new AssertionError("nothing is written");
      }

      @Override
      public long deleteRecords(TopicIdPartition partition, long offset) {
        throw new AssertionError("nothing is deleted");
      }
    };
    stopping = new ClusterRecordGateway(view, () -> parking, (_, _) -> parking, MonotonicClock.system(),
        new GatewayLimits(2, 100_000, 200), this::nextProducerId, _ -> {}, EventLoop.NONE);
    assertThat(stopping
        .read(new ReadCommand("orders", 0, new OffsetSpec.At(0), 1000, 1, 10, 600_000, null), HeldMemory.unlimited())
        .records())
        .isEmpty();
  }

  @Test
  void aReadOfARecreatedTopicIsRejectedWithTheNewId() {
    assertThat(
        gateway.read(new ReadCommand("orders", 0, new OffsetSpec.At(0), 1000, 1, 10, 0, TOPIC), HeldMemory.unlimited())
            .topicId())
        .isEqualTo(TOPIC);
    assertThatThrownBy(
        () -> gateway.read(new ReadCommand("orders", 0, new OffsetSpec.At(0), 1000, 1, 10, 0, new UUID(6, 6)),
            HeldMemory.unlimited()))
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID))
        .hasMessageContaining(TOPIC.toString());
  }

  /** One thread sends for all partitions of a request. */
  @Test
  @Timeout(30)
  void aWaitingPartitionDoesNotBlockLaterBatchesOfAnother() throws Exception {
    local.hold = true;
    peer.hold = true;
    String large = "x".repeat(700_000);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<RecordResult>> request = threads
          .submit(() -> produce(60_000, record(1, null, "waits"), record(0, null, large), record(0, null, large)));
      peer.awaitHeld(1);
      local.awaitHeld(1);
      local.held.getFirst().run();
      local.awaitHeld(2);
      assertThat(forwardedFor).as("attempts at the other partition").hasSize(1);
      local.release();
      peer.release();
      assertThat(request.get()).containsExactly(new RecordResult.Written(1, 0, 1_000_000L),
          new RecordResult.Written(0, 0, 1_000_000L), new RecordResult.Written(0, 1, 1_000_000L));
    }
  }

  @Test
  void laterRecordsDoNotOvertakeABatchThatFailed() {
    local.refusals.add(new AppendOutcome.Failed(ErrorCode.STORAGE_FULL, "no room"));
    String large = "x".repeat(700_000);
    assertThat(produce(5_000, record(0, null, large), record(0, null, large)))
        .extracting(result -> ((RecordResult.Failed) result).code())
        .containsExactly(ErrorCode.STORAGE_FULL, ErrorCode.LEADER_NOT_AVAILABLE);
    assertThat(values(local, 0)).isEmpty();
  }

  /** No thread waits with a timeout; the sender's periodic checks expire the request. */
  @Test
  @Timeout(30)
  void aLeaderThatNeverRespondsLeavesAnUnknownOutcome() {
    peer.silent = true;
    assertThat(produce(500, record(1, null, "a")).getFirst()).isInstanceOfSatisfying(RecordResult.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT));
  }

  /** The sender handles both batches in one event-loop iteration, starting with the batch for the local log. */
  @Test
  @Timeout(30)
  void aLocalLogThatHangsDoesNotBlockOtherPartitions() throws Exception {
    produce(5_000, record(0, null, "a"), record(1, null, "a"));
    peer.hold = true;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<RecordResult>> request;
      synchronized (local) {
        request = threads.submit(() -> produce(60_000, record(0, null, "b"), record(1, null, "b")));
        peer.awaitHeld(1);
      }
      peer.release();
      assertThat(request.get()).hasOnlyElementsOfType(RecordResult.Written.class);
    }
  }
}
