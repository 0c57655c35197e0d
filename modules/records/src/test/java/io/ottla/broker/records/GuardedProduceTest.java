package io.ottla.broker.records;

import static io.ottla.broker.runtime.SingleBroker.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.records.produce.Validation;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.PartitionCountHistory;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.security.Caller;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Routing, partial writes and retries of guarded requests, against a real leader. */
@Timeout(120)
class GuardedProduceTest {
  private static final ProduceGuard KEY = key("k");
  private static final List<ProducerRecord> SPREAD = spread("", 24);

  @TempDir
  private Path root;
  private SingleBroker broker;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    broker.recreate(2);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private static ProduceGuard key(String key) {
    return new ProduceGuard(new ProduceGuard.IdempotencyKey(key, 1), null);
  }

  private static ProduceGuard expecting(long offset) {
    return new ProduceGuard(null, new ProduceGuard.Condition(offset, null, 0));
  }

  private static ProducerRecord record(@Nullable Integer partition, @Nullable String key, String value) {
    return new ProducerRecord(partition, null, key == null ? null : key.getBytes(UTF_8), value.getBytes(UTF_8),
        List.of());
  }

  private static List<ProducerRecord> spread(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> record(null, prefix + i, prefix + i)).toList();
  }

  private static RecordResults produce(RecordGateway gateway, ProduceGuard guard, Validation validation,
      List<ProducerRecord> records) {
    return RecordResults.of(gateway.produce(
        new ProduceCommand(TOPIC, records, Acks.NONE, 60_000, validation).guardedBy(guard), HeldMemory.unlimited()));
  }

  private RecordResults produce(ProduceGuard guard, List<ProducerRecord> records) {
    return produce(broker.gateway(), guard, Validation.EACH_RECORD, records);
  }

  private static boolean replayed(RecordResults results) {
    return Objects.requireNonNull(results.receipt()).replayed();
  }

  /** Returns {@code partition@offset} or the error code of each record. */
  private static List<String> places(RecordResults results) {
    return results.stream().map(result -> switch (result) {
      case RecordResult.Written written -> written.partition() + "@" + written.offset();
      case RecordResult.Failed failed -> failed.code().name();
    }).toList();
  }

  private static void fails(ErrorCode code, ThrowingCallable request) {
    assertThatThrownBy(request).isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  private void assertStoredOnce(List<ProducerRecord> records, RecordResults results) {
    assertThat(broker.values()).doesNotHaveDuplicates();
    for (int i = 0; i < records.size(); i++) {
      assertThat(results.failure(i)).isNull();
      assertThat(broker.values(results.partition(i)).get((int) results.offset(i)).getBytes(UTF_8))
          .isEqualTo(records.get(i).value());
    }
  }

  @Test
  void aLookupFindsAKeyInAnyPartitionAndWritesNothing() {
    ProduceGuard.IdempotencyKey key = new ProduceGuard.IdempotencyKey("k", 1);
    assertThat(broker.gateway().isWritten(TOPIC, key)).isFalse();
    assertThat(places(produce(KEY, List.of(record(1, null, "v"))))).containsExactly("1@0");
    assertThat(broker.gateway().isWritten(TOPIC, key)).isTrue();
    ProduceGuard.IdempotencyKey routed = new ProduceGuard.IdempotencyKey("routed", 1);
    assertThat(broker.gateway().isWritten(TOPIC, routed)).isFalse();
    produce(key("routed"), List.of(record(null, "key", "w")));
    assertThat(broker.gateway().isWritten(TOPIC, routed)).isTrue();
    assertThat(broker.values()).hasSize(2);
  }

  @Test
  void recordsWithoutKeysGoToThePartitionOfTheIdempotencyKey() {
    for (int i = 0; i < 12; i++) {
      List<ProducerRecord> records = List.of(record(null, null, "v" + i));
      assertThat(places(produce(key("k" + i), records))).isEqualTo(places(produce(key("k" + i), records)));
    }
    assertThat(broker.values()).hasSize(12);
    assertThat(broker.values(0)).hasSizeBetween(1, 11);
  }

  @Test
  void aKeyBelongsToOneUserAndOneTopicId() {
    List<ProducerRecord> records = List.of(record(0, null, "a"));
    for (Caller caller : List.of(Caller.user("alice", "10.0.0.1"), Caller.user("bob", "10.0.0.1"),
        Caller.user("alice", "10.0.0.2"))) {
      produce(broker.gateway().forCallers(List.of(caller)), KEY, Validation.EACH_RECORD, records);
    }
    assertThat(broker.values()).hasSize(2);
    produce(KEY, records);
    broker.recreate(2);
    assertThat(replayed(produce(KEY, records))).isFalse();
    assertThat(broker.values()).containsExactly("a");
  }

  @Test
  void aRetryWritesOnlyTheMissingRecordsAndIsNotAReplay() {
    broker.failing.put(1, ErrorCode.STORAGE_FULL);
    assertThat(places(produce(KEY, SPREAD))).contains("0@0", "STORAGE_FULL");
    assertThat(replayed(produce(KEY, SPREAD))).as("records are still missing").isFalse();
    broker.failing.clear();
    RecordResults completed = produce(KEY, SPREAD);
    assertThat(replayed(completed)).isFalse();
    assertStoredOnce(SPREAD, completed);
    assertThat(replayed(produce(KEY, SPREAD))).isTrue();
  }

  @Test
  void theBrokersOwnRetryIsNeitherAReplayNorAFailedCondition() {
    for (ProduceGuard guard : List.of(expecting(0), KEY, new ProduceGuard(new ProduceGuard.Session("p", 0, 0), null))) {
      broker.responsesToLose.set(2);
      List<ProducerRecord> records = List.of(record(0, null, guard.toString()));
      RecordResults results = produce(guard, records);
      assertThat(replayed(results)).isFalse();
      assertStoredOnce(records, results);
    }
  }

  @Test
  void aRetryMayBeSplitIntoOtherBatchesThanTheOriginal() {
    List<ProducerRecord> records = IntStream.range(0, 9)
        .mapToObj(i -> record(0, null, i + "x".repeat(i == 4 ? 3_000 : 600))).toList();
    broker.set("max.message.bytes", "2000");
    assertThat(places(produce(KEY, records))).containsExactly("0@0", "0@1", "0@2", "0@3", "RECORD_TOO_LARGE", "0@4",
        "0@5", "0@6", "0@7");
    assertThat(replayed(produce(KEY, records))).as("the same record is rejected again").isTrue();
    broker.set("max.message.bytes", "100000");
    RecordResults completed = produce(KEY, records);
    assertStoredOnce(records, completed);
    assertThat(completed.offset(4)).isEqualTo(8);
  }

  @Test
  void aReplayIsDetectedBeforeTheRecordsAreValidated() {
    List<ProducerRecord> records = List.of(record(0, null, "x".repeat(3_000)), record(1, null, "b"));
    List<String> first = places(produce(KEY, records));
    broker.set("max.message.bytes", "2000");
    for (Validation validation : Validation.values()) {
      RecordResults again = produce(broker.gateway(), KEY, validation, records);
      assertThat(places(again)).isEqualTo(first);
      assertThat(replayed(again)).isTrue();
    }
    fails(ErrorCode.RECORD_TOO_LARGE, () -> produce(broker.gateway(), key("new"), Validation.ALL_FIRST, records));
    assertThat(broker.values()).hasSize(2);
  }

  @Test
  void aRecordThatTheLeaderRejectsFailsAloneUnlessTheRequestIsAtomic() {
    broker.set("message.timestamp.before.max.ms", "100000");
    List<ProducerRecord> records =
        List.of(record(0, null, "a"), new ProducerRecord(0, 5L, null, new byte[1], List.of()), record(0, null, "c"));
    assertThat(places(produce(expecting(0), records))).containsOnly("INVALID_TIMESTAMP");
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(places(produce(KEY, records))).containsExactly("0@0", "INVALID_TIMESTAMP", "0@1");
    }
  }

  @Test
  void theLargestRecordWithoutAKeyIsAlsoAcceptedWithOne() {
    broker.set("max.message.bytes", "2000");
    List<ProducerRecord> records = List.of(record(0, null, "x".repeat(2000 - 128 - 36)));
    assertThat(broker.gateway().produce(new ProduceCommand(TOPIC, records, Acks.ALL, 60_000), HeldMemory.unlimited()))
        .hasOnlyElementsOfType(RecordResult.Written.class);
    assertThat(places(produce(KEY, records))).containsExactly("0@1");
  }

  @Test
  void anAtomicRequestIsLimitedByItsEncodedSize() {
    broker.set("max.message.bytes", "2000");
    List<ProducerRecord> small = IntStream.range(0, 100).mapToObj(i -> record(0, null, "v" + i)).toList();
    assertStoredOnce(small, produce(expecting(0), small));
    List<ProducerRecord> large = List.of(record(0, null, "x".repeat(1_200)), record(0, null, "y".repeat(1_200)));
    assertThat(places(produce(expecting(100), large))).containsOnly("RECORD_TOO_LARGE");
    assertThat(broker.values()).hasSize(100);
  }

  @Test
  void aRetryAfterTheTopicHasGrownUsesTheOriginalPartitions() {
    broker.failing.put(1, ErrorCode.STORAGE_FULL);
    produce(KEY, SPREAD);
    broker.failing.clear();
    broker.grow(3, System.currentTimeMillis());
    broker.grow(5, System.currentTimeMillis());
    RecordResults completed = produce(KEY, SPREAD);
    assertStoredOnce(SPREAD, completed);
    assertThat(places(completed)).allMatch(place -> place.matches("[01]@.*"));
    assertThat(places(produce(key("new"), spread("n", 24)))).anyMatch(place -> place.startsWith("4@"));
  }

  /** The recovered history has the counts before and after two lost growths, but not the count between them. */
  @Test
  void aRetryAfterAQuorumRecoveryFindsRecordsOfAPartitionCountThatWasLost() {
    ConfigRecord recoveredHistory =
        PartitionCountHistory.recordOfGrowth(broker.image(), broker.topic(), PartitionCountHistory.UNKNOWN_TIME);
    broker.grow(3, System.currentTimeMillis());
    Map<Integer, List<String>> first = new TreeMap<>();
    for (int i = 0; i < 24; i++) {
      first.put(i, places(produce(key("k" + i), SPREAD.subList(i, i + 1))));
    }
    broker.grow(5, System.currentTimeMillis());
    broker.change(List.of(recoveredHistory));
    broker.change(QuorumRecovery.recordsOfStart(System.currentTimeMillis() / 1_000));
    broker.change(List.of(QuorumRecovery.recordOfFinish()));
    first.forEach((i, place) -> assertThat(places(produce(key("k" + i), SPREAD.subList(i, i + 1)))).isEqualTo(place));
    assertThat(broker.values()).hasSize(24);
  }

  @Test
  void aQuorumRecoveryBeforeTheWindowCostsNoLookup() {
    broker.change(QuorumRecovery.recordsOfStart(1_000));
    produce(KEY, SPREAD);
    assertThat(broker.lookups).hasValue(0);
  }

  @Test
  void aBrokerThatHasNotSeenTheGrowthWaitsForItAndReplays() {
    MetadataImage old = broker.image();
    broker.grow(5, System.currentTimeMillis());
    List<String> first = places(produce(KEY, SPREAD));
    RecordResults again = produce(broker.gateway(old), KEY, Validation.EACH_RECORD, SPREAD);
    assertThat(places(again)).isEqualTo(first);
    assertThat(replayed(again)).isTrue();
    List<ProducerRecord> others = spread("n", 24);
    assertStoredOnce(others, produce(broker.gateway(old), key("new"), Validation.EACH_RECORD, others));
  }

  @Test
  void anUnknownOutcomeIsNotReportedAsRejectedAfterTheRequestIsRoutedAgain() {
    broker.set("message.timestamp.before.max.ms", "100000");
    List<ProducerRecord> records = new ArrayList<>(SPREAD.subList(0, 1));
    int written = produce(key("probe"), records).partition(0);
    records.add(new ProducerRecord(1 - written, 5L, null, new byte[1], List.of()));
    assertThat(places(produce(KEY, records))).containsExactly(written + "@1", "INVALID_TIMESTAMP");
    MetadataImage old = broker.image();
    broker.grow(5, System.currentTimeMillis());
    broker.responsesToLose.set(2);
    assertThat(places(produce(broker.gateway(old), KEY, Validation.EACH_RECORD, records)))
        .containsExactly(written + "@1", "INDETERMINATE");
  }

  @Test
  void nothingIsWrittenWhileAnEarlierPartitionCannotBeQueried() {
    broker.grow(5, System.currentTimeMillis());
    broker.failing.put(1, ErrorCode.BUSY);
    assertThat(places(produce(KEY, SPREAD))).containsOnly("BUSY");
    assertThat(broker.values()).isEmpty();
  }

  @Test
  void onlyARecentGrowthCostsLookupsAndOnlyIfTheRoutingDependsOnIt() {
    broker.grow(3, 1_000);
    produce(KEY, SPREAD);
    broker.grow(4, System.currentTimeMillis());
    produce(key("explicit"), List.of(record(0, "a", "a")));
    assertThat(broker.lookups).hasValue(0);
  }

  @Test
  void randomFaultsAndGrowthNeverDuplicateOrMoveARecord() {
    Random random = new Random(1);
    List<MetadataImage> images = new ArrayList<>(List.of(broker.image()));
    for (int request = 0; request < 12; request++) {
      List<ProducerRecord> records = spread(request + "-", 1 + random.nextInt(6));
      List<List<String>> reported = new ArrayList<>();
      for (int attempt = 0; attempt < 3; attempt++) {
        int partitions = broker.topic().partitions().size();
        broker.failing.put(random.nextInt(partitions), ErrorCode.STORAGE_FULL);
        broker.responsesToLose.set(random.nextInt(2));
        reported.add(places(produce(broker.gateway(images.get(random.nextInt(images.size()))), key("k" + request),
            Validation.EACH_RECORD, records)));
        broker.failing.clear();
        if (random.nextInt(5) == 0) {
          broker.grow(partitions + 1, System.currentTimeMillis());
          images.add(broker.image());
        }
      }
      RecordResults last = produce(key("k" + request), records);
      assertStoredOnce(records, last);
      reported.forEach(places -> IntStream.range(0, records.size()).filter(i -> places.get(i).contains("@"))
          .forEach(i -> assertThat(places.get(i)).isEqualTo(places(last).get(i))));
    }
  }

  @Test
  void concurrentRequestsWithOneKeyOrOneConditionWriteOnce() throws Exception {
    List<Callable<RecordResults>> keyed = new ArrayList<>();
    List<Callable<RecordResults>> conditional = new ArrayList<>();
    RecordGateway gateway = broker.gateway();
    for (int i = 0; i < 16; i++) {
      List<ProducerRecord> own = List.of(record(0, null, "c" + i));
      keyed.add(() -> produce(gateway, KEY, Validation.EACH_RECORD, List.of(record(1, null, "k"))));
      conditional.add(() -> produce(gateway, expecting(0), Validation.EACH_RECORD, own));
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(keyed)).map(Future::resultNow)
          .allSatisfy(results -> assertThat(places(results)).containsExactly("1@0"))
          .filteredOn(results -> !replayed(results)).hasSize(1);
      assertThat(threads.invokeAll(conditional)).filteredOn(one -> one.state() == Future.State.FAILED)
          .map(one -> ((OttlaException) one.exceptionNow()).code()).hasSize(15).containsOnly(ErrorCode.OFFSET_MISMATCH);
    }
    assertThat(broker.values()).hasSize(2);
  }

  private static ProduceGuard session(long sequence) {
    return new ProduceGuard(new ProduceGuard.Session("p", 0, sequence), null);
  }

  @Test
  void aSessionStoresChecksumsFromLevel6AndComparesOnlyStoredOnes() {
    List<ProducerRecord> records = List.of(record(0, null, "a"));
    BiFunction<Integer, Long, ProduceGuard> request = (sequence,
        fingerprint) -> new ProduceGuard(new ProduceGuard.Session("p", 0, sequence).withFingerprint(fingerprint), null);
    produce(request.apply(0, 7L), records);
    broker.change(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5)));
    assertThat(replayed(produce(request.apply(0, 8L), records))).isTrue();
    produce(request.apply(1, 0L), records);
    assertThat(replayed(produce(request.apply(1, 0L), records))).isTrue();
    fails(ErrorCode.IDEMPOTENCY_KEY_REUSED, () -> produce(request.apply(1, 8L), records));
    assertThat(broker.values()).hasSize(2);
  }

  /** Lets the gateway's next query to the controller reveal a new leader epoch in which this request was written. */
  private void newLeaderHasWritten(ProduceGuard guard) {
    broker.onCatchUp = () -> {
      broker.onCatchUp = () -> true;
      broker.elect(0);
      produce(guard, List.of(record(0, null, "earlier")));
      return true;
    };
  }

  @Test
  void aRequestThatIsAheadOfADeposedLeadersLogIsRetriedAtTheNewLeader() {
    List<ProducerRecord> records = List.of(record(0, null, "a"));
    newLeaderHasWritten(expecting(0));
    assertThat(places(produce(expecting(1), records))).containsExactly("0@1");
    newLeaderHasWritten(session(0));
    assertThat(places(produce(session(1), records))).containsExactly("0@3");
  }

  @Test
  void onlyARejectionForBeingAheadOfTheLogNeedsTheController() {
    List<ProducerRecord> records = List.of(record(0, null, "a"));
    broker.onCatchUp = () -> false;
    assertThat(places(produce(expecting(0), records))).containsExactly("0@0");
    fails(ErrorCode.OFFSET_MISMATCH, () -> produce(expecting(0), records));
    for (ProduceGuard ahead : List.of(expecting(2), session(1))) {
      ProduceCommand command = new ProduceCommand(TOPIC, records, Acks.ALL, 0).guardedBy(ahead);
      assertThat(places(RecordResults.of(broker.gateway().produce(command, HeldMemory.unlimited()))))
          .singleElement().isIn("NOT_LEADER", "REQUEST_TIMED_OUT");
    }
    assertThat(broker.values()).hasSize(1);
  }
}
