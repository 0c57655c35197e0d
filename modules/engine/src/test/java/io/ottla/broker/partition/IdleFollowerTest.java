package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.replica.IsrProposal;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.wire.replica.FetchRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A follower that has waited for long at an idle partition is not late when a record comes; one that has stopped asking
 * is (P22).
 */
class IdleFollowerTest {
  private static final long LAG_MS = 10_000;
  private static final long LATER_MS = 25_000;
  private static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 2), 0);
  static final BrokerStates BROKERS = new BrokerStates() {
    @Override
    public long brokerEpoch(int brokerId) {
      return 1;
    }

    @Override
    public boolean active(int brokerId) {
      return true;
    }
  };

  private final AtomicLong nowMs = new AtomicLong();
  private final List<IsrProposal> proposals = new ArrayList<>();
  private final Purgatory purgatory = new Purgatory();
  private final PendingFetchUpdates news = new PendingFetchUpdates(EventLoop.NONE);
  private final Partition partition;
  private final DelayedFetch fetch;

  IdleFollowerTest() {
    MemoryDisk disk = new MemoryDisk();
    LogStore store = new LogStore(disk, LogConfig.DEFAULT);
    store.start();
    PartitionLog log = store.create(new PartitionMetadata(ID, "orders", new UUID(3, 4)));
    BrokerClock clock = new BrokerClock(nowMs::get, nowMs::get, List.of());
    PartitionContext context = new PartitionContext(clock,
        new BrokerSession(1, 600_000, clock, nowMs::get, new MetadataCatalog()),
        BROKERS, true, purgatory, _ -> {}, (_, proposal) -> proposals.add(proposal), (_, _) -> {}, _ -> {},
        new LongAdder(), PartitionObserver.NONE);
    LocalReplica replica = new LocalReplica(ID, "orders",
        new LogDir("dir", new UUID(5, 6), store, new DirectoryState(disk), List.of()), log,
        new PartitionReplica(1, log, 0, new ReplicationSettings(true, LAG_MS), (_, _) -> {}), context);
    replica.apply(new PartitionView(PartitionState.created(List.of(1, 2), List.of(1, 2),
        Collections.nCopies(2, PartitionState.UNASSIGNED_DIRECTORY)), 1));
    partition = new Partition(replica, context);
    FetchRequest.Partition asked = new FetchRequest.Partition(ID.topicId(), 0, new UUID(7, 8), 0, 0, -1, 0, 0, 0,
        1_000);
    fetch = new DelayedFetch(2, asked, news);
    assertThat(partition.followers().fetch(new FetchRequest("c", 2, 1, 1, 500, 1, 1_000, List.of(asked)), fetch, null))
        .isNull();
    replica.isr().check();
    nowMs.set(LATER_MS);
  }

  @AfterEach
  void stop() {
    purgatory.close();
  }

  private void appendAndCheck() {
    BatchBuilder batch = new BatchBuilder(64);
    batch.add(1, null, new byte[] {1}, List.of());
    assertThat(partition.append(batch.build(), -1, 60_000)).isNotDone();
    partition.replica().isr().check();
  }

  @Test
  void oneThatGoesOnAskingStaysInTheIsr() {
    news.onRequest(LATER_MS);
    appendAndCheck();
    assertThat(proposals).isEmpty();
  }

  @Test
  void alsoWhenItsFetchHasJustBeenAnswered() {
    news.onRequest(LATER_MS);
    partition.followers().remove(fetch);
    appendAndCheck();
    assertThat(proposals).isEmpty();
  }

  @Test
  void oneThatHasStoppedAskingLeavesIt() {
    appendAndCheck();
    assertThat(proposals).hasSize(1);
  }
}
