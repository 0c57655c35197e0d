package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.platform.commons.support.ReflectionSupport;

/** Injects every fault once per round, in random order and sometimes two at a time, and heals each of them. */
public final class FaultInjector {
  /** The other faults hit a cluster that may still be recovering from the previous fault. */
  private static final int RECOVERY_PERCENT = 50;

  private final CheckedRun run;
  private final Random random;
  private final FaultContext context;
  private final Deque<Fault> pending = new ArrayDeque<>();

  public FaultInjector(CheckedRun run) {
    this.run = run;
    random = new Random(run.options().seed);
    context = new FaultContext(run, random, new ArrayList<>());
  }

  /** @param minutes how long to inject the selected faults, or 0 for the options' number of rounds */
  public void run(double minutes, Predicate<Fault> selection) {
    RunOptions options = run.options();
    List<Fault> faults = options.faults().stream().<Fault>map(ReflectionSupport::newInstance)
        .filter(selection).filter(fault -> fault.appliesTo(run)).toList();
    assertThat(faults).as("the faults that apply to this run").isNotEmpty();
    long end = System.nanoTime() + Duration.ofMillis(Math.round(minutes * 60_000)).toNanos();
    int rounds = 0;
    pending.clear();
    while (minutes > 0 ? System.nanoTime() < end : (rounds < options.rounds || !pending.isEmpty())) {
      if (pending.isEmpty()) {
        context.shuffled(faults).stream().sorted(Comparator.comparing(Fault::position)).forEach(pending::add);
        rounds++;
      }
      if (!inject(pending.getFirst())) {
        run.await("the next fault can be injected", () -> {
          run.awaitHealthy();
          return inject(pending.getFirst());
        });
      }
      if (random.nextInt(100) < RECOVERY_PERCENT) {
        // Each relapse doubles a broker's recovery period, so a long run would spend most of its time waiting.
        if (options.soak) {
          run.awaitHealthyExceptDegraded();
        } else {
          run.awaitHealthy();
        }
      }
      Waiting.pause(random.nextInt(3_000));
    }
    CheckedRun.log("all faults are healed");
  }

  /** Injects and heals a pending fault. Returns false if that fault is not possible now. */
  private boolean inject(Fault fault) {
    run.checkProcesses();
    run.threads().surge();
    long start = System.nanoTime();
    Fault.Active active = fault.inject(context).orElse(null);
    if (active == null) {
      return false;
    }
    pending.remove(fault);
    String name = Implementations.name(fault.getClass());
    CheckedRun.log(name + " " + active.target() + " for " + active.holdMs() + " ms");
    long end = System.nanoTime() + Duration.ofMillis(active.holdMs()).toNanos();
    context.active().add(active);
    Optional<Fault> second = pending.stream().filter(one -> one.position() == Fault.Position.RANDOM).findFirst();
    if (context.active().size() == 1 && second.isPresent() && random.nextInt(100) < run.options().overlapPercent) {
      Waiting.pause(random.nextInt(1_000));
      inject(second.get());
    }
    Waiting.pause(Math.max(0, Duration.ofNanos(end - System.nanoTime()).toMillis()));
    active.heal().run();
    context.active().remove(active);
    run.history().add(new Event.Fault(name, active.target(), start, System.nanoTime()));
    return true;
  }
}
