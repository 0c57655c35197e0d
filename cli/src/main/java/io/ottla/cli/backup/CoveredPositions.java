package io.ottla.cli.backup;

import io.ottla.cli.client.QueueAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Selects the group offsets and queue positions of a restore from a bucket. If the uploads were behind, a checkpoint
 * also has earlier, <em>covered</em> positions, before which all input has its output in the bucket.
 */
final class CoveredPositions {
  static final String GROUPS = "covered_groups";
  static final String QUEUES = "covered_queues";
  private static final String NEWEST_POSITIONS = "newest_positions";

  private CoveredPositions() {
  }

  /** Replaces the checkpoint's positions with the covered ones, unless the user wants the newest. */
  static void select(JsonNode checkpoint, boolean newest, Consumer<String> notices) {
    if (!checkpoint.has(GROUPS) && !checkpoint.has(QUEUES)) {
      return;
    }
    JsonNode heldBy = checkpoint.at("/coverage/held_by");
    String cause = heldBy.isString() ? "the uploads of partition " + heldBy.asString() + " were behind"
        : "the uploads may have been behind";
    if (newest) {
      notices.accept("warning: the newest group offsets and queue positions can skip input whose output is lost, "
          + "because " + cause);
      return;
    }
    replace(checkpoint.path("groups"), checkpoint.path(GROUPS), "group", List.of("offsets", "starts"));
    StoredQueue.KINDS.forEach(kind -> replace(checkpoint.path(kind.plural()), checkpoint.path(QUEUES), "queue_id",
        List.of("positions", "checkpoint")));
    notices.accept("using the group offsets and queue positions from " + time(checkpoint) + ", because " + cause
        + "; consumers repeat the later work, unless you add --newest-positions");
  }

  private static void replace(JsonNode entries, JsonNode covered, String key, List<String> fields) {
    Map<String, JsonNode> byKey = new HashMap<>();
    covered.forEach(one -> byKey.put(one.path(key).asString(), one));
    for (JsonNode entry : entries) {
      if (byKey.get(entry.path(key).asString()) instanceof ObjectNode earlier) {
        if (entry.has("positions")) {
          earlier.set(NEWEST_POSITIONS, entry.get("positions"));
        }
        ((ObjectNode) entry).remove(fields).setAll(earlier);
      }
    }
  }

  /** Reports each queue and subscription that {@link #select} has rewound to below the start of a restored log. */
  static void reportDeletedJobs(JsonNode checkpoint, Map<String, BucketTopic> restored, Consumer<String> losses) {
    StoredQueue.KINDS.forEach(kind -> checkpoint.path(kind.plural()).forEach(queue -> {
      BucketTopic topic = restored.get(queue.path("topic").asString());
      String title = kind.label() + " " + QueueAddress.printable(queue.path("name").asString());
      JsonNode newest = queue.path(NEWEST_POSITIONS);
      for (int partition = 0; topic != null && partition < newest.size(); partition++) {
        reportDeleted(title + " in " + topic.name() + "-" + partition, queue.path("positions").path(partition).asLong(),
            Math.min(newest.path(partition).asLong(), topic.start(partition)), losses);
      }
    }));
  }

  /** Reports a range of input that a reader should repeat but the bucket lacks, unless the range is empty. */
  static void reportDeleted(String reader, long from, long end, Consumer<String> losses) {
    if (from < end) {
      losses.accept(reader + " cannot repeat the offsets " + from + " to " + (end - 1)
          + ", which the source had deleted; their output may be lost");
    }
  }

  private static String time(JsonNode checkpoint) {
    long coveredMs = checkpoint.at("/coverage/covered_ms").asLong();
    if (coveredMs == 0) {
      return "the start of the groups and queues";
    }
    Instant covered = Instant.ofEpochMilli(coveredMs);
    try {
      Duration age = Duration.between(covered, Instant.parse(checkpoint.path("begun_at").asString()));
      return covered + ", " + Math.max(0, age.toSeconds()) + "s before the checkpoint";
    } catch (DateTimeParseException e) { // a restore does not require that field
      return covered.toString();
    }
  }
}
