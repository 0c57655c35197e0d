package io.ottla.cli.backup;

import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A queue or a subscription in a backup's {@code cluster.json}.
 *
 * @param sharesName whether a share group's queues for other topics have the same name
 * @param state a subscription's state; for a queue, {@code paused} or empty
 * @param headerNames the names of a subscription's request headers, whose values the brokers never return
 * @param positions by partition, the lowest offset that was not settled; empty if the backup could not read them
 * @param ownership the description's {@code owner} and {@code blocked_reason}
 */
record StoredQueue(Kind kind, String name, String topic, boolean sharesName, ObjectNode settings, String state,
    List<String> headerNames, List<Long> positions, StoredCheckpoint checkpoint, ObjectNode ownership) {
  /** The order in which queues and subscriptions are stored and restored. */
  static final List<Kind> KINDS = List.of(Kind.SUBSCRIPTION, Kind.QUEUE);
  static final String HEADER_NAMES = "header_names";
  private static final String CHECKPOINT = "checkpoint";
  private static final String HOLDS_RETENTION = "holds_retention";
  private static final String PAUSED = "paused";

  /**
   * Returns the subscriptions and queues of a backup. Older backups have none. The queues of share groups come last,
   * because another queue can be created only under an unused name.
   */
  static List<StoredQueue> all(JsonNode cluster) {
    return KINDS.stream().flatMap(kind -> of(kind, cluster.path(kind.plural())).stream())
        .sorted(Comparator.comparing(StoredQueue::isOfShareGroup)).toList();
  }

  /** @param descriptions a list from the REST API, or from {@code cluster.json} */
  static List<StoredQueue> of(Kind kind, JsonNode descriptions) {
    Map<String, Long> uses = descriptions.valueStream()
        .collect(Collectors.groupingBy(one -> one.path("name").asString(), Collectors.counting()));
    return descriptions.valueStream().map(description -> {
      String name = description.path("name").asString();
      ObjectNode ownership = Json.object();
      Stream.of("owner", "blocked_reason").filter(description::hasNonNull)
          .forEach(field -> ownership.set(field, description.get(field)));
      ObjectNode settings = kind.settings(description);
      if (description.has(HOLDS_RETENTION)) {
        settings.set(HOLDS_RETENTION, description.get(HOLDS_RETENTION));
      }
      return new StoredQueue(kind, name, description.path("topic").asString(),
          uses.getOrDefault(name, 0L) > 1, settings,
          description.path(PAUSED).asBoolean() ? PAUSED : description.path("state").asString(),
          description.path(HEADER_NAMES).valueStream().map(JsonNode::asString).toList(),
          offsets(description.path("positions")), new StoredCheckpoint(description.path(CHECKPOINT)), ownership);
    }).toList();
  }

  private static List<Long> offsets(JsonNode positions) {
    return positions.valueStream().map(JsonNode::asLong).toList();
  }

  StoredQueue withPositions(JsonNode read) {
    return new StoredQueue(kind, name, topic, sharesName, settings, state, headerNames, offsets(read), checkpoint,
        ownership);
  }

  StoredQueue with(StoredCheckpoint read) {
    return new StoredQueue(kind, name, topic, sharesName, settings, state, headerNames, positions, read, ownership);
  }

  boolean isOfShareGroup() {
    return settings.path(QueueAddress.SHARE_GROUP).asBoolean();
  }

  boolean isPausedQueue() {
    return kind == Kind.QUEUE && state.equals(PAUSED);
  }

  /** Returns the name of the dead-letter topic, or an empty string. */
  String deadLetterTopic() {
    return settings.path("dead_letter_topic").asString("");
  }

  /** Returns whether a topic is the queue's topic or its dead-letter topic. */
  boolean uses(String topicName) {
    return topic.equals(topicName) || deadLetterTopic().equals(topicName);
  }

  /** Returns whether the queue's owner lacked a permission at the time of the backup. */
  boolean wasBlocked() {
    return ownership.has("blocked_reason");
  }

  void addTo(ObjectNode cluster) {
    ObjectNode entry = cluster.withArrayProperty(kind.plural()).addObject().put("name", name).put("topic", topic);
    entry.setAll(settings);
    entry.setAll(ownership);
    if (!state.isEmpty()) {
      entry.put("state", state);
    }
    headerNames.forEach(header -> entry.withArrayProperty(HEADER_NAMES).add(header));
    positions.forEach(entry.putArray("positions")::add);
    if (checkpoint.isPresent()) {
      entry.set(CHECKPOINT, checkpoint.json());
    }
  }

  /** Returns the position in a partition. A partition that was added during the backup starts at its first record. */
  long position(int partition) {
    return partition < positions.size() ? positions.get(partition) : 0;
  }

  /** Returns the first offset of a partition that the queue had not read. */
  long nextOffset(int partition) {
    return checkpoint.isPresent() ? checkpoint.json().path(StoredCheckpoint.NEXT_OFFSETS).path(partition).asLong()
        : position(partition);
  }

  String title() {
    return address().title();
  }

  QueueAddress address() {
    return new QueueAddress(kind, name, sharesName || isOfShareGroup() ? topic : null);
  }

  /** Returns the numbers of queues and subscriptions, for a command's summary. */
  static String count(Console console, List<StoredQueue> all) {
    long queues = all.stream().filter(one -> one.kind == Kind.QUEUE).count();
    return console.count(queues, "queue") + " and " + console.count(all.size() - queues, "subscription");
  }
}
