package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestClient.batch;
import static io.ottla.broker.kafka.api.records.TestClient.error;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_ENOUGH_REPLICAS;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.apache.kafka.common.protocol.Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.lifecycle.Leases;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import io.ottla.seeds.SeedRange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The batches of a producer without idempotence stay in order across temporary rejections. */
@Timeout(120)
class PlainProduceOrderTest {
  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);
  private final Queue<Runnable> held = new ArrayDeque<>();
  private long heldMs;

  @BeforeEach
  void start() {
    broker.create("t", 1);
    broker.sharesFlushes = false;
    broker.timer = (task, delayMs) -> {
      heldMs += delayMs;
      held.add(task);
    };
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private CompletableFuture<Errors> begin(int acks, ByteBuffer batch) {
    var response = client.begin(TestClient.request("t", batch).setAcks((short) acks).setTimeoutMs(30_000));
    broker.runLoop();
    return response.thenApply(List::getFirst).thenApply(TestClient::error);
  }

  private <T> T await(CompletableFuture<T> response) {
    broker.runLoop();
    while (!held.isEmpty()) {
      held.remove().run();
    }
    return response.join();
  }

  /** Sends one batch for each string, with a record for each of its characters. */
  private List<Errors> send(String... batches) {
    return Stream.of(batches).map(one -> begin(-1, PlainProducer.batch(List.of(one.split(""))))).toList().stream()
        .map(this::await).toList();
  }

  /** Makes the partition reject the batches for longer than the broker holds them. */
  private void rejectDuringOutage(String... batches) {
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    assertThat(send(batches)).containsOnly(NOT_ENOUGH_REPLICAS);
    Outage.TOO_FEW_REPLICAS.end(broker, "t");
  }

  @ParameterizedTest
  @CsvSource({"PAUSE, -1", "PAUSE, 1", "PAUSE, 0", "NO_LEASE, 1", "NO_LEADER, -1", "NO_LEADER, 0",
      "TOO_FEW_REPLICAS, -1", "FULL_DISK, -1", "FULL_DISK, 0", "OUTDATED_ACLS, -1", "OUTDATED_ACLS, 0"})
  void aShortOutageOnlyDelaysTheBatches(Outage outage, int acks) {
    outage.begin(broker, "t");
    var first = begin(acks, batch("a"));
    var second = begin(acks, batch("b"));
    held.remove().run();
    outage.end(broker, "t");
    var third = begin(acks, batch("c"));
    assertThat(broker.values("t")).isEmpty();
    assertThat(Stream.of(first, second, third).map(this::await)).containsOnly(NONE);
    assertThat(broker.values("t")).containsExactly("a", "b", "c");
  }

  @Test
  void aBatchWaitsForTheMemoryOfItsConvertedCopy() {
    broker.configure("t", 1 << 20, AppendLimits.DEFAULT, Compression.GZIP);
    MemoryBudget budget = new MemoryBudget(1 << 20);
    client.memory = budget.open(MemoryUse.PRODUCE);
    var other = budget.open(MemoryUse.PRODUCE);
    other.holdAnyway(budget.limit());
    String large = "a".repeat(1_000);
    var first = begin(-1, batch(large));
    var second = begin(-1, batch("b"));
    other.close();
    assertThat(Stream.of(first, second).map(this::await)).containsOnly(NONE);
    assertThat(broker.values("t")).containsExactly(large, "b");
  }

  @Test
  void aLeaderWithoutALeaseStoresABatchWithAcks0() {
    Leases.revoke(broker.session);
    assertThat(begin(0, batch("a"))).isCompletedWithValue(NONE);
    assertThat(broker.values("t")).containsExactly("a");
  }

  @Test
  void aHeldBatchIsRejectedAsSoonAsAnotherBrokerLeads() {
    broker.metadata.create("two", 1, 1, 2);
    broker.host("two");
    broker.pause();
    var response = client.begin("two", batch("a"));
    broker.runLoop();
    assertThat(response).isNotDone();
    broker.change("two", List.of(1, 2), 2, 1);
    Leases.grant(broker.session);
    held.remove().run();
    assertThat(response.thenApply(TestClient::error)).isCompletedWithValue(NOT_LEADER_OR_FOLLOWER);
    broker.change("two", List.of(1), 1, 1);
    assertThat(error(client.produce("two", batch("b")))).as("the client has sent a elsewhere").isEqualTo(NONE);
  }

  @Test
  void aLongOutageDelaysTheConnectionOnlyOnce() {
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    assertThat(send("a", "b", "c")).containsOnly(NOT_ENOUGH_REPLICAS);
    assertThat(heldMs).isBetween(4_500L, 5_500L);
    assertThat(begin(-1, batch("a"))).isCompletedWithValue(NOT_ENOUGH_REPLICAS);
    assertThat(begin(-1, batch("d"))).isCompletedWithValue(NOT_ENOUGH_REPLICAS);
    broker.create("other", 1);
    assertThat(error(client.produce("other", batch("x")))).isEqualTo(NONE);
  }

  @Test
  void requestsThatWaitForMemoryReleaseTheirOwnMemorySoon() {
    broker.configure("t", 1 << 20, AppendLimits.DEFAULT, Compression.GZIP);
    MemoryBudget budget = new MemoryBudget(1 << 20);
    client.memory = budget.open(MemoryUse.PRODUCE);
    client.memory.holdAnyway(budget.limit());
    assertThat(await(begin(-1, batch("a".repeat(1_000))))).isEqualTo(NOT_LEADER_OR_FOLLOWER);
    assertThat(heldMs).isBetween(4_500L, 5_500L);
  }

  @Test
  void heldBatchesAreAuthorizedAgain() {
    broker.pause();
    var first = begin(-1, batch("a"));
    var second = begin(-1, batch("b"));
    broker.acls();
    Leases.grant(broker.session);
    assertThat(Stream.of(first, second).map(this::await)).containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(broker.values("t")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(shorts = {-1, 1})
  void aHoldEndsBeforeTheClientsTimeout(short acks) {
    broker.pause();
    var response = client.begin(TestClient.request("t", batch("a")).setAcks(acks).setTimeoutMs(1_000));
    assertThat(await(response)).map(TestClient::error).containsExactly(NOT_LEADER_OR_FOLLOWER);
    assertThat(heldMs).isBetween(400L, 999L);
  }

  @Test
  void aClientThatHasDisconnectedLeavesNoBatchesBehindUnlessItExpectsNoResponse() {
    broker.pause();
    var first = begin(-1, batch("a"));
    client.closed.complete(null);
    held.remove().run();
    var unacknowledged = begin(0, batch("z"));
    var second = begin(-1, batch("b"));
    Leases.grant(broker.session);
    assertThat(Stream.of(first, unacknowledged, second).map(this::await))
        .containsExactly(NOT_LEADER_OR_FOLLOWER, NONE, NOT_LEADER_OR_FOLLOWER);
    assertThat(broker.values("t")).containsExactly("z");
  }

  @Test
  void aStoppingBrokerHoldsNothing() {
    client.stopping = true;
    broker.pause();
    assertThat(begin(0, batch("a"))).isCompletedWithValue(NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void unchangedRetriesAreAcceptedInTheOriginalOrder() {
    rejectDuringOutage("a", "b");
    assertThat(send("c", "b", "a")).containsExactly(NOT_LEADER_OR_FOLLOWER, NOT_LEADER_OR_FOLLOWER, NONE);
    assertThat(send("c", "b", "c", "d")).containsExactly(NOT_LEADER_OR_FOLLOWER, NONE, NONE, NONE);
    assertThat(broker.values("t")).containsExactly("a", "b", "c", "d");
    assertThat(client.closing).isFalse();
  }

  @Test
  void aRebuiltRetryIsAcceptedOnlyIfItCannotSkipRecords() {
    rejectDuringOutage("a", "b");
    assertThat(send("ac", "abc", "d")).containsExactly(NOT_LEADER_OR_FOLLOWER, NONE, NONE);
    assertThat(broker.values("t")).containsExactly("a", "b", "c", "d");
    assertThat(client.closing).isFalse();
  }

  @Test
  void aBatchDoesNotOvertakeOneThatArrivedBeforeItsTopicWasKnown() {
    assertThat(error(client.produce("new", batch("a")))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    broker.create("new", 1);
    assertThat(Stream.of("b", "a", "b").map(value -> error(client.produce("new", batch(value)))))
        .containsExactly(NOT_LEADER_OR_FOLLOWER, NONE, NONE);
  }

  @Test
  void aClientThatDoesNotRetryContinuesAfterItWasIdle() {
    rejectDuringOutage("a");
    client.idleMs += 2_000;
    assertThat(send("b")).containsExactly(NONE);
  }

  @Test
  void aBusyClientThatDoesNotRetryIsDisconnectedInsteadOfStayingBlocked() {
    rejectDuringOutage("a");
    assertThat(send("b", "c", "d", "e", "f")).containsOnly(NOT_LEADER_OR_FOLLOWER);
    assertThat(client.closing).isFalse();
    broker.ticks.addAndGet(3_000);
    assertThat(send("g")).containsExactly(NOT_LEADER_OR_FOLLOWER);
    assertThat(client.closing).isTrue();
  }

  @Test
  void aBusyJavaClientThatDoesNotRetryContinuesAndItsLateRetriesFail() {
    client.retriesUnchanged = true;
    rejectDuringOutage("a");
    assertThat(send("b", "c", "d", "e", "f")).containsOnly(NOT_ENOUGH_REPLICAS);
    broker.ticks.addAndGet(3_000);
    assertThat(send("g", "h")).containsExactly(NOT_ENOUGH_REPLICAS, NONE);
    assertThat(client.closing).isFalse();
    client.idleMs += 2_000;
    assertThat(send("g", "f")).containsOnly(OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(send("i")).containsExactly(NONE);
    assertThat(broker.values("t")).containsExactly("h", "i");
    assertThat(client.retainedBytes).isZero();
  }

  @Test
  void aBatchThatSeemedAbandonedFailsIfItReturnsAfterALaterOne() {
    client.retriesUnchanged = true;
    rejectDuringOutage("a", "b");
    for (int round = 0; round < 20 && send("b").getFirst() != NONE; round++) {
      broker.ticks.addAndGet(1_000);
    }
    assertThat(send("a")).containsExactly(OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(broker.values("t")).containsExactly("b");
  }

  @Test
  void aJavaClientGetsTimeToSendItsOlderBatches() {
    client.retriesUnchanged = true;
    rejectDuringOutage("a", "b");
    var overtaking = begin(-1, batch("b"));
    assertThat(overtaking).isNotDone();
    var oldest = begin(-1, batch("a"));
    assertThat(Stream.of(overtaking, oldest).map(this::await)).containsExactly(NOT_ENOUGH_REPLICAS, NONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "abcdefghijklmnopqrstuvw"})
  void aJavaClientWhoseOlderBatchesHaveExpiredKeepsTheOrderOfTheOthers(String expired) {
    client.retriesUnchanged = true;
    rejectDuringOutage(expired.split(""));
    rejectDuringOutage("x", "y", "z");
    List<String> queue = List.of("z", "y", "x");
    for (int round = 0; round < 20 && !queue.isEmpty(); round++) {
      broker.ticks.addAndGet(1_000);
      queue = queue.stream().filter(value -> send(value).getFirst() != NONE).toList().reversed();
    }
    assertThat(broker.values("t")).containsExactly("x", "y", "z");
    assertThat(client.closing).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"10234", "32104", "30124", "24031", "43210"})
  void aBusyJavaClientReturnsToTheRightOrder(String firstRound) {
    client.retriesUnchanged = true;
    rejectDuringOutage("0", "1", "2", "3", "4");
    Deque<String> queue = new ArrayDeque<>(List.of(firstRound.split("")));
    char next = '5';
    for (int round = 0; round < 12 && !queue.isEmpty(); round++) {
      while (queue.size() < 5) {
        queue.add(String.valueOf(next++));
      }
      List<String> sent = List.copyOf(queue);
      queue.clear();
      sent.stream().filter(value -> send(value).getFirst() != NONE).forEach(queue::addFirst);
    }
    assertThat(queue).as("the rejected batches of the last round").isEmpty();
    assertThat(broker.values("t")).hasSize(next - '0').isSorted();
  }

  @Test
  void aPermanentRejectionDoesNotBlockLaterBatches() {
    rejectDuringOutage("a".repeat(100));
    broker.configure("t", 1 << 20, new AppendLimits(200, 0), null);
    assertThat(send("a".repeat(100), "b", "b".repeat(100), "c"))
        .containsExactly(Errors.MESSAGE_TOO_LARGE, NONE, Errors.MESSAGE_TOO_LARGE, NONE);
  }

  @Test
  void aBatchFailsPermanentlyIfThereIsNoMemoryToRememberItsRejection() {
    client.retriesUnchanged = true;
    client.maxRetainedBytes = 700;
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    assertThat(send("a", "b", "c", "b", "a")).containsExactly(NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS,
        OUT_OF_ORDER_SEQUENCE_NUMBER, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS);
    assertThat(error(client.produce("new", batch("x")))).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
    Outage.TOO_FEW_REPLICAS.end(broker, "t");
    assertThat(retryLikeJava(List.of("b", "a", "d"))).isEmpty();
    assertThat(broker.values("t")).containsExactly("a", "b", "d");
    assertThat(client.closing).isFalse();
    assertThat(client.retainedBytes).isZero();
  }

  /** Sends the queue, reversing it in each round, and returns the batches that have failed permanently. */
  private List<String> retryLikeJava(List<String> first) {
    List<String> failed = new ArrayList<>();
    Deque<String> queue = new ArrayDeque<>(first);
    for (int round = 0; round < 20 && !queue.isEmpty(); round++) {
      broker.ticks.addAndGet(4_000);
      List<String> sent = List.copyOf(queue);
      queue.clear();
      for (String value : sent) {
        Errors error = send(value).getFirst();
        if (error.exception() instanceof RetriableException) {
          queue.addFirst(value);
        } else if (error != NONE) {
          failed.add(value);
        }
      }
    }
    assertThat(queue).as("the rejected batches of the last round").isEmpty();
    return failed;
  }

  @Test
  void theNumberOfPartitionsIsLimitedOnlyByMemory() {
    broker.timer = (task, _) -> task.run();
    client.retriesUnchanged = true;
    assertThat(sendToAll("a")).containsOnly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    broker.create("new", 300);
    assertThat(sendToAll("b")).containsOnly(NOT_ENOUGH_REPLICAS);
    assertThat(client.retainedBytes).isPositive();
    assertThat(sendToAll("a")).containsOnly(NONE);
    assertThat(sendToAll("b")).containsOnly(NONE);
    assertThat(client.closing).isFalse();
    assertThat(client.retainedBytes).isZero();
  }

  private List<Errors> sendToAll(String value) {
    ByteBuffer[] batches = Stream.generate(() -> batch(value)).limit(300).toArray(ByteBuffer[]::new);
    return client.produce(TestClient.request("new", batches)).stream().map(TestClient::error).toList();
  }

  private static String[] letters(int count) {
    return IntStream.range(0, count).mapToObj(i -> Character.toString('0' + i)).toArray(String[]::new);
  }

  @ParameterizedTest
  @CsvSource({"true, 17", "true, 64", "false, 6", "false, 64"})
  void reversedRetriesKeepTheirOrderWithOrWithoutALibraryName(boolean named, int inFlight) {
    client.retriesUnchanged = named;
    String[] values = letters(inFlight);
    rejectDuringOutage(values);
    List<String> queue = List.of(values).reversed();
    for (int round = 0; round < 10 && !queue.isEmpty(); round++) {
      broker.ticks.addAndGet(4_000);
      queue = queue.stream().filter(value -> send(value).getFirst() != NONE).toList().reversed();
    }
    assertThat(broker.values("t")).containsExactly(values);
    assertThat(client.closing).isFalse();
    assertThat(client.retainedBytes).isZero();
  }

  @Test
  void anUnnamedClientThatRepeatsALaterBatchGetsTimeToSendTheOldest() {
    rejectDuringOutage("a", "b", "b");
    var overtaking = begin(-1, batch("b"));
    assertThat(overtaking).isNotDone();
    var oldest = begin(-1, batch("a"));
    assertThat(Stream.of(overtaking, oldest).map(this::await)).containsExactly(NOT_ENOUGH_REPLICAS, NONE);
  }

  @Test
  void anUnrecognizableRebuiltBatchIsNotTakenForAReversal() {
    // X stands for a compressed batch with the records a and b. Forgetting a and b would let c overtake it.
    rejectDuringOutage("a", "b", "c", "X", "X");
    for (int round = 0; round < 20 && !client.closing; round++) {
      broker.ticks.addAndGet(1_000);
      assertThat(send("X", "c")).doesNotContain(NONE);
    }
    assertThat(client.closing).isTrue();
  }

  @Test
  void aClientThatRetriesItsOldestBatchMaySendManyNewBatches() {
    client.retriesUnchanged = true;
    rejectDuringOutage("a", "b", "c");
    assertThat(send("a", "c", "b")).containsExactly(NONE, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS);
    broker.ticks.addAndGet(3_000);
    assertThat(send(letters(10))).containsOnly(NOT_ENOUGH_REPLICAS);
    assertThat(client.closing).isFalse();
  }

  @Test
  void aJavaClientWithMoreThan64RejectedBatchesGetsErrorsForTheOldest() {
    client.retriesUnchanged = true;
    List<String> values = List.of(letters(70));
    rejectDuringOutage(letters(70));
    assertThat(retryLikeJava(values.reversed())).containsExactlyInAnyOrderElementsOf(values.subList(0, 6));
    assertThat(broker.values("t")).isEqualTo(values.subList(6, 70));
    assertThat(client.closing).isFalse();
  }

  @Test
  void theBatchesThatAJavaClientAbandonsInALongOutageDoNotFillTheMemory() {
    client.retriesUnchanged = true;
    client.maxRetainedBytes = 10_000;
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    for (int i = 0; i < 200; i++) {
      client.idleMs += 100;
      assertThat(await(begin(-1, batch("value-" + i)))).isEqualTo(NOT_ENOUGH_REPLICAS);
    }
  }

  static LongStream seeds() {
    return SeedRange.configured().stream();
  }

  @Tag("simulation")
  @ParameterizedTest
  @MethodSource("seeds")
  void everyRecordIsWrittenOnceAndInOrderUnderRandomOutages(long seed) {
    SeedRange.run(seed, _ -> {
      for (PlainProducer.Style style : PlainProducer.Style.values()) {
        String topic = style.name();
        broker.create(topic, 1);
        List<String> sent = new PlainProducer(broker, topic, style, seed).run();
        assertThat(broker.values(topic)).as(topic).isEqualTo(sent);
      }
    });
  }
}
