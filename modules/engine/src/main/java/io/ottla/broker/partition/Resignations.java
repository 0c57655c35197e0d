package io.ottla.broker.partition;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.wire.broker.LostReplica;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * This broker's leaders that lack committed records. Heartbeats report their logs as lost, so that the controller
 * removes them from the ISR and elects another replica. Thread-safe.
 */
public final class Resignations {
  private final Map<TopicIdPartition, LocalReplica> leaders = new ConcurrentSkipListMap<>();

  /** Each ISR check of a resigning leader calls this method, so a concurrent removal only delays the report. */
  void add(LocalReplica leader) {
    leaders.put(leader.id(), leader);
  }

  /** Returns the replicas that the next heartbeat reports, at most {@code limit}. */
  public List<LostReplica> toReport(int limit) {
    List<LostReplica> lost = new ArrayList<>();
    for (Iterator<LocalReplica> all = leaders.values().iterator(); all.hasNext();) {
      LocalReplica leader = all.next();
      LostReplica report = leader.isr().resignation();
      if (report == null || report.leaderEpoch() != leader.newestLeaderEpoch() || !leader.serves()) {
        all.remove();
      } else if (lost.size() < limit) {
        lost.add(report);
      }
    }
    return lost;
  }
}
