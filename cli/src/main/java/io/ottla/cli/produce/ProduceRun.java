package io.ottla.cli.produce;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Topics.ProduceTarget;
import io.ottla.cli.produce.Tally.Counts;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code produce}. A reader thread parses the input, the {@link Producer}'s threads send the records, and the
 * calling thread shows the progress and prints the summary.
 */
public final class ProduceRun {
  private static final long REDRAW_MS = 50;
  private static final Duration FINISH_AFTER_INTERRUPT = Duration.ofSeconds(10);
  private static final Duration MAX_DELAY = Duration.ofDays(7);
  private final Console console;
  private final Request request;
  private final Encoding encoding;
  private final UnaryOperator<InputRecord> overlay;
  private final boolean usesKeys;
  private final Tally tally = new Tally();
  private final Producer producer;
  private final CountDownLatch finished = new CountDownLatch(1);
  private volatile @Nullable String inputProblem;
  private volatile String remedy = "";

  /**
   * The options of a run.
   *
   * @param delay how long queues withhold each record, or zero
   * @param acks {@code all}, {@code 1} or {@code 0}
   * @param printOffsets whether to print the partition and offset of each acknowledged line to standard output
   */
  public record Request(String topic, InputOptions input, @Nullable Integer partition, Duration delay, String acks,
      int inFlight,
      int batchRecords, int batchBytes, Duration retryFor, boolean retryUnknown, boolean skipRejected,
      boolean printOffsets, boolean json) {}

  public ProduceRun(Console console, ClusterClient client, Request request, ProduceTarget target, Encoding encoding) {
    this(console, client, request, target, encoding, UnaryOperator.identity());
  }

  /** @param overlay changes each record of the input */
  ProduceRun(Console console, ClusterClient client, Request request, ProduceTarget target, Encoding encoding,
      UnaryOperator<InputRecord> overlay) {
    this.overlay = overlay;
    this.console = console;
    this.request = request;
    this.encoding = encoding;
    // A key would raise the acknowledgment level to all, which the user has not asked for.
    this.usesKeys = request.acks().equals("all") || request.acks().equals("-1");
    if (usesKeys)
      client.refreshBrokers();
    // If all records go to one partition, keep only one batch in flight to preserve their total order.
    int lanes = request.partition() != null || target.partitions() == 1 ? 1 : request.inFlight();
    Producer.Options options = new Producer.Options(lanes, target.partitions(), request.batchRecords(),
        request.batchBytes(), new BatchSender.Policy(request.retryFor(), target.keyWindow(), target.maxKeys(),
            request.retryUnknown(), request.skipRejected()));
    this.producer = new Producer(
        new ProduceClient(client, request.topic(), request.acks(), request.delay(), usesKeys, encoding,
            request.input().fromBackup()),
        options, tally, this::acknowledged);
  }

  /** Produces until the input ends or a fatal error occurs, and returns the exit code. */
  public int run() throws InterruptedException {
    long startNs = System.nanoTime();
    Thread hook = Thread.ofPlatform().unstarted(this::finishAfterInterrupt);
    Runtime.getRuntime().addShutdownHook(hook);
    Thread reader = Thread.ofPlatform().daemon().name("reader").start(this::read);
    Progress progress = new Progress(console);
    while (reader.isAlive() && !producer.failed()) {
      reader.join(REDRAW_MS);
      progress.update(() -> line(startNs));
    }
    producer.close();
    progress.clear();
    int exitCode = printSummary(startNs);
    console.flush();
    finished.countDown();
    removeHook(hook);
    return exitCode;
  }

  /** The shutdown hook. It waits a limited time for the records already read to be sent and for the summary. */
  private void finishAfterInterrupt() {
    producer.stopReading();
    inputProblem = "interrupted";
    try {
      if (!finished.await(FINISH_AFTER_INTERRUPT.toMillis(), TimeUnit.MILLISECONDS)) {
        console
            .printErr("ottla: gave up waiting; every line through " + tally.counts().durableThrough() + " is settled");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down, and the hook has been waiting for this run to finish.
    }
  }

  private void read() {
    try {
      send(new ProduceInput(request.input(), request.skipRejected(), console::printErr).open(console.in()));
    } catch (BadLine e) {
      inputProblem = problem(e) + "; nothing was written";
      remedy = e.remedy();
    } catch (IOException e) {
      inputProblem = "cannot read the input: " + e.getMessage();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(RecordSource source) throws IOException, InterruptedException {
    while (true) {
      try {
        InputRecord input = source.next();
        if (input == null || !producer.put(withPartition(encoding.prepare(overlay.apply(input)))))
          return;
      } catch (BadLine e) {
        tally.rejected(e.line(), e.reason());
        if (request.skipRejected() && !e.isFatal())
          continue;
        inputProblem = problem(e);
        remedy = e.remedy();
        return;
      }
    }
  }

  private static String problem(BadLine e) {
    return (e.line() == 0 ? "the input" : "line " + e.line()) + " cannot be sent: " + e.reason();
  }

  private InputRecord withPartition(InputRecord input) {
    Integer partition = request.partition();
    return partition == null ? input
        : new InputRecord(input.line(), input.key(), input.value(), partition, input.timestamp(), input.headers(),
            input.keyMessage(), input.valueMessage());
  }

  private void acknowledged(InputRecord input, Delivery.Entry entry) {
    if (!request.printOffsets())
      return;
    String line = "{\"line\":" + input.line() + ",\"partition\":" + entry.partition() + ",\"offset\":" + entry.offset()
        + "}";
    synchronized (this) {
      console.print(line);
    }
  }

  private String line(long startNs) {
    Counts counts = tally.counts();
    double seconds = (System.nanoTime() - startNs) / 1e9;
    return String.format(Locale.ROOT, "%,d records, %s, %,.0f/s%s", counts.acknowledged(), size(counts.bytes()),
        counts.acknowledged() / seconds, producer.retrying() ? ", retrying" : "");
  }

  private int printSummary(long startNs) {
    Counts counts = tally.counts();
    double seconds = (System.nanoTime() - startNs) / 1e9;
    int exitCode = exitCode(counts);
    counts.problems().forEach(problem -> console.printErr("ottla: " + problem));
    String problem = inputProblem;
    if (problem != null)
      console.printErr("ottla: " + problem);
    if (!remedy.isEmpty())
      console.printErr("       " + remedy);
    if (request.json()) {
      console.print(Json.compact(Json.object().put("topic", request.topic()).put("acknowledged", counts.acknowledged())
          .put("rejected", counts.rejected()).put("unknown", counts.unknown()).put("notWritten", counts.notWritten())
          .put("settledThroughLine", counts.durableThrough()).put("seconds", seconds)));
    } else {
      console
          .printErr(String.format(Locale.ROOT, "%,d %s acknowledged in %.1f s (%,.0f/s)%s", counts.acknowledged(),
              console.noun(counts.acknowledged(), "record"),
              seconds, counts.acknowledged() / seconds, counts.complete() && problem == null ? ""
                  : "; every line through " + counts.durableThrough() + " is settled"));
    }
    if (exitCode == ExitCode.UNKNOWN_OUTCOME && usesKeys) {
      console.printErr("       no retry confirmed whether the remaining records were written; check the topic before "
          + "you produce them again");
    } else if (exitCode == ExitCode.UNKNOWN_OUTCOME) {
      console.printErr(
          "       it is unknown whether the remaining records were written; add --retry-unknown to retry such records "
              + "(this may create duplicates)");
    }
    return exitCode;
  }

  private int exitCode(Counts counts) {
    int code = producer.exitCode();
    if (code != ExitCode.OK)
      return code;
    if (inputProblem != null)
      return ExitCode.FAILED;
    return counts.rejected() > 0 ? ExitCode.PARTLY_DONE : ExitCode.OK;
  }

  private static String size(long bytes) {
    return bytes < 10 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
  }

  /** Validates the combination of options, without contacting the cluster. */
  public static void check(Request request) {
    InputOptions input = request.input();
    if (!input.keyField().isEmpty() && !input.keySeparator().isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE,
          "--key-field is for JSON and CSV, --key-separator for text lines: choose one");
    }
    if (!input.csv().equals(CsvOptions.NONE) && input.format() != InputFormat.CSV) {
      throw new CommandFailure(ExitCode.USAGE, "--value-column, --columns, --header and --all-rows need --input csv");
    }
    if (input.csv().header() && !input.csv().columns().isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE,
          "--header is for a file with a header, and --columns for a file without one: choose one");
    }
    if (!input.keyField().isEmpty() && (input.format() == InputFormat.TEXT || input.format() == InputFormat.RECORD)) {
      throw new CommandFailure(ExitCode.USAGE, "--key-field needs --input json, array or csv");
    }
    if (!input.keySeparator().isEmpty() && input.format() != InputFormat.TEXT && input.format() != InputFormat.AUTO) {
      throw new CommandFailure(ExitCode.USAGE, "--key-separator needs --input text");
    }
    if (request.delay().compareTo(MAX_DELAY) > 0) {
      throw new CommandFailure(ExitCode.USAGE, "--delay must be at most 7d");
    }
    if (request.inFlight() < 1 || request.batchRecords() < 1 || request.batchBytes() < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--in-flight, --batch and --batch-bytes must be at least 1");
    }
  }
}
