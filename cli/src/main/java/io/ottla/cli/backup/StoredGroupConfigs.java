package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The settings of consumer groups and share groups in a backup's {@code cluster.json}. Older backups have none. */
final class StoredGroupConfigs {
  static final String FIELD = "group_configs";
  private static final String GROUP = "group_id";
  private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
  /** The group settings that also change the group's existing queues, with their fields in a queue's description. */
  private static final Map<String, String> QUEUE_FIELDS = Map.of("share.record.lock.duration.ms", "lease_ms",
      "share.delivery.count.limit", "max_deliveries", "share.partition.max.record.locks", "max_in_flight",
      DEAD_LETTER_TOPIC, "dead_letter_topic");
  private final Console console;
  private final ClusterClient client;

  StoredGroupConfigs(Console console, ClusterClient client) {
    this.console = console;
    this.client = client;
  }

  /** Adds the settings that the user may describe to {@code cluster.json}, and returns false if the request fails. */
  boolean save(ObjectNode cluster) {
    try {
      list().forEach(group -> cluster.withArrayProperty(FIELD).add(group));
      return true;
    } catch (CommandFailure failure) {
      console.printErr("the backup does not include the settings of groups: " + failure.text());
      return false;
    }
  }

  private JsonNode list() {
    return client.list("/group-configs");
  }

  /**
   * Restores the settings of all groups or, if topics are selected, of the groups of their queues. This must happen
   * before the queues are restored, because a group's settings replace those of its existing queues.
   *
   * @return false if the settings of a group could not be restored
   */
  boolean restore(JsonNode cluster, List<StoredQueue> queues, Restore.Options options) {
    List<JsonNode> wanted = cluster.path(FIELD).valueStream().filter(group -> options.only().isEmpty()
        || queues.stream().anyMatch(queue -> queue.name().equals(group.path(GROUP).asString()))).toList();
    if (wanted.isEmpty()) {
      return true;
    }
    Set<String> configured = new HashSet<>();
    JsonNode existing;
    try {
      list().forEach(group -> configured.add(group.path(GROUP).asString()));
      existing = client.get("/queues").path("queues");
    } catch (CommandFailure failure) {
      wanted.forEach(group -> reportFailure(group, failure));
      return false;
    }
    Set<String> blocked = Set.copyOf(StoredQueue.all(cluster).stream()
        .filter(queue -> queue.wasBlocked() && !options.adoptBlocked()).map(StoredQueue::name).toList());
    boolean complete = true;
    for (JsonNode group : wanted) {
      String id = group.path(GROUP).asString();
      try {
        if (configured.contains(id)) {
          console.printErr(title(group) + " already has settings, which are left unchanged");
        } else {
          existing.valueStream().filter(queue -> queue.path("name").asString().equals(id))
              .forEach(queue -> requireUnchanged(queue, group.path("configs")));
          alter(group, blocked.contains(id));
        }
      } catch (CommandFailure failure) {
        reportFailure(group, failure);
        complete = false;
      }
    }
    return complete;
  }

  /** Throws if a group's settings would change one of its existing queues, or would unblock it with a new owner. */
  private static void requireUnchanged(JsonNode queue, JsonNode configs) {
    boolean differs = QUEUE_FIELDS.entrySet().stream().anyMatch(field -> configs.has(field.getKey())
        && !configs.path(field.getKey()).asString("").equals(queue.path(field.getValue()).asString("")));
    if (differs || (configs.has(DEAD_LETTER_TOPIC) && queue.hasNonNull("blocked_reason"))) {
      throw new CommandFailure(ExitCode.CONFLICT,
          "they would change its existing queue of topic " + queue.path("topic").asString());
    }
  }

  /** The user who sets a group's dead-letter topic owns its later queues, so a blocked group needs consent. */
  private void alter(JsonNode group, boolean blocked) {
    JsonNode deadLetters = group.path("configs").path(DEAD_LETTER_TOPIC);
    if (blocked && deadLetters.isString()) {
      throw new CommandFailure(ExitCode.DENIED,
          "its owner was not authorized at the time of the backup, so check its dead-letter topic");
    }
    ObjectNode body = Json.object();
    Restore.configs(group.path("configs"))
        .forEach((name, value) -> body.withArrayProperty("data").addObject().put("name", name).put("value", value));
    client.change("POST", "/consumer-groups/" + ClusterClient.segment(group.path(GROUP).asString()) + "/configs:alter",
        body);
    console.printErr("restored the settings of " + title(group) + (deadLetters.isString()
        ? "; its new queues copy dead letters to topic " + deadLetters.asString() + " with your permissions"
        : ""));
  }

  private void reportFailure(JsonNode group, CommandFailure failure) {
    console.printErr(
        "the settings " + group.path("configs") + " of " + title(group) + " were not restored: " + failure.text());
  }

  private static String title(JsonNode group) {
    return "group " + QueueAddress.printable(group.path(GROUP).asString());
  }
}
