package io.ottla.broker.queue;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueImage;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueOwner;
import java.util.function.ToLongFunction;

/** Limits the definitions of one owner to half of each limit that the controller applies to the whole cluster. */
final class OwnerShare {
  private OwnerShare() {
  }

  /** Throws INCOMPLETE_REQUEST if storing a definition would increase its owner's usage above a share. */
  static void require(QueueImage stored, QueueDefinition next) {
    require(stored, next, "queues", QueueDefinition.MAX_QUEUES, queue -> queue.kind() == QueueKind.QUEUE ? 1 : 0);
    require(stored, next, "start offsets", QueueDefinition.MAX_START_OFFSETS, queue -> queue.startOffsets().size());
    require(stored, next, "characters of names and groups", QueueDefinition.MAX_OWNER_CHARACTERS,
        QueueDefinition::ownerCharacters);
    require(stored, next, "characters of filters", QueueDefinition.MAX_FILTER_CHARACTERS,
        QueueDefinition::filterCharacters);
  }

  private static void require(QueueImage stored, QueueDefinition next, String unit, int limit,
      ToLongFunction<QueueDefinition> size) {
    QueueOwner owner = next.owner();
    if (owner == null) {
      return;
    }
    ToLongFunction<QueueDefinition> owned = queue -> queue.owner() != null
        && queue.owner().principal().equals(owner.principal()) ? size.applyAsLong(queue) : 0;
    QueueDefinition current = stored.get(next.name(), next.topicId());
    long growth = size.applyAsLong(next) - (current == null ? 0 : owned.applyAsLong(current));
    long total = stored.values().stream().mapToLong(owned).sum() + growth;
    if (growth > 0 && total > limit / 2) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception(owner.principal() + " would own " + total + " " + unit
          + ", and the limit for one owner is " + limit / 2 + ". Delete queues of this owner first.");
    }
  }
}
