package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Changes;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.produce.Encoding;
import io.ottla.cli.produce.InputOptions;
import io.ottla.cli.produce.ProduceRun;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Console.Terminals;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Restores one topic at a time: creates it, and then loads and counts its records. */
final class TopicRestore {
  private static final int IN_FLIGHT = 8;
  private static final int BATCH_RECORDS = 500;
  private static final int BATCH_BYTES = 512 << 10;
  /** A topic that was backed up without this setting has JSON keys. */
  private static final String KEY_FORMAT = "key.format";
  private static final int KEY_FORMAT_LEVEL = 6;
  private static final Duration RETRY_FOR = Duration.ofMinutes(1);
  private static final String START_AGAIN = "fix the cause, delete the restored topics and run the restore again";

  private final Console console;
  private final ClusterClient client;
  private final TemporarySettings temporary;
  private final Map<String, String> sourceDefaults;
  private final Restore.Options options;
  private final Topics topics;
  private final Maintenance maintenance;
  private @Nullable Boolean hasBucket;
  private @Nullable Boolean storesKeyFormat;
  private boolean exact = true;

  /** Chooses the settings that a topic has until its restore is complete. */
  @FunctionalInterface
  interface TemporarySettings {
    Map<String, String> of(JsonNode topic, Map<String, String> sourceDefaults);
  }

  /** @param cluster the content of {@code cluster.json} */
  TopicRestore(Console console, ClusterClient client, JsonNode cluster, Restore.Options options,
      TemporarySettings temporary) {
    this.console = console;
    this.client = client;
    this.temporary = temporary;
    this.sourceDefaults = Restore.configs(cluster.path("configs"));
    sourceDefaults.putAll(Restore.configs(cluster.path(Backup.READ_ONLY_CONFIGS)));
    this.options = options;
    this.topics = new Topics(client);
    this.maintenance = new Maintenance(client);
  }

  /**
   * @param topic the topic's entry in {@code cluster.json}
   * @param paused whether retention and compaction stay disabled until {@link #resume}
   */
  void restore(BackupDirectory directory, JsonNode topic, TopicContents contents, boolean paused)
      throws IOException, InterruptedException {
    String name = topic.path("name").asString();
    console.printErr("restoring " + name);
    RestoredSettings settings = settings(topic, console::printErr);
    topics.create(new NewTopic(name, OptionalInt.of(contents.partitionCount()), OptionalInt.of(factor(topic)),
        settings.atCreation(paused)));
    keepInheritedValues(name, settings);
    load(directory, name);
    verify(name, contents);
    if (!paused) {
      keepRecords(settings, contents);
    }
    maintenance.alterConfigs(name, settings.afterLoading(paused));
  }

  /** Returns a topic with the settings that keep it paused, for a restore that does not produce its records. */
  NewTopic pausedTopic(JsonNode topic) {
    return new NewTopic(Restore.name(topic), OptionalInt.of(topic.path("partitions").asInt()),
        OptionalInt.of(factor(topic)), settings(topic, _ -> {}).atCreation(true));
  }

  /** Gives a topic from {@link #pausedTopic} its final settings, except for those that delete records. */
  void configure(JsonNode topic) {
    RestoredSettings settings = settings(topic, console::printErr);
    keepInheritedValues(Restore.name(topic), settings);
    Changes changes = settings.afterLoading(true);
    if (!changes.set().isEmpty() || !changes.reset().isEmpty()) {
      maintenance.alterConfigs(Restore.name(topic), changes);
    }
  }

  private void keepInheritedValues(String name, RestoredSettings settings) {
    Map<String, String> inherited = settings.keepInheritedValues(sourceDefaults, maintenance.configs(name));
    if (!inherited.isEmpty()) {
      maintenance.alterConfigs(name, new Changes(inherited, List.of(), false));
    }
  }

  /** Returns whether a restore has left a topic's retention and compaction disabled. */
  boolean isPaused(String name) {
    try {
      return RestoredSettings.isPaused(maintenance.configs(name));
    } catch (CommandFailure failure) {
      if (failure.exitCode() == ExitCode.DENIED) {
        console.warnOnce("cannot check whether an earlier restore has left the retention and compaction of topic "
            + name + " disabled: " + failure.text());
      } else if (failure.exitCode() != ExitCode.NOT_FOUND) {
        throw failure;
      }
      return false;
    }
  }

  /** Enables the retention and compaction of a paused topic. */
  void resume(JsonNode topic, RestoredTopic contents) {
    String name = topic.path("name").asString();
    JsonNode described = maintenance.configs(name);
    RestoredSettings settings = settings(topic, _ -> {}); // the run that created the topic has reported these
    settings.keepInheritedValues(sourceDefaults, described);
    keepRecords(settings, contents);
    maintenance.alterConfigs(name, settings.afterPause(described));
  }

  private RestoredSettings settings(JsonNode topic, Consumer<String> notices) {
    String name = Restore.name(topic);
    Map<String, String> own = BucketSettings.adapt(Restore.configs(topic.path("configs")), sourceDefaults,
        this::hasBucket, text -> notices.accept("topic " + name + ": " + text));
    if (storesKeyFormat()) {
      own.putIfAbsent(KEY_FORMAT, "json");
    }
    return new RestoredSettings(name, own, temporary.of(topic, sourceDefaults), factor(topic), console::printErr,
        notices);
  }

  /** Returns whether a new topic would get text keys. A user who may not read the level must assume so. */
  private boolean storesKeyFormat() {
    if (storesKeyFormat == null) {
      Reply features = client.read(client.cluster() + "/features", ClusterClient.JSON);
      storesKeyFormat = !features.ok() || features.json().at("/data/0/level").asInt() >= KEY_FORMAT_LEVEL;
    }
    return storesKeyFormat;
  }

  private boolean hasBucket() {
    if (hasBucket == null) {
      hasBucket = BucketSettings.hasBucket(client);
    }
    return hasBucket;
  }

  private int factor(JsonNode topic) {
    return options.replicationFactor().orElse(topic.path("replication_factor").asInt());
  }

  private void keepRecords(RestoredSettings settings, RestoredTopic contents) {
    if (!options.applyRetention()) {
      settings.keepRecords(contents.oldestFirstTimestamp(), contents.largestPartitionBytes(),
          Instant.now().toEpochMilli());
    }
  }

  private void load(BackupDirectory directory, String topic) throws IOException, InterruptedException {
    ProduceRun.Request request = new ProduceRun.Request(topic, InputOptions.BACKUP, null, Duration.ZERO, "all",
        IN_FLIGHT, BATCH_RECORDS, BATCH_BYTES, RETRY_FOR, false, false, false, false);
    try (InputStream records = directory.readRecords(topic)) {
      Console in = new Console(records, new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8),
          console.err(), Terminals.NONE, false);
      int result = new ProduceRun(in, client, request, topics.produceTarget(topic), Encoding.NONE).run();
      if (result != ExitCode.OK) {
        throw new CommandFailure(result, "topic " + topic + " is incomplete, and the topics after it are missing",
            START_AGAIN);
      }
    }
  }

  /**
   * Checks that each partition contains exactly the backup's records, starting at offset 0. The translated group
   * offsets are correct only in that case.
   */
  private void verify(String topic, TopicContents contents) {
    topics.offsets(topic, IntStream.range(0, contents.partitionCount())).forEach((partition, found) -> {
      long expected = contents.records(partition);
      String mismatch = "partition " + partition + " of topic " + topic + " starts at offset " + found.beginning()
          + " and ends at " + found.end() + ", but the backup has " + expected + " records for it";
      if (found.beginning() > 0 || found.end() < expected) {
        throw new CommandFailure(ExitCode.FAILED, mismatch, START_AGAIN);
      }
      if (found.end() > expected) {
        exact = false;
        console.printErr(mismatch + "; another client is producing to it, so groups may consume records twice");
      }
    });
  }

  /** Returns false if a restored topic has records that are not from the backup. */
  boolean isExact() {
    return exact;
  }
}
