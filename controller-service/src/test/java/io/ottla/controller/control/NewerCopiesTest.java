package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.CopyVersion;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.broker.StoredCopy;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewerCopiesTest {
  private static final long NOW_SECONDS = 1_800_000_000;

  private final TestCluster cluster = TestCluster.withBrokers(2);
  private final MetadataImage older = cluster.image();
  private final MetadataImage newer;

  NewerCopiesTest() {
    cluster.topic("t", List.of(List.of(1)));
    newer = cluster.image();
  }

  private Decision<Boolean> check(MetadataImage copy) {
    return cluster.control.checkCopy(1, new StoredCopy("/data/metadata-image", CopyVersion.of(copy), null),
        cluster.nowMs);
  }

  @Test
  void aBrokerWithANewerCopyDoesNotJoinAndBlocksTheFinishWhileItRuns() {
    cluster.startFrom(RecoveredImage.of(older, NOW_SECONDS));
    assertThat(check(older).error()).isEmpty();
    assertThat(check(newer).result()).asString().contains("WOULD_LOSE_DATA", "/data/metadata-image");
    assertThat(cluster.control.recoveryStatus().value().orElseThrow().newerCopies()).hasSize(1);
    assertThat(cluster.control.finishRecovery().error()).contains(ErrorCode.WOULD_LOSE_DATA);

    cluster.pass(11_000);
    assertThat(cluster.run(cluster.control.finishRecovery()).error()).isEmpty();
    assertThat(check(newer).result()).asString().contains("rename its file");
    assertThat(check(cluster.image()).error()).isEmpty();
  }

  @Test
  void theOptionLetsItJoin() {
    cluster.startFrom(RecoveredImage.of(older, NOW_SECONDS, true));
    assertThat(check(newer).error()).isEmpty();
  }

  @Test
  void aBrokerThatJoinedTheMistakenRecoveryDoesNotHaveTheNewestCopy() {
    cluster.startFrom(RecoveredImage.of(older, NOW_SECONDS));
    cluster.join(2);
    MetadataImage mistaken = cluster.image();

    cluster.startFrom(RecoveredImage.of(mistaken, NOW_SECONDS + 1));
    assertThat(check(newer).error()).contains(ErrorCode.WOULD_LOSE_DATA);
    cluster.startFrom(RecoveredImage.of(newer, NOW_SECONDS + 2));
    assertThat(check(mistaken).error()).isEmpty();
  }

  @Test
  void aRecoveryThatNoBrokerHasJoinedIsOlderThanAnEarlierOneThatTheyFollow() {
    cluster.startFrom(RecoveredImage.of(newer, NOW_SECONDS));
    cluster.join(1);
    MetadataImage followed = cluster.image();
    MetadataImage unused = RecoveredImage.of(newer, NOW_SECONDS + 1);

    assertThat(CopyVersion.of(unused)).isLessThan(CopyVersion.of(followed));
    cluster.startFrom(unused);
    assertThat(check(followed).error()).contains(ErrorCode.WOULD_LOSE_DATA);
  }

  @Test
  void aRepeatedFinishChangesNothingAlsoOnTheNextController() {
    cluster.startFrom(RecoveredImage.of(older, NOW_SECONDS));
    assertThat(cluster.run(cluster.control.finishRecovery()).records()).isNotEmpty();
    cluster.startFrom(cluster.image());
    assertThat(cluster.control.finishRecovery().error()).isEmpty();
    assertThat(cluster.control.finishRecovery().records()).isEmpty();
  }
}
