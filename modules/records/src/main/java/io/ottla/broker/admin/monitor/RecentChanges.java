package io.ottla.broker.admin.monitor;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.monitor.ClusterEvent.BrokerChanged;
import io.ottla.broker.admin.monitor.ClusterEvent.TopicChanged;
import io.ottla.common.metadata.BrokerRegistration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Summarizes the latest entries of the {@link ChangeLog} that the caller may see. */
public final class RecentChanges {
  private static final int MAX_CHANGES = 20;
  /** A failover changes many partitions, so consecutive changes of partitions within this time count as one. */
  private static final long BURST_MS = 10_000;

  private final List<RecentChange> found = new ArrayList<>();
  /** The partitions of the last element of {@link #found}. */
  private final Set<String> burst = new HashSet<>();

  /**
   * The change of a broker, of a topic, or of partitions.
   *
   * @param partition the latest state of one of the changed partitions
   * @param partitions the number of changed partitions
   * @param orderedQueue an ordered queue or subscription of the topic, if the topic has got more partitions
   */
  public record RecentChange(long seenAt, @Nullable BrokerChanged broker, @Nullable TopicChanged topic,
      @Nullable PartitionSummary partition, int partitions,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String orderedQueue) {}

  private RecentChanges() {
  }

  /** Returns the changes since this broker has registered, the newest first. The times of earlier ones are unknown. */
  public static List<RecentChange> of(AuthorizedAdmin cluster, ChangeLog changes) {
    BrokerRegistration self = cluster.image().brokers().get(cluster.brokerId());
    RecentChanges recent = new RecentChanges();
    for (ChangeLog.Seen seen : changes.newestFirst()) {
      if (self == null || seen.change().index() <= self.brokerEpoch() || recent.found.size() > MAX_CHANGES) {
        break;
      }
      recent.add(seen.atMs(),
          seen.change().events().stream().filter(one -> EventFeed.isVisible(cluster, one)).toList());
    }
    return recent.found.stream().limit(MAX_CHANGES).toList();
  }

  private void add(long atMs, List<ClusterEvent> events) {
    Set<ClusterEvent> all = Set.copyOf(events);
    for (ClusterEvent event : events.reversed()) {
      if (event instanceof BrokerChanged broker) {
        found.add(new RecentChange(atMs, broker, null, null, 0, null));
      } else if (event instanceof TopicChanged topic) {
        found.add(new RecentChange(atMs, null, topic, null, 0, null));
      } else if (event instanceof ClusterEvent.KeysRemapped keys) {
        found.add(new RecentChange(atMs, null, new TopicChanged(keys.topic(), false), null, 0, keys.queue()));
      } else if (event instanceof PartitionSummary partition
          && !all.contains(new TopicChanged(partition.topic(), false))) { // a new topic is one change
        addToBurst(atMs, partition);
      }
    }
  }

  private void addToBurst(long atMs, PartitionSummary partition) {
    if (found.isEmpty() || found.getLast().partition() == null || found.getLast().seenAt() - atMs > BURST_MS) {
      burst.clear();
      found.add(new RecentChange(atMs, null, null, partition, 0, null));
    }
    burst.add(partition.topic() + "-" + partition.partition());
    RecentChange latest = found.removeLast();
    found.add(new RecentChange(latest.seenAt(), null, null, latest.partition(), burst.size(), null));
  }
}
