package io.ottla.cli.work;

import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.Durations;
import io.ottla.cli.command.QueueTopicOption;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "work", description = "Run a command for each record of a queue, with the value on its standard input.",
    customSynopsis = "ottla work QUEUE [OPTIONS] -- COMMAND [ARGUMENT...]",
    footer = {"", "Examples:", "  ottla work jobs -- ./send-email.sh",
        "  ottla work jobs --concurrency 8 --until-empty -- python3 resize.py", "",
        "If the command exits with code 0, the record is acknowledged. Code 65 rejects the record, which is then dead. "
            + "Any other code releases the record for another delivery. The lease is extended while the command runs.",
        "",
        "The command runs without a shell. Its environment contains OTTLA_QUEUE, OTTLA_TOPIC, OTTLA_PARTITION, "
            + "OTTLA_OFFSET and OTTLA_DELIVERY_COUNT. A key of up to 32 KiB is in OTTLA_KEY_BASE64 and, if it is text, "
            + "in OTTLA_KEY. If the key or the value was decoded to JSON, OTTLA_KEY_SCHEMA_ID or OTTLA_VALUE_SCHEMA_ID "
            + "is set, and for Protobuf also OTTLA_KEY_MESSAGE or OTTLA_VALUE_MESSAGE.",
        "", "Ctrl-C waits for the running commands. A second Ctrl-C terminates them and releases their records "
            + "without using a delivery."})
public final class WorkCommand extends ClientCommand {
  /** The most records that one receive request returns. */
  private static final int MAX_CONCURRENCY = 1000;
  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";
  @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "The program and its arguments.")
  private List<String> command = new ArrayList<>();
  @Option(names = "--concurrency", paramLabel = "N", defaultValue = "1",
      description = "Maximum number of commands that run at the same time (default: ${DEFAULT-VALUE}).")
  private int concurrency;
  @Option(names = {"-n", "--max"}, paramLabel = "N", description = "Exit after N deliveries.")
  private @Nullable Long max;
  @Option(names = "--until-empty", description = "Exit when the queue has no available, leased or delayed records.")
  private boolean untilEmpty;
  @Option(names = "--retry-for", paramLabel = "SECONDS", defaultValue = "60",
      description = "How long to retry a request that has failed (default: ${DEFAULT-VALUE}). Without --max and "
          + "--until-empty, requests for new records are retried indefinitely.")
  private int retrySeconds;
  @Option(names = "--backoff", paramLabel = "DURATION", converter = Durations.class,
      description = "The wait after a record's first failed delivery, instead of the queue's. It quadruples with "
          + "each further failure, up to 5m. Default: 1s if the queue has no retry delay.")
  private @Nullable Duration backoff;
  @Option(names = "--raw", description = "On a typed topic, pass the stored bytes instead of decoding them to JSON.")
  private boolean raw;
  @Mixin
  private QueueTopicOption selection = new QueueTopicOption();

  @Override
  public Integer call() throws InterruptedException {
    check();
    return new WorkRun(console(), client(),
        new WorkRun.Request(new QueueAddress(Kind.QUEUE, queue, selection.topic()), command, concurrency, max,
            untilEmpty, Duration.ofSeconds(retrySeconds), backoff, raw))
        .run();
  }

  private void check() {
    List<String> arguments = spec().commandLine().getParseResult().originalArgs();
    // Without the separator, an option of the command could be taken for an option of the worker.
    if (!arguments.subList(0, arguments.size() - command.size()).contains("--")) {
      throw new CommandFailure(ExitCode.USAGE, "the command must follow --",
          "for example: ottla work " + Shell.quoted(queue) + " -- ./job.sh");
    }
    if (concurrency < 1 || concurrency > MAX_CONCURRENCY)
      throw new CommandFailure(ExitCode.USAGE, "--concurrency must be from 1 to " + MAX_CONCURRENCY);
    if (max != null && max < 1)
      throw new CommandFailure(ExitCode.USAGE, "--max must be at least 1");
    if (retrySeconds < 0)
      throw new CommandFailure(ExitCode.USAGE, "--retry-for must not be negative");
    if (backoff != null && backoff.compareTo(Policy.MAX_BACKOFF) > 0)
      throw new CommandFailure(ExitCode.USAGE, "--backoff must be at most 5m");
  }
}
