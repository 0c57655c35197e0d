package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.PartitionOffsets;
import io.ottla.broker.group.GroupCoordinator;
import io.ottla.broker.group.GroupDescription;
import io.ottla.broker.group.OffsetCommit;
import io.ottla.broker.group.TopicPartition;
import io.ottla.common.metadata.MetadataImage;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.web.util.UriUtils;

/** Turns what is known of one consumer group into resources. */
final class ConsumerGroupMaker {
  private static final Integer NO_PARTITION = -1;
  private static final Long NO_LAG = 0L;

  private final Resources at;
  private final String group;
  private final String path;
  private final String name;

  ConsumerGroupMaker(Resources at, String group) {
    this.at = at;
    this.group = group;
    this.path = "/consumer-groups/" + encoded(group);
    this.name = "/consumer-group=" + group;
  }

  /** Names of groups and consumers may have any character. */
  static String encoded(String name) {
    return UriUtils.encode(name, StandardCharsets.UTF_8);
  }

  ConsumerGroupResource group(GroupDescription.Summary summary, MetadataImage image) {
    Link coordinator = image.offsetsTopic().map(
        topic -> topic.partitions().get(GroupCoordinator.partitionOf(group, topic.partitions().size())))
        .filter(partition -> partition.hasLeader()).map(partition -> at.link("/brokers/" + partition.leader()))
        .orElse(null);
    return new ConsumerGroupResource("KafkaConsumerGroup", at.metadata(path, name), at.clusterId(), group,
        summary.simple(), summary.simple() ? "" : "uniform", summary.state(), "CONSUMER", false, coordinator,
        at.link(path + "/consumers"), at.link(path + "/lag-summary"));
  }

  ConsumerResource consumer(String consumer) {
    return new ConsumerResource("KafkaConsumer", at.metadata(consumerPath(consumer), name + "/consumer=" + consumer),
        at.clusterId(), group, consumer, null, consumer, at.link(consumerPath(consumer) + "/assignments"));
  }

  private String consumerPath(String consumer) {
    return path + "/consumers/" + encoded(consumer);
  }

  ConsumerAssignmentResource assignment(String consumer, TopicPartition partition) {
    return new ConsumerAssignmentResource("KafkaConsumerAssignment",
        at.metadata(consumerPath(consumer) + "/assignments" + pathOf(partition),
            name + "/consumer=" + consumer + "/assignment=" + partition.topic() + "/partition="
                + partition.partition()),
        at.clusterId(), group, consumer, partition.topic(), partition.partition(),
        at.link("/topics" + pathOf(partition)), at.link(path + "/lags" + pathOf(partition)));
  }

  ConsumerGroupOffsetsResource offsets(List<OffsetCommit> offsets) {
    return new ConsumerGroupOffsetsResource("KafkaConsumerGroupOffsets",
        at.metadata(path + "/offsets", name + "/offsets"), at.clusterId(), group,
        new MappedList<>(offsets, one -> new ConsumerGroupOffsetResource(one.partition().topic(),
            one.partition().partition(), one.position().offset(), one.metadata(), one.start())));
  }

  private static String pathOf(TopicPartition partition) {
    return "/" + partition.topic() + "/partitions/" + partition.partition();
  }

  ConsumerLagResource lag(PartitionLag lag) {
    TopicPartition partition = lag.partition();
    PartitionOffsets range = lag.range();
    return new ConsumerLagResource("KafkaConsumerLag",
        at.metadata(path + "/lags" + pathOf(partition),
            name + "/lag=" + partition.topic() + "/partition=" + partition.partition()),
        at.clusterId(), group, partition.topic(), partition.partition(), lag.position(),
        range == null ? null : range.end(), lag.lag(), lag.consumer(), null, lag.consumer());
  }

  /**
   * Sums the lags of all partitions.
   *
   * @param withoutNulls whether to fill the fields that have no value, as Confluent's schema requires; a link then
   *     leads to the collection
   */
  ConsumerGroupLagSummaryResource summary(List<PartitionLag> lags, boolean withoutNulls) {
    Optional<PartitionLag> largest = lags.stream().filter(one -> one.lag() != null)
        .max(Comparator.comparingLong(one -> Objects.requireNonNullElse(one.lag(), 0L)));
    Optional<TopicPartition> where = largest.map(PartitionLag::partition);
    String consumer = largest.map(PartitionLag::consumer).orElse("");
    Link noConsumer = withoutNulls ? at.link(path + "/consumers") : null;
    return new ConsumerGroupLagSummaryResource("KafkaConsumerGroupLagSummary",
        at.metadata(path + "/lag-summary", name + "/lag-summary"), at.clusterId(), group, consumer, null, consumer,
        where.map(TopicPartition::topic).orElse(withoutNulls ? "" : null),
        where.map(TopicPartition::partition).orElse(withoutNulls ? NO_PARTITION : null),
        largest.map(PartitionLag::lag).orElse(withoutNulls ? NO_LAG : null), total(lags),
        consumer.isEmpty() ? noConsumer : at.link(consumerPath(consumer)),
        where.map(one -> at.link("/topics" + pathOf(one))).orElse(withoutNulls ? at.link("/topics") : null));
  }

  /** Null while the lag of any partition is unknown. */
  private static @Nullable Long total(List<PartitionLag> lags) {
    long total = 0;
    for (PartitionLag one : lags) {
      Long lag = one.lag();
      if (lag == null) {
        return null;
      }
      total += lag;
    }
    return total;
  }

  <T> Collection<T> list(String kind, String below, List<T> data) {
    return Collection.of(kind, at.url(path + below), data);
  }
}
