package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.random.RandomSource;
import io.ottla.controller.control.BalanceBug;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import io.ottla.sim.cluster.SimCluster.SimulationFailure;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cluster simulator with automatic repair and balancing, and with brokers that are added and destroyed. */
@ExtendWith(QuietLogs.class)
final class BalanceSimulationTest {
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("balance", 50);

  @Tag("simulation")
  @Test
  void theClusterRepairsAndBalancesItself() {
    SeedRange seeds = SeedRange.configured().dividedBy(4);
    LongAdder moves = new LongAdder();
    seeds.forEach(seed -> {
      SimCluster cluster = new SimCluster(seed, Production.AS_IT_IS, seeds.isReplay(), true);
      cluster.run();
      moves.add(cluster.automaticMoves());
    }, runs -> {
      assertThat(moves.sum()).isGreaterThan(2L * runs);
    });
  }

  @Tag("faults")
  @ParameterizedTest
  @EnumSource
  void injectedBugIsFound(BalanceBug bug) {
    Production broken = new Production() {
      @Override
      ClusterControl control(ControlSettings settings, RandomSource random) {
        return bug.control(settings, random);
      }
    };
    long detecting = DETECTING_SEEDS.find(bug.name(), seed -> {
      try {
        new SimCluster(seed, broken, false, true).run();
        return false;
      } catch (SimulationFailure failure) {
        return true;
      }
    });
    new SimCluster(detecting, Production.AS_IT_IS, false, true).run();
  }
}
