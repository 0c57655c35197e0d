package io.ottla.benchmarks.queues;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Measures the messages that workers receive and acknowledge per second. In each run, workers join, a backlog is
 * produced, and the workers then process all of it. Each run derives its backlog from the rate of the previous run.
 */
final class QueueThroughput implements Trial<Rate> {
  /**
   * The part of a backlog that is timed. At the start, clients open connections and sessions. Near the end, Kafka's
   * workers are idle if their own partitions are empty.
   */
  private static final double TIMED_FROM = 0.1;
  private static final double TIMED_TO = 0.8;
  private static final int MIN_BATCHES_PER_WORKER = 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  /** Kafka balances the workers best if their number is a multiple of the partitions. */
  private static final int WORKERS = 4 * Topic.PARTITIONS;

  private final Lab lab;
  private final WorkQueue queue;
  private final int workers;
  private final int batch;
  private double lastRate;

  QueueThroughput(Lab lab, WorkQueue queue, int batch) {
    this.lab = lab;
    this.queue = queue;
    this.workers = lab.options().smoke() ? 2 : WORKERS;
    this.batch = batch;
  }

  @Override
  public Rate run(double seconds) throws Exception {
    Backlog backlog = queue.backlog();
    int first = backlog.acknowledged();
    int count = Math.max((int) (lastRate * seconds), MIN_BATCHES_PER_WORKER * workers * batch);
    List<WorkQueue.Worker> joined = queue.join(workers, batch);
    backlog.add(count);
    lab.settle(1);
    AtomicBoolean stopped = new AtomicBoolean();
    List<Future<?>> running = new ArrayList<>();
    Rate rate;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      joined.forEach(worker -> running.add(threads.submit(() -> work(worker, stopped))));
      try {
        int from = await(first + (int) (TIMED_FROM * count), running);
        rate = Rate.of(backlog.cluster(), () -> (long) await(first + (int) (TIMED_TO * count), running) - from);
        await(first + count, running);
      } finally {
        stopped.set(true);
      }
    }
    running.forEach(Wait::result);
    lastRate = rate.perSecond();
    return rate;
  }

  private static @Nullable Void work(WorkQueue.Worker worker, AtomicBoolean stopped) throws Exception {
    try (worker) {
      while (!stopped.get()) {
        worker.work();
      }
    }
    return null;
  }

  /** Waits until at least this many messages are acknowledged, and returns their number. */
  private int await(int acknowledged, List<Future<?>> running) {
    Backlog backlog = queue.backlog();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (backlog.acknowledged() < acknowledged) {
      running.stream().filter(Future::isDone).forEach(Wait::result);
      if (System.nanoTime() > deadline) {
        throw new BenchmarkFailure(backlog.cluster().name() + " has confirmed only " + backlog.acknowledged() + " of "
            + acknowledged + " acknowledgements.");
      }
      Wait.millis(5);
    }
    return backlog.acknowledged();
  }
}
