package io.ottla.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.ManualLeadership;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.core.IdRetention;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.Record;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One of six registered brokers takes over all transaction coordinators. Everything runs on the test's thread. */
class TransactionTakeoverTest {
  private static final int BROKERS = 6;
  private static final int PARTITIONS = 24;
  private static final long HEAP = 2_400_000;
  private static final int TIMEOUT_MS = 60_000;

  private final MetadataLog metadata = MetadataLog.withBrokers(BROKERS);
  private final Participants orders =
      Participants.of(List.of(new TopicIdPartition(metadata.create("orders", 1, 1), 0)), List.of());
  private final List<List<Record>> logs = Stream.<List<Record>>generate(ArrayList::new).limit(PARTITIONS).toList();
  private long nowMs = 1_000_000;
  private long producerIds;
  private int loads;

  private final class Broker implements StateTopic {
    final HeapLedger heap;
    final TransactionMemory memory;
    final TransactionCoordinators coordinators;
    private final Map<Integer, ManualLeadership> leaderships = new TreeMap<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    Broker(long heapBytes, int epoch, IntPredicate leads) {
      heap = new HeapLedger(new HeapPlan(heapBytes));
      memory = new TransactionMemory(heap.account(HeapShare.OPEN_TRANSACTIONS),
          heap.account(HeapShare.IDLE_TRANSACTIONS), IdRetention.DEFAULT);
      IntStream.range(0, PARTITIONS).filter(leads)
          .forEach(partition -> leaderships.put(partition, new ManualLeadership(epoch, logs.get(partition))));
      leaderships.values().forEach(leadership -> leadership.beforeReplay = () -> loads++);
      BrokerView view = new FixedView(1, 1, metadata.image());
      MarkerCalls leaders =
          (_, _, partitions, _) -> CompletableFuture.completedFuture(new MarkerCalls.Written(partitions));
      MarkerWriter markers = new MarkerWriter(view, leaders, _ -> leaders, _ -> new CompletableFuture<>(), () -> nowMs);
      coordinators = new TransactionCoordinators(this, new TransactionServices(view, markers,
          () -> OptionalLong.of(producerIds++), memory, TIMEOUT_MS, () -> new Now(nowMs, nowMs), (delayMs, task) -> {
            if (delayMs == 0) { // markers never fail here, so no retry is needed
              tasks.add(task);
            }
          }));
    }

    @Override
    public String name() {
      return "transactions";
    }

    @Override
    public int partitions() {
      return PARTITIONS;
    }

    @Override
    public boolean isAssigned(int partition) {
      return leaderships.containsKey(partition);
    }

    @Override
    public StatePartition lead(int partition) {
      return new StatePartition(new TopicIdPartition(new UUID(0, 1), partition), PARTITIONS, 1,
          Objects.requireNonNull(leaderships.get(partition)));
    }

    void runRounds() {
      for (int i = 0; i < 2 * PARTITIONS; i++) {
        coordinators.runtime().round();
        commit();
      }
    }

    private void commit() {
      leaderships.values().forEach(leadership -> leadership.commit(leadership.log.size()));
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    }

    private <A> CompletableFuture<A> call(TransactionCall<A> call) {
      CompletableFuture<A> response = coordinators.call(call, 0);
      commit();
      return response;
    }

    /** Opens transactions until one is rejected, and returns their number. */
    int fill() {
      runRounds();
      int opened = 0;
      for (int i = 0;; i++) {
        String id = "id-" + i;
        if (isAssigned(StatePartition.partitionOf(id, PARTITIONS))) {
          Producer producer = call(new TransactionCall.Init(id, "", TIMEOUT_MS, null)).resultNow();
          if (call(new TransactionCall.Join(id, producer, orders, true)).isCompletedExceptionally()) {
            return opened;
          }
          opened++;
        }
      }
    }
  }

  private int fillAllBrokers(long heapBytes) {
    return IntStream.range(0, BROKERS)
        .map(broker -> new Broker(heapBytes, 1, partition -> partition % BROKERS == broker).fill()).sum();
  }

  @Test
  void theTransactionsOfSixFullBrokersLoadEvenIfQueuesFillTheHeap() {
    int opened = fillAllBrokers(HEAP);
    Broker last = new Broker(HEAP, 2, _ -> true);
    HeapAccount queues = last.heap.account(HeapShare.QUEUES);
    queues.add(HEAP / 4 * 3);
    last.runRounds();

    assertThat(last.coordinators.stats().open()).isEqualTo(opened);
    assertThat(last.memory.used()).isGreaterThan(HEAP / 4);
    assertThat(queues.canKeepLoaded(0)).isFalse();
    assertThat(queues.canKeepLoaded(-last.memory.used())).isTrue();
  }

  @Test
  void transactionsThatExceedTheHeapLoadWhenTheEarlierOnesHaveEnded() {
    int opened = fillAllBrokers(4 * HEAP);
    Broker last = new Broker(HEAP, 2, _ -> true);
    last.runRounds();
    assertThat(last.memory.used()).as("at most one partition above the bound").isBetween(HEAP / 4 * 3, HEAP / 6 * 5);
    assertThat(last.coordinators.runtime().unloadedPartitions()).isPositive();

    int before = loads;
    last.runRounds();
    assertThat(loads).isEqualTo(before);

    for (int i = 0; i < 2; i++) {
      nowMs += 2 * TIMEOUT_MS;
      last.runRounds();
    }
    assertThat(last.coordinators.runtime().unloadedPartitions()).isZero();
    assertThat(last.coordinators.stats().aborted()).isEqualTo(opened);
  }
}
