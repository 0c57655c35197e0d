package io.ottla.cli.work;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.work.Job.Outcome;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code work}. A receiver thread leases one record for each free slot, each {@link Job} has its own thread, and
 * the calling thread waits for the end of the run.
 */
final class WorkRun {
  private static final Duration POLL = Duration.ofSeconds(10);
  /** With {@code --until-empty}, the interval between checks while the remaining records are not available. */
  private static final Duration EMPTY_POLL = Duration.ofMillis(500);
  /**
   * How long a receive request may continue after the run has stopped. If a request were cancelled while its response
   * is in transit, the records would stay leased and lose a delivery.
   */
  private static final Duration RECEIVE_GRACE = Duration.ofMillis(500);
  /** How long terminated commands have to exit, and their records to be released. */
  private static final Duration TERMINATION_GRACE = Job.EXIT_GRACE.plusSeconds(2);
  private static final int SIGNAL_EXIT_BASE = 128;
  private final Console console;
  private final Request request;
  private final Program program;
  private final LeaseClient leases;
  // The following fields are guarded by this object's monitor.
  private final Set<Job> jobs = new HashSet<>();
  private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
  private long dead;
  private boolean stopped;
  private boolean terminating;
  private int firstSignal;
  private @Nullable RuntimeException failure;

  /**
   * @param max the number of deliveries after which the run ends, or null for no limit
   * @param backoff the first wait after a failed delivery, or null for the default
   * @param raw whether commands get the stored bytes even if the topic is typed
   */
  record Request(QueueAddress queue, List<String> command, int concurrency, @Nullable Long max, boolean untilEmpty,
      Duration retryFor, @Nullable Duration backoff, boolean raw) {}

  private interface Task {
    void run() throws InterruptedException;
  }

  WorkRun(Console console, ClusterClient client, Request request) {
    this.console = console;
    this.request = request;
    this.program = new Program(request.queue().name(), request.command());
    this.leases = new LeaseClient(client, request.queue(), request.retryFor(), this::report);
  }

  /** Processes records until the run ends, and returns the exit code. */
  int run() throws InterruptedException {
    program.check();
    Duration lease = leases.readPolicy().lease();
    if (!request.raw())
      leases.decodeIfTyped();
    Signals signals = new Signals(this::onSignal);
    try (signals) {
      Thread receiver = start("receiver", () -> receive(lease), this::stop);
      awaitStop();
      if (!receiver.join(RECEIVE_GRACE))
        receiver.interrupt();
      receiver.join();
      return awaitJobs();
    }
  }

  /** The first signal ends the run after the running commands have exited. The second signal terminates them. */
  synchronized void onSignal(int number) {
    if (firstSignal == 0) {
      firstSignal = number;
      jobs.forEach(Job::stopping);
      if (!jobs.isEmpty())
        report("waiting for the running commands (" + jobs.size() + "); press Ctrl-C again to terminate them");
    } else {
      terminating = true;
    }
    stop();
  }

  private void receive(Duration lease) throws InterruptedException {
    long remaining = Objects.requireNonNullElse(request.max(), Long.MAX_VALUE);
    // A worker without an end condition is a service, which outlasts an outage of any length.
    Duration retryLimit = request.untilEmpty() || request.max() != null ? request.retryFor() : LeaseClient.FOREVER;
    Duration wait = request.untilEmpty() ? Duration.ZERO : POLL;
    while (remaining > 0) {
      int free = awaitFreeSlots();
      // Without a reader of the output, every command that prints would fail, and its record would become dead.
      if (free == 0 || console.readerGone())
        return;
      List<Delivery> deliveries = leases.receive((int) Math.min(free, remaining), lease, wait, retryLimit);
      deliveries.forEach(delivery -> begin(new Job(leases, lease, request.backoff(), delivery, this::report)));
      remaining -= deliveries.size();
      if (request.untilEmpty()) {
        if (deliveries.isEmpty() && isIdle() && leases.isEmpty())
          return;
        wait = deliveries.isEmpty() ? EMPTY_POLL : Duration.ZERO;
      }
    }
  }

  /** Returns the number of free slots, or 0 if the run has stopped. */
  private synchronized int awaitFreeSlots() throws InterruptedException {
    while (!stopped && jobs.size() >= request.concurrency()) {
      wait();
    }
    return stopped ? 0 : request.concurrency() - jobs.size();
  }

  private synchronized boolean isIdle() {
    return jobs.isEmpty();
  }

  private synchronized void begin(Job job) {
    jobs.add(job);
    start("job", () -> count(job, job.run(program, this::fail)), () -> end(job));
  }

  private synchronized void count(Job job, Outcome outcome) {
    dead += job.isDead() ? 1 : 0;
    outcomes.merge(outcome, 1L, Long::sum);
  }

  private synchronized void end(Job job) {
    jobs.remove(job);
    notifyAll();
  }

  /** Starts a platform thread, because starting a process blocks the carrier of a virtual thread. */
  private Thread start(String name, Task task, Runnable atEnd) {
    return Thread.ofPlatform().daemon().name(name).start(() -> {
      try {
        task.run();
      } catch (InterruptedException e) {
        // The run has stopped.
      } catch (RuntimeException e) {
        fail(e);
      } finally {
        atEnd.run();
      }
    });
  }

  private synchronized void fail(RuntimeException cause) {
    if (failure == null && !terminating)
      failure = cause;
    stop();
  }

  private synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  private synchronized void awaitStop() throws InterruptedException {
    while (!stopped) {
      wait();
    }
  }

  private synchronized int awaitJobs() throws InterruptedException {
    while (!jobs.isEmpty() && !terminating) {
      wait();
    }
    jobs.forEach(Job::terminate);
    long deadlineNs = System.nanoTime() + TERMINATION_GRACE.toNanos();
    while (!jobs.isEmpty() && deadlineNs - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
    }
    if (dead > 0)
      report(deadSummary());
    report(summary());
    if (failure != null)
      throw failure;
    if (firstSignal != 0)
      return SIGNAL_EXIT_BASE + firstSignal;
    return outcomes.containsKey(Outcome.UNKNOWN) ? ExitCode.UNKNOWN_OUTCOME : ExitCode.OK;
  }

  private String deadSummary() {
    return dead + " dead; "
        + (!leases.policy().hasDeadLetterTopic()
            ? "the queue has no dead-letter topic, so dead records cannot be redriven"
            : "`" + request.queue().command("redrive") + "` delivers dead records again");
  }

  private String summary() {
    return Stream.of(Outcome.values())
        .filter(outcome -> outcomes.containsKey(outcome) || (outcome != Outcome.LOST && outcome != Outcome.UNKNOWN))
        .map(outcome -> outcomes.getOrDefault(outcome, 0L) + " " + outcome.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }

  private synchronized void report(String message) {
    console.printErr(message);
  }
}
