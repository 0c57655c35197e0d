package io.ottla.broker.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.FakeMetadataSource.Controller;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.lifecycle.LevelWarning;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A starting broker acts on no image before its registration, or below the level that it can serve (M38). */
class StartingBrokerTest {
  private static final int SELF = 3;
  private static final int TOO_LOW = MetadataLevel.RELEASE_0_4 - 1;

  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final Controller controller = new Controller(log);
  private final MetadataCatalog catalog = new MetadataCatalog();
  private final BrokerSession session = new BrokerSession(SELF, 3_000, () -> 0, () -> 0, catalog);
  private final LevelWarning warning = new LevelWarning(session);
  private final List<MetadataDelta> deltas = new ArrayList<>();
  private final MetadataFollower follower = new MetadataFollower(new FakeMetadataSource(controller), catalog,
      deltas::add, session::mayActOn, () -> MetadataLog.CLUSTER, cause -> {
        throw new AssertionError(cause);
      });

  private void bootstrap(int level) {
    log.add(level(level), new ConfigRecord(ConfigResource.CLUSTER, "durability", "sync"));
  }

  private static FeatureLevel level(int level) {
    return new FeatureLevel(MetadataLevel.FEATURE, level);
  }

  private void register() {
    log.add(new RegisterBroker(SELF, new UUID(1, 0), List.of(new UUID(2, SELF)),
        List.of(new Endpoint(Endpoint.INTERNAL, "127.0.0.1", 9_000)), null, MetadataLevel.FEATURES));
    Leases.register(session, log.end());
  }

  private void assertWithheldAfterARound() throws InterruptedException {
    assertThat(follower.round()).isTrue();
    assertThat(deltas).isEmpty();
    assertThat(catalog.image()).isSameAs(MetadataImage.EMPTY);
    assertThat(catalog.await(1, Duration.ZERO)).isFalse();
  }

  private void assertPublishedAsOneChangeAfterARound() throws InterruptedException {
    assertThat(follower.round()).isTrue();
    assertThat(deltas).singleElement().satisfies(delta -> assertThat(delta.before()).isSameAs(MetadataImage.EMPTY));
    assertThat(catalog.image().digest()).isEqualTo(log.image().digest());
    assertThat(session.levelProblem()).isEmpty();
  }

  @Test
  void theBrokerWaitsBelowItsLevelAndContinuesOnceTheLevelIsRaised() throws Exception {
    bootstrap(TOO_LOW);
    UUID before = log.create("before", 1, 1);
    register();
    assertWithheldAfterARound();
    UUID during = log.create("during", 1, 1);
    assertWithheldAfterARound();
    assertThat(catalog.replayed().index()).isEqualTo(log.end());
    assertThat(session.levelProblem().orElseThrow()).contains("metadata.level 5", "has " + TOO_LOW,
        "ottla features upgrade", "stop all older nodes");

    log.add(level(MetadataLevel.RELEASE_0_4));
    assertPublishedAsOneChangeAfterARound();
    assertThat(deltas.getFirst().createdTopics()).containsOnlyKeys(before, during);

    UUID after = log.create("after", 1, 1);
    follower.round();
    assertThat(deltas.getLast().createdTopics()).containsOnlyKeys(after);
  }

  @Test
  void aSnapshotBelowTheLevelIsWithheldToo() throws Exception {
    bootstrap(TOO_LOW);
    register();
    controller.keepingAfter(log.end());
    assertWithheldAfterARound();
    assertThat(session.levelProblem()).isPresent();

    log.add(level(MetadataLevel.RELEASE_0_4));
    controller.keepingAfter(log.end());
    assertPublishedAsOneChangeAfterARound();
  }

  @Test
  void theReplayOfAnUpgradedClusterShowsNoOldImageAndNoProblem() throws Exception {
    bootstrap(TOO_LOW);
    log.add(level(MetadataLevel.RELEASE_0_4));
    log.create("deleted", 1, 1);
    log.delete("deleted");
    register();
    for (controller.commitIndex = 1; controller.commitIndex < log.end(); controller.commitIndex++) {
      assertWithheldAfterARound();
      assertThat(session.levelProblem()).isEmpty();
    }
    assertPublishedAsOneChangeAfterARound();
    assertThat(deltas.getFirst().createdTopics()).isEmpty();
  }

  @Test
  void aHistoryWithoutTheRegistrationIsWithheld() throws Exception {
    bootstrap(MetadataLevel.RELEASE_0_4);
    Leases.register(session, log.end() + 1);
    log.create("other", 1, 1);
    assertWithheldAfterARound();
  }

  @Test
  void aNewClusterIsAwaitedWithoutARemedy() throws Exception {
    register();
    assertWithheldAfterARound();
    assertThat(session.levelProblem()).isEmpty();

    bootstrap(MetadataLevel.RELEASE_0_4);
    assertPublishedAsOneChangeAfterARound();
  }

  @Test
  void theWarningLeavesTimeForTheMigrationAndIsRare() throws Exception {
    bootstrap(TOO_LOW);
    register();
    assertThat(warning.poll(0)).as("during the replay").isEmpty();
    follower.round();

    assertThat(warning.poll(60_000)).isEmpty();
    assertThat(warning.poll(74_999)).isEmpty();
    assertThat(warning.poll(75_000)).isEqualTo(session.levelProblem()).isPresent();
    assertThat(warning.poll(674_999)).isEmpty();
    assertThat(warning.poll(675_000)).isPresent();

    log.add(level(MetadataLevel.RELEASE_0_4));
    follower.round();
    assertThat(warning.poll(Long.MAX_VALUE)).isEmpty();
  }
}
