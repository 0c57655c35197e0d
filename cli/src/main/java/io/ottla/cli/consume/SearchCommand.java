package io.ottla.cli.consume;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HeldBack;
import io.ottla.cli.client.Topics;
import io.ottla.cli.command.ArgumentText;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.FilterText;
import io.ottla.cli.command.Times;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "search",
    description = "Print the records of a topic that contain a text or match a filter, the newest first, in the "
        + "format of consume. The brokers scan the topic, and send only the matches.",
    footer = {"", "Examples:", "  ottla search orders customer-137", "  ottla search orders failed --from-time 2h",
        "  ottla search orders --filter 'value.amount>10' --max 5", "",
        "The exit code is 0 even if no record matches, and 8 if some partitions could not be read."})
public final class SearchCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "TOPIC")
  private String topic = "";
  @Parameters(index = "1", arity = "0..1", paramLabel = "TEXT",
      description = "The text to find in the key, the value or a header, in any case.")
  private @Nullable String text;
  @Option(names = "--filter", paramLabel = "FILTER", converter = FilterText.class,
      description = "Print only the records that match this filter, " + FilterText.SYNTAX + ".")
  private @Nullable String filter;
  @Option(names = "--from-time", paramLabel = "TIME", converter = Times.class,
      description = "Start at each partition's first record at or after this time, " + Times.SYNTAX + ".")
  private @Nullable Long fromTime;
  @Option(names = "--to-time", paramLabel = "TIME", converter = Times.class,
      description = "End before each partition's first record at or after this time.")
  private @Nullable Long toTime;
  @Option(names = {"-p", "--partition"}, paramLabel = "N", description = "Search only this partition; repeatable.")
  private List<Integer> partitions = new ArrayList<>();
  @Option(names = {"-n", "--max"}, paramLabel = "N", defaultValue = "100",
      description = "Stop after N matches, or never with -1 (default: ${DEFAULT-VALUE}).")
  private long max;
  @Option(names = "--offset-order",
      description = "Print each partition's oldest matches first. This is faster if many records match.")
  private boolean offsetOrder;
  @Option(names = "--values", description = "Print only the values.")
  private boolean values;
  @Option(names = "--raw", description = "On a typed topic, print the stored bytes instead of decoding them to JSON.")
  private boolean raw;
  @Mixin
  private IsolationOption isolation = new IsolationOption();

  @Override
  public Integer call() throws InterruptedException {
    if (text == null ? filter == null : text.isEmpty())
      throw new CommandFailure(ExitCode.USAGE, "specify a text that is not empty, or only --filter");
    if (fromTime != null && toTime != null && fromTime >= toTime)
      throw new CommandFailure(ExitCode.USAGE, "--from-time must be earlier than --to-time");
    String path = "/ottla/v1/topics/" + ClusterClient.segment(topic) + "/search?order="
        + (offsetOrder ? "offset" : "newest") + parameter("text", text) + parameter("q", filter)
        + parameter("timestamp", fromTime) + parameter("end_timestamp", toTime)
        + parameter("partition", partitions.stream().map(String::valueOf).reduce((a, b) -> a + "," + b).orElse(null))
        + (isolation.isUncommitted() ? "&isolation=read_uncommitted" : "");
    if (max == 0)
      return ExitCode.OK;
    ClusterClient client = client();
    Topics topics = new Topics(client);
    Topics.Description described = topics.consumeSource(topic);
    ReadFormat format = !raw && described.typed().any() ? ReadFormat.AUTO : ReadFormat.BINARY;
    if (!isolation.isUncommitted())
      HeldBack.report(console(), heldBack(topics));
    return new SearchRun(console(), client, path, format, max, values, format.fetchesTextKeys(described)).run();
  }

  private List<HeldBack> heldBack(Topics topics) {
    try {
      return topics.replicas(topic).valueStream().flatMap(one -> HeldBack.ofReplicas(topic, one).stream())
          .filter(one -> partitions.isEmpty() || partitions.contains(one.partition())).toList();
    } catch (CommandFailure _) {
      return List.of(); // the search can succeed without this notice, and reports its own failures
    }
  }

  private static String parameter(String name, @Nullable Object value) {
    return value == null ? "" : "&" + name + "=" + ClusterClient.segment(ArgumentText.requireDecoded(value.toString()));
  }
}
