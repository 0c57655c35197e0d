package io.ottla.cli.work;

import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.work.LeaseClient.Settlement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Processes one delivery: runs the command, extends the lease meanwhile, and settles the record by the exit code. */
final class Job {
  /** How long a terminated command has to exit. */
  static final Duration EXIT_GRACE = Duration.ofSeconds(3);
  /** {@code EX_DATAERR} of {@code sysexits.h}. */
  private static final int REJECT_CODE = 65;
  /** The exit codes of a command that SIGHUP, SIGINT or SIGTERM has ended. */
  private static final Set<Integer> SIGNAL_CODES = Set.of(129, 130, 143);
  private static final int EXTENSIONS_PER_LEASE = 3;
  private final LeaseClient leases;
  private final Duration lease;
  private final @Nullable Duration backoff;
  private final Delivery delivery;
  private final Consumer<String> messages;
  /** Opens when the command has exited or was terminated. */
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean lost;
  private volatile boolean stopping;
  private volatile boolean terminated;
  private @Nullable Process process;
  private boolean dead;

  enum Outcome {
    ACKNOWLEDGED,
    RELEASED,
    REJECTED,
    LOST,
    UNKNOWN
  }

  /** The request that settles the record, which is sent when the lease is no longer being extended. */
  private interface Ending {
    Outcome send() throws InterruptedException;
  }

  /** @param backoff the first wait after a failure, if the user has specified one */
  Job(LeaseClient leases, Duration lease, @Nullable Duration backoff, Delivery delivery, Consumer<String> messages) {
    this.leases = leases;
    this.lease = lease;
    this.backoff = backoff;
    this.delivery = delivery;
    this.messages = messages;
  }

  /** @param onFailure receives the failure to start the command, before the record is returned */
  Outcome run(Program program, Consumer<CommandFailure> onFailure) throws InterruptedException {
    for (String part : List.of("key", "value")) {
      if (!delivery.decodeError(part).isEmpty())
        report("the command gets the stored " + part + ", which cannot be decoded: " + delivery.decodeError(part));
    }
    Thread extender = Thread.ofVirtual().name("extender").start(this::extendLease);
    Ending ending;
    try {
      Process started = start(program);
      ending = started == null ? () -> giveBack(Duration.ZERO) : awaitExit(started);
    } catch (CommandFailure notStarted) {
      onFailure.accept(notStarted);
      ending = () -> giveBack(Duration.ZERO);
    } finally {
      extender.interrupt();
      extender.join();
    }
    return lost ? Outcome.LOST : ending.send();
  }

  /** Returns whether {@link #run} has made the record dead. */
  boolean isDead() {
    return dead;
  }

  /** Returns null if the job was terminated before its command started. */
  private synchronized @Nullable Process start(Program program) {
    if (!terminated)
      process = program.start(delivery);
    return process;
  }

  /** Notes that the worker has received a signal. A service manager or a terminal may also send it to the command. */
  void stopping() {
    stopping = true;
  }

  /** Terminates the command. Its record is returned, even if the command handles the signal and exits with 0. */
  synchronized void terminate() {
    if (process == null || process.isAlive())
      terminated = true;
    if (process != null)
      Program.terminate(process);
    ended.countDown();
  }

  private Ending awaitExit(Process started) throws InterruptedException {
    var _ = started.onExit().thenRun(ended::countDown);
    ended.await();
    if (!started.waitFor(EXIT_GRACE)) {
      // The command outlives the worker, so other workers wait as they would for the lease.
      return () -> giveBack(lease);
    }
    int exitCode = started.exitValue();
    if (terminated || (stopping && SIGNAL_CODES.contains(exitCode)))
      return () -> giveBack(Duration.ZERO);
    if (exitCode == 0)
      return () -> settle(Settlement.ACK, exitCode, Optional.empty(), false);
    if (exitCode == REJECT_CODE)
      return () -> settle(Settlement.REJECT, exitCode, Optional.empty(), true);
    Policy policy = leases.refreshPolicy();
    return () -> settle(Settlement.RELEASE, exitCode, policy.backoff(delivery, backoff), policy.isLast(delivery));
  }

  private void extendLease() {
    try {
      do {
        Thread.sleep(lease.dividedBy(EXTENSIONS_PER_LEASE));
      } while (leases.extend(delivery, lease));
      lost = true;
      report("the lease is lost, and another worker may process the record; the command's exit code will be ignored");
    } catch (CommandFailure failure) {
      report("cannot extend the lease: " + failure.text());
    } catch (InterruptedException e) {
      // The command has exited.
    }
  }

  private Outcome settle(Settlement how, int exitCode, Optional<Duration> delay, boolean kills)
      throws InterruptedException {
    try {
      if (!leases.settle(delivery, how, exitCode, delay, lease)) {
        report("the lease is lost, and another worker may process the record; exit code " + exitCode + " is ignored");
        return Outcome.LOST;
      }
    } catch (LeaseClient.RetriesExhausted e) {
      report("exit code " + exitCode + " is not confirmed, and the record may be delivered again: " + e.text());
      return Outcome.UNKNOWN;
    }
    if (how == Settlement.ACK)
      return Outcome.ACKNOWLEDGED;
    report((how == Settlement.REJECT ? "rejected" : "released") + " after exit code " + exitCode + " in delivery "
        + delivery.count());
    delay.filter(Duration::isPositive)
        .ifPresent(wait -> report("the next delivery is in " + Durations.format(wait.toMillis())));
    dead = kills;
    if (dead)
      report("the record is dead");
    return how == Settlement.REJECT ? Outcome.REJECTED : Outcome.RELEASED;
  }

  private Outcome giveBack(Duration delay) throws InterruptedException {
    boolean released;
    try {
      released = leases.giveBack(delivery, delay, lease);
    } catch (LeaseClient.RetriesExhausted e) {
      report("the release is not confirmed, so delivery " + delivery.count() + " may count: " + e.text());
      return Outcome.UNKNOWN;
    }
    report(released ? "released unprocessed; delivery " + delivery.count() + " does not count"
        : "the lease is lost, and another worker may process the record");
    return released ? Outcome.RELEASED : Outcome.LOST;
  }

  private void report(String message) {
    messages.accept(delivery + ": " + message);
  }
}
