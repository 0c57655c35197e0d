package io.ottla.broker.remote.upload;

import static io.ottla.broker.remote.upload.SimCluster.DIRECTORY;
import static io.ottla.broker.remote.upload.SimCluster.ID;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.upload.SimCluster.Broker;
import io.ottla.broker.remote.upload.SimCluster.State;
import io.ottla.common.metadata.settings.RemoteConfigs;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A quorum recovery loses two commits, and the newer of their manifests is not intact. */
class AdoptionTest {
  private final SimCluster cluster = new SimCluster(1, SimCluster.Bug.NONE);
  private final State copy = cluster.state();
  private String newest = "";
  private String firstProducers = "";

  enum Fault {
    CORRUPT_MANIFEST,
    CORRUPT_PAGE,
    MISSING_OBJECT
  }

  @BeforeEach
  void upload() {
    for (int batches : List.of(4, 40)) {
      cluster.produce(batches);
      cluster.sync();
    }
    firstProducers = cluster.objects().getFirst().producersKey();
    newest = requireNonNull(cluster.remote().manifest());
  }

  private String keyFor(Fault fault) {
    return switch (fault) {
      case CORRUPT_MANIFEST -> newest;
      case CORRUPT_PAGE -> cluster.inspector().load(newest).pages().get(1).key();
      case MISSING_OBJECT -> cluster.objects().getLast().key();
    };
  }

  private void inject(Fault fault) {
    if (fault == Fault.MISSING_OBJECT) {
      cluster.bucket.remove(keyFor(fault));
    } else {
      cluster.bucket.corrupt(keyFor(fault), 50);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLeaderThatLacksTheRecordsWaitsUntilTheManifestIsRepaired(Fault fault) {
    String key = keyFor(fault);
    byte[] intact = cluster.bucket.bytes(key).clone();
    inject(fault);
    cluster.recoverWithEmptyDisks(copy);
    assertThatThrownBy(cluster::settle).hasMessageContainingAll(newest, key);
    assertThat(cluster.acceptsAppends()).isFalse();

    cluster.bucket.store(key, intact);
    cluster.settle();
    assertThat(cluster.remote().endOffset()).isEqualTo(88).isEqualTo(cluster.end());
    assertThat(cluster.detachedManifests()).isEmpty();
  }

  @Test
  void aLeaderThatHasDeletedTheRecordsLocallyAlsoWaits() {
    cluster.brokers.forEach(Broker::applyMetadata);
    cluster.brokers.forEach(Broker::retainLocally);
    inject(Fault.MISSING_OBJECT);
    cluster.recoverQuorum(copy);
    assertThatThrownBy(cluster::settle).hasMessageContaining(RemoteConfigs.ACCEPT_LOSS);
  }

  @ParameterizedTest
  @EnumSource(names = {"CORRUPT_MANIFEST", "CORRUPT_PAGE"})
  void afterAnAcceptedLossTheSweepSparesEverythingThatTheManifestMayNameUntilItIsReleased(Fault fault) {
    String origin = ObjectKeys.directory("source", ID);
    cluster.adoptedDirectories = List.of(origin);
    cluster.bucket.store(ObjectKeys.log(origin, 0, 7, 50, 1), new byte[1]);
    inject(fault);
    // The next upload supersedes the producer state at the end of the adopted manifest.
    List<String> keys =
        cluster.bucket.keys().stream().filter(key -> !key.equals(firstProducers)).toList();
    cluster.recoverQuorum(copy);
    cluster.acceptLoss();
    cluster.settle();
    String laterOrphan = ObjectKeys.log(DIRECTORY, 0, cluster.state().epoch(), 2, 9);
    cluster.bucket.store(laterOrphan, new byte[1]);
    cluster.elect(1);
    cluster.passSweep();
    assertThat(cluster.bucket.keys()).containsAll(keys).doesNotContain(laterOrphan);

    cluster.detachedManifests().forEach(cluster.bucket::remove);
    cluster.passSweep();
    assertThat(cluster.bucket.keys()).containsExactlyElementsOf(cluster.committedKeys());
  }

  @Test
  void theRecordsOfADeletedManifestAreNeitherDisplacedByDefaultNorSwept() {
    List<String> keys = cluster.objects().stream().map(RemoteObject::key).toList();
    cluster.bucket.remove(newest);
    cluster.recoverWithEmptyDisks(copy);
    assertThatThrownBy(cluster::settle).hasMessageContainingAll(keys.getLast(), RemoteConfigs.ACCEPT_LOSS);
    cluster.acceptLoss();
    cluster.settle();
    cluster.passSweep();
    assertThat(cluster.bucket.keys()).containsAll(keys);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderWhoseLogEndsInsideTheLastObjectOfADeletedManifestWaits(boolean corruptMeta) {
    RemoteObject last = cluster.objects().getLast();
    assertThat(last.baseOffset()).isLessThan(86);
    byte[] manifest = cluster.bucket.bytes(newest);
    byte[] meta = cluster.bucket.bytes(last.metaKey()).clone();
    cluster.bucket.remove(newest);
    if (corruptMeta) {
      cluster.bucket.corrupt(last.metaKey(), 20);
    }
    cluster.brokers.forEach(broker -> broker.log.truncation().truncateTo(86));
    cluster.recoverQuorum(copy);
    assertThatThrownBy(cluster::settle).hasMessageContainingAll(last.metaKey(), RemoteConfigs.ACCEPT_LOSS);
    assertThat(cluster.acceptsAppends()).isFalse();

    cluster.bucket.store(newest, manifest);
    cluster.bucket.store(last.metaKey(), meta);
    cluster.settle();
    assertThat(cluster.remote().endOffset()).isEqualTo(88).isEqualTo(cluster.end());
  }

  @Test
  void anAcceptedLossKeepsTheObjectInWhichTheLeadersLogEnds() {
    RemoteObject last = cluster.objects().getLast();
    cluster.bucket.remove(newest);
    cluster.brokers.forEach(broker -> broker.log.truncation().truncateTo(86));
    cluster.recoverQuorum(copy);
    cluster.acceptLoss();
    cluster.settle();
    cluster.passSweep();
    assertThat(cluster.bucket.keys()).contains(last.key(), last.metaKey());
  }

  @Test
  void aLeaderThatHasAllRecordsOfADeletedManifestUploadsThemAgain() {
    cluster.bucket.remove(newest);
    cluster.recoverQuorum(copy);
    cluster.sync();
    assertThat(cluster.remote().endOffset()).isEqualTo(88);
    assertThat(cluster.detachedManifests()).isEmpty();
  }
}
