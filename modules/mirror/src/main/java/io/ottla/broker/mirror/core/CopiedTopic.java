package io.ottla.broker.mirror.core;

import org.jspecify.annotations.Nullable;

/** The port through which a {@link PartitionMirror} reaches its topic's metadata and its mirror's counters. */
public interface CopiedTopic {
  /** @param caughtUpAtMs the topic's last stored catch-up */
  record Tombstones(long retentionMs, long caughtUpAtMs) {}

  /** Returns null unless the topic is compacted and is believed to have all tombstones. */
  @Nullable
  Tombstones tombstones();

  /** Durably records that the topic may lack tombstones, or throws. */
  void flagMissingTombstones();

  void copied(int bytes);

  /** Counts offsets that the source has deleted before they were copied. */
  void skipped(long offsets);
}
