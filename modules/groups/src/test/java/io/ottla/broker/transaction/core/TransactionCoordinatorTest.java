package io.ottla.broker.transaction.core;

import static io.ottla.common.error.ErrorCode.BUSY;
import static io.ottla.common.error.ErrorCode.CONCURRENT_TRANSACTIONS;
import static io.ottla.common.error.ErrorCode.IDEMPOTENCY_KEY_REUSED;
import static io.ottla.common.error.ErrorCode.INDETERMINATE;
import static io.ottla.common.error.ErrorCode.INVALID_PRODUCER_ID_MAPPING;
import static io.ottla.common.error.ErrorCode.INVALID_REQUEST;
import static io.ottla.common.error.ErrorCode.INVALID_TRANSACTION_TIMEOUT;
import static io.ottla.common.error.ErrorCode.INVALID_TXN_STATE;
import static io.ottla.common.error.ErrorCode.NOT_ENOUGH_REPLICAS;
import static io.ottla.common.error.ErrorCode.OVERLOADED;
import static io.ottla.common.error.ErrorCode.PRODUCER_FENCED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.TransactionMarker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

@NullUnmarked
class TransactionCoordinatorTest {
  private static final String ID = "payments";
  private static final String KEY = TransactionalIds.ATOMIC_WRITE_PREFIX + "key";
  private static final int TIMEOUT_MS = 60_000;
  private static final long SERVER = 7;
  private static final Participants FIRST = partition(0);
  private static final Participants SECOND = partition(1);

  private final List<StateRecord> log = new ArrayList<>();
  private ErrorCode appendFailure;
  private long nextProducerId;
  private long nowMs = 1_000_000;
  private int maxTimeoutMs = 900_000;
  private TransactionMemory memory = TransactionMemory.unlimited();
  private TransactionCoordinator core = load();

  private static Participants partition(int number) {
    return Participants.of(List.of(new TopicIdPartition(new UUID(1, 1), number)), List.of());
  }

  private Now now() {
    return new Now(nowMs, nowMs);
  }

  private TransactionCoordinator load() {
    Map<Opaque, StateRecord> latest = new HashMap<>();
    log.forEach(record -> latest.put(new Opaque(record.key()), record));
    latest.values().removeIf(record -> record.value() == null);
    StateLog appender = new StateLog() {
      @Override
      public long append(List<StateRecord> records) {
        if (appendFailure != null) {
          throw appendFailure.exception("injected");
        }
        log.addAll(records);
        return log.size();
      }

      @Override
      public long highWatermark() {
        return log.size();
      }
    };
    return new TransactionCoordinator(new TransactionCoordinator.Log(appender, log.size(), 3, 1), latest.values(),
        _ -> nextProducerId++, memory, maxTimeoutMs, now());
  }

  private void failOver() {
    core.close();
    core = load();
  }

  private static <A> A ok(CoordinatorResult<A> result) {
    assertThat(result.result()).isInstanceOf(CoordinatorResult.Accepted.class);
    return ((CoordinatorResult.Accepted<A>) result.result()).value();
  }

  private static void rejected(ErrorCode code, CoordinatorResult<?> result) {
    assertThat(result.result()).isInstanceOfSatisfying(CoordinatorResult.Rejected.class,
        rejection -> assertThat(rejection.error()).isEqualTo(code));
  }

  private CoordinatorResult<Producer> init(Producer expected) {
    return core.clients().init(ID, "", TIMEOUT_MS, expected, now());
  }

  private CoordinatorResult<Long> add(Producer producer, Participants participants) {
    return core.clients().add(ID, producer, participants, now());
  }

  private CoordinatorResult<Producer> end(Producer producer, boolean commit, boolean newEpoch) {
    return core.clients().end(ID, producer, commit, newEpoch, now());
  }

  private CoordinatorResult<WriteStart> begin(String id, String user, long fingerprint, long attempt) {
    return core.writes().begin(id, user, new AtomicWrite(true, fingerprint, attempt, SERVER), TIMEOUT_MS, FIRST, now());
  }

  private void commitWrite(String id, String user) {
    ok(core.writes().end(id, ok(begin(id, user, 1, 1)).producer(), "result", false, now()));
    writeMarkers();
  }

  private Producer ongoing() {
    Producer producer = ok(init(null));
    ok(add(producer, FIRST));
    return producer;
  }

  private TransactionMarker writeMarkers() {
    List<Decision> decisions = core.takeDecisions();
    assertThat(decisions).hasSize(1);
    core.complete(decisions.getFirst(), now());
    return decisions.getFirst().marker();
  }

  private void tick(long elapsedMs) {
    nowMs += elapsedMs;
    core.tick(now(), _ -> true);
  }

  @Test
  void theDelayedFirstRequestOfAnAbortedTransactionDoesNotJoinTheNextOne() {
    Producer producer = ongoing();
    ok(end(producer, false, false));
    writeMarkers();
    RequestOrigin delayed = new RequestOrigin("abandoned", 1, ++nowMs);

    ok(core.clients().end(ID, producer, false, false, new RequestOrigin("current", 1, ++nowMs), now()));

    rejected(ErrorCode.CONCURRENT_TRANSACTIONS, core.clients().add(ID, producer, SECOND, delayed, now()));
  }

  @Test
  void transactionsOfOneEpochHaveDifferentSerialNumbers() {
    Producer producer = ongoing();
    rejected(INVALID_TXN_STATE, core.clients().verify(ID, producer, SECOND));
    assertThat(ok(add(producer, SECOND))).isEqualTo(1);
    assertThat(ok(core.clients().verify(ID, producer, FIRST.plus(SECOND)))).isEqualTo(1);
    assertThat(ok(end(producer, true, false))).isEqualTo(producer);
    rejected(CONCURRENT_TRANSACTIONS, add(producer, FIRST));
    rejected(INVALID_TXN_STATE, core.clients().verify(ID, producer, FIRST));
    assertThat(writeMarkers()).isEqualTo(new TransactionMarker(producer.id(), producer.epoch(), 3, 1, true));

    ok(end(producer, true, false));
    rejected(INVALID_TXN_STATE, end(producer, false, false));
    assertThat(ok(add(producer, SECOND))).isEqualTo(2);
    rejected(INVALID_TXN_STATE, core.clients().verify(ID, producer, FIRST));
  }

  @Test
  void aNewInstanceAbortsTheOngoingTransactionAndFencesItsProducer() {
    Producer zombie = ongoing();
    rejected(CONCURRENT_TRANSACTIONS, init(null));
    assertThat(writeMarkers()).isEqualTo(new TransactionMarker(zombie.id(), (short) 1, 3, 1, false));
    assertThat(ok(init(null)).epoch()).isEqualTo((short) 2);

    rejected(PRODUCER_FENCED, add(zombie, FIRST));
    rejected(PRODUCER_FENCED, end(zombie, true, false));
    rejected(PRODUCER_FENCED, end(zombie, false, true));
    rejected(PRODUCER_FENCED, init(zombie));
    rejected(INVALID_PRODUCER_ID_MAPPING, add(new Producer(99, (short) 2), FIRST));
  }

  @Test
  void aRepeatedEpochBumpReturnsTheSameProducer() {
    Producer first = ongoing();
    rejected(CONCURRENT_TRANSACTIONS, init(first));
    writeMarkers();
    Producer second = ok(init(first));
    failOver();
    writeMarkers();
    assertThat(ok(init(first))).isEqualTo(second).isEqualTo(new Producer(first.id(), (short) 1));
    ok(add(second, FIRST));
    rejected(PRODUCER_FENCED, init(first));
  }

  @Test
  void withAnEpochForEachTransactionADelayedEndCannotEndTheNextOne() {
    Producer first = ongoing();
    Producer second = ok(end(first, true, true));
    assertThat(writeMarkers().producerEpoch()).isEqualTo(second.epoch()).isEqualTo((short) 1);
    assertThat(ok(end(first, true, true))).isEqualTo(second);
    rejected(INVALID_TXN_STATE, end(first, false, true));
    rejected(INVALID_TXN_STATE, end(second, true, true));

    ok(add(second, FIRST));
    rejected(PRODUCER_FENCED, end(first, true, true));
    assertThat(core.takeDecisions()).isEmpty();
  }

  @Test
  void anAbortThatOvertakesItsRecordsFencesThem() {
    Producer first = ok(init(null));
    Producer second = ok(end(first, false, true));
    assertThat(ok(end(first, false, true))).isEqualTo(second);
    rejected(PRODUCER_FENCED, add(first, FIRST));
    ok(add(second, FIRST));
  }

  @Test
  void theLastEpochEndsWithItsOwnProducerIdAndContinuesWithANewOne() {
    Producer producer = ok(init(null));
    while (producer.epoch() < TransactionContext.MAX_EPOCH) {
      producer = ok(init(producer));
    }
    ok(add(producer, FIRST));
    Producer next = ok(end(producer, true, true));
    failOver();

    assertThat(ok(core.describe(ID)).producer().id()).isEqualTo(producer.id());
    assertThat(writeMarkers()).isEqualTo(new TransactionMarker(producer.id(), Short.MAX_VALUE, 3, 1, true));
    assertThat(ok(end(producer, true, true))).isEqualTo(next).isEqualTo(new Producer(producer.id() + 1, (short) 0));
    rejected(PRODUCER_FENCED, add(producer, FIRST));
  }

  @Test
  void theTimeoutCountsFromTheFirstPartitionAndSurvivesAFailover() {
    Producer producer = ongoing();
    tick(TIMEOUT_MS - 1);
    ok(add(producer, SECOND));
    failOver();
    tick(0);
    assertThat(core.takeDecisions()).isEmpty();
    tick(1);

    assertThat(writeMarkers()).isEqualTo(new TransactionMarker(producer.id(), (short) 1, 3, 1, false));
    rejected(PRODUCER_FENCED, end(producer, true, true));
    rejected(PRODUCER_FENCED, end(producer, true, false));
    ok(add(ok(end(producer, false, true)), FIRST));
  }

  @Test
  void aResultWaitsForTheRecordOfItsOwnId() {
    Producer producer = ongoing();
    long offset = log.size();
    ok(core.clients().init("other", "", TIMEOUT_MS, null, now()));
    assertThat(core.describe(ID).offset()).isEqualTo(offset);
    assertThat(end(producer, true, false).offset()).isEqualTo(log.size())
        .isEqualTo(core.takeDecisions().getFirst().offset());
  }

  @Test
  void aVerificationDependsOnANewRecordThatChangesNothing() {
    Producer producer = ongoing();
    tick(TIMEOUT_MS - 1);
    long before = log.size();
    assertThat(core.clients().verify(ID, producer, FIRST))
        .isEqualTo(new CoordinatorResult<>(new CoordinatorResult.Accepted<>(1L), before + 1, true));
    assertThat(add(producer, FIRST).offset()).isEqualTo(before + 2);
    failOver();
    assertThat(ok(core.list(false))).extracting(TransactionDescription::id).containsExactly(ID);
    tick(1);
    assertThat(writeMarkers().commit()).isFalse();
  }

  @Test
  void aResultThatHasItsOwnRecordOrIsHarmlessWhenOutdatedIsNotConfirmed() {
    Producer producer = ongoing();
    long before = log.size();
    ok(core.describe(ID));
    ok(core.list(true));
    assertThat(log).hasSize((int) before);

    ok(add(producer, SECOND));
    ok(end(producer, true, false));
    rejected(ErrorCode.CONCURRENT_TRANSACTIONS, add(producer, SECOND));
    assertThat(log).hasSize((int) before + 2);
  }

  @Test
  void everyResponseToAnEndDependsOnANewRecord() {
    Producer producer = ongoing();
    ok(end(producer, true, false));
    writeMarkers();

    assertThat(List.of(end(producer, true, false), end(producer, false, false), core.abort(ID, now()),
        core.writes().end(TransactionalIds.ATOMIC_WRITE_PREFIX + "unknown", producer, null, false, now())))
        .allMatch(CoordinatorResult::appended);
  }

  @Test
  void aResultIsNotRevealedIfItsConfirmationIsRejected() {
    Producer producer = ongoing();
    appendFailure = ErrorCode.NOT_LEADER;
    rejected(ErrorCode.NOT_LEADER, core.clients().verify(ID, producer, FIRST));
    rejected(ErrorCode.NOT_LEADER, core.confirm(core.list(true)));
  }

  @Test
  void theMarkersOfAnEarlierDecisionCannotCompleteTheNextTransaction() {
    Producer producer = ongoing();
    ok(end(producer, true, false));
    Decision first = core.takeDecisions().getFirst();
    core.complete(first, now());
    ok(add(producer, FIRST));
    ok(end(producer, true, false));
    assertThatThrownBy(() -> core.complete(first, now())).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aCompletionIsStoredByTheNextTick() {
    ok(end(ongoing(), true, false));
    writeMarkers();
    tick(0);
    failOver();
    assertThat(core.takeDecisions()).isEmpty();
    assertThat(ok(core.describe(ID)).state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void aRejectedAppendChangesNothingAndAnUnknownOneClosesTheCoordinator() {
    Producer producer = ongoing();
    appendFailure = NOT_ENOUGH_REPLICAS;
    rejected(NOT_ENOUGH_REPLICAS, end(producer, true, false));
    assertThat(core.takeDecisions()).isEmpty();
    assertThat(ok(core.describe(ID)).state()).isEqualTo(TransactionState.ONGOING);

    appendFailure = INDETERMINATE;
    assertThatThrownBy(() -> end(producer, true, false)).isInstanceOf(OttlaException.class);
    assertThat(core.isClosed()).isTrue();
    assertThat(memory.used()).isZero();
  }

  @Test
  void anIdleIdExpiresAfterAWeek() {
    Producer producer = ok(init(null));
    tick(Duration.ofDays(7).toMillis());
    ok(core.describe(ID));
    tick(1);
    failOver();
    rejected(INVALID_PRODUCER_ID_MAPPING, add(producer, FIRST));
    assertThat(memory.used()).isZero();
  }

  @Test
  void aRaisedMaximumLetsATransactionStayOpenForAnHourAlsoAtACoordinatorWithALowerOne() {
    maxTimeoutMs = 3_600_000;
    failOver();
    rejected(INVALID_TRANSACTION_TIMEOUT, core.clients().init(ID, "", 3_600_001, null, now()));
    ok(add(ok(core.clients().init(ID, "", 3_600_000, null, now())), FIRST));
    maxTimeoutMs = 900_000;
    failOver();

    nowMs += 3_599_999;
    core.tick(now(), _ -> true);
    assertThat(core.takeDecisions()).isEmpty();
    nowMs++;
    core.tick(now(), _ -> true);
    assertThat(core.takeDecisions()).hasSize(1);
  }

  @Test
  void aLoweredMaximumShortensAnAtomicWriteInsteadOfRejectingIt() {
    maxTimeoutMs = 1_000;
    failOver();
    ok(begin(KEY, "", 1, 1));
    assertThat(ok(core.describe(KEY)).timeoutMs()).isEqualTo(1_000);
  }

  @Test
  void invalidRequestsAreRejected() {
    rejected(INVALID_TRANSACTION_TIMEOUT, core.clients().init(ID, "", 900_001, null, now()));
    rejected(INVALID_REQUEST, core.clients().init("", "", TIMEOUT_MS, null, now()));
    rejected(INVALID_REQUEST, core.clients().init(KEY, "", TIMEOUT_MS, null, now()));
    Producer producer = ok(init(null));
    rejected(INVALID_TXN_STATE, end(producer, true, false));
    rejected(INVALID_REQUEST, add(producer, Participants.of(
        IntStream.rangeClosed(0, 10_000).mapToObj(i -> new TopicIdPartition(new UUID(1, 1), i)).toList(), List.of())));
    assertThat(ok(core.describe(ID)).state()).isEqualTo(TransactionState.EMPTY);
  }

  @Test
  void aCommittedWriteIsReplayedOnlyForAnEqualRequest() {
    Producer producer = ok(begin(KEY, "", Long.MIN_VALUE, Long.MAX_VALUE)).producer();
    failOver();
    assertThat(ok(begin(KEY, "", Long.MIN_VALUE, Long.MAX_VALUE)).producer()).isEqualTo(producer);
    rejected(CONCURRENT_TRANSACTIONS, begin(KEY, "", Long.MIN_VALUE, 2));
    ok(core.writes().end(KEY, producer, "offsets", false, now()));
    failOver();

    ok(core.writes().end(KEY, producer, "offsets", false, now()));
    rejected(INVALID_TXN_STATE, core.writes().end(KEY, producer, null, false, now()));
    assertThat(ok(begin(KEY, "", Long.MIN_VALUE, 2))).isEqualTo(new WriteStart(null, "offsets", 60_000));
    rejected(IDEMPOTENCY_KEY_REUSED, begin(KEY, "", 5, 3));
    writeMarkers();
    assertThat(ok(core.list(false))).isEmpty();
  }

  @Test
  void aWriteIsAbortedWithItsBrokerAndOnlyItsRetryCanCommit() {
    Producer first = ok(begin(KEY, "", 1, 1)).producer();
    core.tick(now(), broker -> broker != SERVER);
    assertThat(writeMarkers()).isEqualTo(new TransactionMarker(first.id(), (short) 1, 3, 1, false));
    rejected(PRODUCER_FENCED, begin(KEY, "", 1, 1));

    Producer second = ok(begin(KEY, "", 1, 2)).producer();
    assertThat(second).isEqualTo(new Producer(first.id(), (short) 1));
    rejected(PRODUCER_FENCED, core.writes().end(KEY, first, "first", false, now()));
    ok(core.writes().end(KEY, first, null, false, now()));
    ok(core.writes().end(KEY, second, "second", false, now()));
    assertThat(writeMarkers()).isEqualTo(new TransactionMarker(first.id(), (short) 2, 3, 2, true));
  }

  @Test
  void aPooledProducerIsReusedOnlyAfterItsCompletionIsStored() {
    commitWrite(KEY, "");
    Producer reused = ok(begin(KEY + 2, "", 1, 1)).producer();
    failOver();
    assertThat(core.takeDecisions()).isEmpty();
    assertThat(ok(begin(KEY + 3, "", 1, 1)).producer().id()).isNotEqualTo(reused.id());
  }

  @Test
  void aRejectedProducerIdIsNotReused() {
    Producer producer = ok(begin(KEY, "", 1, 1)).producer();
    ok(core.writes().end(KEY, producer, null, true, now()));
    writeMarkers();
    assertThat(ok(begin(KEY, "", 1, 2)).producer().id()).isGreaterThan(producer.id());
  }

  @Test
  void oneUserCannotTakeTheMemoryOfOthers() {
    memory =
        new TransactionMemory(HeapAccount.fixed(20_000), HeapAccount.fixed(10_000), new IdRetention(1_000, 1_000, 0));
    failOver();
    ok(core.clients().init(ID, "greedy", TIMEOUT_MS, null, now()));
    commitWrite(KEY, "modest");
    for (int i = 0; i < 100; i++) {
      commitWrite(KEY + i, "greedy");
    }
    tick(0);
    assertThat(memory.used()).isLessThanOrEqualTo(10_000);
    assertThat(ok(begin(KEY, "modest", 1, 2)).result()).isEqualTo("result");
    assertThat(ok(begin(KEY + 99, "greedy", 1, 2)).result()).isEqualTo("result");
    ok(core.describe(ID));

    assertThat(ok(begin(KEY + 0, "greedy", 1, 2)).result()).isNull();
    ok(begin(KEY + 1, "greedy", 1, 2));
    rejected(BUSY, begin(KEY + 2, "greedy", 1, 2));
    ok(begin(KEY + 2, "modest", 1, 2));
  }

  private void limitIdleIds(long bytes, IdRetention retention) {
    memory = new TransactionMemory(HeapAccount.unlimited(), HeapAccount.fixed(bytes), retention);
    failOver();
  }

  private void runTransactions(String id, int count) {
    Producer producer = ok(core.clients().init(id, "", TIMEOUT_MS, null, now()));
    for (int i = 0; i < count; i++) {
      ok(core.clients().add(id, producer, FIRST, now()));
      ok(core.clients().end(id, producer, true, false, now()));
      writeMarkers();
    }
  }

  @Test
  void aKeyStaysForTheMinimumWindowAndNewKeysAreRejectedInstead() {
    limitIdleIds(10_000, IdRetention.DEFAULT);
    runTransactions(ID, 1);
    int keys = 0;
    for (; memory.used() <= 10_000; keys++) {
      commitWrite(KEY + keys, "greedy");
    }
    long committedMs = nowMs;
    tick(59_999);
    failOver();
    rejected(OVERLOADED, begin(KEY, "greedy", 1, 1));
    assertThat(IntStream.range(0, keys)).allMatch(i -> ok(begin(KEY + i, "greedy", 1, 2)).result() != null);
    commitWrite(KEY + "other", "modest");
    ok(core.describe(ID));
    assertThat(memory.rejectedKeys()).isEqualTo(1);
    assertThat(core.counts().oldestKeyMs()).isEqualTo(committedMs);

    nowMs += 1_001;
    commitWrite(KEY, "greedy");
    WriteStart evicted = ok(begin(KEY + 0, "greedy", 1, 2));
    assertThat(evicted.result()).isNull();
    assertThat(evicted.windowMs()).isEqualTo(61_000);
  }

  @Test
  void idsThatWereUsedAtMostOnceAreEvictedBeforeReusedOnes() {
    limitIdleIds(50_000, IdRetention.DEFAULT);
    IntStream.range(0, 70).forEach(i -> runTransactions("reused-" + i, 2));
    runTransactions(ID, 1);
    IntStream.range(0, 500).forEach(i -> runTransactions("unused-" + i, 0));
    ok(core.describe(ID));
    failOver();
    IntStream.range(0, 500).forEach(i -> runTransactions("once-" + i, 1));
    tick(0);
    IntStream.range(0, 70).forEach(i -> ok(core.describe("reused-" + i)));
    assertThat(memory.used()).isLessThanOrEqualTo(50_000);

    IntStream.range(70, 500).forEach(i -> runTransactions("reused-" + i, 2));
    ok(core.describe("reused-499"));
  }

  @Test
  void expiredIdsAndKeysAreDeletedFromTheLog() {
    limitIdleIds(50_000, new IdRetention(5_000, 2_000, 60_000));
    runTransactions(ID, 2);
    commitWrite(KEY, "");
    tick(2_000);
    assertThat(ok(begin(KEY, "", 1, 2))).isEqualTo(new WriteStart(null, "result", 2_000));
    tick(1);
    assertThat(core.counts().ids()).isEqualTo(1);
    tick(3_000);
    failOver();
    assertThat(core.counts().ids()).isZero();
    assertThat(memory.used()).isZero();
  }

  @Test
  void aCorruptRecordIsParsedOrReportedAsMalformed() {
    ok(core.writes().end(KEY, ok(begin(KEY, "user", 1, 1)).producer(), "result", false, now()));
    StateRecord record = log.getLast();
    Transaction value = TransactionRecordFormat.read(record);
    assertThat(TransactionRecordFormat.write(KEY, value)).isEqualTo(record);
    Random random = new Random(1);
    int malformed = 0;
    for (int i = 0; i < 5_000; i++) {
      byte[] bytes = record.value().clone();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        TransactionRecordFormat.read(new StateRecord(record.key(), bytes));
      } catch (RecordReader.MalformedStateException e) {
        malformed++;
      }
    }
    assertThat(malformed).isPositive();
  }
}
