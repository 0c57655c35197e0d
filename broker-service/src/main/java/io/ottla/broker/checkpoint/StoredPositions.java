package io.ottla.broker.checkpoint;

import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** An index of one checkpoint's groups and queues, which stay packed until they are looked up. */
final class StoredPositions {
  private final Map<String, String> topicIds = new HashMap<>();
  private final Map<String, JsonNode> groups = new HashMap<>();
  private final Map<String, JsonNode> queues = new HashMap<>();

  private StoredPositions() {
  }

  /** Returns the positions at the time of the checkpoint. */
  static StoredPositions newest(JsonNode checkpoint) {
    StoredPositions positions = new StoredPositions();
    checkpoint.path(CheckpointJson.TOPICS)
        .forEach(one -> positions.topicIds.put(CheckpointJson.field(one, "name"), CheckpointJson.field(one, "id")));
    index(checkpoint.path(CheckpointJson.GROUPS), "group", positions.groups);
    index(checkpoint.path(CheckpointJson.QUEUES), Progress.QUEUE_ID, positions.queues);
    index(checkpoint.path(CheckpointJson.SUBSCRIPTIONS), Progress.QUEUE_ID, positions.queues);
    return positions;
  }

  /** Returns the positions that a restore from the checkpoint uses by default. */
  static StoredPositions covered(JsonNode checkpoint) {
    StoredPositions positions = newest(checkpoint);
    index(checkpoint.path(CheckpointJson.COVERED_GROUPS), "group", positions.groups);
    index(checkpoint.path(CheckpointJson.COVERED_QUEUES), Progress.QUEUE_ID, positions.queues);
    return positions;
  }

  private static void index(JsonNode list, String key, Map<String, JsonNode> index) {
    list.forEach(packed -> index.put(CheckpointJson.field(packed, key), packed));
  }

  /** Returns the id that a topic had, or an empty string. */
  String topicId(String name) {
    return topicIds.getOrDefault(name, "");
  }

  /** Returns a copy of a group, or a missing node. */
  JsonNode group(String name) {
    return find(groups, name);
  }

  /** Returns a copy of a queue or subscription, or a missing node. */
  JsonNode queue(String id) {
    return find(queues, id);
  }

  private static JsonNode find(Map<String, JsonNode> index, String key) {
    JsonNode packed = index.get(key);
    return packed == null ? MissingNode.getInstance() : CheckpointJson.unpack(packed);
  }
}
