package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.seeds.SeedRange;
import io.ottla.sim.SeededRandom;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link Registrations} in addition to the faults and the load of the cluster simulation. */
final class RegistrySimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured().dividedBy(3);

  @Tag("simulation")
  @Test
  void concurrentRegistrationsNeverShareAnIdWhileControllersAreKilled() {
    LongAdder returned = new LongAdder();
    LongAdder conflicts = new LongAdder();
    LongAdder kills = new LongAdder();
    SEEDS.forEach(seed -> {
      SimCluster cluster = new SimCluster(seed, Production.AS_IT_IS, SEEDS.isReplay());
      Registrations registrations = new Registrations(cluster, new SeededRandom(seed).split("registrations"));
      registrations.begin();
      cluster.run();
      registrations.check();
      returned.add(registrations.returned());
      conflicts.add(registrations.conflicts());
      kills.add(registrations.kills());
    }, runs -> {
      assertThat(returned.sum()).isGreaterThan(10L * runs);
      assertThat(conflicts.sum()).isPositive();
      assertThat(kills.sum()).isPositive();
    });
  }
}
