package io.ottla.sim.cluster;

import io.ottla.common.wire.replica.FetchRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * A broken leader's view of a fetch that comes late on an older connection: it believes what the newest one says of who
 * asks.
 */
final class OlderFetch {
  private OlderFetch() {
  }

  static FetchRequest asIfNew(FetchRequest old, FetchRequest newest) {
    List<FetchRequest.Partition> parts = new ArrayList<>();
    for (FetchRequest.Partition part : old.partitions()) {
      FetchRequest.Partition now = newest.partitions().stream()
          .filter(one -> one.topicId().equals(part.topicId()) && one.partition() == part.partition()).findFirst()
          .orElse(part);
      parts.add(new FetchRequest.Partition(part.topicId(), part.partition(), now.replicaIncarnation(),
          now.currentLeaderEpoch(), part.fetchOffset(), part.lastFetchedEpoch(), part.durableOffset(),
          part.knownHighWatermark(), part.logStartOffset(), part.maxBytes()));
    }
    return new FetchRequest(old.clusterId(), old.brokerId(), newest.brokerEpoch(), newest.requestSeq() + 1,
        old.maxWaitMs(), old.minBytes(), old.maxBytes(), parts);
  }
}
