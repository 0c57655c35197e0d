package io.ottla.broker.remote.upload;

import io.ottla.common.id.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** The port through which the work on one partition sees the metadata and the time. Thread-safe. */
interface Cluster {
  String id();

  /** Returns the partition's state in this broker's image, or null if it is not tiered. */
  @Nullable
  Tiering tiering(TopicIdPartition partition);

  /** Returns the epoch of the latest quorum recovery, or 0 if there has been none. */
  long recoveryEpoch();

  /** Returns false while the settings may be outdated, as during a quorum recovery. */
  boolean allowsDeletion();

  /** Waits until the image has every committed change. Returns false if that has failed. */
  boolean catchUp();

  long monotonicMs();

  /** Returns a lower bound of the wall-clock time. */
  long earliestMs();

  /** Returns the best estimate of the wall-clock time. */
  long recordTimeMs();

  long random();
}
