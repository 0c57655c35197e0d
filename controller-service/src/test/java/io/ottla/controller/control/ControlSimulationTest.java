package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataRecord.UnregisterBroker;
import io.ottla.seeds.SeedRange;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link ControlLife} lived with many seeds. */
class ControlSimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured().dividedBy(5);

  @Tag("simulation")
  @Test
  void everyLifeKeepsTheInvariants() {
    LongAdder commits = new LongAdder();
    LongAdder elections = new LongAdder();
    LongAdder moved = new LongAdder();
    LongAdder losses = new LongAdder();
    SEEDS.forEach(seed -> {
      ControlLife life = new ControlLife(seed, "sync");
      life.live();
      commits.add(life.data.commits());
      elections.add(life.leaderChanges);
      moved.add(life.moves.moved);
      losses.add(life.losses);
    }, runs -> {
      assertThat(commits.sum()).as("a run that commits nothing proves nothing").isGreaterThan(runs * 10L);
      assertThat(elections.sum()).isGreaterThan(runs * 5L);
      assertThat(moved.sum()).as("moves completed, cancelled or replaced").isGreaterThan(runs * 3L);
      assertThat(losses.sum()).as("replicas that lost their log").isGreaterThan(runs);
    });
  }

  /**
   * With unclean recovery allowed, data may go, but only where an unclean election was counted; the metadata stays
   * sound.
   */
  @Tag("simulation")
  @Test
  void everyLifeInOsModeKeepsTheMetadataInvariants() {
    LongAdder unclean = new LongAdder();
    SEEDS.dividedBy(2).forEach(seed -> {
      ControlLife life = new ControlLife(seed, "os");
      life.live();
      unclean.add(life.cluster.uncleanElections());
    }, _ -> {
      assertThat(unclean.sum()).as("unclean elections happened at all").isPositive();
    });
  }

  /** The event is too rare for the coverage check of a single seed. */
  @Test
  void someRunUnregistersABroker() {
    assertThat(LongStream.range(0, 20).anyMatch(seed -> {
      ControlLife life = new ControlLife(seed, "sync");
      life.live();
      return life.cluster.log.stream().flatMap(List::stream).anyMatch(UnregisterBroker.class::isInstance);
    })).isTrue();
  }

  @Test
  void theSameSeedLivesTheSameLife() {
    ControlLife one = new ControlLife(7, "sync");
    ControlLife other = new ControlLife(7, "sync");
    one.live();
    other.live();
    assertThat(one.cluster.log).isEqualTo(other.cluster.log);
  }
}
