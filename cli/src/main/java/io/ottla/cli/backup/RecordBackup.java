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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Copies the records of the topics up to a {@link BackupPoint}.
 *
 * <p>Compaction removes a record below the point once its key has a record above the point, and the backup would then
 * have neither. Compacted topics are therefore pre-copied before the point is taken, and are completed first. The
 * backup is incomplete if compaction has nevertheless reached the few records between the pre-copy and the point.
 */
final class RecordBackup {
  /** The second pass copies the records that have arrived during the first, which can take hours. */
  private static final int PRE_COPY_PASSES = 2;

  private final Console console;
  private final ClusterClient client;
  private final BackupDirectory directory;
  private final Topics topics;
  private final Map<String, PreCopy> preCopies = new HashMap<>();
  private @Nullable BackupPoint point;
  private @Nullable Fallback fallback;
  private boolean complete;

  /** @param topicId an empty string if no record was read */
  private record PreCopy(String topicId, List<ConsumeRun.Range> ranges) {
    /** Returns the first offset of a partition that is still to be copied. */
    long next(int partition, Offsets current) {
      return Math.max(partition < ranges.size() ? ranges.get(partition).end() : 0, current.beginning());
    }
  }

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
    List<Summary> candidates = userTopics(topics);
    for (int pass = 0; pass < PRE_COPY_PASSES; pass++) {
      for (Summary topic : candidates) {
        preCopyIfCompacted(topic);
      }
      candidates = candidates.stream().filter(topic -> preCopies.containsKey(topic.name())).toList();
    }
    try {
      point = BackupPoint.take(client);
    } catch (CommandFailure failure) {
      fallback = new Fallback(new OverlapCheck(client), failure);
      point = fallback.check().readPoint();
    }
    complete = new OpenTransactions(console, topics).await(point, transactionWait);
    return point;
  }

  private void preCopyIfCompacted(Summary topic) throws IOException, InterruptedException {
    try {
      if (isCompacted(new Maintenance(client).configs(topic.name()))) {
        PreCopy earlier = preCopies.get(topic.name());
        if (earlier == null || earlier.topicId().isEmpty()) {
          earlier = restart(topic.name(), "");
        }
        List<ConsumeRun.Range> ranges = new ArrayList<>();
        // Each transaction below the last stable offset is decided, so it is part of every later point.
        for (var partition : topics.offsets(topic.name(), IntStream.range(0, topic.partitions())).entrySet()) {
          int number = partition.getKey();
          Offsets offsets = partition.getValue();
          ranges.add(new ConsumeRun.Range(number, earlier.next(number, offsets), offsets.end()));
        }
        String topicId = append(topic.name(), earlier.topicId(), ranges, (_, _) -> true);
        preCopies.put(topic.name(), new PreCopy(topicId, ranges));
      }
    } catch (CommandFailure failure) {
      if (failure.exitCode() != ExitCode.NOT_FOUND) {
        throw failure;
      }
      preCopies.remove(topic.name());
      directory.removeRecords(topic.name());
    }
  }

  private static boolean isCompacted(JsonNode configs) {
    return configs.valueStream()
        .anyMatch(
            one -> Restore.name(one).equals("cleanup.policy") && one.path("value").asString().contains("compact"));
  }

  /** Discards the copied records of a topic. */
  private PreCopy restart(String topic, String topicId) throws IOException {
    directory.removeRecords(topic);
    return new PreCopy(topicId, List.of());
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
  void copy(String topic, JsonNode configs) throws IOException, InterruptedException {
    BackupPoint.Topic ends = Objects.requireNonNull(point).topic(topic);
    PreCopy earlier = preCopies.get(topic);
    if (earlier == null || earlier.topicId().isEmpty() || ends.partitions().isEmpty()
        || !(ends.id().isEmpty() || ends.id().equals(earlier.topicId()))) {
      earlier = restart(topic, ends.id());
    }
    List<ConsumeRun.Range> ranges = new ArrayList<>();
    List<OmittedRecords> omitted = new ArrayList<>();
    for (var partition : topics.offsets(topic, IntStream.range(0, ends.partitions().size())).entrySet()) {
      int number = partition.getKey();
      BackupPoint.End end = ends.partitions().get(number);
      Offsets current = partition.getValue();
      // The readable end is below the point only if a transaction has outlasted the wait.
      ranges.add(new ConsumeRun.Range(number, earlier.next(number, current),
          Math.min(end.highWatermark(), current.end())));
      omitted.add(OmittedRecords.find(new StoredBatches(client, new Partition(topic, number), ends.id()), end));
    }
    append(topic, earlier.topicId(), ranges, (partition, offset) -> {
      if (fallback != null) {
        fallback.check().onRecord(new Partition(topic, partition), offset);
      }
      return !omitted.get(partition).contains(offset);
    });
    if (isCompacted(configs)) {
      for (ConsumeRun.Range range : ranges) {
        checkCompaction(new Partition(topic, range.partition()), ends, range);
      }
    }
  }

  /** Reports a copied range from which compaction may have removed a record in favor of one after the point. */
  private void checkCompaction(Partition partition, BackupPoint.Topic ends, ConsumeRun.Range copied) {
    // A transaction that was open at the point has its marker after the point.
    if (copied.start() >= copied.end() || topics.offsets(partition.topic(), partition.number())
        .highWatermark() <= ends.partitions().get(partition.number()).highWatermark()) {
      return;
    }
    AtomicBoolean compacted = new AtomicBoolean();
    new StoredBatches(client, partition, ends.id()).forEach(copied.start(), copied.end(),
        batch -> compacted.compareAndSet(false, batch.compacted()));
    if (compacted.get()) {
      complete = false;
      console.printErr("the backup may lack keys of " + partition + " or have outdated values for them, because "
          + "compaction has removed records from offset " + copied.start() + " on during the backup");
      console.printErr("       run the backup again; if this recurs, raise the topic's min.compaction.lag.ms");
    }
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
      return complete;
    }
    console.printErr("the backup may have only a part of a transaction, because transactions ran during it and the "
        + "cluster did not provide a consistent point: " + fallback.cause().text());
    console.printErr("       " + (fallback.cause().exitCode() == ExitCode.UNREACHABLE
        ? "run the backup again when all brokers are available"
        : "upgrade the cluster and raise its metadata level") + ", or stop the transactional producers for the backup");
    return false;
  }
}
