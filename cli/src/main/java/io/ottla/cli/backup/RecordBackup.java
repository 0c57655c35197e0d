package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.consume.ConsumeRun;
import io.ottla.cli.consume.ReadFormat;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Console.Terminals;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Copies the records of the topics up to a {@link BackupPoint}.
 *
 * <p>Compaction removes a record below the point once its key has a record above the point, and the backup would then
 * have neither. Compacted topics are therefore pre-copied before the point is taken, and are completed first.
 */
final class RecordBackup {
  private final Console console;
  private final ClusterClient client;
  private final BackupDirectory directory;
  private final Topics topics;
  private final Map<String, PreCopy> preCopies = new HashMap<>();
  private @Nullable BackupPoint point;
  private @Nullable Fallback fallback;
  private boolean stable;

  /** @param topicId an empty string if no record was read */
  private record PreCopy(String topicId, List<ConsumeRun.Range> ranges) {}

  /** @param cause why the cluster has not taken the point */
  private record Fallback(OverlapCheck check, CommandFailure cause) {}

  RecordBackup(Console console, ClusterClient client, BackupDirectory directory) {
    this.console = console;
    this.client = client;
    this.directory = directory;
    this.topics = new Topics(client);
  }

  static List<Summary> userTopics(Topics topics) {
    return topics.list().stream().filter(topic -> !topic.internal()).toList();
  }

  /** Takes the point, and waits until its records are readable. */
  BackupPoint begin(Duration transactionWait) throws IOException, InterruptedException {
    for (Summary topic : userTopics(topics)) {
      preCopyIfCompacted(topic);
    }
    try {
      point = BackupPoint.take(client);
    } catch (CommandFailure failure) {
      fallback = new Fallback(new OverlapCheck(client), failure);
      point = fallback.check().readPoint();
    }
    stable = new OpenTransactions(console, topics).await(point, transactionWait);
    return point;
  }

  private void preCopyIfCompacted(Summary topic) throws IOException, InterruptedException {
    try {
      if (new Maintenance(client).configs(topic.name()).valueStream().anyMatch(
          one -> Restore.name(one).equals("cleanup.policy") && one.path("value").asText().contains("compact"))) {
        List<ConsumeRun.Range> ranges = new ArrayList<>();
        for (int number = 0; number < topic.partitions(); number++) {
          // Each transaction below the last stable offset is decided, so it is part of every later point.
          Offsets offsets = topics.offsets(topic.name(), number);
          ranges.add(new ConsumeRun.Range(number, offsets.beginning(), offsets.end()));
        }
        preCopies.put(topic.name(), new PreCopy(append(topic.name(), "", ranges, (_, _) -> true), ranges));
      }
    } catch (CommandFailure failure) {
      if (failure.exitCode() != ExitCode.NOT_FOUND) {
        throw failure;
      }
      directory.removeRecords(topic.name());
    }
  }

  /** Returns the current topics in the order in which they must be copied, and removes the files of deleted topics. */
  List<Summary> topics() throws IOException {
    List<Summary> current = userTopics(topics);
    for (String name : preCopies.keySet()) {
      if (current.stream().noneMatch(topic -> topic.name().equals(name))) {
        directory.removeRecords(name);
      }
    }
    return current.stream().sorted(Comparator.comparing(topic -> !preCopies.containsKey(topic.name()))).toList();
  }

  /** Completes the file of a topic. A topic or partition that is newer than the point has no records. */
  void copy(String topic) throws IOException, InterruptedException {
    BackupPoint.Topic ends = Objects.requireNonNull(point).topic(topic);
    PreCopy earlier = preCopies.get(topic);
    if (earlier == null || earlier.topicId().isEmpty() || ends.partitions().isEmpty()
        || !(ends.id().isEmpty() || ends.id().equals(earlier.topicId()))) {
      directory.removeRecords(topic);
      earlier = new PreCopy(ends.id(), List.of());
    }
    List<ConsumeRun.Range> ranges = new ArrayList<>();
    List<OmittedRecords> omitted = new ArrayList<>();
    for (int number = 0; number < ends.partitions().size(); number++) {
      BackupPoint.End end = ends.partitions().get(number);
      Offsets current = topics.offsets(topic, number);
      long copied = number < earlier.ranges().size() ? earlier.ranges().get(number).end() : 0;
      // The readable end is below the point only if a transaction has outlasted the wait.
      ranges.add(new ConsumeRun.Range(number, Math.max(copied, current.beginning()),
          Math.min(end.highWatermark(), current.end())));
      omitted.add(OmittedRecords.find(client, new Partition(topic, number), ends.id(), end));
    }
    append(topic, earlier.topicId(), ranges, (partition, offset) -> {
      if (fallback != null) {
        fallback.check().onRecord(new Partition(topic, partition), offset);
      }
      return !omitted.get(partition).contains(offset);
    });
  }

  /** Appends records to a topic's file, and returns the topic's id if it is known. */
  private String append(String topic, String topicId, List<ConsumeRun.Range> ranges, ConsumeRun.Selection selection)
      throws IOException, InterruptedException {
    PrintStream file = new PrintStream(directory.appendRecords(topic), false, StandardCharsets.UTF_8);
    String readId;
    try (file) {
      Console out = new Console(InputStream.nullInputStream(), file, console.err(), Terminals.NONE, false);
      readId = new ConsumeRun(out, client,
          new ConsumeRun.Request(topic, List.of(), true, null, null, false, -1, false, false, false, ReadFormat.BINARY))
          .copy(topicId, ranges, selection);
    }
    if (file.checkError()) { // also detects a failure to write the last bytes on close
      throw new IOException("the records of " + topic + " could not be written to " + directory.path());
    }
    return readId;
  }

  /** Reports a transaction that may be split, and returns whether the backup has all records up to a valid point. */
  boolean finish() {
    if (fallback == null || !fallback.check().hasOverlap()) {
      return stable;
    }
    console.printErr("the backup may have only a part of a transaction, because transactions ran during it and the "
        + "cluster did not provide a consistent point: " + fallback.cause().text());
    console.printErr("       " + (fallback.cause().exitCode() == ExitCode.UNREACHABLE
        ? "run the backup again when all brokers are available"
        : "upgrade the cluster and raise its metadata level") + ", or stop the transactional producers for the backup");
    return false;
  }
}
