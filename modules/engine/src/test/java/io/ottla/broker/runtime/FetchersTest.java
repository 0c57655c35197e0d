package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.settings.ThrottleConfigs;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How broker 2 divides its work among fetchers and threads, with {@code num.replica.fetchers=2}. */
class FetchersTest extends SteppedBrokers {
  /** The number of tasks in each call of {@link LogDirectory#concurrently} on broker 2. */
  private final List<Integer> concurrentTasks = new ArrayList<>();
  private long clockStepMs;
  private int fetchersOfEachKind = 2;

  @Override
  LogDirectory decorate(int id, LogDirectory disk) {
    return (LogDirectory) Proxy.newProxyInstance(LogDirectory.class.getClassLoader(),
        new Class<?>[] {LogDirectory.class}, (_, method, arguments) -> {
          if (id == 2 && method.getName().equals("concurrently")) {
            concurrentTasks.add(((Collection<?>) arguments[0]).size());
          }
          return method.invoke(disk, arguments);
        });
  }

  @Override
  long readClock() {
    nowMs += clockStepMs;
    return nowMs;
  }

  @Override
  int fetchersOfEachKind() {
    return fetchersOfEachKind;
  }

  /** Restarts broker 2, so that one response has all its in-sync partitions. */
  private void useOneFetcher() throws InterruptedException {
    fetchersOfEachKind = 1;
    stop(2);
    start(2);
  }

  private Set<FetcherId> fetchers() {
    return Objects.requireNonNull(broker(2).fetchers).loops().keySet();
  }

  private FetchRounds fetcherOf(UUID topic, boolean inSync) {
    return rounds(2, FetcherId.of(1, new TopicIdPartition(topic, 0), inSync, 2));
  }

  private FetchRequest next(FetchRounds fetcher) {
    return Objects.requireNonNull(fetcher.next(nowMs));
  }

  private void round(FetchRounds fetcher) {
    fetcher.flush(fetcher.append(exchange(1, next(fetcher))));
  }

  private UUID backlog() {
    UUID topic = topic(1, 1, 1, 2, 3);
    changeIsr(topic, 1, 1, 3);
    IntStream.range(0, 9).forEach(_ -> append(topic, 0));
    return topic;
  }

  @Test
  void replicasAreSpreadOverTheFetchersOfTheirKind() {
    topic(8, 1, 1, 2);
    backlog();
    assertThat(fetchers()).hasSize(3).contains(new FetcherId(1, 2)).anyMatch(FetcherId::catchesUp);
  }

  @Test
  void aWriteIsAcknowledgedWhileTheResponseWithABacklogIsInFlight() {
    UUID live = topic(1, 1, 1, 2);
    UUID behind = backlog();
    FetchRounds catchingUp = fetcherOf(behind, false);
    LeaderFetchCalls.Reply inFlight = exchange(1, next(catchingUp));

    CompletableFuture<AppendOutcome> write = append(live, 0);
    round(fetcherOf(live, true));
    round(fetcherOf(live, true));
    assertThat(write).isCompleted();
    assertThat(replica(1, live, 0).highWatermark()).isEqualTo(2);
    assertThat(end(2, behind)).isEqualTo(1);

    catchingUp.flush(catchingUp.append(inFlight));
    assertThat(end(2, behind)).isEqualTo(10);
    assertThat(exchange(1, next(catchingUp)).header().sessionGoesOn()).isTrue();
  }

  @Test
  void aFetcherDoesNotApplyAResponseToAPartitionThatHasMoved() {
    UUID topic = topic(1, 1, 1, 2, 3);
    var _ = append(topic, 0);
    FetchRounds old = fetcherOf(topic, true);
    List<FetchRounds.Received> response = old.receive(exchange(1, next(old)));
    changeIsr(topic, 1, 1, 3);
    assertThat(old.append(response)).isEmpty();
    round(fetcherOf(topic, false));
    assertThat(end(2, topic)).isEqualTo(2);
  }

  @Test
  void theNewFetcherReportsRecordsSoonAfterTheOldOneHasFlushedThem() {
    UUID topic = backlog();
    FetchRounds old = fetcherOf(topic, false);
    List<LocalReplica> unflushed = old.append(exchange(1, next(old)));
    changeIsr(topic, 1, 1, 2, 3);
    FetchRounds third = rounds(3, FetcherId.of(1, new TopicIdPartition(topic, 0), true, 2));
    round(third);
    round(third);

    FetchRounds current = fetcherOf(topic, true);
    FetchRequest early = next(current);
    assertThat(early.maxWaitMs()).isEqualTo(5);
    current.flush(current.append(exchange(1, early)));
    assertThat(replica(1, topic, 0).highWatermark()).isEqualTo(1);
    old.flush(unflushed);
    round(current);
    assertThat(replica(1, topic, 0).highWatermark()).isEqualTo(10);
  }

  /** Every 30 s, a request makes the leader record all positions that wait in its session again. */
  @Test
  void theOldSessionNeverReplacesTheProgressOfTheNewFetcher() {
    UUID topic = topic(8, 1, 1, 2, 3);
    changeIsr(topic, 1, 1, 3);
    var _ = append(topic, 0);
    round(fetcherOf(topic, false));
    round(fetcherOf(topic, false));
    nowMs += 30_000;
    round(fetcherOf(topic, true));

    changeIsr(topic, 1, 1, 2);
    assertThat(replica(1, topic, 0).highWatermark()).isEqualTo(2);
  }

  @Test
  void oneSilentFetcherStopsTheRedirectsBeforeItStopsTheReads() {
    topic(8, 1, 1, 2);
    FetchRounds healthy = rounds(2, 1);
    assertThat(next(healthy).declinesConsumers()).isFalse();
    nowMs += 2_500;
    assertThat(next(healthy).declinesConsumers()).isTrue();
    assertThat(broker(2).manager.isResponding(1)).isTrue();
    nowMs += 2_000;
    round(healthy);
    assertThat(broker(2).manager.isResponding(1)).isFalse();
  }

  @Test
  void concurrentFetchersShareTheThrottle() {
    set(ConfigResource.broker(2), ThrottleConfigs.FOLLOWER_RATE.name(), 20_000);
    addReplica(topic(8, 60, 1), 2);
    List<FetchRounds> both = List.of(rounds(2, new FetcherId(1, 1)), rounds(2, new FetcherId(1, 3)));
    for (long end = nowMs + 10_000; nowMs < end; nowMs += STEP_MS) {
      List<FetchRequest> requests = both.stream().map(this::next).toList();
      for (int i = 0; i < both.size(); i++) {
        both.get(i).flush(both.get(i).append(exchange(1, requests.get(i))));
      }
    }
    assertThat(broker(2).manager.throttleStats().received().bytes()).isBetween(190_000L, 210_000L);
  }

  /** Returns the size limit of the responses from broker 1 if broker 2 follows this many leaders. */
  private int responseLimit(int leaders, MemoryBudget memory) {
    UUID topic = topic(leaders, 0, 1, 2);
    try (Fetchers fetchers = new Fetchers(new FetchServices(this::readClock, broker(2).session,
        new FetchServices.FetchSettings(500, 1 << 20, 32 << 20, true, false, 2), TestHost.NOBODY,
        _ -> Optional.empty(), new AtomicLong(), broker(2).failures::add, memory,
        BrokerThrottle.receiving(2, log::image, this::readClock)), _ -> {})) {
      IntStream.range(0, leaders).forEach(i -> fetchers.follow(Map.of(replica(2, topic, i), i + 1)));
      return next(fetchers.loops().values().iterator().next().rounds()).maxBytes();
    }
  }

  @Test
  void theResponsesOfAllLeadersTogetherFitIntoHalfOfTheBudget() {
    MemoryBudget memory = new MemoryBudget(100 << 20);
    for (int leaders : List.of(2, 20)) {
      assertThat(4L * leaders * responseLimit(leaders, memory)).isBetween(memory.limit() / 4, memory.limit() / 2);
    }
  }

  @Test
  void responsesKeepAMinimumSizeWithoutFreeMemory() {
    assertThat(responseLimit(20, new MemoryBudget(0))).isEqualTo(64 * 1024);
  }

  /** Takes a fetcher through its rounds in single steps, so that a move can happen between any two of them. */
  private final class Stepper {
    private final FetchRounds fetcher;
    private Runnable step = this::request;

    Stepper(FetchRounds fetcher) {
      this.fetcher = fetcher;
    }

    private void request() {
      FetchRequest request = fetcher.next(nowMs);
      if (request != null) {
        step = () -> serve(request);
      }
    }

    private void serve(FetchRequest request) {
      LeaderFetchCalls.Reply reply = exchange(1, request);
      step = () -> receive(reply);
    }

    private void receive(LeaderFetchCalls.Reply reply) {
      List<FetchRounds.Received> response = fetcher.receive(reply);
      step = () -> write(response);
    }

    private void write(List<FetchRounds.Received> response) {
      List<LocalReplica> appended = fetcher.append(response);
      step = () -> {
        fetcher.flush(appended);
        step = this::request;
      };
    }
  }

  @Test
  void movesAtAnyStepNeitherCommitUnflushedRecordsNorStopTheReplication() {
    UUID topic = topic(8, 1, 1, 2);
    set(ConfigResource.CLUSTER, "min.insync.replicas", 2);
    changeIsr(topic, 1, 1);
    List<Stepper> both = List.of(new Stepper(fetcherOf(topic, true)), new Stepper(fetcherOf(topic, false)));
    Random random = new Random(1);
    for (int run = 0; run < 100; run++) {
      for (int i = 0; i < 40; i++) {
        switch (random.nextInt(12)) {
          case 0 -> changeIsr(topic, 1, 1);
          case 1 -> changeIsr(topic, 1, 1, 2);
          case 2 -> {
            nowMs += 30_000; // the leader records the waiting positions again
            Leases.grant(broker(1).session);
          }
          case 3, 4 -> {
            if (state(topic, 0).isr().contains(2)) {
              var _ = append(topic, 0);
            }
          }
          default -> {
            Stepper one = both.get(random.nextInt(2));
            IntStream.range(0, random.nextInt(1, 8)).forEach(_ -> one.step.run());
          }
        }
        assertThat(replica(1, topic, 0).highWatermark())
            .isLessThanOrEqualTo(replica(2, topic, 0).log().durableOffset());
      }
      changeIsr(topic, 1, 1, 2);
      IntStream.range(0, 40).forEach(i -> both.get(i % 2).step.run());
      assertThat(replica(1, topic, 0).highWatermark()).isEqualTo(end(1, topic));
    }
    assertThat(end(2, topic)).isGreaterThan(100);
  }

  @Test
  void aLeaderLimitsTheSessionsOfAFollower() {
    FetchRequest request = new FetchRequest("c", 2, 1, 1, 0, 1, 1, List.of(),
        new FetchRequest.Session(1, 0, FetchRequest.Session.MAX_FETCHERS));
    assertThatThrownBy(() -> exchange(1, request)).hasMessageContaining("between 0 and 31");
  }

  @Test
  void theDefaultNumberOfFetchersFollowsTheCpusAndTheHeap() {
    assertThat(IntStream.of(2, 16, 64).map(cpus -> Fetchers.count(0, cpus, 8L << 30))).containsExactly(1, 4, 8);
    assertThat(Fetchers.count(0, 64, 128L << 20)).isOne();
    assertThat(Fetchers.count(3, 64, 128L << 20)).isEqualTo(3);
  }

  @Test
  void aLeaderThatReadsSlowlyRespondsWithTheRecordsThatItHas() throws Exception {
    useOneFetcher();
    UUID topic = topic(20, 0, 1, 2);
    IntStream.range(0, 20).forEach(partition -> append(topic, partition));
    FetchRequest request = next(rounds(2, 1));
    clockStepMs = 100;
    List<FetchResponse.Partition> parts = exchange(1, request).header().partitions();
    assertThat(parts).hasSize(20).filteredOn(part -> part.recordsLength() > 0).hasSizeBetween(1, 6);
  }

  /** Applies the next response from a leader, and returns the number of partitions that were applied concurrently. */
  private int appliedConcurrently(int leader) {
    FetchRounds fetcher = rounds(2, leader);
    List<FetchRounds.Received> response = fetcher.receive(exchange(leader, next(fetcher)));
    concurrentTasks.clear();
    List<LocalReplica> appended = fetcher.append(response);
    int count = concurrentTasks.isEmpty() ? 0 : concurrentTasks.getFirst();
    fetcher.flush(appended);
    return count;
  }

  @Test
  void truncationsAreConcurrentAndPlainAppendsNeedNoOtherThread() throws Exception {
    useOneFetcher();
    UUID topic = topic(20, 1, 1, 2, 3);
    IntStream.range(0, 20).forEach(partition -> append(topic, partition));
    assertThat(appliedConcurrently(1)).isZero();
    assertThat(end(2, topic)).isEqualTo(2);

    IntStream.range(0, 20).forEach(partition -> log.change(topic, partition, List.of(2, 3), 3));
    publish();
    assertThat(appliedConcurrently(3)).isEqualTo(20);
    assertThat(end(2, topic)).isEqualTo(1);
  }

  @Test
  void logStartsMoveConcurrently() throws Exception {
    useOneFetcher();
    UUID topic = topic(20, 2, 1, 2);
    for (LocalReplica leader : broker(1).manager.hosted()) {
      leader.changeLog(highWatermark -> leader.log().deletion().raiseLogStart(1, highWatermark) == 1);
    }
    assertThat(appliedConcurrently(1)).isEqualTo(20);
    assertThat(replica(2, topic, 19).log().logStartOffset()).isEqualTo(1);
  }

  @Test
  void segmentsRollConcurrently() throws Exception {
    useOneFetcher();
    UUID topic = topic(3, 0, 1, 2);
    for (int rolls : List.of(0, 3)) {
      for (int partition = 0; partition < 3; partition++) {
        BatchBuilder batch = new BatchBuilder(64);
        batch.add(System.currentTimeMillis(), null, new byte[600_000], List.of());
        assertThat(broker(1).manager.append(new TopicIdPartition(topic, partition), batch.build(), 1, 60_000)).isDone();
      }
      assertThat(appliedConcurrently(1)).isEqualTo(rolls);
    }
    assertThat(end(2, topic)).isEqualTo(2);
  }
}
