package io.ottla.cli.work;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.work.LeaseClient.Settlement;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Processes one delivery: runs the command, extends the lease meanwhile, and settles the record by the exit code. */
final class Job {
  /** {@code EX_DATAERR} of {@code sysexits.h}. */
  private static final int REJECT_CODE = 65;
  /** The exit code that shells use for a command that cannot be started. */
  private static final int NOT_STARTED_CODE = 127;
  private static final int EXTENSIONS_PER_LEASE = 3;
  private final LeaseClient leases;
  private final Duration lease;
  private final Delivery delivery;
  private final Consumer<String> messages;
  private volatile boolean lost;
  private @Nullable Process process;
  private boolean terminated;

  enum Outcome {
    ACKNOWLEDGED,
    RELEASED,
    REJECTED,
    LOST,
    UNKNOWN
  }

  Job(LeaseClient leases, Duration lease, Delivery delivery, Consumer<String> messages) {
    this.leases = leases;
    this.lease = lease;
    this.delivery = delivery;
    this.messages = messages;
  }

  /** @param onFailure receives the failure to start the command, before the record is released */
  Outcome run(Program program, Consumer<CommandFailure> onFailure) throws InterruptedException {
    Thread extender = Thread.ofVirtual().name("extender").start(this::extendLease);
    int exitCode;
    try {
      exitCode = start(program).waitFor();
    } catch (CommandFailure notStarted) {
      onFailure.accept(notStarted);
      exitCode = NOT_STARTED_CODE;
    } finally {
      extender.interrupt();
      extender.join();
    }
    return lost ? Outcome.LOST : settle(exitCode);
  }

  private synchronized Process start(Program program) {
    if (terminated)
      throw new CommandFailure(ExitCode.FAILED, "interrupted");
    process = program.start(delivery);
    return process;
  }

  /** Terminates the command. Its record is released, even if the command handles the signal and exits with 0. */
  synchronized void terminate() {
    if (process == null || process.isAlive())
      terminated = true;
    if (process != null)
      Program.terminate(process);
  }

  private synchronized Settlement settlement(int exitCode) {
    if (terminated)
      return Settlement.RELEASE;
    return switch (exitCode) {
      case 0 -> Settlement.ACK;
      case REJECT_CODE -> Settlement.REJECT;
      default -> Settlement.RELEASE;
    };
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

  private Outcome settle(int exitCode) throws InterruptedException {
    Settlement how = settlement(exitCode);
    try {
      if (!leases.settle(delivery, how, exitCode, lease)) {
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
    return how == Settlement.REJECT ? Outcome.REJECTED : Outcome.RELEASED;
  }

  private void report(String message) {
    messages.accept(delivery + ": " + message);
  }
}
