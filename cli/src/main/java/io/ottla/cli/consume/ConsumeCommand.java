package io.ottla.cli.consume;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.Topics;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.Times;
import io.ottla.cli.consume.ConsumeRun.Request;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "consume",
    description = "Print the records of a topic, or of several topics with --group. Each line is a JSON object with "
        + "topic, partition, offset, timestamp, key, value and headers. Records are ordered within each partition.",
    footer = {"", "Examples:", "  ottla consume demo --from-beginning",
        "  ottla consume demo --from-beginning --follow --max 100",
        "  ottla consume demo --partition 0 --offset 42 --values", "  ottla consume demo --from-time 15m",
        "  ottla consume orders payments --group billing --from-beginning --follow", "",
        "With a start position, the command stops after the records that existed when it started, unless "
            + "you specify --follow. Otherwise it waits for new records until Ctrl-C or --max.",
        "",
        "Consumers with the same --group share the partitions, and the next run resumes after the last record written "
            + "to the output. With --group, --from-beginning applies only if the group has no offsets."})
public final class ConsumeCommand extends ClientCommand {
  @Parameters(paramLabel = "TOPIC", arity = "1..*")
  private List<String> topicNames = new ArrayList<>();
  @Option(names = {"-g",
      "--group"}, paramLabel = "GROUP",
      description = "Join this consumer group, and commit the offsets of printed records.")
  private @Nullable String group;
  @Option(names = "--from-beginning", description = "Start at the first record instead of at the end.")
  private boolean fromBeginning;
  @Option(names = "--from-time", paramLabel = "TIME", converter = Times.class,
      description = "Start at each partition's first record at or after this time, " + Times.SYNTAX
          + ". A partition without such a record starts at its end.")
  private @Nullable Long fromTime;
  @Option(names = "--follow", description = "Keep waiting for new records.")
  private boolean follow;
  @Option(names = {"-n",
      "--max"}, paramLabel = "N", defaultValue = "-1", description = "Stop after N records in total.")
  private long max;
  @Option(names = {"-p", "--partition"}, paramLabel = "N", description = "Consume only this partition; repeatable.")
  private List<Integer> partitions = new ArrayList<>();
  @Option(names = "--offset", paramLabel = "N", description = "Start at this offset. Requires --partition.")
  private @Nullable Long offset;
  @Option(names = "--values", description = "Print only the values.")
  private boolean values;
  @Option(names = "--raw", description = "On a typed topic, print the stored bytes instead of decoding them to JSON.")
  private boolean raw;
  @Mixin
  private IsolationOption isolation = new IsolationOption();
  @Mixin
  private ReplicaOption replica = new ReplicaOption();

  @Override
  public Integer call() throws InterruptedException {
    validateOptions();
    boolean uncommitted = isolation.isUncommitted();
    boolean nearest = replica.isNearest();
    if (max == 0)
      return ExitCode.OK;
    boolean atEnd = !fromBeginning && offset == null && fromTime == null;
    // A run that follows a topic without a group has one connection per partition. Other runs have only a few.
    if (group != null || !(follow || atEnd))
      HttpTransport.useLargeBuffers();
    ClusterClient client = client();
    Topics topics = new Topics(client);
    List<Topics.Description> described = topicNames.stream().map(topics::consumeSource).toList();
    ReadFormat format =
        !raw && described.stream().anyMatch(topic -> topic.typed().any()) ? ReadFormat.AUTO : ReadFormat.BINARY;
    Predicate<String> textKeys = name -> format.fetchesTextKeys(described.get(topicNames.indexOf(name)));
    String shared = group;
    if (shared != null) {
      if (atEnd) {
        console().printErr("resuming at the offsets of group " + shared + "; partitions without an offset start at "
            + "the end (with --from-beginning: at the first record)");
      }
      return new GroupRun(console(), client,
          new GroupRun.Request(shared, topicNames, fromBeginning, follow || atEnd, max, values, uncommitted, nearest,
              format),
          textKeys)
          .run();
    }
    if (atEnd) {
      console().printErr("waiting for new records (--from-beginning also prints the existing records)");
    }
    String topic = topicNames.getFirst();
    return new ConsumeRun(console(), client,
        new Request(topic, chosen(topic, described.getFirst().json()), fromBeginning, offset, fromTime,
            follow || atEnd, max, values, uncommitted, nearest, format),
        textKeys)
        .run();
  }

  private void validateOptions() {
    if (fromTime != null && (fromBeginning || offset != null || group != null)) {
      throw new CommandFailure(ExitCode.USAGE,
          "--from-time cannot be combined with --from-beginning, --offset or --group",
          group == null ? "" : "`ottla groups reset-offsets --to-datetime` changes a group's offsets");
    }
    if (group != null && (offset != null || !partitions.isEmpty())) {
      throw new CommandFailure(ExitCode.USAGE,
          "--group cannot be combined with --partition or --offset, because the group determines the partitions and "
              + "offsets",
          "`ottla groups reset-offsets` changes a group's offsets");
    }
    if (group == null && topicNames.size() > 1) {
      throw new CommandFailure(ExitCode.USAGE, "consuming more than one topic requires --group");
    }
    if (offset != null && partitions.size() != 1) {
      throw new CommandFailure(ExitCode.USAGE,
          "--offset needs exactly one --partition: offsets differ between partitions");
    }
  }

  private List<Integer> chosen(String topic, JsonNode described) {
    List<Integer> all = new ArrayList<>();
    described.path("partitions").forEach(partition -> all.add(partition.path("partition").asInt()));
    for (int partition : partitions) {
      if (!all.contains(partition)) {
        throw new CommandFailure(ExitCode.NOT_FOUND, topic + " has no partition " + partition);
      }
    }
    return partitions.isEmpty() ? all : List.copyOf(partitions);
  }
}
