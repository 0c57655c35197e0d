package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.client.Mirrors;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.Schemas;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Restores the state that a mirror does not copy from a backup of its source, after the switch. It changes no records,
 * group offsets, topic settings, cluster defaults or registered schemas. Existing entries stay as they are, so the
 * restore is idempotent.
 */
final class MirrorRestore implements QueueTopics {
  private final Console console;
  private final ClusterClient client;
  private final Mirrors mirrors;
  private final ClusterState state;
  private final String mirror;
  private final JsonNode cluster;
  private final Restore.Options options;
  /** The entries in the backup of all promoted topics, including those that are not selected. */
  private final Map<String, JsonNode> promoted = new HashMap<>();
  private final Map<String, PromotedTopic> inspected = new HashMap<>();
  private boolean complete = true;

  /** @param cluster the content of {@code cluster.json} */
  MirrorRestore(Console console, ClusterClient client, Credentials credentials, String mirror, JsonNode cluster,
      Restore.Options options) {
    this.console = console;
    this.client = client;
    this.mirrors = new Mirrors(client);
    this.state = new ClusterState(console, client, credentials);
    this.mirror = mirror;
    this.cluster = cluster;
    this.options = options;
  }

  /**
   * Returns the command's exit code.
   *
   * @param onlyQueues whether to restore only queues, subscriptions and the settings of groups
   */
  int restore(boolean onlyQueues) throws InterruptedException {
    List<JsonNode> topics = promotedTopics();
    List<StoredQueue> queues = Restore.queuesOf(cluster, topics);
    queues.forEach(this::inspect);
    if (!onlyQueues) {
      if (options.withUsers() && !options.only().isEmpty() && cluster.has(StoredCredentials.FIELD)) {
        console.printErr("users, API keys, ACLs and quotas are not restored with --topic; restore them with "
            + "--only-users");
      }
      state.restoreOnlyAcls(cluster, options);
      topics.stream().filter(topic -> topic.has(Backup.SCHEMA)).forEach(this::restoreSchema);
    }
    complete &= new StoredGroupConfigs(console, client).restore(cluster, queues, options);
    complete &= new QueueRestore(console, client, this, options.adoptBlocked()).restore(queues) == ExitCode.OK;
    state.restoreAfterTopics();
    return complete ? ExitCode.OK : ExitCode.PARTLY_DONE;
  }

  /** Returns the selected topics that the mirror has promoted. Fails if a selected topic still awaits its switch. */
  private List<JsonNode> promotedTopics() {
    List<JsonNode> wanted = Restore.wanted(cluster.path("topics"), options.only());
    JsonNode described = mirrors.describe(mirror);
    String source = described.path("source_cluster_id").asString();
    if (!source.equals(cluster.path("cluster_id").asString())) {
      throw new CommandFailure(ExitCode.CONFLICT,
          QueueAddress.printable("nothing was restored, because the backup is of cluster "
              + cluster.path("cluster_id").asString() + ", but mirror " + mirror + " copies cluster " + source),
          "use a backup of the mirror's source");
    }
    Set<String> mirroring = names(described, Mirrors::isMirrorTopic);
    List<String> waiting = wanted.stream().map(Restore::name).filter(mirroring::contains).toList();
    if (!waiting.isEmpty()) {
      throw new CommandFailure(ExitCode.CONFLICT,
          "nothing was restored, because these topics are still mirror topics: " + String.join(", ", waiting),
          "promote them or fail them over first, or select the promoted topics with --topic");
    }
    Set<String> switched = names(described, topic -> Mirrors.hasState(topic, Mirrors.PROMOTED));
    Set<String> existing = new Topics(client).list().stream().map(Summary::name).collect(Collectors.toSet());
    for (JsonNode topic : cluster.path("topics")) {
      if (switched.contains(Restore.name(topic)) && existing.contains(Restore.name(topic))) {
        promoted.put(Restore.name(topic), topic);
      }
    }
    reportOmitted(wanted.stream().filter(topic -> !promoted.containsKey(Restore.name(topic))).toList());
    return wanted.stream().filter(topic -> promoted.containsKey(Restore.name(topic))).toList();
  }

  private static Set<String> names(JsonNode described, Predicate<JsonNode> selected) {
    return described.path("mirror_topics").valueStream().filter(selected).map(topic -> topic.path("topic").asString())
        .collect(Collectors.toSet());
  }

  /** A mirror may exclude topics on purpose, so only their queues make the restore incomplete. */
  private void reportOmitted(List<JsonNode> omitted) {
    if (omitted.isEmpty()) {
      return;
    }
    String text = "these topics of the backup are not promoted topics of mirror " + mirror + ": "
        + omitted.stream().map(Restore::name).collect(Collectors.joining(", "));
    if (!options.only().isEmpty()) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "nothing was restored, because " + text);
    }
    console.printErr("warning: " + text + "; they are not restored");
    for (StoredQueue queue : Restore.queuesOf(cluster, omitted)) {
      console.printErr(queue.title() + " was not restored: its topic " + queue.topic() + " is not a promoted topic");
      complete = false;
    }
  }

  /** Reads the promoted offsets that a queue needs before any change, and reports the positions beyond them. */
  private void inspect(StoredQueue queue) {
    PromotedTopic topic = topic(queue.topic());
    if (promoted.containsKey(queue.deadLetterTopic())) {
      topic(queue.deadLetterTopic());
    }
    for (int partition = 0; partition < Math.max(topic.partitionCount(), queue.positions().size()); partition++) {
      topic.reportIfLowered(queue.title() + " in " + queue.topic() + "-" + partition, partition,
          queue.nextOffset(partition), console::printErr);
    }
  }

  private void restoreSchema(JsonNode topic) {
    String name = Restore.name(topic);
    String wanted = topic.path(Backup.SCHEMA).asString();
    Schemas schemas = new Schemas(client);
    try {
      var existing = schemas.get(name);
      if (existing.isEmpty()) {
        schemas.restore(name, wanted);
        console.print("restored the schema of topic " + name);
      } else if (!existing.get().document().equals(wanted)) {
        console.printErr("topic " + name + " already has another schema, which is left unchanged");
      }
    } catch (CommandFailure failure) {
      console.printErr("the schema of topic " + name + " was not restored: " + QueueAddress.printable(failure.text()));
      complete = false;
    }
  }

  @Override
  public Map<String, PromotedTopic> stored() {
    return inspected;
  }

  @Override
  public PromotedTopic topic(String name) {
    return inspected.computeIfAbsent(name, this::read);
  }

  private PromotedTopic read(String name) {
    JsonNode entry = promoted.get(name);
    int stored = entry == null ? 0 : entry.path("partitions").asInt();
    Map<Integer, JsonNode> partitions = new HashMap<>();
    mirrors.topic(mirror, name).path("partitions").forEach(one -> partitions.put(one.path("partition").asInt(), one));
    List<Long> ends = new ArrayList<>();
    // A partition that is empty, or newer than the backup, has no record that a position could refer to.
    for (JsonNode one = partitions.get(0); one != null; one = partitions.get(ends.size())) {
      if (!one.hasNonNull("promoted_offset") && ends.size() < stored && one.path("end_offset").asLong(-1) != 0) {
        throw notReady(name + "-" + ends.size());
      }
      ends.add(one.path("promoted_offset").asLong());
    }
    if (ends.isEmpty()) {
      throw notReady(name + "-0");
    }
    return new PromotedTopic(ends);
  }

  private CommandFailure notReady(String partition) {
    return new CommandFailure(ExitCode.CONFLICT,
        "nothing was restored, because mirror " + mirror + " has not yet stored the promoted offset of " + partition,
        "run the restore again when the partition has a leader");
  }

  @Override
  public @Nullable PromotedTopic letters(String name, List<String> warnings) {
    if (promoted.containsKey(name)) {
      return topic(name);
    }
    if (!name.isEmpty()) {
      warnings.add("cannot redrive its dead letters, because topic " + name + " is not a promoted topic of the mirror");
    }
    return null;
  }
}
