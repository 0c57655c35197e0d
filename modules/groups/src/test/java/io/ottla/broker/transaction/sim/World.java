package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.log.Batches;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The discrete-event scheduler of one run, with its virtual clock, its randomness and its findings. */
final class World {
  final Random random;
  final Plan plan;

  private final Bug bug;
  private final @Nullable Consumer<String> trace;
  private final Queue<Event> events =
      new PriorityQueue<>();
  private final Map<Anomaly, String> anomalies = new EnumMap<>(Anomaly.class);
  private long nowMs;
  private long scheduled;
  private boolean faulty = true;

  private record Event(long atMs, long number, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return atMs == other.atMs ? Long.compare(number, other.number) : Long.compare(atMs, other.atMs);
    }
  }

  World(long seed, Bug bug, @Nullable Consumer<String> trace) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.plan = Plan.of(random);
    this.bug = bug;
    this.trace = trace;
    trace(plan::toString);
  }

  boolean has(Bug injected) {
    return bug == injected;
  }

  long nowMs() {
    return nowMs;
  }

  Now now() {
    return new Now(nowMs, Batches.NOW + nowMs);
  }

  void after(long delayMs, Runnable action) {
    events.add(new Event(nowMs + delayMs, scheduled++, action));
  }

  /** Runs an action now, or sometimes later, as a thread does that waits for a lock or for the CPU. */
  void afterPause(Runnable action) {
    after(fault(10) ? about(25) : 0, action);
  }

  /** Returns the scheduler of the coordinators, which sometimes starts a task late. */
  Scheduler scheduler() {
    return (delayMs, task) -> after(delayMs + (fault(2) ? about(25) : 0), task);
  }

  void run(long durationMs) {
    long endMs = nowMs + durationMs;
    for (Event event = events.peek(); event != null && event.atMs() <= endMs; event = events.peek()) {
      events.remove();
      nowMs = event.atMs();
      event.action().run();
    }
    nowMs = Math.max(nowMs, endMs); // an event that blocks runs the later events itself
  }

  int about(int mean) {
    return 1 + random.nextInt(2 * mean);
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Like {@link #chance}, but always false once the faults have ended. */
  boolean fault(int percent) {
    return faulty && chance(percent);
  }

  boolean isFaulty() {
    return faulty;
  }

  void endFaults() {
    faulty = false;
    trace(() -> "the faults end");
  }

  void trace(Supplier<String> step) {
    if (trace != null) {
      trace.accept(nowMs + " " + step.get());
    }
  }

  /** Records an anomaly. The run continues, because one bug can cause several kinds of anomalies. */
  void report(Anomaly anomaly, String detail) {
    trace(() -> anomaly + ": " + detail);
    anomalies.putIfAbsent(anomaly, "at " + nowMs + " ms, " + detail);
  }

  /** Returns the first anomaly of each kind. */
  Map<Anomaly, String> anomalies() {
    return anomalies;
  }
}
