package io.ottla.broker.records.produce;

import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.time.MonotonicClock;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers since when the keys of each topic have had their encoding. The metadata has no times, so a change counts
 * from the first request that sees it on this broker. Thread-safe.
 */
public final class KeyChanges {
  private final MonotonicClock clock;
  private final Map<UUID, Change> byTopic = new ConcurrentHashMap<>();

  private record Change(long index, @Nullable String subject, long seenAtMs) {}

  public KeyChanges(MonotonicClock clock) {
    this.clock = clock;
  }

  /** Returns whether a request within the topic's idempotency window may have used another encoding. */
  boolean isRecent(MetadataImage image, TopicImage topic, KeyFence fence) {
    long index = fence.changedAt(image, topic);
    long nowMs = clock.millis();
    Change change = byTopic.merge(topic.id(), new Change(index, fence.subject(), nowMs),
        (known, seen) -> known.index() == index && Objects.equals(known.subject(), seen.subject()) ? known : seen);
    return nowMs - change.seenAtMs() - GuardedRouting.HISTORY_MARGIN_MS < image.settings(topic).idempotencyWindowMs();
  }

  public void evictDeletedTopics(MetadataImage image) {
    byTopic.keySet().removeIf(topic -> image.topic(topic).isEmpty());
  }
}
