package io.ottla.cli.produce;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Topics;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.Durations;
import io.ottla.cli.produce.InputOptions.LineEnds;
import io.ottla.cli.produce.ProduceRun.Request;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.text.TextDecoder;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "produce",
    description = "Produce standard input to a topic, one record per line. Input that starts with a JSON object or "
        + "array is JSON; other input is text. Records with the same key stay in order.",
    footer = {"", "Examples:", "  printf 'one\\ntwo\\n' | ottla produce demo",
        "  echo paid | ottla produce orders --record-key user-7 --record-header source=cli",
        "  ottla produce orders --key-field customer.id < orders.ndjson",
        "  ottla produce orders --input csv --key-field id < orders.csv",
        "  ottla consume orders --from-beginning | ottla produce copy", "",
        "A string key has no quotes, as with Kafka's StringSerializer. On a topic with key.format=json, a key from "
            + "JSON or CSV input has quotes. --keys overrides both.",
        "",
        "On a typed topic, the broker encodes JSON with the latest schema of the topic's subject. A key or value "
            + "that already has a schema id is sent unchanged, and so is all input with --raw.",
        "",
        "If the start of the input is invalid or ambiguous, the command fails before it writes anything. Every "
            + "request has an Idempotency-Key, so the command retries it at any broker without writing a record twice.",
        "",
        "Idempotency keys require --acks all. Without them, the command retries only records that were definitely not "
            + "written. If a response is lost, it exits with code 7 and reports the affected lines; --retry-unknown "
            + "retries them instead.",
        "",
        "Exit codes: 0 all records written, 1 rejected, 2 usage error, 3 topic not found, 5 access denied, 6 not "
            + "written because no server was available, 7 outcome unknown, 8 written except for rejected lines."})
public final class ProduceCommand extends ClientCommand {
  @Parameters(paramLabel = "TOPIC")
  private String topic = "";
  @Option(names = "--input", paramLabel = "FORMAT", defaultValue = "auto",
      description = "auto, text, json, array (one record per element of a JSON array), csv (one JSON object of "
          + "strings per row), or record (the output of consume).")
  private InputFormat format = InputFormat.AUTO;
  @Option(names = "--encoding", paramLabel = "NAME", defaultValue = "",
      description = "The charset of input that is not UTF-8 and has no byte order mark, such as windows-1252 or "
          + "utf-16le. binary sends each line unchanged.")
  private String encoding = "";
  @Option(names = "--line-ends", paramLabel = "auto|lf|any", defaultValue = "auto",
      description = "With any, a carriage return also ends a line, as on classic Mac OS.")
  private LineEnds lineEnds = LineEnds.AUTO;
  @Option(names = {"--key-field",
      "--key-column"}, paramLabel = "FIELD", defaultValue = "",
      description = "The JSON field (such as user.id) or CSV column that contains the key.")
  private String keyField = "";
  @Option(names = "--value-column", paramLabel = "NAME", defaultValue = "",
      description = "With csv: use this column as the value instead of the whole row.")
  private String valueColumn = "";
  @Option(names = "--columns", paramLabel = "NAME", split = ",",
      description = "With csv: the column names of a file that has no header.")
  private List<String> columns = new ArrayList<>();
  @Option(names = "--header",
      description = "With csv: the first row is the header even if it looks like data, as with years for column names.")
  private boolean header;
  @Option(names = "--all-rows",
      description = "With csv: accept rows that look like units, totals or a repeated header.")
  private boolean allRows;
  @Option(names = "--key-separator", paramLabel = "TEXT", defaultValue = "",
      description = "Text lines are KEY TEXT VALUE, split at the first TEXT.")
  private String keySeparator = "";
  @Option(names = "--keys", paramLabel = "json|text",
      description = "Whether a string key has quotes, as in JSON, or none. Default: the topic's key.format, but "
          + "text with --key-separator and --record-key.")
  private @Nullable KeyBytes keys;
  @Option(names = "--text-keys", description = "The same as --keys text.")
  private boolean textKeys;
  @Option(names = {"-p", "--partition"}, paramLabel = "N", description = "Produce all records to this partition.")
  private @Nullable Integer partition;
  @Option(names = "--keep-partitions", description = "With --input record: keep each record's partition.")
  private boolean keepPartitions;
  @Option(names = "--delay", paramLabel = "DURATION", converter = Durations.class,
      description = "Queues and subscriptions deliver each record only after this delay, such as 10s or 2h (up to 7d). "
          + "Other consumers see the record immediately.")
  private Duration delay = Duration.ZERO;
  @Option(names = "--acks", paramLabel = "all|1|0", defaultValue = "all",
      description = "The acknowledgments that a record requires (default: ${DEFAULT-VALUE}).")
  private String acks = "all";
  @Option(names = "--in-flight", paramLabel = "N", defaultValue = "8",
      description = "Maximum number of batches in flight (default: ${DEFAULT-VALUE}).")
  private int inFlight;
  @Option(names = "--batch", paramLabel = "RECORDS", defaultValue = "2500",
      description = "Maximum records per request (default: ${DEFAULT-VALUE}).")
  private int batchRecords;
  @Option(names = "--batch-bytes", paramLabel = "BYTES", defaultValue = "524288",
      description = "Maximum bytes per request (default: ${DEFAULT-VALUE}).")
  private int batchBytes;
  @Option(names = "--retry-for", paramLabel = "SECONDS", defaultValue = "60",
      description = "How long to retry a request that has failed (default: ${DEFAULT-VALUE}).")
  private int retrySeconds;
  @Option(names = "--retry-unknown",
      description = "Retry records whose outcome is unknown even without an idempotency key. No record is lost, but "
          + "duplicates are possible.")
  private boolean retryUnknown;
  @Option(names = "--skip-rejected",
      description = "Continue after an invalid line or a rejected record, and exit with code 8.")
  private boolean skipRejected;
  @Option(names = "--print-offsets", description = "Print {line, partition, offset} for each acknowledged record.")
  private boolean printOffsets;
  @Option(names = "--json", description = "Print the summary as JSON.")
  private boolean json;

  @Mixin
  private RecordOptions records = new RecordOptions();
  @Mixin
  private EncodingOptions schemas = new EncodingOptions();

  @Override
  public Integer call() throws InterruptedException {
    boolean binary = "binary".equalsIgnoreCase(encoding);
    InputOptions input = new InputOptions(format, binary ? null : charset(), binary, lineEnds, keyField, keySeparator,
        textKeys ? KeyBytes.TEXT : keys, new CsvOptions(valueColumn, columns, header, allRows), keepPartitions,
        false);
    ProduceRun.check(request(input));
    schemas.check();
    UnaryOperator<InputRecord> overlay = records.overlay(input);
    ClusterClient client = client();
    Topics.ProduceTarget target = new Topics(client).produceTarget(topic);
    Encoding encoded = schemas.encoding(client, topic, target);
    Request request = request(target.textKeys() && encoded.key() == null ? input.forTextKeys() : input);
    return new ProduceRun(console(), client, request, target, encoded, overlay).run();
  }

  private Request request(InputOptions input) {
    return new Request(topic, input, partition, delay, acks, inFlight, batchRecords, batchBytes,
        Duration.ofSeconds(retrySeconds), retryUnknown, skipRejected, printOffsets, json);
  }

  private @Nullable Charset charset() {
    return encoding.isEmpty() ? null
        : TextDecoder.named(encoding).orElseThrow(() -> new CommandFailure(ExitCode.USAGE,
            "unknown encoding: " + encoding,
            "use an encoding such as utf-8, utf-16le, windows-1252 or macroman, or binary to send lines unchanged"));
  }
}
