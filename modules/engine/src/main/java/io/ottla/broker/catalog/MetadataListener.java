package io.ottla.broker.catalog;

import io.ottla.common.metadata.MetadataDelta;
import java.util.List;

/**
 * Processes each metadata change before the resulting image is published. The {@link MetadataFollower} thread calls the
 * listener in log order, once per {@link EntryBatch}. For a snapshot, it calls the listener once with the combined
 * effect of all skipped entries.
 */
@FunctionalInterface
public interface MetadataListener {
  /** Processes one atomic change. Epochs and indexes may have increased by more than one. */
  void onDelta(MetadataDelta delta);

  /** Processes consecutive entries. A listener that needs each entry, not only their combined effect, overrides it. */
  default void onEntries(MetadataDelta combined, List<MetadataDelta> entries) {
    onDelta(combined);
  }
}
