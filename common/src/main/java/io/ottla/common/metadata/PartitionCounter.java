package io.ottla.common.metadata;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Counts partitions by condition for metrics. The counts of the most recent image are cached, because the gauges are
 * read one at a time. This class is thread-safe.
 */
public final class PartitionCounter {
  private final Predicate<PartitionState> filter;
  private volatile Counted last = new Counted(MetadataImage.EMPTY, Map.of());

  /** A condition that a partition can be in. Several conditions can hold at the same time. */
  public enum Condition {
    /** Matches every partition. */
    TOTAL,
    /** The partition has no leader. */
    OFFLINE,
    /** The ISR is smaller than the partition's replication factor. */
    UNDER_REPLICATED,
    /** The ISR is smaller than the effective min ISR, so the partition rejects writes with {@code acks=all}. */
    UNDER_MIN_ISR,
    /** The preferred replica is not the leader. */
    NON_PREFERRED,
    /** A reassignment is in progress. */
    REASSIGNING,
    /** The partition still has a replica on a broker that is being decommissioned. */
    DRAINING;

    /** @param leaving the brokers that are being decommissioned */
    public boolean holds(PartitionState partition, int minIsr, Set<Integer> leaving) {
      return switch (this) {
        case TOTAL -> true;
        case OFFLINE -> !partition.hasLeader();
        case UNDER_REPLICATED -> partition.isr().size() < partition.countedReplicas();
        case UNDER_MIN_ISR -> partition.isr().size() < Math.min(minIsr, partition.countedReplicas());
        case NON_PREFERRED -> partition.leader() != partition.preferredLeader();
        case REASSIGNING -> partition.reassigning();
        case DRAINING -> !Collections.disjoint(partition.replicas(), leaving);
      };
    }
  }

  private record Counted(MetadataImage image, Map<Condition, Integer> counts) {}

  public PartitionCounter(Predicate<PartitionState> filter) {
    this.filter = filter;
  }

  public int count(MetadataImage image, Condition condition) {
    Counted known = last;
    if (known.image() != image) {
      known = new Counted(image, countAll(image));
      last = known;
    }
    return known.counts().getOrDefault(condition, 0);
  }

  private Map<Condition, Integer> countAll(MetadataImage image) {
    Map<Condition, Integer> counts = new EnumMap<>(Condition.class);
    Set<Integer> leaving = image.brokers().keySet().stream().filter(image::isDecommissioning)
        .collect(Collectors.toUnmodifiableSet());
    for (TopicImage topic : image.topics()) {
      int minIsr = image.configuredMinIsr(topic);
      for (PartitionState partition : topic.partitions()) {
        if (filter.test(partition)) {
          for (Condition condition : Condition.values()) {
            if (condition.holds(partition, minIsr, leaving)) {
              counts.merge(condition, 1, Integer::sum);
            }
          }
        }
      }
    }
    return Collections.unmodifiableMap(counts);
  }
}
