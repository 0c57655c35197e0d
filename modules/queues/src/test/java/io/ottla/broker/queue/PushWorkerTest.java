package io.ottla.broker.queue;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.webhook.WebhookSender.Result;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscription on the production coordinator, whose receiver is overloaded or is replaced. */
class PushWorkerTest {
  private static final long DAY_MS = 86_400_000;
  private static final Webhook OLD = new Webhook("https://old.example/", 1_000, Webhook.State.ACTIVE, "", null, 0);
  private static final Webhook NEW = new Webhook("https://new.example/", 1_000, Webhook.State.ACTIVE, "", null, 0);

  private final SimQueueBroker broker = new SimQueueBroker(new QueueRules());
  private final List<Long> posted = new ArrayList<>();
  private final List<Long> accepted = new ArrayList<>();
  private LongFunction<Result> receiver = _ -> response(204, 0);

  private static Result response(int status, long retryAfterMs) {
    return new Result(status, "status " + status, retryAfterMs);
  }

  private void subscribe(int records, Long... waitsMs) {
    broker.webhooks = (_, _, _, message) -> {
      long offset = message.record().offset();
      posted.add(offset);
      Result result = receiver.apply(offset);
      if (Integer.valueOf(204).equals(result.status())) {
        accepted.add(offset);
      }
      return result;
    };
    IntStream.range(0, records).forEach(_ -> broker.topics.append(0));
    broker.put(broker.define("hook", new QueueSettings(6_000, waitsMs.length + 1, List.of(waitsMs), null, 10), OLD));
  }

  private QueueDefinition subscription() {
    return requireNonNull(broker.image().queues().get("hook"));
  }

  private void change(UnaryOperator<Webhook> change) {
    Webhook old = requireNonNull(subscription().webhook());
    broker.put(subscription().with(subscription().settings(), change.apply(old).succeeding(old)));
  }

  private void runSeconds(int seconds) {
    for (int step = 0; step < 2 * seconds; step++) {
      broker.round();
      broker.runTasks();
      while (broker.log.uncommitted() > 0) {
        broker.log.commitAll();
        broker.runTasks();
      }
      broker.timeMs += 500;
    }
  }

  private QueueCall.Status status() {
    CompletableFuture<QueueCall.Status> status =
        broker.call(new QueueCall.Describe(QueueCall.Target.of(subscription())));
    broker.log.onWait = broker.log::commitAll;
    broker.runTasks();
    broker.log.onWait = () -> {};
    return status.resultNow();
  }

  /** Subscribes with order by key, to records whose keys repeat in rotation. */
  private void subscribeOrdered(int records, int keys, Long... waitsMs) {
    subscribe(0, waitsMs);
    broker.put(subscription().with(subscription().settings().withOrdering(true), OLD));
    IntStream.range(0, records).forEach(i -> broker.topics.appendKeyed(0, new byte[] {(byte) (i % keys)}));
  }

  private void assertPostedInOrder(int keys) {
    IntStream.range(0, keys)
        .forEach(key -> assertThat(posted.stream().filter(offset -> offset % keys == key)).isSorted());
  }

  @Test
  void aPauseAlsoStopsTheReceiveRequestThatIsAlreadyWaiting() {
    subscribe(0, 100L);
    broker.put(subscription().with(subscription().settings().withFilter("key != null"), OLD));
    runSeconds(1);
    change(webhook -> webhook.in(Webhook.State.PAUSED));
    runSeconds(1);
    broker.topics.append(SimTopics.WORK, 0, new Record(0, 0, null, new byte[1], List.of()));
    broker.topics.appendKeyed(0, new byte[] {1});
    runSeconds(15);
    assertThat(status().counts().filtered()).as("the subscription has read nothing").isZero();

    change(webhook -> webhook.in(Webhook.State.ACTIVE));
    runSeconds(1);
    assertThat(status().counts().filtered()).isOne();
    assertThat(posted).containsExactly(1L);
  }

  @Test
  void aRetryHoldsBackOnlyItsKeyUntilTheRecordIsDead() {
    receiver = offset -> response(offset == 0 ? 500 : 204, 0);
    subscribeOrdered(300, 3, 10_000L);
    runSeconds(5);
    assertThat(accepted).hasSize(200).noneMatch(offset -> offset % 3 == 0);
    assertThat(status().counts().waitingForKey()).isEqualTo(99);

    runSeconds(10);
    assertThat(accepted).hasSize(299);
    assertPostedInOrder(3);
  }

  @Test
  void anOutageKeepsTheOrderAndKillsNoRecord() {
    receiver = _ -> response(502, 0);
    subscribeOrdered(300, 3, 100L);
    runSeconds(300);
    assertThat(status().counts().dead()).isZero();

    receiver = _ -> response(204, 0);
    runSeconds(35);
    assertThat(accepted).hasSize(300);
    assertPostedInOrder(3);
  }

  @Test
  void theOnlyKeyDoesNotYieldItsProbesToBlockedRecords() {
    receiver = _ -> response(502, 0);
    subscribeOrdered(100, 1, Collections.nCopies(19, 100L).toArray(Long[]::new));
    runSeconds(280);
    receiver = _ -> response(204, 0);
    runSeconds(35);
    assertThat(accepted).hasSize(100);
  }

  @Test
  void retryAfterPausesTheWholeSubscription() {
    receiver = _ -> response(429, 120_000);
    subscribe(500, 5_000L);
    long startMs = broker.timeMs;
    runSeconds(119);
    assertThat(posted).containsExactly(0L);
    assertThat(status().throttledUntilMs()).isBetween(startMs + 120_000, startMs + 122_000);

    receiver = _ -> response(204, 0);
    runSeconds(6);
    assertThat(accepted).hasSize(500).doesNotHaveDuplicates();
    assertThat(status().throttledUntilMs()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"429,0,3", "502,0,500", "504,0,500", "503,30000,500"})
  void anOutageGetsFewRequestsAndKillsNoRecord(int status, long retryAfterMs, int records) {
    receiver = _ -> response(status, retryAfterMs);
    subscribe(records, 100L);
    runSeconds(600);
    assertThat(posted).hasSizeBetween(15, 25);
    assertThat(status().counts().dead()).isZero();

    receiver = _ -> response(204, 0);
    runSeconds(35);
    assertThat(accepted).hasSize(records);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 500, 503})
  void otherFailuresDelayOnlyTheirRecords(int status) {
    receiver = _ -> response(status, 0);
    subscribe(30, DAY_MS);
    runSeconds(2);
    assertThat(posted).hasSize(30);
    assertThat(status().throttledUntilMs()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"0,10", "3600000,310"})
  void aRecordThatIsAlwaysRefusedHoldsUpTheOthersForOnePause(long retryAfterMs, int seconds) {
    receiver = offset -> offset == 0 ? response(429, retryAfterMs) : response(204, 0);
    subscribe(100, 100L, 100L);
    runSeconds(seconds);
    assertThat(accepted).hasSize(99);
    assertThat(status().counts().dead()).as("without a long Retry-After, the record has used its attempts")
        .isEqualTo(retryAfterMs == 0 ? 1 : 0);
  }

  @Test
  void aRunOfRecordsThatAreAlwaysRefusedDoesNotTakeAllProbes() {
    receiver = offset -> offset < 70 ? response(502, 1_000) : response(204, 0);
    subscribe(80, 100L);
    runSeconds(600);
    assertThat(accepted).hasSize(10);
  }

  @ParameterizedTest
  @CsvSource({"2,429,0", "500,502,0", "500,429,1000", "20,503,120000"})
  void recordsThatAreAlwaysRefusedDieAfterThePausesAndTheirSchedule(int records, int status, long retryAfterMs) {
    receiver = _ -> response(status, retryAfterMs);
    subscribe(records, 5_000L, 600_000L);
    runSeconds(900);
    assertThat(status().counts().dead()).isZero();
    runSeconds(1_100);
    assertThat(status().counts().dead()).isEqualTo(records);
  }

  @Test
  void aLongRunOfRefusedRecordsHoldsUpTheOthersOnlyOnce() {
    receiver = offset -> offset < 200 ? response(502, 0) : response(204, 0);
    subscribe(210, 5_000L, 60_000L, 60_000L, 60_000L, 60_000L, DAY_MS);
    runSeconds(940);
    assertThat(accepted).hasSize(10);
    for (int record = 1; record <= 30; record++) {
      broker.topics.append(0);
      runSeconds(10);
      assertThat(accepted).hasSize(10 + record);
    }
    assertThat(status().counts().dead()).as("the successes have not used up the schedule").isZero();
  }

  @Test
  void theBacklogFlowsPromptlyAfterALongOutage() {
    receiver = _ -> response(502, 0);
    subscribe(300, 5_000L, DAY_MS, DAY_MS);
    runSeconds(1_500);
    receiver = _ -> response(204, 0);
    runSeconds(35);
    assertThat(accepted).hasSize(300).doesNotHaveDuplicates();
  }

  /** The waits are the first ones of the default schedule. */
  @ParameterizedTest
  @CsvSource(value = {"503", "refused"}, nullValues = "refused")
  void aMinuteWithoutAReceiverKillsNoRecord(@Nullable Integer status) {
    receiver = _ -> new Result(status, "unavailable", 0);
    subscribe(100, 5_000L, 300_000L, 1_800_000L);
    runSeconds(60);
    receiver = _ -> response(204, 0);
    runSeconds(280);
    assertThat(accepted).hasSize(100);
  }

  enum Restart {
    NEW_URL,
    RESUME,
    RESUME_WITHOUT_A_COORDINATOR,
    NEW_URL_WHOSE_EFFECT_IS_PARTLY_LOST
  }

  @ParameterizedTest
  @EnumSource
  void aRestartMakesRetriesDueButNotDelayedRecords(Restart restart) {
    broker.topics.append(0, DeliverAt.header(broker.timeMs + DAY_MS));
    // The attempts of the last records do not count, because they follow the first 429.
    receiver = offset -> offset < 70 ? response(500, 0) : response(429, 3_600_000);
    subscribe(80, DAY_MS, DAY_MS);
    runSeconds(310);
    assertThat(posted).hasSize(71);

    receiver = offset -> response(offset == 1 ? 500 : 204, 0);
    restart(restart);
    runSeconds(2);
    assertThat(accepted).hasSize(79).doesNotContain(0L);

    posted.clear();
    broker.failOver(0, 0, true);
    runSeconds(2);
    assertThat(posted).as("a restart applies once").isEmpty();
  }

  private void restart(Restart restart) {
    switch (restart) {
      case NEW_URL -> change(_ -> NEW);
      case RESUME -> {
        change(webhook -> webhook.in(Webhook.State.PAUSED));
        runSeconds(1);
        change(webhook -> webhook.in(Webhook.State.ACTIVE));
      }
      case RESUME_WITHOUT_A_COORDINATOR -> {
        broker.failOver(0, 0, true);
        change(webhook -> webhook.in(Webhook.State.PAUSED));
        change(webhook -> webhook.in(Webhook.State.ACTIVE));
      }
      case NEW_URL_WHOSE_EFFECT_IS_PARTLY_LOST -> {
        change(_ -> NEW);
        broker.round();
        broker.runTasks();
        broker.failOver(broker.log.uncommitted() - 1, 0, true);
      }
    }
  }

  @Test
  void anAttemptAtTheOldUrlThatFailsAfterTheChangeIsRepeatedImmediately() {
    receiver = _ -> {
      receiver = _ -> response(204, 0);
      change(_ -> NEW);
      status(); // the coordinator applies the change while the attempt is in progress
      return response(429, 120_000);
    };
    subscribe(1, DAY_MS);
    runSeconds(3);
    assertThat(accepted).containsExactly(0L);
  }

  @Test
  void otherChangesLeaveRetriesWaiting() {
    receiver = _ -> response(500, 0);
    subscribe(1, DAY_MS);
    runSeconds(2);
    change(webhook -> webhook.in(Webhook.State.ACTIVE));
    change(webhook -> new Webhook(webhook.url(), 2_000, webhook.state(), "other", null, 0));
    runSeconds(2);
    assertThat(posted).hasSize(1);
  }
}
