package io.ottla.cluster.faults;

import io.ottla.cluster.kit.Waiting;
import java.time.Duration;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The threads of all clients in a run. The seed determines their choices, but not their timing. Thread-safe. */
public final class ClientThreads implements AutoCloseable {
  private static final Duration SURGE = Duration.ofMillis(700);

  private final long seed;
  private final @Nullable Double load;
  private final Throttle throttle = Throttle.ofThisMachine();
  private final Queue<Thread> producers = new ConcurrentLinkedQueue<>();
  private final Queue<Thread> others = new ConcurrentLinkedQueue<>();
  private final AtomicReference<@Nullable AssertionError> failure = new AtomicReference<>();
  private volatile boolean running = true;
  private volatile boolean producing = true;
  private long surgeEnd = System.nanoTime();

  /** The step that a client repeats. Any exception or failed assertion fails the run. */
  public interface Step {
    void run(Random random) throws Exception;
  }

  /** @param load the divisor of the clients' pauses, or null to adapt them to the machine */
  ClientThreads(long seed, @Nullable Double load) {
    this.seed = seed;
    this.load = load;
  }

  /** Starts a client that runs until the cluster has recovered from the last fault. */
  public void startProducer(String name, Step step) {
    producers.add(start(name, step, this::isProducing));
  }

  /** Starts a client that runs until all workloads are drained. */
  public void start(String name, Step step) {
    others.add(start(name, step, this::isRunning));
  }

  private Thread start(String name, Step step, BooleanSupplier continues) {
    Random random = new Random(new SplittableRandom(seed ^ name.hashCode()).nextLong());
    return Thread.ofPlatform().daemon().name(name).start(() -> {
      try {
        while (continues.getAsBoolean()) {
          step.run(random);
        }
      } catch (Exception | Error e) {
        failure.compareAndSet(null, new AssertionError("the client " + name + " failed: " + e, e));
      }
    });
  }

  public boolean isRunning() {
    return running;
  }

  public boolean isProducing() {
    return producing && running;
  }

  /** Pauses a client between two requests for a random time, except during a {@link #surge}. */
  public synchronized void pace(Random random, int maxMs) {
    double factor = load == null ? throttle.factor(System.nanoTime()) : 1 / load;
    long end = System.nanoTime() + (long) (random.nextDouble() * maxMs * 1e6 * factor);
    try {
      for (long now = System.nanoTime(); now < end && now >= surgeEnd; now = System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, end - now);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /**
   * Lets the clients run without pauses for a moment, and returns in the middle of it. A fault then finds requests of
   * all workloads in flight, although the average load is low enough for a small machine.
   */
  public void surge() {
    synchronized (this) {
      surgeEnd = System.nanoTime() + SURGE.toNanos();
      notifyAll();
    }
    Waiting.pause(SURGE.toMillis() / 2);
  }

  /** Throws the first failure of a client. */
  void check() {
    AssertionError first = failure.get();
    if (first != null) {
      throw first;
    }
  }

  /** Waits for the last outcomes of the producers. The other clients continue. */
  void stopProducers() {
    producing = false;
    join(producers);
  }

  /** Waits for the last outcomes of all clients. */
  void stop() {
    running = false;
    join(producers);
    join(others);
  }

  private void join(Queue<Thread> threads) {
    Waiting.until("the clients stop", CheckedRun.DEADLINE, () -> threads.stream().noneMatch(Thread::isAlive),
        () -> threads.stream().filter(Thread::isAlive).map(Thread::getName).toList().toString());
    check();
  }

  /** Interrupts the clients that a failed run has left behind. */
  @Override
  public void close() {
    running = false;
    producers.forEach(Thread::interrupt);
    others.forEach(Thread::interrupt);
  }
}
