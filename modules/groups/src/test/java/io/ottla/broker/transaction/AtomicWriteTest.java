package io.ottla.broker.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.FakePartitions;
import io.ottla.broker.records.produce.Handling;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.records.typed.TestSubjects;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.SchemaClient;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.schema.SchemaValidator;
import io.ottla.broker.transaction.core.Decision;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import io.ottla.formats.Murmur2;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The steps and outcomes of an atomic write, against a real coordinator and partition logs in memory. */
@Timeout(60)
class AtomicWriteTest {
  private static final Caller ALICE = Caller.user("alice", "10.0.0.1");
  private static final AtomicWriteCommand.Commit COMMIT = new AtomicWriteCommand.Commit("g", null,
      List.of(new OffsetCommit(new TopicPartition("debits", 0), new Position(5, -1), "")));

  private MetadataLog metadata = MetadataLog.withBrokers(2);
  private final FakePartitions local = new FakePartitions();
  private final FakePartitions peer = new FakePartitions();
  private final InMemoryCoordinator transactions = new InMemoryCoordinator(this::writeMarkers);
  private final List<List<Caller>> forwardedFor = new CopyOnWriteArrayList<>();
  private final Map<String, Integer> rejectedBySchema = new HashMap<>();
  private final List<GroupCall<?>> staged = new ArrayList<>();
  private Runnable onStage = () -> {};
  private BooleanSupplier onCatchUp = () -> true;
  private int timeoutMs = 30_000;
  private AtomicWriteCommand.@Nullable Commit commit;
  private Caller caller = ALICE;
  private RecordEncodings encodings = RecordEncodings.BYTES;
  private UUID debits;

  private final BrokerView view = new FixedView(1, 1, MetadataImage.EMPTY) {
    @Override
    public MetadataImage image() {
      return metadata.image();
    }

    @Override
    public boolean catchUp(Duration timeout) {
      return onCatchUp.getAsBoolean();
    }
  };
  private final ClusterRecordGateway recordGateway = new ClusterRecordGateway(view, () -> local, (_, callers) -> {
    forwardedFor.add(callers);
    return peer;
  }, MonotonicClock.system(), new GatewayLimits(2, 100_000, 200), OptionalLong::empty, _ -> {}, EventLoop.NONE,
      new RecordValidator(new SchemaValidator((topic, records) -> rejectedBySchema.merge(topic, records, Integer::sum)),
          RegisteredSchemas.of(view)),
      RecordMemory.UNLIMITED);
  private final AtomicWriteGateway gateway = AtomicWriteGateway.of(view, recordGateway, transactions);

  private final GroupGateway groups = new GroupGateway() {
    @Override
    @SuppressWarnings("unchecked") // StageOffsets returns a Boolean
    public <A> A call(GroupCall<A> call) {
      staged.add(call);
      onStage.run();
      return (A) Boolean.TRUE;
    }

    @Override
    public <A> CompletableFuture<A> begin(GroupCall<A> call) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long brokerEpoch() {
      return 1;
    }

    @Override
    public List<GroupDescription.Summary> groups() {
      return List.of();
    }
  };

  @BeforeEach
  void createTopics() {
    metadata.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    debits = metadata.create("debits", 3, 1);
    metadata.create("credits", 2, 2);
  }

  @Test
  void aWriteReportsTheCoordinatorsWindowAndItsLackOfMemory() {
    assertThat(write("k", transfer()).windowMs()).isEqualTo(86_400_000);
    transactions.before = failing(TransactionCall.BeginWrite.class, ErrorCode.OVERLOADED);
    fails(ErrorCode.TOO_MANY_KEYS, () -> write("other", transfer()));
  }

  private void writeMarkers(Decision decision) {
    for (TopicIdPartition partition : decision.participants().partitions()) {
      int leader = metadata.image().partition(partition.topicId(), partition.partition()).orElseThrow().leader();
      (leader == 1 ? local : peer).appendMarker(partition, decision.marker());
    }
  }

  private record Entry(String topic, ProducerRecord record) {}

  private static Entry to(String topic, @Nullable Integer partition, @Nullable String key, String value) {
    return new Entry(topic, new ProducerRecord(partition, null, key == null ? null : key.getBytes(UTF_8),
        value.getBytes(UTF_8), List.of()));
  }

  private static List<Entry> transfer() {
    return List.of(to("debits", 0, null, "-5"), to("credits", 1, null, "5"));
  }

  private AtomicWriteResult write(@Nullable String key, List<Entry> entries) {
    return gateway.write(
        new AtomicWriteCommand(entries.stream().map(Entry::topic).toList(),
            entries.stream().map(Entry::record).toList(), commit, timeoutMs,
            key == null ? null : new ProduceGuard.IdempotencyKey(key, entries.size()), encodings, Handling.STRICT),
        caller, groups, HeldMemory.unlimited());
  }

  @Test
  void anExpiredRecordFailsTheWrite() {
    Entry expired = new Entry("credits", new ProducerRecord(0, 1L, null, null, List.of()));
    fails(ErrorCode.RECORD_EXPIRED, () -> write(null, List.of(to("debits", 0, null, "-5"), expired)));
  }

  private static List<String> places(AtomicWriteResult result) {
    return IntStream.range(0, result.records().size())
        .mapToObj(i -> result.records().partition(i) + "@" + result.records().offset(i)).toList();
  }

  private static OttlaException fails(ErrorCode code, ThrowingCallable request) {
    OttlaException failure = catchThrowableOfType(OttlaException.class, request);
    assertThat(failure).isNotNull();
    assertThat(failure.code()).as(failure.getMessage()).isEqualTo(code);
    return failure;
  }

  private int stored() {
    return Stream.of(local, peer).flatMap(leader -> leader.batchSizes.stream()).mapToInt(size -> size).sum();
  }

  private void set(String topic, String setting, String value) {
    metadata.add(new MetadataRecord.ConfigRecord(ConfigResource.topic(topic), setting, value));
  }

  private static Consumer<TransactionCall<?>> failing(Class<?> type, ErrorCode code) {
    return call -> {
      if (type.isInstance(call)) {
        throw code.exception("An injected failure.");
      }
    };
  }

  @Test
  void recordsGoToLocalAndRemoteLeadersAndOffsetsToTheGroupBeforeTheCommit() {
    commit = COMMIT;
    onStage = () -> assertThat(transactions.decisions).isEmpty();
    assertThat(places(write(null, transfer()))).containsExactly("0@0", "1@0");
    assertThat(transactions.outcomes()).containsExactly(true);
    Decision decision = transactions.decisions.getFirst();
    assertThat(decision.participants().partitions()).containsExactlyInAnyOrder(local.logs.keySet().iterator().next(),
        peer.logs.keySet().iterator().next());
    assertThat(decision.participants().groups()).containsExactly("g");
    assertThat(staged).containsExactly(
        new GroupCall.StageOffsets("g", null, decision.id(), new Producer(0, (short) 0),
            List.of(COMMIT.offsets().getFirst().inTopic(debits)), null));
    assertThat(forwardedFor).containsExactly(List.of(ALICE));
    assertThat(peer.transactionalIds).isEqualTo(local.transactionalIds).containsExactly(decision.id());
  }

  @Test
  void aWriteCanConsistOfOffsets() {
    commit = COMMIT;
    assertThat(write("k", List.of()).replayed()).isFalse();
    assertThat(write("k", List.of()).replayed()).isTrue();
    assertThat(staged).hasSize(1);
  }

  @Test
  void batchesAboveTheSizeLimitAreSplitAndEachIsWrittenOnceAlthoughResponsesAreLost() {
    set("credits", "max.message.bytes", "2000");
    List<Entry> entries = IntStream.range(0, 9).mapToObj(i -> to("credits", 0, null, i + "x".repeat(700))).toList();
    peer.lostAnswers.addAll(Collections.nCopies(3, new AppendOutcome.Failed(ErrorCode.INDETERMINATE, "lost")));
    peer.refusals.add(new AppendOutcome.Failed(ErrorCode.NOT_LEADER, "not yet"));
    assertThat(places(write("k", entries))).isEqualTo(IntStream.range(0, 9).mapToObj(i -> "0@" + i).toList());
    assertThat(peer.batchSizes).containsExactly(2, 2, 2, 2, 1);
  }

  @Test
  void aRetryReturnsTheOriginalResultAfterItsTopicsHaveGrownChangedOrBeenDeleted() {
    List<Entry> entries = IntStream.range(0, 30)
        .mapToObj(i -> to(i % 3 == 0 ? "credits" : "debits", null, i % 5 == 0 ? null : "k" + i, "x".repeat(3_000)))
        .toList();
    List<String> first = places(write("k", entries));
    List<Runnable> changes = List.of(() -> {},
        () -> metadata
            .add(new MetadataRecord.PartitionRecord(debits, 3, metadata.image().partition(debits, 0).orElseThrow())),
        () -> set("debits", "max.message.bytes", "2000"), () -> metadata.delete("debits"));
    for (Runnable change : changes) {
      change.run();
      AtomicWriteResult again = write("k", entries);
      assertThat(again.replayed()).isTrue();
      assertThat(places(again)).isEqualTo(first);
    }
    assertThat(stored()).isEqualTo(30);
  }

  @Test
  void aKeyBelongsToOneUserAndOneRequest() {
    commit = COMMIT;
    write("k", List.of());
    fails(ErrorCode.IDEMPOTENCY_KEY_REUSED, () -> write("k", transfer()));
    assertThat(stored()).isZero();
    caller = Caller.user("bob", "10.0.0.1");
    assertThat(write("k", transfer()).replayed()).isFalse();
  }

  @Test
  void oneInvalidRecordRejectsTheRequestBeforeAnythingIsWritten() {
    set("credits", "max.message.bytes", "2000");
    set("credits", "cleanup.policy", "compact");
    commit = COMMIT;
    Map<ErrorCode, Entry> invalid = Map.of(ErrorCode.UNKNOWN_TOPIC, to("nothing", null, "k", "1"),
        ErrorCode.UNKNOWN_PARTITION, to("credits", 2, "k", "1"),
        ErrorCode.RECORD_TOO_LARGE, to("credits", 0, "k", "x".repeat(2_000)), ErrorCode.INVALID_REQUEST,
        to("credits", 0, null, "1"));
    invalid.forEach((code, entry) -> {
      fails(code, () -> write(null, List.of(to("debits", 0, null, "1"), entry)));
      fails(code, () -> write("k", List.of(to("debits", 0, null, "1"), entry)));
    });
    assertThat(stored()).isZero();
    assertThat(staged).isEmpty();
    assertThat(write("k", List.of(to("debits", 0, null, "1"))).replayed()).as("the key is still unused").isFalse();
  }

  @Test
  void aSchemaViolationNamesTheRecordByItsPositionInTheRequest() {
    metadata.add(new MetadataRecord.SchemaRecord(debits, 1, "{\"type\":\"integer\"}"));
    OttlaException failure = fails(ErrorCode.SCHEMA_VIOLATION, () -> write(null,
        List.of(to("credits", 0, null, "text"), to("debits", 0, null, "1"), to("debits", 0, null, "1.5"))));
    assertThat(failure.getMessage()).startsWith("The value of record 2 ");
    assertThat(rejectedBySchema).isEqualTo(Map.of("debits", 2));
    assertThat(stored()).isZero();
  }

  private void register(String subject, String avro) {
    metadata
        .add(TestSubjects.register(metadata.image(), subject, SchemaType.AVRO, avro).toArray(MetadataRecord[]::new));
  }

  /** Gives the keys and values of the topic debits the Avro type int, and sends JSON from now on. */
  private void typeDebits() {
    for (String part : List.of("key", "value")) {
      register("debits-" + part, "\"int\"");
      set("debits", part + ".schema.validation", "full");
    }
    Encoding json = new Encoding(Encoding.Input.JSON, null, null);
    encodings = new RecordEncodings(_ -> json, _ -> json, null, _ -> {}, SchemaClient.INTERNAL);
  }

  @Test
  void onlyTheRecordsOfATypedTopicMustMatchItsSubjects() {
    typeDebits();
    assertThat(fails(ErrorCode.SCHEMA_VIOLATION,
        () -> write(null, List.of(to("credits", 0, "a", "x"), to("debits", 0, "1", "true")))).getMessage())
        .startsWith("The value of record 1 ");
    assertThat(stored()).isZero();
    byte[] encodedKey = {0, 0, 0, 0, 1, 2};
    assertThat(write(null, List.of(to("credits", 0, "a", "x"), to("debits", null, "1", "5"))).records().partition(1))
        .isEqualTo(Murmur2.partition(encodedKey, 0, encodedKey.length, 3));
  }

  @Test
  void aRetryReturnsTheOriginalPartitionsAfterTheSchemaOfItsKeysHasChanged() {
    typeDebits();
    List<Entry> entries = IntStream.range(0, 12).mapToObj(i -> to(i == 0 ? "credits" : "debits", null, "" + i, "5"))
        .toList();
    List<String> first = places(write("k", entries));
    for (String next : List.of("\"long\"", "\"boolean\"")) {
      register("debits-key", next);
      assertThat(places(write("k", entries))).isEqualTo(first);
    }
    for (String subject : List.of("debits-key", "debits-value")) {
      for (boolean permanent : List.of(false, true)) {
        metadata.add(TestSubjects.delete(metadata.image(), subject, permanent).toArray(MetadataRecord[]::new));
      }
    }
    AtomicWriteResult withoutSchema = write("k", entries);
    assertThat(withoutSchema.replayed()).isTrue();
    assertThat(withoutSchema.records().offset(1)).isEqualTo(-1);
  }

  @Test
  void aRecordThatOnlyItsLeaderRejectsAbortsTheTransaction() {
    Entry future = new Entry("credits", new ProducerRecord(1, Long.MAX_VALUE / 2, null, new byte[1], List.of()));
    assertThat(fails(ErrorCode.INVALID_TIMESTAMP,
        () -> write("k", List.of(to("debits", 0, null, "1"), to("credits", 1, null, "1"), future))))
        .hasMessageStartingWith("Record 2 ");
    assertThat(transactions.outcomes()).containsExactly(false);
  }

  @Test
  void aTopicThatAnotherBrokerHasJustCreatedIsFound() {
    List<Entry> entries = List.of(to("new", 0, null, "1"));
    onCatchUp = () -> false;
    fails(ErrorCode.CONTROLLER_NOT_AVAILABLE, () -> write(null, entries));
    onCatchUp = () -> metadata.create("new", 1, 1) != null;
    assertThat(places(write(null, entries))).containsExactly("0@0");
  }

  @Test
  void aRequestForTooManyPartitionsIsRejected() {
    metadata.create("wide", AtomicWriteCommand.MAX_PARTITIONS, 1);
    List<Entry> entries = IntStream.range(0, AtomicWriteCommand.MAX_PARTITIONS).mapToObj(i -> to("wide", i, null, "1"))
        .collect(Collectors.toCollection(ArrayList::new));
    List<String> first = places(write("k", entries));
    assertThat(places(write("k", entries))).isEqualTo(first);
    entries.add(to("debits", 0, null, "1"));
    fails(ErrorCode.REQUEST_TOO_LARGE, () -> write(null, entries));
  }

  @Test
  void aBatchWithAnUnknownOutcomeIsARejectionEvenIfTheAbortFails() {
    peer.lostAnswers.add(new AppendOutcome.Failed(ErrorCode.INTERNAL, "The records may have been written."));
    transactions.before = failing(TransactionCall.EndWrite.class, ErrorCode.INDETERMINATE);
    assertThat(fails(ErrorCode.LEADER_NOT_AVAILABLE, () -> write("k", transfer()))).hasMessageContaining("credits-1")
        .hasMessageNotContaining("may have");
    transactions.timeOut();
    assertThat(transactions.outcomes()).containsExactly(false);
  }

  @Test
  void aLeaderThatStaysUnavailableAbortsTheTransactionAtTheTimeout() {
    peer.down = true;
    timeoutMs = 50;
    fails(ErrorCode.LEADER_NOT_AVAILABLE, () -> write("k", transfer()));
    assertThat(transactions.outcomes()).containsExactly(false);
  }

  @Test
  void anOfflinePartitionKeepsTheTransactionFromBlockingTheOthersButNotARetryFromSucceeding() {
    write("k", transfer());
    timeoutMs = 20;
    UUID credits = metadata.image().topic("credits").orElseThrow().id();
    metadata.change(credits, 1, List.of(2), PartitionState.NO_LEADER);
    assertThat(fails(ErrorCode.LEADER_NOT_AVAILABLE, () -> write("new", transfer()))).hasMessageContaining("credits-1");
    assertThat(write("k", transfer()).replayed()).isTrue();

    metadata.move(credits, 1, List.of(2, 1), List.of(2), 2);
    set("credits", "min.insync.replicas", "2");
    fails(ErrorCode.NOT_ENOUGH_REPLICAS, () -> write(null, transfer()));
    assertThat(stored()).isEqualTo(2);

    timeoutMs = 30_000;
    transactions.after = _ -> set("credits", "min.insync.replicas", "1");
    assertThat(write("new", transfer()).replayed()).isFalse();
    assertThat(stored()).isEqualTo(4);
  }

  @Test
  void rejectedOffsetsAbortTheRecordsWithoutWaitingForAnUnavailableLeader() {
    commit = COMMIT;
    timeoutMs = 600_000;
    peer.down = true;
    Map.of(ErrorCode.ILLEGAL_GROUP_STATE, ErrorCode.ILLEGAL_GROUP_STATE, ErrorCode.INDETERMINATE,
        ErrorCode.LEADER_NOT_AVAILABLE).forEach((cause, reported) -> {
          onStage = () -> {
            throw cause.exception("An injected failure.");
          };
          fails(reported, () -> write("k", transfer()));
        });
    assertThat(transactions.outcomes()).containsExactly(false, false);
  }

  @Test
  void aLostCommitResponseIsAnUnknownOutcomeAndTheRetryWritesNothing() {
    transactions.after = failing(TransactionCall.EndWrite.class, ErrorCode.LEADER_NOT_AVAILABLE);
    assertThat(fails(ErrorCode.INDETERMINATE, () -> write("k", transfer())).code().outcome())
        .isEqualTo(Outcome.UNKNOWN);
    assertThat(write("k", transfer()).replayed()).isTrue();
    assertThat(stored()).isEqualTo(2);
  }

  @Test
  void aRetryWaitsForAnOpenAttemptAndWritesAgainOnlyAfterItsAbort() {
    transactions.before = failing(TransactionCall.EndWrite.class, ErrorCode.INDETERMINATE);
    fails(ErrorCode.INDETERMINATE, () -> write("k", transfer()));
    transactions.before = _ -> {};
    timeoutMs = 20;
    fails(ErrorCode.IDEMPOTENCY_KEY_IN_USE, () -> write("k", transfer()));
    assertThat(stored()).isEqualTo(2);

    timeoutMs = 30_000;
    AtomicInteger calls = new AtomicInteger();
    transactions.before = _ -> {
      if (calls.incrementAndGet() == 3) {
        transactions.timeOut();
      }
    };
    assertThat(places(write("k", transfer()))).containsExactly("0@2", "1@2");
    assertThat(transactions.outcomes()).containsExactly(false, true);
  }

  @Test
  void aTransactionThatTimesOutBeforeItsCommitIsARejection() {
    transactions.before = _ -> transactions.timeOut();
    fails(ErrorCode.LEADER_NOT_AVAILABLE, () -> write("k", transfer()));
    assertThat(transactions.outcomes()).containsExactly(false);
  }

  @Test
  void aStartWithAnUnknownOutcomeIsARejection() {
    transactions.after = failing(TransactionCall.BeginWrite.class, ErrorCode.INDETERMINATE);
    fails(ErrorCode.LEADER_NOT_AVAILABLE, () -> write(null, transfer()));
    assertThat(stored()).isZero();
  }

  @Test
  void aProducerThatALeaderRejectsBeforeTheDeadlineIsReplaced() {
    peer.refusals.add(new AppendOutcome.Failed(ErrorCode.INVALID_PRODUCER_EPOCH, "aborted"));
    assertThat(write("k", transfer()).replayed()).isFalse();
    assertThat(transactions.outcomes()).containsExactly(false, true);
    assertThat(transactions.decisions).extracting(decision -> decision.marker().producerId()).doesNotHaveDuplicates();
  }
}
