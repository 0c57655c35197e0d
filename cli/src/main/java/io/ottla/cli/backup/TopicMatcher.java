package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.consume.ConsumeRun;
import io.ottla.cli.consume.ReadFormat;
import io.ottla.cli.produce.RecordLineParser;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Console.Terminals;
import io.ottla.cli.terminal.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the offsets of a backup's records in the cluster's topics. A topic that this run has not loaded can be an
 * earlier restore, the source topic, or an unrelated topic with the same name. The position of each partition's last
 * record distinguishes these cases.
 */
final class TopicMatcher implements QueueTopics {
  private static final int MISMATCH = -1;

  private final ClusterClient client;
  private final Map<String, TopicContents> stored;
  private final Predicate<String> isPaused;
  private final Map<String, Match> matches = new HashMap<>();

  /** @param confirmed false if the topic no longer has any of the records that could identify it */
  private record Match(TopicContents contents, boolean confirmed) {}

  /**
   * @param stored by name, the topics of all queues that will be restored, and their dead-letter topics
   * @param loaded the topics that this run has restored
   */
  TopicMatcher(ClusterClient client, Map<String, TopicContents> stored, Set<String> loaded,
      Predicate<String> isPaused) {
    this.client = client;
    this.stored = stored;
    this.isPaused = isPaused;
    loaded.forEach(name -> matches.put(name, new Match(Objects.requireNonNull(stored.get(name)), true)));
  }

  @Override
  public Map<String, TopicContents> stored() {
    return stored;
  }

  @Override
  public TopicContents topic(String name) throws InterruptedException {
    return match(name).contents();
  }

  @Override
  public @Nullable TopicContents letters(String name, List<String> warnings) throws InterruptedException {
    if (!stored.containsKey(name)) {
      return null;
    }
    String cause = "topic " + name + " does not have the last records of the backup";
    try {
      Match match = match(name);
      if (match.confirmed()) {
        return match.contents();
      }
    } catch (CommandFailure failure) {
      // A paused topic is from an interrupted restore, and can still get its dead letters.
      if (!List.of(ExitCode.CONFLICT, ExitCode.NOT_FOUND, ExitCode.DENIED).contains(failure.exitCode())
          || isPaused.test(name)) {
        throw failure;
      }
      cause = failure.text();
    }
    warnings.add("cannot redrive the dead letters of the backup: " + cause);
    return null;
  }

  private Match match(String name) throws InterruptedException {
    Match known = matches.get(name);
    if (known != null) {
      return known;
    }
    TopicContents restored = Objects.requireNonNull(stored.get(name));
    List<Offsets> ranges = ranges(name, restored);
    int asRestored = countMatches(name, restored, ranges);
    int asSource = asRestored == ranges.size() ? MISMATCH : countMatches(name, restored.inPlace(), ranges);
    int best = Math.max(asRestored, asSource);
    if (best == MISMATCH || (asRestored == MISMATCH && asSource == 0)) {
      throw new CommandFailure(ExitCode.CONFLICT,
          "topic " + name + " has other records than the backup; delete the topic and restore it with --topic");
    }
    Match match = new Match(asRestored == best ? restored : restored.inPlace(), best > 0 || restored.isEmpty());
    matches.put(name, match);
    return match;
  }

  private List<Offsets> ranges(String name, TopicContents topic) {
    List<Offsets> ranges = new ArrayList<>();
    for (int partition = 0; partition < topic.partitionCount(); partition++) {
      Offsets range = new Topics(client).offsets(name, partition);
      if (range.end() < topic.records(partition)) {
        throw new CommandFailure(ExitCode.CONFLICT, "partition " + partition + " of topic " + name + " ends at offset "
            + range.end() + ", but the backup has " + topic.records(partition) + " records for it; delete the topic "
            + "and restore it with --topic");
      }
      ranges.add(range);
    }
    return ranges;
  }

  /** Returns how many partitions have their last record where it is expected, or {@link #MISMATCH}. */
  private int countMatches(String name, TopicContents topic, List<Offsets> ranges) throws InterruptedException {
    int found = 0;
    for (int partition = 0; partition < ranges.size(); partition++) {
      long offset = topic.end(partition) - 1;
      if (offset >= ranges.get(partition).end()) {
        return MISMATCH;
      }
      byte[] line = offset < ranges.get(partition).beginning() ? new byte[0] : readFrom(name, partition, offset);
      try {
        if (line.length > 0 && RecordLineParser.summarize(1, line).offset() == offset) {
          if (!topic.isLast(partition, line)) {
            return MISMATCH;
          }
          found++;
        }
      } catch (IOException e) {
        throw new CommandFailure(ExitCode.FAILED, "cannot compare topic " + name + " with the backup: " + e);
      }
    }
    return found;
  }

  /** Returns the first record from an offset on, in the format of a backup, or no bytes if there is none. */
  private byte[] readFrom(String name, int partition, long offset) throws InterruptedException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    Console capture = new Console(InputStream.nullInputStream(), new PrintStream(line, false, StandardCharsets.UTF_8),
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8), Terminals.NONE, false);
    new ConsumeRun(capture, client,
        new ConsumeRun.Request(name, List.of(partition), false, offset, null, false, 1, false, false, false,
            ReadFormat.BINARY))
        .run();
    return line.toByteArray();
  }
}
