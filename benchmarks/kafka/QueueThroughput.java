import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Measures the messages that workers receive and acknowledge per second. In each run, workers join, a backlog is
 * produced, and the workers then process all of it. Each run derives its backlog from the rate of the previous run.
 */
final class QueueThroughput {
  /**
   * The part of a backlog that is timed. At the start, clients open connections and sessions. Near the end, Kafka's
   * workers are idle if their own partitions are empty.
   */
  private static final double TIMED_FROM = 0.1;
  private static final double TIMED_TO = 0.8;
  private static final int MIN_BATCHES_PER_WORKER = 20;
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

  private record Workload(Plan.Target target, int batch) {}

  /** The CPU times are in microseconds per message. */
  private record Run(double rate, double clusterCpu, double workerCpu, double otherClusterPercent) {}

  private record Sample(long nanos, int acknowledged, long clusterCpuNanos, long workerCpuNanos, long otherCpuNanos) {}

  private final Plan plan;
  private final Map<Plan.Target, WorkQueue> queues;
  private final List<Integer> batches;
  private final int workers;
  private final Map<Workload, Double> rates = new HashMap<>();

  QueueThroughput(Plan plan, Map<Plan.Target, WorkQueue> queues, List<Integer> batches, int workers) {
    this.plan = plan;
    this.queues = queues;
    this.batches = batches;
    this.workers = workers;
  }

  /** Runs all workloads of each cluster in turn for about the given time, and at least once. */
  void warmUp(int seconds) throws Exception {
    for (Cluster cluster : plan.clusters()) {
      long deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
      do {
        for (Plan.Target target : plan.targets().stream().filter(one -> one.cluster() == cluster).toList()) {
          for (int batch : batches) {
            System.err.printf("%s: warming up with batches of %d: %,.0f%n", target.name(), batch,
                run(new Workload(target, batch), false).rate());
          }
        }
      } while (System.nanoTime() < deadline);
    }
  }

  void measure(String title) throws Exception {
    Results throughput = new Results(title + ", messages per second", plan.targets());
    Results cpu = new Results("CPU time", plan.targets());
    for (int round = 0; round < plan.rounds(); round++) {
      for (int batch : batches) {
        for (Plan.Target target : plan.inRound(round)) {
          Run run = run(new Workload(target, batch), true);
          throughput.add("Batches of " + batch, target, run.rate());
          cpu.add("Cluster, µs per message in batches of " + batch, target, run.clusterCpu());
          cpu.add("Workers, µs per message in batches of " + batch, target, run.workerCpu());
          if (plan.clusters().size() > 1) {
            cpu.add("The idle cluster, % of one core", target, run.otherClusterPercent());
          }
        }
      }
    }
    throughput.print();
    cpu.print();
    System.out.println();
    queues.forEach((target, queue) -> System.out.printf("* %s: each of %,d messages was acknowledged once%n",
        target.name(), queue.backlog().acknowledged()));
  }

  private Run run(Workload workload, boolean measured) throws Exception {
    WorkQueue queue = queues.get(workload.target());
    Backlog backlog = queue.backlog();
    int first = backlog.acknowledged();
    int count = (int) Math.max(rates.getOrDefault(workload, 0.0) * plan.seconds(),
        MIN_BATCHES_PER_WORKER * workers * workload.batch());
    List<WorkQueue.Worker> joined = queue.join(workers, workload.batch());
    backlog.add(count, Backlog.DEFAULT_BATCH_BYTES);
    if (measured) {
      plan.settle();
    }
    AtomicBoolean stopped = new AtomicBoolean();
    List<Future<?>> running = new ArrayList<>();
    Sample from;
    Sample to;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      joined.forEach(worker -> running.add(threads.submit(() -> work(worker, stopped))));
      try {
        from = sampleAt(first + (int) (TIMED_FROM * count), workload.target(), running);
        to = sampleAt(first + (int) (TIMED_TO * count), workload.target(), running);
        sampleAt(first + count, workload.target(), running);
      } finally {
        stopped.set(true);
      }
    }
    for (Future<?> worker : running) {
      worker.get();
    }
    double messages = to.acknowledged() - from.acknowledged();
    double nanos = to.nanos() - from.nanos();
    Run run = new Run(messages / nanos * 1e9, (to.clusterCpuNanos() - from.clusterCpuNanos()) / 1e3 / messages,
        (to.workerCpuNanos() - from.workerCpuNanos()) / 1e3 / messages,
        100 * (to.otherCpuNanos() - from.otherCpuNanos()) / nanos);
    rates.put(workload, run.rate());
    return run;
  }

  private static Void work(WorkQueue.Worker worker, AtomicBoolean stopped) throws Exception {
    try (worker) {
      while (!stopped.get()) {
        worker.work();
      }
    }
    return null;
  }

  /** Waits until this many messages are acknowledged. Throws if a worker fails or if the workers make no progress. */
  private Sample sampleAt(int acknowledged, Plan.Target target, List<Future<?>> running) throws Exception {
    Backlog backlog = queues.get(target).backlog();
    long deadline = System.nanoTime() + STALL_TIMEOUT.toNanos() + (long) (10e9 * plan.seconds());
    while (backlog.acknowledged() < acknowledged) {
      for (Future<?> worker : running) {
        if (worker.isDone()) {
          worker.get();
        }
      }
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException(
            target.name() + ": only " + backlog.acknowledged() + " of " + acknowledged + " messages were acknowledged");
      }
      Thread.sleep(10);
    }
    long otherCpuNanos = plan.clusters().stream().filter(one -> one != target.cluster())
        .mapToLong(other -> other.cpuTime().toNanos()).sum();
    return new Sample(System.nanoTime(), backlog.acknowledged(), target.cluster().cpuTime().toNanos(),
        ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos(), otherCpuNanos);
  }
}
