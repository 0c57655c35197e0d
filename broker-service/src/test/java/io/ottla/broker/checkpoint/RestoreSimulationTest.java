package io.ottla.broker.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.checkpoint.RestoreSim.Bug;
import io.ottla.seeds.SeedRange;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RestoreSimulationTest {
  @Tag("simulation")
  @Test
  void aRestoreSkipsNoInput() {
    LongAdder rewinds = new LongAdder();
    SeedRange.configured().forEach(seed -> rewinds.add(new RestoreSim(seed, Bug.NONE).run()), runs -> {
      assertThat(rewinds.sum() / runs).as("restores of earlier positions per seed").isGreaterThan(5);
    });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void theSimulatorFindsAnInjectedBug(Bug bug) {
    assertThatThrownBy(() -> LongStream.range(0, 200).forEach(seed -> new RestoreSim(seed, bug).run()))
        .isInstanceOf(AssertionError.class).hasMessageContaining("the restore skips");
  }
}
