package io.ottla.broker.queue;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.security.access.Audit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Reports each change in which of a broker's queues are blocked or have no owner. Not thread-safe. */
final class OwnerLog {
  private static final int MAX_NAMES = 10;

  private final QueueOwners owners;
  private Map<UUID, String> blocked = Map.of();
  private Set<String> ownerless = Set.of();

  OwnerLog(QueueOwners owners) {
    this.owners = owners;
  }

  /** Returns the warnings that the previous call has not returned. */
  List<String> newWarnings(List<QueueDefinition> queues, MetadataImage image) {
    List<String> warnings = new ArrayList<>();
    Map<UUID, String> reasons = new HashMap<>();
    for (QueueDefinition queue : queues) {
      String reason = owners.blockedReason(queue, image);
      if (reason != null) {
        reasons.put(queue.queueId(), reason);
        if (!reason.equals(blocked.get(queue.queueId()))) {
          warnings.add("event=queue_blocked queue=" + QueueNames.logged(queue)
              + " reason=\"" + Audit.whole(reason) + "\"");
        }
      }
    }
    blocked = reasons;
    List<String> names = queues.stream().filter(owners::needsOwner).map(queue -> Audit.whole(queue.name())).toList();
    if (!ownerless.containsAll(names)) {
      warnings.add("event=queues_without_owner count=" + names.size() + " first=\""
          + String.join(",", names.subList(0, Math.min(names.size(), MAX_NAMES)))
          + "\" remedy=\"run `ottla queues adopt` or `ottla subscriptions adopt` as the intended owner\"");
    }
    ownerless = Set.copyOf(names);
    return warnings;
  }
}
