package io.ottla.controller.control;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how long an automatic unclean election waits for a broker with a better log. Each partition has its own
 * deadline. The deadlines are soft state, so a new active controller waits again. This class is not thread-safe.
 */
final class ElectionDeadlines {
  private static final long MAX_WAIT_MS = 30_000;

  private final Map<TopicIdPartition, Long> waitingSinceMs = new HashMap<>();

  /** Returns whether the partition has waited long enough. The first call for an election starts its wait. */
  boolean hasPassed(TopicIdPartition id, long nowMs) {
    return nowMs - waitingSinceMs.computeIfAbsent(id, _ -> nowMs) > MAX_WAIT_MS;
  }

  /** Removes the deadlines of the elections that are no longer due. Must be called for each new image. */
  void update(MetadataImage image) {
    waitingSinceMs.keySet().removeIf(id -> image.topic(id.topicId())
        .filter(topic -> LeaderElection.awaitsSurvey(topic.partitions().get(id.partition()),
            ElectionRules.of(image, topic)))
        .isEmpty());
  }
}
