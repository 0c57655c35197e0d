package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.json.ImageFile;
import io.ottla.common.random.RandomSource;
import io.ottla.common.wire.broker.StoredCopy;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import io.ottla.controller.control.Decision;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import io.ottla.sim.cluster.ControllerRestore.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cluster simulator with a controller whose disk returns to an earlier state. */
@ExtendWith(QuietLogs.class)
final class RestoredControllerSimulationTest {
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("controller-restore", 2_000);

  enum Bug {
    NONE,
    CONTROLLER_IGNORES_THE_REPORT,
    BROKER_IGNORES_THE_PREVIOUS_ENTRY,
    STORED_IMAGE_IS_NOT_REPORTED
  }

  private static final class Run extends Production {
    private final Bug bug;
    private final SimCluster cluster;

    Run(long seed, Bug bug, boolean verbose) {
      this.bug = bug;
      this.cluster = new SimCluster(seed, this, verbose);
    }

    @Override
    ClusterControl control(ControlSettings settings, RandomSource random) {
      return bug != Bug.CONTROLLER_IGNORES_THE_REPORT ? super.control(settings, random)
          : new ClusterControl(settings, random) {
            @Override
            public Decision<Boolean> markLostHistory(int brokerId, EntryId missing) {
              return new Decision<>(List.of(), new Decision.Accepted<>(true), 0);
            }
          };
    }

    @Override
    MetadataPage page(MetadataPage sent) {
      return bug != Bug.BROKER_IGNORES_THE_PREVIOUS_ENTRY ? sent
          : new MetadataPage(sent.clusterId(), sent.term(), sent.commitIndex(), sent.logStartIndex(),
              sent.hearsLeader(), sent.entries(), null);
    }

    @Override
    @Nullable
    StoredCopy reported(ImageFile stored) {
      return bug == Bug.STORED_IMAGE_IS_NOT_REPORTED ? null : super.reported(stored);
    }

    Outcome execute() {
      return cluster.restoreController().run();
    }
  }

  @Tag("simulation")
  @Test
  void noBrokerContinuesWithAnotherHistory() {
    SeedRange seeds = SeedRange.configured();
    Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();
    Set<Long> failed = new ConcurrentSkipListSet<>();
    seeds.forEachPart(part -> {
      part.parallel().forEach(seed -> {
        Run run = new Run(seed, Bug.NONE, seeds.isReplay());
        try {
          outcomes.merge(run.execute() + " with " + run.cluster.plan().controllers(), 1, Integer::sum);
        } catch (SimCluster.SimulationFailure failure) {
          System.out.println(failure.getMessage());
          failed.add(seed);
        }
      });
      System.out.println("outcomes by the number of controllers: " + outcomes);
      assertThat(failed).as("the failed seeds, whose reports are in the output").isEmpty();
    }, _ -> {
      if (seeds.kind() == SeedRange.Kind.LARGE) {
        assertThat(outcomes).containsKeys("DETECTED with 1", "DETECTED with 3", "HARMLESS with 3");
      }
    });
  }

  @Tag("faults")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void injectedBugIsFound(Bug bug) {
    long detecting = DETECTING_SEEDS.find(bug.name(), seed -> {
      try {
        new Run(seed, bug, false).execute();
        return false;
      } catch (SimCluster.SimulationFailure failure) {
        return true;
      }
    });
    new Run(detecting, Bug.NONE, false).execute();
  }
}
