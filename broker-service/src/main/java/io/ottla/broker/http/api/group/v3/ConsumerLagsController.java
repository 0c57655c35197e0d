package io.ottla.broker.http.api.group.v3;

import static io.ottla.broker.http.api.group.v3.ConsumerGroupsController.consumerPath;
import static io.ottla.broker.http.api.group.v3.ConsumerGroupsController.metadata;
import static io.ottla.broker.http.api.group.v3.ConsumerGroupsController.partitionPath;
import static io.ottla.broker.http.api.group.v3.ConsumerGroupsController.path;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.group.GroupAdmin;
import io.ottla.broker.group.GroupAdmin.Lag;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Link;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.error.ErrorCode;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reports the lag of consumer groups. */
@Tag(name = "Consumers")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/consumer-groups/{group}", produces = MediaTypes.JSON)
public final class ConsumerLagsController {
  private static final Integer NO_PARTITION = -1;
  private static final Long NO_LAG = 0L;
  private static final String NO_POSITION = "Null if the group has no commit and no start position.";

  @Operation(operationId = "listLags", summary = "List the lag of a group in each partition")
  @ApiResponse(responseCode = "200",
      description = "Each partition that has a consumer, a commit or a start position, sorted by topic and number.")
  @GetMapping("/lags")
  Collection<ConsumerLagResource> list(GroupAdmin groups, Resources at, @PathVariable String group) {
    return at.list("KafkaConsumerLagList", path(group) + "/lags", inDialect(at, groups.lags(group, _ -> true)),
        lag -> resource(at, group, lag));
  }

  @Operation(operationId = "describeLag", summary = "Get the lag of a group in one partition",
      description = "Returns 404 if the partition has no consumer, commit or start position.")
  @ApiResponse(responseCode = "200", description = "The lag.")
  @GetMapping("/lags/{topic}/partitions/{partition}")
  ConsumerLagResource describe(GroupAdmin groups, Resources at, @PathVariable String group, @PathVariable String topic,
      @PathVariable String partition) {
    TopicPartition wanted = new TopicPartition(topic, PathParameters.partition(partition));
    return inDialect(at, groups.lags(group, wanted::equals)).stream().findFirst().map(lag -> resource(at, group, lag))
        .orElseThrow(() -> ErrorCode.NOT_FOUND
            .exception("Group " + group + " neither consumes partition " + wanted + " nor has an offset for it."));
  }

  @ApiDoc(example = """
      {'kind':'KafkaConsumerLag','metadata':{'self':'/consumer-groups/readers/lags/orders/partitions/0',
      'resource_name':'/consumer-group=readers/lag=orders/partition=0'},'cluster_id':'c1',
      'consumer_group_id':'readers','topic_name':'orders','partition_id':0,'current_offset':40,'log_end_offset':43,
      'lag':3,'consumer_id':'reader-1','instance_id':null,'client_id':'reader-1'}""")
  record ConsumerLagResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
      String topicName, int partitionId,
      @Schema(description = "The commit, or else the start position, or else null.") @Nullable Long currentOffset,
      @Schema(description = "The offset of the next record; null without a leader.") @Nullable Long logEndOffset,
      @Schema(description = "The readable offsets between the two; null if either is null.") @Nullable Long lag,
      @Schema(description = "Empty if no consumer reads the partition.") String consumerId,
      @Schema(description = "The group.instance.id of a Kafka client, or null.") @Nullable String instanceId,
      String clientId,
      @Schema(description = "Present only while an open transaction holds back the offsets from `log_end_offset` up "
          + "to this one.") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long highWatermark) {}

  private static ConsumerLagResource resource(Resources at, String group, Lag lag) {
    TopicPartition partition = lag.partition();
    PartitionOffsets range = lag.range();
    Metadata metadata = metadata(at, group, "/lags" + partitionPath(partition),
        "/lag=" + partition.topic() + "/partition=" + partition.partition());
    return new ConsumerLagResource("KafkaConsumerLag", metadata, at.clusterId(), group, partition.topic(),
        partition.partition(), lag.position(), range == null ? null : range.end(), lag.lag(), lag.consumer(),
        lag.instanceId(), lag.clientId(),
        range == null || range.end() == range.highWatermark() ? null : range.highWatermark());
  }

  /**
   * Returns the lag summary. Confluent's schema allows no nulls, so a listener that imitates Confluent's REST Proxy
   * replaces a null link with a link to the list of consumers or topics.
   */
  @Operation(operationId = "describeLagSummary", summary = "Get the total lag of a group",
      description = "Returns 503 while a partition has no leader, because the sum is unknown then.")
  @ApiResponse(responseCode = "200", description = "The sum, and the partition with the largest lag.")
  @GetMapping("/lag-summary")
  ConsumerGroupLagSummaryResource summary(GroupAdmin groups, Resources at, @PathVariable String group) {
    List<Lag> lags = requireLeaders(inDialect(at, groups.lags(group, _ -> true)));
    List<Long> known = lags.stream().map(Lag::lag).filter(Objects::nonNull).toList();
    Long total = known.size() < lags.size() ? null : known.stream().reduce(NO_LAG, Long::sum);
    Optional<Lag> largest = lags.stream().filter(one -> one.lag() != null)
        .max(Comparator.comparingLong(one -> Objects.requireNonNullElse(one.lag(), NO_LAG)));
    Optional<TopicPartition> where = largest.map(Lag::partition);
    String consumer = largest.map(Lag::consumer).orElse("");
    boolean noNulls = at.confluent();
    Link noConsumer = noNulls ? at.link(path(group) + "/consumers") : null;
    return new ConsumerGroupLagSummaryResource("KafkaConsumerGroupLagSummary",
        metadata(at, group, "/lag-summary", "/lag-summary"), at.clusterId(), group, consumer,
        largest.map(Lag::instanceId).orElse(null), largest.map(Lag::clientId).orElse(""),
        where.map(TopicPartition::topic).orElse(noNulls ? "" : null),
        where.map(TopicPartition::partition).orElse(noNulls ? NO_PARTITION : null),
        largest.map(Lag::lag).orElse(noNulls ? NO_LAG : null), total,
        consumer.isEmpty() ? noConsumer : at.link(path(group) + consumerPath(consumer)),
        where.map(one -> at.link("/topics" + partitionPath(one))).orElse(noNulls ? at.link("/topics") : null));
  }

  @ApiDoc(example = """
      {'kind':'KafkaConsumerGroupLagSummary','metadata':{'self':'/consumer-groups/readers/lag-summary',
      'resource_name':'/consumer-group=readers/lag-summary'},'cluster_id':'c1','consumer_group_id':'readers',
      'max_lag_consumer_id':'reader-1','max_lag_instance_id':null,'max_lag_client_id':'reader-1',
      'max_lag_topic_name':'orders','max_lag_partition_id':0,'max_lag':3,'total_lag':3,
      'max_lag_consumer':{'related':'/consumer-groups/readers/consumers/reader-1'},
      'max_lag_partition':{'related':'/topics/orders/partitions/0'}}""")
  record ConsumerGroupLagSummaryResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
      @Schema(description = "The consumer of the partition with the largest lag, or empty.") String maxLagConsumerId,
      @Schema(description = "The group.instance.id of a Kafka client, or null.") @Nullable String maxLagInstanceId,
      String maxLagClientId,
      @Schema(description = NO_POSITION) @Nullable String maxLagTopicName,
      @Schema(description = NO_POSITION) @Nullable Integer maxLagPartitionId,
      @Schema(description = NO_POSITION) @Nullable Long maxLag,
      @Schema(description = "Null if an assigned partition has no commit or start position.") @Nullable Long totalLag,
      @Nullable Link maxLagConsumer, @Nullable Link maxLagPartition) {}

  /**
   * If the listener imitates Confluent's REST Proxy, whose schema cannot express an unknown lag, omits partitions
   * without a group offset and fails if a partition has no leader. Otherwise returns the lags unchanged.
   */
  private static List<Lag> inDialect(Resources at, List<Lag> lags) {
    return at.confluent() ? requireLeaders(lags.stream().filter(lag -> lag.position() != null).toList()) : lags;
  }

  private static List<Lag> requireLeaders(List<Lag> lags) {
    lags.stream().filter(one -> one.range() == null).findFirst().map(Lag::partition).ifPresent(one -> {
      throw ErrorCode.LEADER_NOT_AVAILABLE
          .exception("Partition " + one.partition() + " of topic " + one.topic() + " has no leader at the moment.");
    });
    return lags;
  }
}
