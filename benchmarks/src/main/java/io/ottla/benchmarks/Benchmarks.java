package io.ottla.benchmarks;

import io.ottla.benchmarks.failover.BrokerLossCommand;
import io.ottla.benchmarks.failover.FailoverCommand;
import io.ottla.benchmarks.scale.MoveCommand;
import io.ottla.benchmarks.scale.RestCommand;
import io.ottla.benchmarks.scale.ScaleCommand;
import io.ottla.benchmarks.scale.TopicsCommand;
import io.ottla.benchmarks.tails.TailsCommand;
import io.ottla.benchmarks.tiered.TieredCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of the benchmark commands, called by the shell scripts of this module. */
@Command(name = "benchmarks", mixinStandardHelpOptions = true, subcommands = {FailoverCommand.class, ScaleCommand.class,
    BrokerLossCommand.class, TopicsCommand.class, MoveCommand.class, RestCommand.class, TailsCommand.class,
    TieredCommand.class})
public final class Benchmarks {
  private Benchmarks() {
  }

  /** Runs a benchmark and exits with a non-zero code if it fails. */
  public static void main(String[] arguments) {
    CommandLine line = new CommandLine(new Benchmarks());
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      if (!(failure instanceof BenchmarkFailure)) {
        throw failure;
      }
      command.getErr().println("FAILED: " + failure.getMessage() + cause(failure));
      return 1;
    });
    System.exit(line.execute(arguments));
  }

  private static String cause(Exception failure) {
    return failure.getCause() == null ? "" : " (" + failure.getCause() + ")";
  }
}
