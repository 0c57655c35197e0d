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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Restores a cluster from a checkpoint in its bucket, with its offsets. The restore is idempotent: a topic stays
 * paused until it has its settings, schema, group offsets and queues, and a later run completes only paused topics.
 */
final class BucketRestore implements QueueTopics {
  private final Console console;
  private final ClusterClient client;
  private final JsonNode checkpoint;
  private final Restore.Options options;
  private final String arguments;
  private final ClusterState state;
  private final TopicRestore settings;
  private final BucketTopics bucket;
  private final DownloadWatch downloads;
  private final List<JsonNode> wanted;
  private final List<Summary> existing;
  private final Set<String> existingNames;
  /** The selected topics, and the dead-letter topics that an earlier run has restored. */
  private final Map<String, BucketTopic> topics = new LinkedHashMap<>();
  private boolean complete = true;

  BucketRestore(Console console, ClusterClient client, Credentials credentials, String url, JsonNode checkpoint,
      Restore.Options options, Duration downloadTimeout) {
    this.console = console;
    this.client = client;
    this.checkpoint = checkpoint;
    this.options = options;
    this.arguments = Shell.quoted(url) + " --cluster-id " + checkpoint.path("cluster_id").asString();
    this.state = new ClusterState(console, client, credentials);
    this.settings = new TopicRestore(console, client, checkpoint, options, RestoredSettings::fromBucket);
    this.bucket = new BucketTopics(client, checkpoint, settings);
    this.downloads = new DownloadWatch(console, client, downloadTimeout);
    this.wanted = Restore.wanted(checkpoint.path("topics"), options.only());
    this.existing = new Topics(client).list();
    this.existingNames = existing.stream().map(Summary::name).collect(Collectors.toSet());
  }

  /** Reports what {@link #restore} would do, and returns the exit code that it would have. */
  int preview() throws IOException, InterruptedException {
    inspect();
    complete &= StoredRegistry.check(console, client, null, checkpoint, wanted, options).isComplete();
    state.previewUsers(checkpoint, options);
    Map<String, BucketTopic> unfinished = unfinished();
    unfinished.values().forEach(topic -> console.print("would restore " + topic.summary(console)));
    new StoredGroups(checkpoint.path("groups")).reportLowered(unfinished, console::printErr, this::warn);
    queues().forEach(this::reportLowered);
    console.print("would restore " + console.count(unfinished.size(), "topic")
        + ", " + StoredQueue.count(console, queues())
        + "; nothing was changed");
    reportMissingRecords(unfinished);
    return finish();
  }

  /** Restores the selected topics and everything that belongs to them, and returns the command's exit code. */
  int restore() throws IOException, InterruptedException {
    inspect();
    awaitEarlierDownloads();
    StoredRegistry registry = StoredRegistry.check(console, client, null, checkpoint, wanted, options);
    Map<String, BucketTopic> unfinished = unfinished();
    state.restoreBeforeTopics(checkpoint, registry, options,
        existing.stream().filter(topic -> !unfinished.containsKey(topic.name())).toList());
    complete &= registry.isComplete();
    restoreTopics(unfinished);
    console.print(
        "restored "
            + console.count(unfinished.keySet().stream().filter(name -> !downloads.isStalled(name)).count(), "topic"));
    createQueues();
    state.restoreAfterTopics();
    return finish();
  }

  /** Restores only the missing queues, subscriptions and settings of groups, and returns the command's exit code. */
  int restoreQueues() throws InterruptedException {
    inspect();
    awaitEarlierDownloads();
    // The queues end the pause of their topics, so an interrupted run's topics must be completed first.
    Map<String, BucketTopic> paused = unfinished();
    paused.keySet().retainAll(existingNames);
    restoreTopics(paused);
    createQueues();
    return exitCode();
  }

  int restoreUsers() throws InterruptedException {
    state.restoreOnlyUsers(checkpoint);
    reportOmittedUsers();
    return exitCode();
  }

  /** Finds the records of the selected topics. A topic with missing objects does not prevent the others. */
  private void inspect() {
    for (JsonNode entry : List.copyOf(wanted)) {
      try {
        topics.put(Restore.name(entry), bucket.inspect(entry));
      } catch (CommandFailure failure) {
        if (failure.exitCode() == ExitCode.PARTLY_DONE) {
          warn("topic " + Restore.name(entry) + " cannot be restored: " + failure.text()
              + " After you have repaired its objects, restore it with --topic.");
          wanted.remove(entry);
          continue;
        }
        throw new CommandFailure(failure.exitCode(),
            "nothing was restored, because of topic " + Restore.name(entry) + ": " + failure.text(),
            "fix the cause, or select the other topics with --topic");
      }
    }
    List<StoredQueue> queues = queues();
    for (JsonNode entry : checkpoint.path("topics")) {
      if (!topics.containsKey(Restore.name(entry)) && existingNames.contains(Restore.name(entry))
          && Restore.isUsed(entry, queues)) {
        inspectDeadLetters(entry);
      }
    }
    checkpoint.path("stale").forEach(sentence -> warn(sentence.asString()));
  }

  private void inspectDeadLetters(JsonNode entry) {
    try {
      topics.put(Restore.name(entry), bucket.inspect(entry));
    } catch (CommandFailure failure) {
      if (failure.exitCode() != ExitCode.CONFLICT && failure.exitCode() != ExitCode.PARTLY_DONE) {
        throw failure;
      }
    }
  }

  private void awaitEarlierDownloads() throws InterruptedException {
    List<String> earlier = copies(topics.values()).stream().filter(existingNames::contains).toList();
    downloads.await(earlier);
    earlier.forEach(name -> topics.put(name, bucket.asDownloaded(inspected(name), downloads)));
  }

  private static List<String> copies(Collection<BucketTopic> all) {
    return all.stream().filter(topic -> BucketTopic.isCopy(topic.entry())).map(BucketTopic::name).toList();
  }

  /** Returns the selected topics that are missing, or that an interrupted run has left paused. */
  private Map<String, BucketTopic> unfinished() {
    Map<String, BucketTopic> unfinished = new LinkedHashMap<>();
    for (JsonNode entry : wanted) {
      BucketTopic topic = inspected(Restore.name(entry));
      if (!existingNames.contains(topic.name()) || settings.isPaused(topic.name())) {
        unfinished.put(topic.name(), topic);
      } else {
        console.printErr("topic " + topic.name() + " already exists and is left unchanged");
      }
    }
    return unfinished;
  }

  private void restoreTopics(Map<String, BucketTopic> unfinished) throws InterruptedException {
    try {
      unfinished.replaceAll((_, topic) -> restoreTopic(topic));
      topics.putAll(unfinished);
      // A later run does not report the topics that this run completes before an interruption.
      reportMissingRecords(unfinished);
      StoredGroups groups = new StoredGroups(checkpoint.path("groups"));
      groups.omitExisting(client, unfinished.keySet(), console::printErr);
      groups.reportLowered(unfinished, console::printErr, this::warn);
      groups.restore(client, unfinished, "and run the restore again");
      List<StoredQueue> queues = queues();
      downloads.await(copies(unfinished.values()));
      for (BucketTopic topic : unfinished.values()) {
        if (downloads.isStalled(topic.name())) {
          continue; // it stays paused, so that a later run completes it
        }
        if (!Restore.isUsed(topic.entry(), queues)) {
          settings.resume(topic.entry(), topic);
        }
        console.print("restored " + topic.summary(console));
      }
    } catch (CommandFailure failure) {
      console.printErr("warning: the restore is incomplete, and retention and compaction stay disabled for its "
          + "unfinished topics; to continue, run the same command again");
      throw failure;
    }
  }

  private BucketTopic restoreTopic(BucketTopic inspected) {
    JsonNode entry = inspected.entry();
    BucketTopic topic = existingNames.contains(inspected.name()) ? inspected : bucket.create(entry);
    settings.configure(entry);
    if (entry.has(Backup.SCHEMA)) {
      new Schemas(client).restore(topic.name(), entry.path(Backup.SCHEMA).asString());
    }
    return topic;
  }

  private List<StoredQueue> queues() {
    return Restore.queuesOf(checkpoint, wanted);
  }

  private void createQueues() throws InterruptedException {
    List<StoredQueue> queues = queues();
    complete &= new StoredGroupConfigs(console, client).restore(checkpoint, queues, options);
    if (!queues.isEmpty()) {
      queues.forEach(this::reportLowered);
      complete &= new QueueRestore(console, client, this, options.adoptBlocked()).restore(queues,
          new PausedTopics(console, settings, arguments, checkpoint, queues)) == ExitCode.OK;
    }
  }

  private void reportLowered(StoredQueue queue) {
    BucketTopic topic = inspected(queue.topic());
    for (int partition = 0; partition < topic.partitionCount(); partition++) {
      topic.reportIfLowered(queue.title() + " in " + topic.name() + "-" + partition, partition,
          queue.nextOffset(partition), console::printErr);
    }
  }

  private void reportMissingRecords(Map<String, BucketTopic> restored) {
    CoveredPositions.reportDeletedJobs(checkpoint, restored, this::warn);
    SplitTransactions.report(checkpoint, restored.values(), this::warn);
    List<String> empty = new ArrayList<>();
    for (BucketTopic topic : restored.values()) {
      topic.losses().forEach(this::warn);
      if (!topic.isStored()) {
        empty.add(topic.name());
      }
    }
    if (!empty.isEmpty()) {
      warn("the bucket has no records of these topics, which were neither tiered nor copied: "
          + String.join(", ", empty) + "; to load them from a directory, delete them and run `ottla restore DIRECTORY "
          + "--topic TOPIC`");
    }
  }

  private int finish() {
    if (options.withUsers() && options.only().isEmpty()) {
      reportOmittedUsers();
    }
    return exitCode();
  }

  private void reportOmittedUsers() {
    if (checkpoint.path("users_omitted").asBoolean()) {
      warn("the checkpoint has no users and API keys, because the source cluster had no remote.storage.secret.file; "
          + "create them again, or run `ottla restore DIRECTORY --only-users`");
    }
  }

  private void warn(String text) {
    console.printErr("warning: " + text);
    complete = false;
  }

  private int exitCode() {
    return complete && downloads.stalledTopics().isEmpty() ? ExitCode.OK : ExitCode.PARTLY_DONE;
  }

  @Override
  public Map<String, BucketTopic> stored() {
    return topics;
  }

  private BucketTopic inspected(String name) {
    return Objects.requireNonNull(topics.get(name));
  }

  private void requireDownloaded(String name) {
    if (downloads.isStalled(name)) {
      throw new CommandFailure(ExitCode.PARTLY_DONE, "the download of topic " + name + " is incomplete");
    }
  }

  @Override
  public BucketTopic topic(String name) {
    requireDownloaded(name);
    return inspected(name);
  }

  @Override
  public @Nullable BucketTopic letters(String name, List<String> warnings) {
    requireDownloaded(name);
    if (!name.isEmpty() && !topics.containsKey(name)) {
      warnings.add("cannot redrive its dead letters, because topic " + name + " was not restored from the bucket");
    }
    return topics.get(name);
  }
}
