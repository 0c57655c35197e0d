package io.ottla.broker.transaction.sim;

import static io.ottla.broker.transaction.sim.SimHangingResolver.NOTHING;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.broker.transaction.HangingTransactionResolver.Stats;
import io.ottla.broker.transaction.TransactionCall;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unclean elections in the simulated cluster, without any random faults. */
class HangingTransactionTest {
  private static final String ID = "billing";

  private final World world = new World(1, Bug.NONE, null);
  private final Cluster cluster = new Cluster(world);
  private final SimHangingResolver resolver = new SimHangingResolver(cluster);
  private final SimPartition data = cluster.leaders.partitions().getFirst();
  private final SimPartition state = cluster.transactions.partition;
  private final int[] sequences = new int[DataLeaders.PARTITIONS];
  private Producer producer = new Producer(-1, (short) -1);

  @BeforeEach
  void start() {
    world.endFaults();
    settle();
    init();
  }

  private void settle() {
    world.run(300);
  }

  private void init() {
    producer = resolver.call(new TransactionCall.Init(ID, "", 900_000, null));
    Arrays.fill(sequences, 0);
    settle();
  }

  /** Writes one batch in the producer's transaction, and returns the number of its records. */
  private int write(int partition) {
    SimBatch batch = cluster.history.newBatch(cluster.history.begin(producer, false), partition, sequences);
    resolver.await("produce", cluster.leaders.produce(batch, cluster.transactions.verification(ID, producer,
        Participants.of(List.of(DataLeaders.idOf(partition)), List.of()), true), null));
    settle();
    return batch.values.size();
  }

  private void end(boolean commit, boolean newEpoch) {
    producer = resolver.call(new TransactionCall.End(ID, producer, commit, newEpoch));
    if (newEpoch) {
      Arrays.fill(sequences, 0);
    }
    settle();
  }

  /** Runs an action whose records in a partition an unclean election then loses. */
  private void losing(SimPartition partition, Runnable action) {
    partition.disconnectFollower();
    settle();
    action.run();
    partition.electUncleanly();
    settle();
  }

  private void assertBlocked() {
    settle();
    assertThat(data.leader().log.lastStableOffset(data.leader().local.highWatermark())).isZero();
    assertThat(data.leader().log.producers().oldestOpenTransactionMs()).isPresent();
  }

  private void assertStableWith(int records) {
    settle();
    for (SimReplica replica : data.replicas()) {
      long end = replica.log.logEndOffset();
      assertThat(replica.log.lastStableOffset(replica.local.highWatermark())).isEqualTo(end).isPositive();
      assertThat(TransactionalLogs.readCommitted(replica.log, 0, end, 1_000)).hasSize(records);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostMarkerIsWrittenAgainWithItsOutcomeAndTheProducerContinues(boolean commit) {
    int records = write(0);
    losing(data, () -> end(commit, true));
    assertBlocked();

    assertThat(resolver.resolve()).isEqualTo(commit ? new Stats(1, 0) : new Stats(0, 1));
    assertStableWith(commit ? records : 0);
    int next = write(0);
    end(true, true);
    assertStableWith((commit ? records : 0) + next);
  }

  @Test
  void aCommitWithoutANewEpochProvesNothingAndTheAbortDoesNotFenceTheProducer() {
    write(0);
    losing(data, () -> end(true, false));

    assertThat(resolver.resolve()).isEqualTo(new Stats(0, 1));
    int next = write(0);
    end(true, false);
    assertStableWith(next);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCommitOfTheNextTransactionDoesNotCommitAnAbortedOne(boolean newEpoch) {
    write(0);
    losing(data, () -> end(false, true));
    write(1);
    end(true, newEpoch);

    assertThat(resolver.resolve()).isEqualTo(new Stats(0, 1));
    assertStableWith(0);
  }

  @Test
  void aTransactionThatItsCoordinatorHasLostIsAborted() {
    losing(state, () -> write(0));
    assertBlocked();

    assertThat(resolver.resolve()).isEqualTo(new Stats(0, 1));
    assertStableWith(0);
  }

  @Test
  void aCommitInAnEpochThatTheCoordinatorHasIssuedTwiceDoesNotCommitTheLostTransaction() {
    losing(state, () -> {
      init();
      write(0);
    });
    Producer lost = producer;
    init();
    assertThat(producer).isEqualTo(lost);
    write(1);
    end(true, true);

    assertThat(resolver.resolve()).isEqualTo(new Stats(0, 1));
    assertStableWith(0);
  }

  @Test
  void aBatchDuringTheCheckKeepsTheTransactionOpen() {
    losing(state, () -> write(0));
    resolver.beforeMarkers = () -> write(0);

    assertThat(resolver.resolve()).isEqualTo(NOTHING);
    assertThat(resolver.suspected).isOne();
    assertBlocked();
  }

  @Test
  void anOngoingTransactionIsLeftToItsCoordinator() {
    int records = write(0);

    assertThat(resolver.resolve()).isEqualTo(NOTHING);
    end(true, true);
    assertStableWith(records);
  }

  @Test
  void theLeaderWaitsWhileTheCoordinatorCannotCommitARecord() {
    losing(state, () -> write(0));
    state.replicas().forEach(replica -> replica.stalledUntilMs = Long.MAX_VALUE);
    assertThat(resolver.resolve()).isEqualTo(NOTHING);
    assertBlocked();

    state.replicas().forEach(replica -> replica.stalledUntilMs = 0);
    settle();
    assertThat(resolver.resolve()).isEqualTo(new Stats(0, 1));
  }

  @Test
  void onlyATransactionThatStartedBeforeTheCutoffIsOverdue() {
    write(0);
    long startMs = data.leader().log.producers().oldestOpenTransactionMs().orElseThrow();

    assertThat(data.leader().partition.direct().transactionsBefore(startMs)).isEmpty();
    assertThat(data.replicas()).filteredOn(one -> !one.partition.direct().transactionsBefore(startMs + 1).isEmpty())
        .containsExactly(data.leader());
  }
}
