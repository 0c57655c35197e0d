package io.ottla.broker.queue;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.settings.TopicSettings;

/**
 * For how long after its timestamp a topic keeps a record that a queue has not settled.
 *
 * @param retentionMs the age at which retention may delete the record, or {@link #UNLIMITED}
 * @param compactionMs the age at which compaction may remove the record, or {@link #UNLIMITED}
 * @param cutByMaxLag whether the maximum compaction lag ends the grace period early
 */
record RecordLifetime(long retentionMs, long compactionMs, boolean cutByMaxLag) {
  static final long UNLIMITED = Long.MAX_VALUE;

  /** Returns the lifetime for a queue that holds retention, or for one that gets no grace period. */
  static RecordLifetime of(MetadataImage image, TopicImage topic, boolean held) {
    TopicSettings settings = image.settings(topic);
    long graceMs = held ? settings.retentionQueueGraceMs() : 0;
    long retentionMs =
        settings.deletes() && settings.retentionMs() >= 0 ? sum(settings.retentionMs(), graceMs) : UNLIMITED;
    if (!settings.compacts()) {
      return new RecordLifetime(retentionMs, UNLIMITED, false);
    }
    long heldMs = sum(settings.minCompactionLagMs(), graceMs);
    long compactionMs = Math.max(settings.minCompactionLagMs(), Math.min(heldMs, settings.maxCompactionLagMs()));
    return new RecordLifetime(retentionMs, compactionMs,
        settings.maxCompactionLagMs() != UNLIMITED && settings.maxCompactionLagMs() <= heldMs);
  }

  /** Returns the age at which retention or compaction may first remove an unsettled record of a queue. */
  static long shortestMs(MetadataImage image, QueueDefinition queue) {
    return image.topic(queue.topicId()).map(topic -> of(image, topic, queue.holdsRetention()))
        .map(lifetime -> Math.min(lifetime.retentionMs(), lifetime.compactionMs())).orElse(0L);
  }

  /** Names the settings that make up {@link #retentionMs}, for a warning. */
  static String retentionSettings(boolean held) {
    return held ? "retention.ms plus retention.queue.grace.ms"
        : "retention.ms, and a queue that a share consumer has created gets no grace period";
  }

  private static long sum(long a, long b) {
    return a + Math.min(b, Long.MAX_VALUE - a);
  }
}
