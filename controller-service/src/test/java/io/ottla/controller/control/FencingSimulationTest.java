package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.controller.control.FencingLife.Fault;
import io.ottla.seeds.SeedRange;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Brokers under the watch, with the production judge of refusals and the production control, in simulated time. What is
 * promised, and checked at every fencing ({@link FencingLife}):
 * <ol>
 * <li>a broker is fenced only after a session of silence, or on a hint since whose observation nothing was heard of it;
 * <li>where addresses do not refuse for processes that live, no hint fences one: not when connections drop, a pause
 * ends, or a middlebox resets;
 * <li>where they do, a broker whose heartbeats come in time (two within a fifth of the session) is fenced at most once
 * per registration and active controller, is back with its next heartbeat, and nobody else gets its id;
 * <li>a process that is really gone is fenced in the moment of the hint;
 * <li>I15 to I18, after every entry.
 * </ol>
 */
class FencingSimulationTest {
  private static final SeedRange SEEDS = SeedRange.configured().dividedBy(10);

  private final List<Long> noticedMs = new ArrayList<>();
  private int fencings;
  private int falseFencings;
  private int losses;

  /** Runs every seed with the given faults, and applies {@code check} to each run. */
  private void live(Consumer<FencingLife> check, List<Fault> faults, IntConsumer coverage) {
    EnumSet<Fault> allowed = EnumSet.copyOf(faults);
    SEEDS.forEach(seed -> {
      FencingLife life = new FencingLife(seed, allowed);
      life.live();
      check.accept(life);
      noticedMs.addAll(life.noticedMs);
      fencings += life.fencings;
      falseFencings += life.falseFencings;
      losses += life.losses;
    }, coverage);
  }

  @Tag("simulation")
  @Test
  void everyLifeKeepsItsPromises() {
    live(_ -> {}, List.of(Fault.values()), runs -> {
      assertThat(noticedMs).as("brokers died").hasSizeGreaterThan(runs);
      assertThat(falseFencings).as("addresses lied").isPositive();
    });
  }

  @Tag("simulation")
  @Test
  void aDeadProcessIsFencedAtOnce() {
    live(FencingSimulationTest::assertFencedInTime, List.of(Fault.CRASH), runs -> {
      assertThat(noticedMs).hasSizeGreaterThan(runs);
      noticedMs.sort(null);
      assertThat(noticedMs.get(noticedMs.size() / 2)).as("median").isLessThanOrEqualTo(20);
    });
  }

  /** In seed 170, the watch is new because a late heartbeat has undone a fencing. */
  @ParameterizedTest
  @ValueSource(longs = {224_601_510, 170})
  void aProcessThatIsReplacedBeforeItWasWatchedIsFencedWhenItsSessionExpires(long seed) {
    FencingLife life = new FencingLife(seed, EnumSet.of(Fault.CRASH));
    life.live();
    assertThat(life.replacedMs).hasSize(1);
    assertFencedInTime(life);
  }

  private static void assertFencedInTime(FencingLife life) {
    assertThat(life.noticedMs).as("worst: its last heartbeat was read after the refusal")
        .allMatch(ms -> ms < TestCluster.SESSION_MS / 2);
    assertThat(life.replacedMs).as("the session, a heartbeat in transit and a tick")
        .allMatch(ms -> ms < TestCluster.SESSION_MS + FencingLife.SLACK_MS);
  }

  @Tag("simulation")
  @Test
  void aConnectionThatMerelyDropsFencesNobody() {
    live(life -> assertThat(life.fencings).isZero(), List.of(Fault.DROP), runs -> {
      assertThat(losses).isGreaterThan(runs);
    });
  }

  @Tag("simulation")
  @Test
  void aMiddleboxThatResetsEverythingFencesNobody() {
    live(life -> assertThat(life.fencings).isZero(), List.of(Fault.RESET_ALL), runs -> {
      assertThat(losses).isGreaterThan(runs);
    });
  }

  /** Shorter than a session; a longer one is a timeout's business. */
  @Tag("simulation")
  @Test
  void aPauseThatEndsFencesNobody() {
    live(life -> assertThat(life.fencings).isZero(), List.of(Fault.SHORT_PAUSE, Fault.DROP), runs -> {
      assertThat(losses).isGreaterThan(runs);
    });
  }

  @Tag("simulation")
  @Test
  void aLongPauseAndALostNetworkAreLeftToTheTimeout() {
    live(life -> assertThat(life.noticedMs).as("nobody died").isEmpty(), List.of(Fault.LONG_PAUSE, Fault.CUT), _ -> {
      assertThat(fencings).isPositive();
    });
  }

  @Tag("simulation")
  @Test
  void hintsThatAreLateRepeatedOrFalseCostALivingBrokerOneFencing() {
    live(life -> assertThat(life.noticedMs).isEmpty(), List.of(Fault.LIE, Fault.LATE_HINT), _ -> {
      assertThat(falseFencings).isPositive();
    });
  }

  @Test
  void theSameSeedLivesTheSameLife() {
    FencingLife one = new FencingLife(11, EnumSet.allOf(Fault.class));
    FencingLife other = new FencingLife(11, EnumSet.allOf(Fault.class));
    one.live();
    other.live();
    assertThat(one.cluster.log).isEqualTo(other.cluster.log);
  }
}
