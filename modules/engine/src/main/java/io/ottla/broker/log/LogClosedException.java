package io.ottla.broker.log;

import io.ottla.common.id.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a log is closed before or during an operation. This is an expected outcome for every user of a log: its
 * replica can be reassigned, deleted or taken offline at any time, and the broker can stop.
 */
public final class LogClosedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  LogClosedException(TopicIdPartition id, @Nullable Throwable cause) {
    super(id + " is closed", cause);
  }
}
