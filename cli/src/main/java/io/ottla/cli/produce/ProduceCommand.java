package io.ottla.cli.produce;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Topics;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.produce.InputOptions.LineEnds;
import io.ottla.cli.produce.ProduceRun.Request;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.text.TextEncoding;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "produce",
    description = "Write standard input to a topic, one record a line: JSON when it begins with a JSON object or "
        + "array, else text. Records with the same key stay in order.",
    footer = {
        "", "Examples:", "  printf 'one\\ntwo\\n' | ottla produce demo",
        "  ottla produce orders --key-field customer.id < orders.ndjson",
        "  ottla produce orders --input csv --key-field id < orders.csv",
        "  ottla consume orders --from-beginning | ottla produce copy", "",
        "Keys: --key-field and curl's JSON format keep a string's quotes, --key-separator and the text format",
        "do not. These are two keys in two partitions; --keys json or --keys text makes all ways meet.", "",
        "What the beginning of the input shows to be wrong or ambiguous is refused before anything is written.",
        "A record that was certainly not written is tried again. When the answer is lost, the run stops with",
        "exit code 7 and says which lines are in doubt; --retry-unknown sends those again instead.", "",
        "Exit codes: 0 all written, 1 refused, 2 usage, 3 no such topic, 5 denied, 6 not written because no",
        "server took it, 7 unknown whether written, 8 written but for the lines that were refused"})
public final class ProduceCommand extends ClientCommand {
  @Parameters(paramLabel = "TOPIC")
  private String topic = "";
  @Option(names = "--input", paramLabel = "FORMAT", defaultValue = "auto",
      description = "auto, text, json, array (each element of a JSON array), csv (each row a JSON object of texts), "
          + "or record (what consume prints).")
  private InputFormat format = InputFormat.AUTO;
  @Option(names = "--encoding", paramLabel = "NAME", defaultValue = "",
      description = "Of input that is not Unicode, e.g. windows-1252; binary takes every line as it is.")
  private String encoding = "";
  @Option(names = "--line-ends", paramLabel = "auto|lf|any", defaultValue = "auto",
      description = "any: a carriage return ends a line of text too, as on old Macs.")
  private LineEnds lineEnds = LineEnds.AUTO;
  @Option(names = {"--key-field",
      "--key-column"}, paramLabel = "FIELD", defaultValue = "",
      description = "The field whose value is the key, e.g. user.id; with csv the column.")
  private String keyField = "";
  @Option(names = "--value-column", paramLabel = "NAME", defaultValue = "",
      description = "With csv: this column's text is the value, not the row.")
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
      description = "Whether a string key has quotes, as in JSON, or none. Default: json with --key-field, text with "
          + "--key-separator.")
  private @Nullable KeyBytes keys;
  @Option(names = "--text-keys", description = "The same as --keys text.")
  private boolean textKeys;
  @Option(names = {"-p", "--partition"}, paramLabel = "N", description = "Everything to this partition.")
  private @Nullable Integer partition;
  @Option(names = "--keep-partitions", description = "With --input record: to the partitions the records name.")
  private boolean keepPartitions;
  @Option(names = "--acks", paramLabel = "all|1|0", defaultValue = "all",
      description = "Who must have a record before it counts (default: ${DEFAULT-VALUE}).")
  private String acks = "all";
  @Option(names = "--in-flight", paramLabel = "N", defaultValue = "8",
      description = "Batches on their way at once (default: ${DEFAULT-VALUE}).")
  private int inFlight;
  @Option(names = "--batch", paramLabel = "RECORDS", defaultValue = "500",
      description = "Most records of one request (default: ${DEFAULT-VALUE}).")
  private int batchRecords;
  @Option(names = "--batch-bytes", paramLabel = "BYTES", defaultValue = "524288",
      description = "Most bytes of one request (default: ${DEFAULT-VALUE}).")
  private int batchBytes;
  @Option(names = "--retry-for", paramLabel = "SECONDS", defaultValue = "60",
      description = "How long to try again what was certainly not written (default: ${DEFAULT-VALUE}).")
  private int retrySeconds;
  @Option(names = "--retry-unknown",
      description = "Send again what may have been written: nothing is lost, records may appear twice.")
  private boolean retryUnknown;
  @Option(names = "--skip-rejected",
      description = "Go on after a bad line or a refused record; exit code 8 at the end.")
  private boolean skipRejected;
  @Option(names = "--print-offsets", description = "Print {line, partition, offset} for each acknowledged record.")
  private boolean printOffsets;
  @Option(names = "--json", description = "Print the summary as JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    boolean binary = "binary".equalsIgnoreCase(encoding);
    InputOptions input = new InputOptions(format, binary ? null : charset(), binary, lineEnds, keyField, keySeparator,
        textKeys ? KeyBytes.TEXT : keys, new CsvOptions(valueColumn, columns, header, allRows), keepPartitions,
        false);
    Request request = new Request(topic, input, partition, acks, inFlight, batchRecords, batchBytes,
        Duration.ofSeconds(retrySeconds), retryUnknown, skipRejected, printOffsets, json);
    ProduceRun.check(request);
    ClusterClient client = client();
    JsonNode described = new Topics(client).describe(topic);
    return new ProduceRun(console(), client, request, described.path("partitions").size()).run();
  }

  private @Nullable Charset charset() {
    return encoding.isEmpty() ? null
        : TextEncoding.named(encoding).orElseThrow(() -> new CommandFailure(ExitCode.USAGE,
            "no encoding is named " + encoding,
            "e.g. utf-8, utf-16, windows-1252, macroman; binary takes lines as they are"));
  }
}
