package io.ottla.broker.queue;

import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.common.metadata.queue.QueueDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Rejects new settings with which a queue would silently lose records. Settings that a queue already has, or had at
 * the time of its backup, are accepted.
 */
final class LossChecks {
  private LossChecks() {
  }

  /** @param current null if the request creates the queue */
  static void require(@Nullable QueueDefinition current, QueueDefinition next) {
    if (current == null && next.start().equals(QueueDefinition.RESTORE)) {
      return;
    }
    String filter = next.settings().filter();
    if (filter != null && (current == null || !filter.equals(current.settings().filter()))) {
      RecordFilter.parse(filter).requireQuotedText();
    }
  }
}
