package io.ottla.cli.consume;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.FilterText;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "tail",
    description = "Print the records of a topic as soon as they are committed, in the format of consume. The command "
        + "runs until Ctrl-C or --max.",
    footer = {"", "Examples:", "  ottla tail demo", "  ottla tail demo --last 10",
        "  ottla tail demo --partition 0 --from-beginning --values", "  ottla tail demo --max 1",
        "  ottla tail demo --filter 'value.amount>10'", "",
        "The command uses one connection for all partitions. If its broker fails or misses three keepalives, the "
            + "command continues at another broker, and neither skips nor repeats a record. If records are deleted "
            + "before they are read, it reports their offsets on standard error."})
public final class TailCommand extends ClientCommand {
  @Parameters(paramLabel = "TOPIC")
  private String topic = "";
  @Option(names = {"-p", "--partition"}, paramLabel = "N", description = "Print only this partition.")
  private @Nullable Integer partition;
  @Option(names = "--from-beginning", description = "Start at the first record instead of at the end.")
  private boolean fromBeginning;
  @Option(names = "--last", paramLabel = "N", description = "Start N offsets before the end of each partition.")
  private @Nullable Long last;
  @Option(names = {"-n",
      "--max"}, paramLabel = "N", defaultValue = "-1", description = "Stop after N records in total.")
  private long max;
  @Option(names = "--values", description = "Print only the values.")
  private boolean values;
  @Option(names = "--raw", description = "On a typed topic, print the stored bytes instead of decoding them to JSON.")
  private boolean raw;
  @Option(names = "--filter", paramLabel = "FILTER", converter = FilterText.class,
      description = "Print only the records that match this filter, " + FilterText.SYNTAX + ".")
  private @Nullable String filter;
  @Mixin
  private IsolationOption isolation = new IsolationOption();
  @Mixin
  private ReplicaOption replica = new ReplicaOption();

  @Override
  public Integer call() throws InterruptedException {
    if (fromBeginning && last != null)
      throw new CommandFailure(ExitCode.USAGE, "--from-beginning and --last both set the start: choose one");
    long back = last == null ? 0 : last;
    if (back < 0)
      throw new CommandFailure(ExitCode.USAGE, "--last must be at least 0, not " + back);
    boolean uncommitted = isolation.isUncommitted();
    boolean nearest = replica.isNearest();
    if (max == 0)
      return ExitCode.OK;
    ClusterClient client = client();
    Topics.Description described = new Topics(client).consumeSource(topic);
    int partitions = described.json().path("partitions").size();
    if (partition != null && (partition < 0 || partition >= partitions))
      throw new CommandFailure(ExitCode.NOT_FOUND, topic + " has no partition " + partition);
    String path = topicPath() + (partition == null ? "" : "/partitions/" + partition) + "/records?offset="
        + (fromBeginning ? "earliest" : "latest") + (uncommitted ? "&isolation=read_uncommitted" : "")
        + ReplicaOption.query(nearest);
    String greeting = fromBeginning || back > 0 ? ""
        : "waiting for new records (--last N or --from-beginning also prints existing records)";
    ReadFormat format = !raw && described.typed().any() ? ReadFormat.AUTO : ReadFormat.BINARY;
    RecordOutput output = new RecordOutput(console(), max, values, _ -> format.fetchesTextKeys(described));
    TailEvents events = new TailEvents(back > 0 ? beforeEnd(client, partitions, back) : "",
        event -> output.print(FetchedRecord.of(event)), console()::printErr);
    return new TailRun(console(), client, path, filter, format, events, output, greeting).run();
  }

  private String topicPath() {
    return "/topics/" + ClusterClient.segment(topic);
  }

  /**
   * Returns the event id that lies {@code back} offsets before the end of each selected partition. Unlike a start in
   * the URL, an id remains valid if retention deletes its offsets in the meantime.
   */
  private String beforeEnd(ClusterClient client, int partitions, long back) {
    int first = partition == null ? 0 : partition;
    int end = partition == null ? partitions : first + 1;
    // Read the topic's id first, so that it cannot belong to a newer topic than the offsets do.
    Reply probe = ClusterClient
        .checked(client.read(topicPath() + "/partitions/" + first + "/records?offset=latest&max_records=1", "*/*"));
    StringJoiner id = new StringJoiner(",", partition == null ? "0:" : "",
        "@" + probe.headers().firstValue("Topic-Id").orElseThrow());
    for (Offsets offsets : new Topics(client).offsets(topic, IntStream.range(first, end)).values()) {
      long readableEnd = isolation.isUncommitted() ? offsets.highWatermark() : offsets.end();
      id.add(Long.toString(Math.max(offsets.beginning(), readableEnd - back)));
    }
    return id.toString();
  }
}
