package io.ottla.broker.checkpoint;

import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The consistent cuts that await their uploads. A cut consists of a checkpoint's group offsets and queue positions, and
 * of high watermarks that were read later. All output of the input before the positions is below those watermarks, so
 * the positions are <em>covered</em> when the uploads reach them. Each checkpoint stores this value.
 *
 * @param digest identifies the checkpoint's own positions; empty if the checkpoint was stored without a coverage
 * @param coveredMs when the covered positions were current, or 0 if that is unknown or no cut is pending
 * @param pending oldest first; the last cut has the checkpoint's own positions
 */
record Coverage(String digest, long coveredMs, List<Cut> pending) {
  static final String FIELD = "coverage";
  static final int MAX_PENDING = 16;
  static final Coverage NONE = complete("");
  private static final int HEAP_PER_END = 256;

  /**
   * @param key the checkpoint that has the positions, or empty for the checkpoint that stores this cut
   * @param timeMs when the positions were current
   * @param ends the offsets that the uploads have yet to reach, or null until the partitions are known
   */
  record Cut(String digest, String key, long timeMs, @Nullable SortedMap<TopicIdPartition, Long> ends) {
    boolean isCovered() {
      return ends != null && ends.isEmpty();
    }
  }

  /** Returns the value for positions that are covered themselves. */
  static Coverage complete(String digest) {
    return new Coverage(digest, 0, List.of());
  }

  /**
   * Adds a cut for new positions.
   *
   * @param previousKey the checkpoint that has stored this value
   * @param previousMs the last time at which that checkpoint's positions are known to have been current
   */
  Coverage followedBy(String newDigest, long nowMs, String previousKey, long previousMs) {
    List<Cut> cuts = new ArrayList<>(pending);
    cuts.replaceAll(cut -> cut.key().isEmpty() ? new Cut(cut.digest(), previousKey, previousMs, cut.ends()) : cut);
    cuts.add(new Cut(newDigest, "", nowMs, null));
    return new Coverage(newDigest, pending.isEmpty() ? previousMs : coveredMs, cuts);
  }

  Coverage updatedWith(UploadBacklog backlog) {
    return new Coverage(digest, coveredMs, pending.stream()
        .map(cut -> new Cut(cut.digest(), cut.key(), cut.timeMs(), backlog.remaining(cut.ends()))).toList());
  }

  /** Returns the cuts up to the last covered one, newest first. */
  List<Cut> covered() {
    return pending.reversed().stream().dropWhile(cut -> !cut.isCovered()).toList();
  }

  /**
   * Removes the covered cuts, and thins out the others where they are closest in time. The oldest cut always stays,
   * because otherwise no cut might live until its uploads.
   */
  Coverage advancedTo(long newCoveredMs, long maxBytes) {
    List<Cut> cuts = new ArrayList<>(pending.subList(covered().size(), pending.size()));
    while (cuts.size() > MAX_PENDING || (cuts.size() > 2 && heapBytes(cuts) > maxBytes)) {
      int closest = IntStream.range(1, cuts.size() - 1).boxed()
          .min(Comparator.comparingLong(i -> cuts.get(i + 1).timeMs() - cuts.get(i - 1).timeMs())).orElseThrow();
      cuts.remove(closest);
    }
    return new Coverage(digest, newCoveredMs, cuts);
  }

  private static long heapBytes(List<Cut> cuts) {
    return HEAP_PER_END * cuts.stream().mapToLong(cut -> cut.ends() == null ? 0 : cut.ends().size()).sum();
  }

  boolean needs(String key) {
    return pending.stream().anyMatch(cut -> cut.key().equals(key));
  }

  /** Returns a partition whose upload the oldest cut awaits, or null. */
  @Nullable
  TopicIdPartition heldBy() {
    SortedMap<TopicIdPartition, Long> ends = pending.isEmpty() ? null : pending.getFirst().ends();
    return ends == null || ends.isEmpty() ? null : ends.firstKey();
  }

  ObjectNode toJson() {
    ObjectNode json = CheckpointJson.object().put("digest", digest).put("covered_ms", coveredMs);
    ArrayNode cuts = json.putArray("pending");
    for (Cut cut : pending) {
      ObjectNode one = cuts.addObject().put("digest", cut.digest()).put("key", cut.key()).put("time_ms", cut.timeMs());
      SortedMap<TopicIdPartition, Long> ends = cut.ends();
      if (ends != null) {
        ObjectNode topics = one.putObject("ends");
        ends.forEach(
            (id, end) -> topics.withObjectProperty(id.topicId().toString()).put(Integer.toString(id.partition()), end));
      }
    }
    return json;
  }

  static Coverage of(JsonNode checkpoint) {
    JsonNode json = checkpoint.path(FIELD);
    return new Coverage(json.path("digest").asString(), json.path("covered_ms").asLong(),
        json.path("pending").valueStream().map(Coverage::cut).toList());
  }

  private static Cut cut(JsonNode json) {
    SortedMap<TopicIdPartition, Long> ends = new TreeMap<>();
    json.path("ends").forEachEntry((topic, partitions) -> {
      UUID id = UUID.fromString(topic);
      partitions.forEachEntry((number, end) -> ends.put(new TopicIdPartition(id, Integer.parseInt(number)),
          end.asLong()));
    });
    return new Cut(json.path("digest").asString(), json.path("key").asString(), json.path("time_ms").asLong(),
        json.has("ends") ? ends : null);
  }
}
