package io.ottla.broker.http.api.group.v3;

import static io.ottla.broker.http.api.group.v3.ConsumerGroupsController.consumerPath;
import static io.ottla.broker.http.api.group.v3.ConsumerGroupsController.metadata;
import static io.ottla.broker.http.api.group.v3.ConsumerGroupsController.partitionPath;
import static io.ottla.broker.http.api.group.v3.ConsumerGroupsController.path;

import io.ottla.broker.group.GroupAdmin;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Link;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.common.error.ErrorCode;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Describes the consumers of a group and their assigned partitions. */
@Tag(name = "Consumers")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/consumer-groups/{group}/consumers", produces = MediaTypes.JSON)
public final class GroupConsumersController {

  @Operation(operationId = "listGroupConsumers", summary = "List the consumers of a group")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @GetMapping
  Collection<ConsumerResource> list(GroupAdmin groups, Resources at, @PathVariable String group) {
    return at.list("KafkaConsumerList", path(group) + "/consumers", groups.describe(group).members(),
        member -> resource(at, group, member));
  }

  @Operation(operationId = "describeGroupConsumer", summary = "Describe a consumer of a group")
  @ApiResponse(responseCode = "200", description = "The consumer.")
  @GetMapping("/{consumer}")
  ConsumerResource describe(GroupAdmin groups, Resources at, @PathVariable String group,
      @PathVariable String consumer) {
    return resource(at, group, groups.describe(group, consumer));
  }

  @Operation(operationId = "listConsumerAssignments", summary = "List the partitions assigned to a consumer")
  @ApiResponse(responseCode = "200", description = "Sorted by topic and partition.")
  @GetMapping("/{consumer}/assignments")
  Collection<ConsumerAssignmentResource> assignments(GroupAdmin groups, Resources at, @PathVariable String group,
      @PathVariable String consumer) {
    return at.list("KafkaConsumerAssignmentList", path(group) + consumerPath(consumer) + "/assignments",
        groups.describe(group, consumer).assigned(), partition -> resource(at, group, consumer, partition));
  }

  @Operation(operationId = "describeConsumerAssignment", summary = "Describe a partition assigned to a consumer",
      description = "Returns 404 if the partition is not assigned to the consumer.")
  @ApiResponse(responseCode = "200", description = "The assignment.")
  @GetMapping("/{consumer}/assignments/{topic}/partitions/{partition}")
  ConsumerAssignmentResource assignment(GroupAdmin groups, Resources at, @PathVariable String group,
      @PathVariable String consumer, @PathVariable String topic, @PathVariable String partition) {
    TopicPartition wanted = new TopicPartition(topic, PathParameters.partition(partition));
    if (!groups.describe(group, consumer).assigned().contains(wanted)) {
      throw ErrorCode.NOT_FOUND.exception("Consumer " + consumer + " is not assigned partition " + wanted + ".");
    }
    return resource(at, group, consumer, wanted);
  }

  @ApiDoc(example = """
      {'kind':'KafkaConsumer','metadata':{'self':'/consumer-groups/readers/consumers/reader-1',
      'resource_name':'/consumer-group=readers/consumer=reader-1'},'cluster_id':'c1','consumer_group_id':'readers',
      'consumer_id':'reader-1','instance_id':null,'client_id':'reader-1','protocol':'HTTP','host':'10.0.0.7',
      'is_expired':false,'assigned_partitions':{'orders':[0]},
      'assignments':{'related':'/consumer-groups/readers/consumers/reader-1/assignments'}}""")
  record ConsumerResource(String kind, Metadata metadata, String clusterId, String consumerGroupId, String consumerId,
      @Schema(description = "The group.instance.id of a Kafka client, or null.") @Nullable String instanceId,
      String clientId, @Schema(allowableValues = {"HTTP", "KAFKA"}) String protocol,
      @Schema(description = "The address from which the consumer joined; empty if it is unknown.") String host,
      @Schema(description = "The consumer's session has expired, so it has lost its partitions.") boolean isExpired,
      @Schema(description = "The assigned partitions, by topic.") Map<String, List<Integer>> assignedPartitions,
      Link assignments){}

  @ApiDoc(example = """
      {'kind':'KafkaConsumerAssignment',
      'metadata':{'self':'/consumer-groups/readers/consumers/reader-1/assignments/orders/partitions/0',
      'resource_name':'/consumer-group=readers/consumer=reader-1/assignment=orders/partition=0'},'cluster_id':'c1',
      'consumer_group_id':'readers','consumer_id':'reader-1','topic_name':'orders','partition_id':0,
      'partition':{'related':'/topics/orders/partitions/0'},
      'lag':{'related':'/consumer-groups/readers/lags/orders/partitions/0'}}""")
  record ConsumerAssignmentResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
      String consumerId, String topicName, int partitionId, Link partition, Link lag) {}

  private static ConsumerResource resource(Resources at, String group, GroupDescription.MemberDescription member) {
    String consumer = member.id();
    Metadata metadata = metadata(at, group, consumerPath(consumer), "/consumer=" + consumer);
    Map<String, List<Integer>> assigned = member.assigned().stream().collect(Collectors
        .groupingBy(TopicPartition::topic, TreeMap::new,
            Collectors.mapping(TopicPartition::partition, Collectors.toList())));
    return new ConsumerResource("KafkaConsumer", metadata, at.clusterId(), group, consumer, member.instanceId(),
        member.clientId(), member.client() == null ? "HTTP" : "KAFKA", Objects.requireNonNullElse(member.address(), ""),
        member.fenced(), assigned,
        new Link(metadata.self() + "/assignments"));
  }

  private static ConsumerAssignmentResource resource(Resources at, String group, String consumer, TopicPartition one) {
    Metadata metadata = metadata(at, group, consumerPath(consumer) + "/assignments" + partitionPath(one),
        "/consumer=" + consumer + "/assignment=" + one.topic() + "/partition=" + one.partition());
    return new ConsumerAssignmentResource("KafkaConsumerAssignment", metadata, at.clusterId(), group, consumer,
        one.topic(), one.partition(), at.link("/topics" + partitionPath(one)),
        at.link(path(group) + "/lags" + partitionPath(one)));
  }
}
