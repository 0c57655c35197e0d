package io.ottla.broker.records.produce;

import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.time.MonotonicClock;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of the times since which the keys of each topic and subject have had their encoding. The metadata has no
 * times, so a change counts from the first request that sees it on this broker, or that follows an eviction.
 * Thread-safe.
 */
public final class KeyChanges {
  static final int MAX_ENTRIES = 10_000;

  private final MonotonicClock clock;
  private final SequencedMap<Keys, Change> changes = new LinkedHashMap<>();

  private record Keys(UUID topicId, @Nullable String subject) {}

  private record Change(long index, long seenAtMs) {}

  public KeyChanges(MonotonicClock clock) {
    this.clock = clock;
  }

  /** Returns whether a request within the topic's idempotency window may have used another encoding. */
  boolean isRecent(MetadataImage image, TopicImage topic, KeyFence fence) {
    long index = fence.changedAt(image, topic);
    long nowMs = clock.millis();
    Change change = firstSeen(new Keys(topic.id(), fence.subject()), new Change(index, nowMs));
    return nowMs - change.seenAtMs() - GuardedRouting.HISTORY_MARGIN_MS < image.settings(topic).idempotencyWindowMs();
  }

  private synchronized Change firstSeen(Keys keys, Change seen) {
    Change known = changes.get(keys);
    Change first = known != null && known.index() == seen.index() ? known : seen;
    changes.putLast(keys, first);
    if (changes.size() > MAX_ENTRIES) {
      changes.pollFirstEntry();
    }
    return first;
  }

  public synchronized void evictDeletedTopics(MetadataImage image) {
    changes.keySet().removeIf(keys -> image.topic(keys.topicId()).isEmpty());
  }
}
