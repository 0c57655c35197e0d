package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.replica.RestoreBug;
import io.ottla.broker.replica.port.ReplicaAlarms.Kind;
import io.ottla.broker.runtime.SteppedBroker;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cluster simulator with a broker whose disk returns to an earlier state. See {@link BrokerRestores}. */
@ExtendWith(QuietLogs.class)
final class RestoredBrokerSimulationTest {
  private static final DetectingSeeds DETECTING_SEEDS = new DetectingSeeds("restored-broker", 500);
  /** A replica without records follows its leader below its own high watermark. */
  private static final Set<Kind> ALARMS_OF_FORKS =
      EnumSet.of(Kind.REPLICA_DIVERGED, Kind.LEADER_LOST_RECORDS, Kind.TRUNCATED_BELOW_HIGH_WATERMARK);

  private static final class Run extends Production {
    private final RestoreBug bug;
    private final Set<Kind> alarms = EnumSet.noneOf(Kind.class);

    Run(RestoreBug bug) {
      this.bug = bug;
    }

    @Override
    SteppedBroker.Replicas replicas(SimCluster cluster, int brokerId) {
      return (id, log, highWatermark, settings, _) -> bug.create(id, log, highWatermark, settings, (kind, detail) -> {
        cluster.note(brokerId, kind + ": " + detail);
        alarms.add(kind);
        if (!ALARMS_OF_FORKS.contains(kind) || !cluster.checker().history(((PartitionLog) log).id()).mayFork()) {
          cluster.checker().alarm(brokerId, kind, detail);
        }
      });
    }

    /** Returns the alarms that the replicas have raised. */
    Set<Kind> execute(long seed, boolean verbose) {
      SimCluster cluster = new SimCluster(seed, this, verbose);
      cluster.restoreBrokerDisks();
      cluster.run();
      return alarms;
    }
  }

  @Tag("simulation")
  @Test
  void noSurvivingReplicaDiscardsCommittedRecords() {
    SeedRange seeds = SeedRange.configured();
    Set<Kind> alarms = ConcurrentHashMap.newKeySet();
    seeds.forEachPart(part -> part.parallel()
        .forEach(seed -> alarms.addAll(new Run(RestoreBug.NONE).execute(seed, seeds.isReplay()))), _ -> {
          if (seeds.kind() == SeedRange.Kind.LARGE) {
            assertThat(alarms).contains(Kind.REPLICA_DIVERGED, Kind.LEADER_LOST_RECORDS);
          }
        });
  }

  @Tag("faults")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void injectedBugIsFound(RestoreBug bug) {
    long detecting = DETECTING_SEEDS.find(bug.name(), seed -> {
      try {
        new Run(bug).execute(seed, false);
        return false;
      } catch (SimCluster.SimulationFailure failure) {
        return true;
      }
    });
    new Run(RestoreBug.NONE).execute(detecting, false);
  }
}
