package io.ottla.controller.runtime;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.PartitionState;
import java.util.HashMap;
import java.util.Map;

/**
 * The last committed entry in which each broker lost the leadership of a partition. A broker must apply that entry to
 * renew its lease (M20). Thread-safe.
 */
final class Demotions {
  private final Map<Integer, Long> lastByBroker = new HashMap<>();
  private long snapshotIndex;

  /** Continues after a snapshot, whose entries may have demoted any broker. */
  synchronized void reset(long index) {
    lastByBroker.clear();
    snapshotIndex = index;
  }

  synchronized void committed(MetadataDelta delta) {
    delta.changedPartitions().forEach((id, state) -> delta.before().partition(id.topicId(), id.partition())
        .filter(before -> before.hasLeader() && before.leader() != state.leader()).map(PartitionState::leader)
        .ifPresent(leader -> lastByBroker.put(leader, delta.image().index())));
    delta.changedBrokers().stream().filter(id -> delta.image().broker(id).isEmpty()).forEach(lastByBroker::remove);
  }

  /** Returns an index after which no committed entry has demoted the broker. */
  synchronized long lastIndex(int brokerId) {
    return lastByBroker.getOrDefault(brokerId, snapshotIndex);
  }
}
