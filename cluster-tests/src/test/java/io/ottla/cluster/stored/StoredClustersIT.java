package io.ottla.cluster.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataLevel;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts this build on the directories of killed clusters that the releases have written. */
@Tag("always")
class StoredClustersIT {
  static List<String> samples() throws IOException {
    return StoredCluster.names();
  }

  @ParameterizedTest
  @MethodSource("samples")
  void aKilledClusterHasAllItsDataAtTheMigratedAndTheNewestLevel(String sample) throws Throwable {
    StoredCluster.test(sample, stored -> {
      ContentsCheck check = new ContentsCheck(stored);
      stored.start();
      assertThat(stored.level()).isEqualTo(Math.max(stored.contents().level(), MetadataLevel.RELEASE_0_4));
      check.checkReads();
      check.checkReplicas();

      assertThat(stored.raiseLevel().out()).contains("metadata.level is " + MetadataLevel.SUPPORTED.max());
      check.checkReads();
      check.checkWrites();
    });
  }

  /** The dead node is both a voter and an unfenced broker of the old version. */
  @Test
  void aDeadNodeDoesNotPreventTheMigrationAndFollowsItLater() throws Throwable {
    StoredCluster.test("format-2", stored -> {
      ContentsCheck check = new ContentsCheck(stored);
      stored.startExcept(node -> node.id() == 3);
      assertThat(stored.level()).isEqualTo(MetadataLevel.RELEASE_0_4);
      check.checkReads();
      check.checkWrites();
      assertThat(stored.raiseLevel().exitCode()).isNotZero();

      stored.cluster().node(3).start();
      stored.cluster().awaitReady();
      check.checkReplicas();
      assertThat(stored.raiseLevel().out()).contains("metadata.level is " + MetadataLevel.SUPPORTED.max());
    });
  }
}
