package io.ottla.broker.checkpoint;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds the covered positions to a checkpoint, for the groups and queues in which they differ from the newest positions.
 * A restore therefore needs no other checkpoint.
 */
final class Rewind {
  private static final List<String> OFFSET_LISTS = List.of("starts", "offsets");
  private static final String OFFSET = "offset";
  private static final String POSITIONS = "positions";
  private static final String PROGRESS = "checkpoint";
  private static final String LETTERS = "dead_letters";
  private static final String LETTER_TOPIC = "dead_letter_topic";

  private final ObjectNode checkpoint;
  private final StoredPositions newest;
  private final List<StoredPositions> covered;
  private long freeBytes;

  private record Partition(String topicId, int number) {
    static Partition of(JsonNode offset, StoredPositions positions) {
      return new Partition(positions.topicId(offset.path("topic").asString()), offset.path("partition").asInt());
    }
  }

  /**
   * @param covered positions that the uploads have covered, newest first
   * @param maxBytes beyond this size, a queue keeps only its first unsettled offsets
   */
  Rewind(ObjectNode checkpoint, List<StoredPositions> covered, long maxBytes) {
    this.checkpoint = checkpoint;
    this.newest = StoredPositions.newest(checkpoint);
    this.covered = covered;
    this.freeBytes = maxBytes;
  }

  /** Returns whether any position differs. */
  boolean apply(MetadataImage image) {
    checkpoint.path(CheckpointJson.GROUPS).forEach(packed -> rewindGroup(CheckpointJson.unpack(packed)));
    image.queues().values().forEach(this::rewindQueue);
    return checkpoint.has(CheckpointJson.COVERED_GROUPS) || checkpoint.has(CheckpointJson.COVERED_QUEUES);
  }

  private void rewindGroup(JsonNode group) {
    Map<Partition, JsonNode> earlier = coveredOffsets(group.path("group").asString());
    boolean changed = false;
    for (String list : OFFSET_LISTS) {
      for (JsonNode current : group.path(list)) {
        // A start position follows no processed record. A first commit can follow any record of the partition.
        JsonNode old = earlier.getOrDefault(Partition.of(current, newest),
            list.equals("starts") ? current : CheckpointJson.object());
        long offset = Math.max(0, old.path(OFFSET).asLong());
        if (offset < current.path(OFFSET).asLong()) {
          ObjectNode lowered = (ObjectNode) current;
          lowered.put("newest_offset", current.path(OFFSET).asLong()).put(OFFSET, offset).remove("metadata");
          if (old.has("metadata")) {
            lowered.set("metadata", old.get("metadata"));
          }
          changed = true;
        }
      }
    }
    if (changed) {
      add(CheckpointJson.COVERED_GROUPS, CheckpointJson.pack(group));
    }
  }

  private Map<Partition, JsonNode> coveredOffsets(String name) {
    Map<Partition, JsonNode> offsets = new HashMap<>();
    for (StoredPositions positions : covered.reversed()) {
      JsonNode group = positions.group(name);
      OFFSET_LISTS.forEach(list -> group.path(list).forEach(one -> offsets.put(Partition.of(one, positions), one)));
    }
    return offsets;
  }

  private void rewindQueue(QueueDefinition queue) {
    if (!(newest.queue(queue.queueId().toString()) instanceof ObjectNode current) || !current.has(POSITIONS)) {
      return;
    }
    current.retain(Progress.QUEUE_ID, LETTER_TOPIC, POSITIONS, PROGRESS);
    String before = CheckpointJson.text(CheckpointJson.pack(current));
    JsonNode letters = current.path(PROGRESS).path(LETTERS);
    current.remove(PROGRESS);
    current.setAll(coveredProgress(queue, current));
    if (letters.isObject() && current.path(PROGRESS) instanceof ObjectNode progress) {
      // The restored dead letters can be newer than the positions, so they need the newest keys.
      ObjectNode restored = progress.withObjectProperty(LETTERS);
      List.of("redrive_offsets", "windows").forEach(restored::withArrayProperty);
      restored.set("signers", letters.get("signers"));
    }
    JsonNode packed = CheckpointJson.pack(current);
    if (!CheckpointJson.text(packed).equals(before)) {
      add(CheckpointJson.COVERED_QUEUES,
          CheckpointJson.text(packed).length() <= freeBytes ? packed : CheckpointJson.pack(current.without(PROGRESS)));
    }
  }

  private ObjectNode coveredProgress(QueueDefinition queue, JsonNode current) {
    for (StoredPositions positions : covered) {
      if (positions.queue(queue.queueId().toString()) instanceof ObjectNode old && old.has(POSITIONS)) {
        if (!letterTopicId(old, positions).equals(letterTopicId(current, newest))
            && old.path(PROGRESS) instanceof ObjectNode progress) {
          forgetLetters(progress);
        }
        return old.retain(POSITIONS, PROGRESS);
      }
    }
    ObjectNode start = CheckpointJson.object();
    for (int partition = 0; partition < current.path(POSITIONS).size(); partition++) {
      start.withArrayProperty(POSITIONS).add(queue.startOffset(partition));
    }
    ObjectNode progress = start.putObject(PROGRESS);
    progress.set("next_offsets", start.withArrayProperty(POSITIONS));
    List.of("unsettled", "copies").forEach(progress::putArray);
    return start;
  }

  private static String letterTopicId(JsonNode queue, StoredPositions positions) {
    return positions.topicId(queue.path(LETTER_TOPIC).asString(""));
  }

  /** The offsets of a former dead-letter topic would select unrelated records of the current one. */
  private static void forgetLetters(ObjectNode progress) {
    progress.remove(LETTERS);
    progress.putArray("copies");
    progress.path("unsettled").forEach(record -> ((ObjectNode) record).remove("copy"));
  }

  private void add(String list, JsonNode packed) {
    freeBytes -= CheckpointJson.text(packed).length();
    checkpoint.withArrayProperty(list).add(packed);
  }
}
