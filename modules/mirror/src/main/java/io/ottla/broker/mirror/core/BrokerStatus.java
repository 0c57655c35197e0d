package io.ottla.broker.mirror.core;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A broker's part of a mirror's status. It is sent between brokers as JSON, so its names must not change.
 *
 * @param partitions the partitions that the broker leads
 * @param sync null unless the broker synchronizes the mirror
 */
public record BrokerStatus(List<Partition> partitions, @Nullable Sync sync) {
  private static final long RECENT_MS = 5_000;

  /**
   * @param endOffset the local high watermark, or null if it may be outdated
   * @param caughtUpAtMs see {@link CopyProgress}
   * @param checkedAgoMs the time since the source's last response, or null unless the overlap check has passed
   * @param sourceStableOffset the source's last stable offset; null if it is unknown, or the broker runs 0.4.0
   * @param emptyFrom see {@link CopyProgress}
   */
  public record Partition(UUID topicId, int partition, int leaderEpoch, @Nullable Long endOffset,
      @Nullable Long sourceEndOffset, @Nullable Long lagMs, @Nullable Long caughtUpAtMs, @Nullable Long checkedAgoMs,
      boolean diverged, @Nullable String error, @Nullable Long promotedOffset, @Nullable Long sourceStableOffset,
      @Nullable Long emptyFrom) {
    /** Returns the difference of the high watermarks, or null if it is unknown. */
    public @Nullable Long lag() {
      return endOffset == null || sourceEndOffset == null ? null : Math.max(0, sourceEndOffset - endOffset);
    }

    /** Returns the lag behind the source's last stable offset, or null unless the source has responded recently. */
    public @Nullable Long stableLag() {
      return endOffset == null || sourceStableOffset == null || checkedAgoMs == null || checkedAgoMs > RECENT_MS ? null
          : Math.max(0, sourceStableOffset - endOffset);
    }

    /** Returns the first offset of the source's oldest open transaction, or null if none is known. */
    public @Nullable Long openTransaction() {
      return sourceStableOffset != null && sourceEndOffset != null && sourceStableOffset < sourceEndOffset
          ? sourceStableOffset
          : null;
    }

    /** Returns whether the partition has all records below an open transaction. */
    public boolean awaitsTransaction() {
      Long open = openTransaction();
      return open != null && endOffset != null && endOffset >= open;
    }
  }

  /**
   * @param conflicts the selected topics whose names other local topics have
   * @param sourceEnds the source's high watermarks of the promoted topics
   * @param uncopied the topics, settings and share groups that are not copied; a broker of 0.4.0 omits it
   */
  public record Sync(@Nullable String error, List<String> conflicts, Map<String, List<String>> warnings,
      List<SkippedGroup> skippedGroups, Map<String, List<Long>> sourceEnds,
      List<Obstacle> uncopied) {
    public static final Sync NONE = new Sync(null, List.of(), Map.of(), List.of(), Map.of(), List.of());

    public Sync {
      uncopied = Objects.requireNonNullElse(uncopied, List.of());
    }
  }

  public record SkippedGroup(String group, String reason) {
    public Obstacle obstacle() {
      return Obstacle.Kind.GROUP.of(group, "The offsets of group '" + group + "' are not copied. " + reason);
    }
  }
}
