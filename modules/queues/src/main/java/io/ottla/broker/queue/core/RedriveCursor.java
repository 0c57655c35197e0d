package io.ottla.broker.queue.core;

import java.util.List;
import java.util.UUID;

/**
 * How far a queue has redriven its dead-letter topic, with the result of the last redrive for a retry of that request.
 *
 * @param offsets by partition of the dead-letter topic, the first offset that was not examined
 * @param more whether the last redrive stopped before the end of the dead-letter topic
 */
public record RedriveCursor(UUID topicId, List<Long> offsets, long requestId, int redriven, int missing, boolean more) {
  public static final RedriveCursor NONE = new RedriveCursor(new UUID(0, 0), List.of(), 0, 0, 0, false);
}
