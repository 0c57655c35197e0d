package io.ottla.broker.remote.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.upload.SimCluster.Bug;
import io.ottla.seeds.SeedRange;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UploadSimulationTest {
  @Tag("simulation")
  @Test
  void noRecordIsLostAndNoObjectLeaks() {
    SeedRange seeds = SeedRange.configured();
    LongAdder changes = new LongAdder();
    seeds.forEach(seed -> changes.add(new UploadSim(seed, Bug.NONE).run()), runs -> {
      assertThat(changes.sum() / runs).as("metadata changes per seed").isGreaterThan(20);
    });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void theSimulatorFindsAnInjectedBug(Bug bug) {
    assertThatThrownBy(() -> LongStream.range(0, 500).forEach(seed -> new UploadSim(seed, bug).run()))
        .isInstanceOfAny(AssertionError.class, BucketException.class);
  }
}
