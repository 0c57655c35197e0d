package io.ottla.cluster.stored;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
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
  void aKilledClusterOfAReleaseHasAllItsData(String sample) throws Exception {
    StoredCluster stored = new StoredCluster(sample);
    ContentsCheck check = new ContentsCheck(stored);
    boolean failed = true;
    try {
      stored.start();
      check.checkReads();
      check.checkWrites();
      failed = false;
    } finally {
      stored.stop(failed);
    }
  }
}
