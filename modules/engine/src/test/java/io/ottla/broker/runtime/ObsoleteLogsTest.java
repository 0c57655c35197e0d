package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.UncleanElections;
import io.ottla.common.record.Compression;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** M39: broker 1 returns after its replicas were reassigned. */
class ObsoleteLogsTest {
  @TempDir
  private Path root;
  private final MetadataLog log = MetadataLog.withBrokers(3);

  private TopicIdPartition movedAway(String name, Integer... isr) {
    UUID topic = log.create(name, 1, 2, 1);
    log.move(topic, 0, List.of(2, 3), List.of(isr), isr.length == 0 ? PartitionState.NO_LEADER : 2);
    return new TopicIdPartition(topic, 0);
  }

  private boolean isObsolete(TopicIdPartition id) {
    return ObsoleteLogs.isObsolete(log.image(), 1, id, 0);
  }

  @Test
  void onlyALogThatIsFullyInSyncElsewhereIsDeletedAndOnlyAfterTheRegistration() throws Exception {
    TopicIdPartition redundant = movedAway("redundant", 2, 3);
    TopicIdPartition newerThanTheMetadata = movedAway("newer", 2, 3);
    List<TopicIdPartition> kept = List.of(movedAway("lagging", 2), movedAway("offline"), newerThanTheMetadata,
        new TopicIdPartition(new UUID(9, 9), 0), new TopicIdPartition(redundant.topicId(), 1));
    TopicIdPartition movedBack = movedAway("back", 2, 3);
    try (TestHost before = new TestHost(root, 1)) {
      Stream.concat(kept.stream(), Stream.of(redundant, movedBack))
          .forEach(id -> before.store.create(new PartitionMetadata(id, "t", new UUID(5, 1))));
      before.store.log(newerThanTheMetadata).orElseThrow().startEpoch(5);
    }
    MetadataImage outdated = log.image();
    log.move(movedBack.topicId(), 0, List.of(2, 1), List.of(2), 2);

    try (TestHost host = new TestHost(root, log.end())) {
      host.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, outdated));
      assertThat(host.store.logs()).hasSize(kept.size() + 2);
      host.manager.metadata().onDelta(MetadataDelta.between(outdated, log.image()));
      assertThat(host.store.logs()).singleElement().satisfies(one -> assertThat(one.id()).isEqualTo(movedBack));
      assertThat(host.failures).isEmpty();
    }
    try (Stream<Path> all = Files.walk(root)) {
      List<String> names = all.map(path -> path.getFileName().toString()).toList();
      assertThat(names).noneMatch(name -> name.startsWith(redundant.topicId() + "-0"));
      assertThat(names).filteredOn(name -> name.endsWith(".stray")).hasSameSizeAs(kept);
    }
  }

  @Test
  void aLogFromBeforeAnUncleanElectionIsKept() {
    TopicIdPartition id = movedAway("t", 2, 3);
    TopicImage topic = log.image().topic(id.topicId()).orElseThrow();
    int elected = topic.partitions().getFirst().leaderEpoch();
    assertThat(ObsoleteLogs.isObsolete(log.image(), 1, id, elected - 1)).isTrue();

    log.add(UncleanElections.recordOf(log.image(), topic, elected).orElseThrow());

    assertThat(ObsoleteLogs.isObsolete(log.image(), 1, id, elected - 1)).isFalse();
    assertThat(ObsoleteLogs.isObsolete(log.image(), 1, id, elected)).as("it has followed the new leader").isTrue();
  }

  @Test
  void nothingIsDeletedDuringAQuorumRecovery() {
    TopicIdPartition id = movedAway("t", 2, 3);
    assertThat(isObsolete(id)).isTrue();
    log.add(QuorumRecovery.recordsOfStart(1).toArray(MetadataRecord[]::new));
    assertThat(isObsolete(id)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunningBrokerKeepsARemovedLogOnlyIfThePartitionHasNoLeader(boolean hasLeader) throws Exception {
    UUID topic = log.create("t", 1, 1, 2);
    try (TestHost host = new TestHost(root, 1)) {
      MetadataApplier applier = host.manager.metadata();
      applier.onDelta(MetadataDelta.between(log.image(0), log.image()));
      PartitionLog stored = host.store.log(new TopicIdPartition(topic, 0)).orElseThrow();
      stored.appender().appendAsLeader(Batches.keyed(Compression.NONE, 1_000, "a=1"), stored.latestEpoch(),
          Batches.NOW);

      log.move(topic, 0, List.of(2), hasLeader ? List.of(2) : List.of(), hasLeader ? 2 : PartitionState.NO_LEADER);
      applier.onDelta(MetadataDelta.between(applier.image(), log.image()));
      assertThat(host.store.logs()).isEmpty();
      assertThat(host.failures).isEmpty();
    }
    try (Stream<Path> all = Files.walk(root)) {
      assertThat(all.filter(path -> path.toString().endsWith(".stray"))).hasSize(hasLeader ? 0 : 1);
    }
  }
}
