package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.client.Schemas;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Restores a backup into a cluster that has none of the backup's topics. Records keep their partition, order and
 * timestamp. Offsets restart at 0, and the offsets of consumer groups, queues and subscriptions are translated
 * accordingly.
 */
public final class Restore {
  private final Console console;
  private final ClusterClient client;
  private final ClusterState state;
  private final Topics topics;

  public Restore(Console console, ClusterClient client, Credentials credentials) {
    this.console = console;
    this.client = client;
    this.state = new ClusterState(console, client, credentials);
    this.topics = new Topics(client);
  }

  /**
   * The options of a restore.
   *
   * @param only the names of the topics to restore; if empty, the whole backup is restored
   * @param replicationFactor if present, overrides the original replication factor of every topic
   * @param withUsers whether a full restore includes users, API keys, ACLs and quotas
   * @param withSchemas whether the restore includes the schema registry
   * @param applyRetention whether topics get their original retention limits even if these delete restored records
   *     immediately
   * @param adoptBlocked whether to restore the queues that were blocked because their owner lacked a permission
   */
  public record Options(List<String> only, OptionalInt replicationFactor, boolean withUsers, boolean withSchemas,
      boolean applyRetention, boolean adoptBlocked) {}

  /**
   * Restores the whole backup, or only the selected topics with their group offsets, queues and subscriptions. Returns
   * the command's exit code.
   */
  public int read(Path path, Options options) throws IOException, InterruptedException {
    BackupDirectory directory = new BackupDirectory(path);
    JsonNode cluster = withRecords(directory);
    List<Summary> existing = topics.list();
    List<JsonNode> wanted = wanted(cluster.path("topics"), options.only());
    requireAbsent(wanted, existing);
    Schemas schemas = new Schemas(client);
    StoredGroups groups = new StoredGroups(cluster.path("groups"));
    List<StoredQueue> queues = queuesOf(cluster, wanted);
    Map<String, TopicContents> contents = new HashMap<>();
    for (JsonNode topic : wanted) {
      contents.put(name(topic), scan(directory, topic, groups.offsets(name(topic)), queues));
    }
    Map<String, TopicContents> queueTopics = queueTopics(directory, cluster, queues, contents);
    StoredRegistry registry = StoredRegistry.check(console, client, directory, cluster, wanted, options);
    state.restoreBeforeTopics(cluster, registry, options, existing);
    TopicRestore topicRestore =
        new TopicRestore(console, client, cluster, options, (_, _) -> RestoredSettings.WHILE_LOADING);
    PausedTopics paused = new PausedTopics(console, topicRestore, Shell.quoted(path.toString()), cluster, queues);
    List<String> waiting = new ArrayList<>();
    try {
      for (JsonNode topic : wanted) {
        topicRestore.restore(directory, topic, Objects.requireNonNull(contents.get(name(topic))),
            isUsed(topic, queues));
        if (isUsed(topic, queues)) {
          waiting.add(name(topic));
        }
        if (topic.has(Backup.SCHEMA)) {
          // The schema comes after the records, because older records need not match it.
          restoreSchema(schemas, topic);
        }
      }
      groups.restore(client, contents, "delete the restored topics and run the restore again");
    } catch (CommandFailure | IOException failure) {
      waiting.forEach(paused::reportAborted);
      throw failure;
    }
    console.print("restored " + console.count(wanted.size(), "topic"));
    boolean groupConfigs = new StoredGroupConfigs(console, client).restore(cluster, queues, options);
    int exitCode = queues.isEmpty() ? ExitCode.OK
        : new QueueRestore(console, client,
            new TopicMatcher(client, queueTopics, contents.keySet(), topicRestore::isPaused), options.adoptBlocked())
            .restore(queues, paused);
    state.restoreAfterTopics();
    return groupConfigs && registry.isComplete() && topicRestore.isExact() ? exitCode : ExitCode.PARTLY_DONE;
  }

  /**
   * Restores only the queues and subscriptions of topics that an earlier restore of this backup has created, and the
   * missing settings of groups. Returns the command's exit code.
   */
  public int readQueues(Path path, Options options) throws IOException, InterruptedException {
    BackupDirectory directory = new BackupDirectory(path);
    JsonNode cluster = withRecords(directory);
    List<StoredQueue> queues = queuesOf(cluster, wanted(cluster.path("topics"), options.only()));
    TopicRestore topicRestore =
        new TopicRestore(console, client, cluster, options, (_, _) -> RestoredSettings.WHILE_LOADING);
    boolean groupConfigs = new StoredGroupConfigs(console, client).restore(cluster, queues, options);
    int exitCode = new QueueRestore(console, client,
        new TopicMatcher(client, queueTopics(directory, cluster, queues, Map.of()), Set.of(), topicRestore::isPaused),
        options.adoptBlocked())
        .restore(queues, new PausedTopics(console, topicRestore, Shell.quoted(path.toString()), cluster, queues));
    return groupConfigs ? exitCode : ExitCode.PARTLY_DONE;
  }

  private static JsonNode withRecords(BackupDirectory directory) throws IOException {
    JsonNode cluster = directory.cluster();
    if (!Backup.hasRecords(cluster)) {
      throw new CommandFailure(ExitCode.FAILED,
          "nothing was restored, because " + directory.path() + " is a backup without records",
          "add --mirror NAME if a mirror has copied the records, or add --only-users");
    }
    return cluster;
  }

  /** Returns the queues' topics and dead-letter topics, of which the given ones are already scanned. */
  private static Map<String, TopicContents> queueTopics(BackupDirectory directory, JsonNode cluster,
      List<StoredQueue> queues, Map<String, TopicContents> scanned) {
    Map<String, TopicContents> contents = new HashMap<>(scanned);
    for (JsonNode topic : cluster.path("topics")) {
      if (isUsed(topic, queues)) {
        contents.computeIfAbsent(name(topic), _ -> scan(directory, topic, Map.of(), queues));
      }
    }
    return contents;
  }

  static boolean isUsed(JsonNode topic, List<StoredQueue> queues) {
    return queues.stream().anyMatch(queue -> queue.uses(name(topic)));
  }

  static List<StoredQueue> queuesOf(JsonNode cluster, List<JsonNode> topics) {
    Set<String> names = Set.copyOf(topics.stream().map(Restore::name).toList());
    return StoredQueue.all(cluster).stream().filter(queue -> names.contains(queue.topic())).toList();
  }

  private static void restoreSchema(Schemas schemas, JsonNode topic) {
    try {
      schemas.restore(name(topic), topic.path(Backup.SCHEMA).asString());
    } catch (CommandFailure failure) {
      throw new CommandFailure(failure.exitCode(),
          "the records of topic " + name(topic) + " were restored, but its schema was not: " + failure.text(),
          "delete the topic, and restore it and the remaining topics with --topic");
    }
  }

  /** Restores only users, API keys, ACLs and quotas. Entries that already exist in the cluster are not changed. */
  public void readUsers(Path path) throws IOException, InterruptedException {
    state.restoreOnlyUsers(new BackupDirectory(path).cluster());
  }

  static String name(JsonNode topic) {
    return topic.path("name").asString();
  }

  /** Returns the backup's topics that are selected for the restore. */
  static List<JsonNode> wanted(JsonNode all, List<String> only) {
    List<JsonNode> wanted = new ArrayList<>();
    all.forEach(wanted::add);
    Set<String> missing = new TreeSet<>(only);
    wanted.forEach(topic -> missing.remove(name(topic)));
    if (!missing.isEmpty()) {
      throw new CommandFailure(ExitCode.NOT_FOUND,
          "the backup does not contain the topics " + String.join(", ", missing));
    }
    wanted.removeIf(topic -> !only.isEmpty() && !only.contains(name(topic)));
    return wanted;
  }

  private static void requireAbsent(List<JsonNode> wanted, List<Summary> existing) {
    Set<String> taken = new TreeSet<>(existing.stream().map(Summary::name).toList());
    taken.retainAll(wanted.stream().map(Restore::name).toList());
    if (!taken.isEmpty()) {
      throw new CommandFailure(ExitCode.CONFLICT, "the cluster already has the topics " + String.join(", ", taken)
          + "; nothing was restored",
          "restore into a new cluster, select other topics with --topic, or delete the "
              + "existing topics first");
    }
  }

  static Map<String, String> configs(JsonNode stored) {
    Map<String, String> configs = new LinkedHashMap<>();
    stored.properties().forEach(one -> configs.put(one.getKey(), one.getValue().asString("")));
    return configs;
  }

  private static TopicContents scan(BackupDirectory directory, JsonNode topic, Map<Integer, Set<Long>> groupOffsets,
      List<StoredQueue> queues) {
    int partitions = topic.path("partitions").asInt();
    Map<Integer, Set<Long>> offsets = new HashMap<>();
    BiConsumer<Integer, Long> add =
        (partition, offset) -> offsets.computeIfAbsent(partition, _ -> new HashSet<>()).add(offset);
    groupOffsets.forEach((partition, all) -> all.forEach(offset -> add.accept(partition, offset)));
    for (StoredQueue queue : queues) {
      if (queue.topic().equals(name(topic))) {
        IntStream.range(0, partitions).forEach(partition -> add.accept(partition, queue.position(partition)));
        queue.checkpoint().forEachOffset(add);
      } else if (queue.deadLetterTopic().equals(name(topic))) {
        queue.checkpoint().forEachLetterOffset(add);
      }
    }
    try (InputStream records = directory.readRecords(name(topic))) {
      return TopicContents.scan(records, partitions, offsets);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED,
          "cannot read the records of topic " + name(topic) + " in the backup (" + e + "); nothing was restored",
          "use another copy of the backup, or restore the other topics with --topic");
    }
  }
}
