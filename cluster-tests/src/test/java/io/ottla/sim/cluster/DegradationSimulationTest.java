package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.random.RandomSource;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cluster simulator with degraded brokers, and with both true and false verdicts. */
@ExtendWith(QuietLogs.class)
final class DegradationSimulationTest {
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("degradation", 50);

  private static final class Run extends Production {
    private final FalseVerdicts.Bug bug;
    private final SimCluster cluster;

    Run(long seed, FalseVerdicts.Bug bug, boolean verbose) {
      this.bug = bug;
      this.cluster = new SimCluster(seed, this, verbose);
    }

    @Override
    ClusterControl control(ControlSettings settings, RandomSource random) {
      return new FalseVerdicts(settings, random, cluster::healed, bug);
    }

    /** Returns the reasons of the verdicts. */
    List<String> execute() {
      Degrading degrading = cluster.degrade();
      cluster.run();
      return degrading.reasons();
    }
  }

  @Tag("simulation")
  @Test
  void noVerdictLosesARecordOrTakesAPartitionOffline() {
    SeedRange seeds = SeedRange.configured();
    Queue<String> reasons = new ConcurrentLinkedQueue<>();
    seeds.forEachPart(part -> part.parallel()
        .forEach(seed -> reasons.addAll(new Run(seed, FalseVerdicts.Bug.NONE, seeds.isReplay()).execute())),
        _ -> {
          assertThat(reasons).contains(FalseVerdicts.REASON);
          if (seeds.kind() == SeedRange.Kind.LARGE) {
            assertThat(reasons).anyMatch(reason -> reason.startsWith("flushes")).contains(Degrading.FULL_DISK);
          }
        });
  }

  @Tag("faults")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void injectedBugIsFound(FalseVerdicts.Bug bug) {
    long detecting = DETECTING_SEEDS.find(bug.name(), seed -> {
      try {
        new Run(seed, bug, false).execute();
        return false;
      } catch (SimCluster.SimulationFailure failure) {
        return true;
      }
    });
    new Run(detecting, FalseVerdicts.Bug.NONE, false).execute();
  }
}
