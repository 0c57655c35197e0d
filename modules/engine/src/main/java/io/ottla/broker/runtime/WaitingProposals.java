package io.ottla.broker.runtime;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.ottla.common.id.TopicIdPartition;

/**
 * A queue of proposed ISR changes for the next request to the controller, with at most one per partition. A leader's
 * new proposal supersedes its previous one, and the controller would reject one of two proposals for the same partition
 * in a request. Not thread-safe.
 */
final class WaitingProposals<P> {
  private final Map<TopicIdPartition, P> waiting = new LinkedHashMap<>();

  /** Adds a proposal at the end of the queue, and removes any earlier proposal for the same partition. */
  void add(TopicIdPartition partition, P proposal) {
    waiting.remove(partition);
    waiting.put(partition, proposal);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Removes and returns up to {@code most} of the oldest proposals. */
  List<P> take(int most) {
    List<P> taken = new ArrayList<>(Math.min(most, waiting.size()));
    Iterator<P> all = waiting.values().iterator();
    while (all.hasNext() && taken.size() < most) {
      taken.add(all.next());
      all.remove();
    }
    return taken;
  }
}
