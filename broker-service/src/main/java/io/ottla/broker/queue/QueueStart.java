package io.ottla.broker.queue;

import java.util.List;

/** The position at which a queue starts, or to which it seeks. */
public sealed interface QueueStart {
  QueueStart EARLIEST = new Named("earliest");
  QueueStart LATEST = new Named("latest");

  record Named(String name) implements QueueStart {}

  record AtTime(long timestampMs) implements QueueStart {}

  /** @param offsets by partition; the other partitions start at their beginning */
  record AtOffsets(List<Long> offsets) implements QueueStart {}
}
