package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.ReplicaSnapshot.Role;
import io.ottla.broker.storage.FlushCountingDirectory;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.PartitionState;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the flushes with which a broker re-creates the replicas of a failed log directory. */
@Timeout(60)
class RebuildCostTest {
  /** The list of incomplete logs and the manifest. The disk in memory does not count the creation of directories. */
  private static final int SHARED_FLUSHES = 8;

  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final MemoryDisk failing = new MemoryDisk(new UUID(2, 1));
  private final FlushCountingDirectory healthy = new FlushCountingDirectory(new MemoryDisk(new UUID(2, 101)));

  private void publish(TestHost host) {
    host.manager.metadata().onDelta(MetadataDelta.between(host.manager.metadata().image(), log.image()));
  }

  /** Gives each directory this many replicas, fails the first directory, and returns its replicas. */
  private List<TopicIdPartition> failDirectory(TestHost host, int replicas) {
    log.create("t", host.dirs.size() * replicas, 1, 2);
    publish(host);
    List<TopicIdPartition> lost = host.store.logs().stream().map(PartitionLog::id).toList();
    failing.failWrites();
    assertThat(host.manager.append(lost.getFirst(), Batches.of("v"), -1, 1_000).join())
        .isInstanceOf(AppendOutcome.Failed.class);
    assertThat(host.manager.storageReport().lostReplicas()).hasSize(replicas);
    return lost;
  }

  private static void assertInService(TestHost host, List<TopicIdPartition> lost, Role role) {
    assertThat(host.manager.hosted()).filteredOn(replica -> lost.contains(replica.id())).hasSameSizeAs(lost)
        .allMatch(replica -> replica.snapshot().role() == role && replica.dir().manifest().lists(replica.id()));
    assertThat(host.failures).isEmpty();
    host.dirs.forEach(dir -> dir.store().close());
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void followersShareTheirFlushes(int replicas) throws InterruptedException {
    TestHost host = TestHost.stepped(1, 1, List.of(failing, healthy), () -> 0);
    List<TopicIdPartition> lost = failDirectory(host, replicas);
    lost.forEach(id -> log.loseReplica(id.topicId(), id.partition(), List.of(2), 2));

    assertThat(healthy.measure(() -> publish(host)).flushes()).isBetween(1, SHARED_FLUSHES);

    assertThat(lost).allMatch(host.dirs.getLast().manifest().incomplete()::contains);
    assertInService(host, lost, Role.FOLLOWER);
  }

  @Test
  void theLeadersOfUncleanElectionsShareTheirFlushes() throws InterruptedException {
    TestHost host = TestHost.stepped(1, 1, List.of(failing, healthy), () -> 0);
    List<TopicIdPartition> lost = failDirectory(host, 100);
    lost.forEach(id -> log.loseReplica(id.topicId(), id.partition(), List.of(), PartitionState.NO_LEADER));
    assertThat(healthy.measure(() -> publish(host)).flushes()).isZero();
    lost.forEach(id -> log.change(id.topicId(), id.partition(), List.of(1), 1));

    assertThat(healthy.measure(() -> publish(host)).flushes()).isBetween(1, SHARED_FLUSHES);

    assertInService(host, lost, Role.LEADER);
  }

  @Test
  void onlyRemovedReplicasAreRecreatedAndTheyAreSpreadEvenly() throws InterruptedException {
    TestHost host = TestHost.stepped(1, 1, List.of(failing, healthy, new MemoryDisk(new UUID(2, 102))), () -> 0);
    List<TopicIdPartition> lost = failDirectory(host, 10);
    lost.subList(0, 6).forEach(id -> log.loseReplica(id.topicId(), id.partition(), List.of(2), 2));
    lost.subList(6, 10).forEach(id -> log.change(id.topicId(), id.partition(), List.of(2, 1), 2));

    publish(host);

    assertThat(host.dirs.subList(1, 3)).allMatch(dir -> dir.store().logs().size() == 13);
    assertInService(host, lost.subList(0, 6), Role.FOLLOWER);
  }

  @Test
  void anotherDirectoryTakesTheReplicasIfTheirNewDirectoryFails() throws InterruptedException {
    MemoryDisk next = new MemoryDisk(new UUID(2, 102));
    TestHost host = TestHost.stepped(1, 1, List.of(failing, next, healthy), () -> 0);
    List<TopicIdPartition> lost = failDirectory(host, 10);
    lost.forEach(id -> log.loseReplica(id.topicId(), id.partition(), List.of(2), 2));
    next.failWrites();

    publish(host);

    assertThat(host.dirs.getLast().store().logs()).hasSize(20);
    assertInService(host, lost, Role.FOLLOWER);
  }
}
