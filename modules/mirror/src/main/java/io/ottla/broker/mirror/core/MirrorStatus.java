package io.ottla.broker.mirror.core;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The status of a mirror on all brokers that have responded.
 *
 * @param sync null if the synchronizing broker has not responded
 */
public record MirrorStatus(Map<TopicIdPartition, BrokerStatus.Partition> partitions, BrokerStatus.@Nullable Sync sync) {
  /** Combines the brokers' responses, and ignores whatever a broker reports in an outdated role. */
  public static MirrorStatus of(MetadataImage image, Map<Integer, BrokerStatus> brokers) {
    Map<TopicIdPartition, BrokerStatus.Partition> partitions = new HashMap<>();
    brokers.forEach((broker, status) -> status.partitions().stream()
        .filter(one -> image.partition(one.topicId(), one.partition())
            .filter(state -> state.leader() == broker && state.leaderEpoch() == one.leaderEpoch()).isPresent())
        .forEach(one -> partitions.put(new TopicIdPartition(one.topicId(), one.partition()), one)));
    BrokerStatus synchronizer = brokers.get(synchronizer(image));
    return new MirrorStatus(partitions, synchronizer == null ? null : synchronizer.sync());
  }

  /** Returns the broker that synchronizes all mirrors: the active one with the lowest id, or -1 if there is none. */
  public static int synchronizer(MetadataImage image) {
    return image.brokers().keySet().stream().filter(image::isActive).findFirst().orElse(-1);
  }

  public BrokerStatus.@Nullable Partition partition(UUID topicId, int number) {
    return partitions.get(new TopicIdPartition(topicId, number));
  }

  /** Returns a partition's local high watermark, or null if it is unknown. */
  public @Nullable Long endOffset(UUID topicId, int number) {
    BrokerStatus.Partition partition = partition(topicId, number);
    return partition == null ? null : partition.endOffset();
  }

  /** Returns whether a topic's first partitions have passed the overlap check, and have been fetched within a time. */
  public boolean isChecked(UUID topicId, int count, long withinMs) {
    List<Long> ages = all(topicId, count, BrokerStatus.Partition::checkedAgoMs);
    return ages != null && ages.stream().allMatch(ageMs -> ageMs <= withinMs);
  }

  /** Returns a value of a topic's first partitions, or null unless all of them have reported it. */
  public @Nullable List<Long> all(UUID topicId, int count, Function<BrokerStatus.Partition, @Nullable Long> value) {
    List<Long> values = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      BrokerStatus.Partition status = partition(topicId, number);
      Long one = status == null ? null : value.apply(status);
      if (one == null) {
        return null;
      }
      values.add(one);
    }
    return values;
  }
}
