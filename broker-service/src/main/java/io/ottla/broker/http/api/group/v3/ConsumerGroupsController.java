package io.ottla.broker.http.api.group.v3;

import io.ottla.broker.group.GroupAdmin;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupDescription.State;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Link;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.util.UriUtils;

/** Describes and deletes consumer groups, and manages their offsets. */
@Tag(name = "Consumers")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/consumer-groups", produces = MediaTypes.JSON)
public final class ConsumerGroupsController {

  @Operation(operationId = "listConsumerGroups", summary = "List consumer groups",
      description = "The list is never partial: if a coordinator is unavailable, the request returns 503.")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @GetMapping
  Collection<ConsumerGroupResource> list(GroupAdmin groups, Resources at) {
    return at.list("KafkaConsumerGroupList", "/consumer-groups", groups.list(), one -> resource(groups, at, one));
  }

  @Operation(operationId = "describeConsumerGroup", summary = "Describe a consumer group")
  @ApiResponse(responseCode = "200", description = "The group.")
  @GetMapping("/{group}")
  ConsumerGroupResource describe(GroupAdmin groups, Resources at, @PathVariable String group) {
    return resource(groups, at, groups.describe(group).summary());
  }

  @ApiDoc(example = """
      {'kind':'KafkaConsumerGroup','metadata':{'self':'/consumer-groups/readers',
      'resource_name':'/consumer-group=readers'},'cluster_id':'c1','consumer_group_id':'readers','is_simple':false,
      'partition_assignor':'uniform','state':'STABLE','type':'CONSUMER','is_mixed_consumer_group':false,
      'coordinator':{'related':'/brokers/101'},'consumers':{'related':'/consumer-groups/readers/consumers'},
      'lag_summary':{'related':'/consumer-groups/readers/lag-summary'}}""")
  record ConsumerGroupResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
      @Schema(description = "The group has only offsets, or only manually assigned consumers.") boolean isSimple,
      @Schema(description = "The assignment strategy; empty if partitions are not shared.") String partitionAssignor,
      @Schema(description = "EMPTY: no consumer shares partitions. RECONCILING: a rebalance is running.") State state,
      @Schema(description = "CLASSIC: a Kafka client assigns the partitions. CONSUMER: the coordinator "
          + "does.") String type,
      @Schema(
          description = "A CONSUMER group has members that use Kafka's classic protocol.") boolean isMixedConsumerGroup,
      @Schema(description = "The coordinating broker; null while there is none.") @Nullable Link coordinator,
      Link consumers, Link lagSummary) {}

  private static ConsumerGroupResource resource(GroupAdmin groups, Resources at, GroupDescription.Summary summary) {
    String group = summary.group();
    GroupDescription.Protocol protocol = summary.protocol();
    return new ConsumerGroupResource("KafkaConsumerGroup", metadata(at, group, "", ""), at.clusterId(), group,
        summary.simple(), summary.assignor(), summary.state(),
        protocol == null || protocol.phase() == null ? "CONSUMER" : "CLASSIC", protocol != null && protocol.mixed(),
        groups.coordinator(group).map(id -> at.link("/brokers/" + id)).orElse(null),
        at.link(path(group) + "/consumers"), at.link(path(group) + "/lag-summary"));
  }

  @Operation(operationId = "deleteConsumerGroup", summary = "Delete a consumer group with its offsets")
  @ApiResponse(responseCode = "204", description = "The group was deleted.")
  @ApiDoc(errors = ErrorResponse.CONSUMER_CONFLICT)
  @DeleteMapping("/{group}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void delete(GroupAdmin groups, @PathVariable String group) {
    groups.delete(group);
  }

  @Operation(operationId = "describeConsumerGroupOffsets", summary = "Get the commits and start positions of a group")
  @ApiResponse(responseCode = "200", description = "Sorted by topic and partition.")
  @GetMapping("/{group}/offsets")
  ConsumerGroupOffsetsResource offsets(GroupAdmin groups, Resources at, @PathVariable String group) {
    return new ConsumerGroupOffsetsResource("KafkaConsumerGroupOffsets", metadata(at, group, "/offsets", "/offsets"),
        at.clusterId(), group,
        Resources.lazily(groups.offsets(group), one -> new ConsumerGroupOffsetResource(one.partition().topic(),
            one.partition().partition(), one.position().offset(), one.metadata(), one.start())));
  }

  @ApiDoc(example = """
      {'kind':'KafkaConsumerGroupOffsets','metadata':{'self':'/consumer-groups/readers/offsets',
      'resource_name':'/consumer-group=readers/offsets'},'cluster_id':'c1','consumer_group_id':'readers',
      'offsets':[{'topic_name':'orders','partition_id':0,'offset':40,'commit_metadata':'','is_start':false}]}""")
  record ConsumerGroupOffsetsResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
      List<ConsumerGroupOffsetResource> offsets) {}

  /** One offset of a group. It has the same fields as an entry in the request that sets offsets. */
  record ConsumerGroupOffsetResource(String topicName, int partitionId,
      @Schema(description = "The offset of the next record to consume.") long offset,
      @Schema(description = "The text that the client stored with the commit.") String commitMetadata,
      @Schema(description = "True if the group started at this offset and has not committed yet.") boolean isStart) {}

  @Operation(operationId = "setConsumerGroupOffsets", summary = "Set commits and start positions of a group",
      description = "Partitions that the request does not name keep their offsets. The request is rejected while "
          + "consumers share the group's partitions.")
  @ApiResponse(responseCode = "204", description = "The offsets are stored.")
  @ApiDoc(errors = ErrorResponse.CONSUMER_CONFLICT, example = """
      {'offsets':[{'topic_name':'orders','partition_id':0,'offset':40}]}""")
  @PutMapping("/{group}/offsets")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void setOffsets(GroupAdmin groups, @PathVariable String group, @Valid @RequestBody GroupRequests.SetOffsets body) {
    groups.setOffsets(group, body.offsets().stream().map(GroupRequests.Offset::toCommit).toList());
  }

  @Operation(operationId = "deleteConsumerGroupOffsets", summary = "Delete a group's offsets in one topic",
      description = "The request is rejected while a consumer of the group reads the topic.")
  @ApiResponse(responseCode = "204", description = "The group has no offsets in the topic.")
  @ApiDoc(errors = ErrorResponse.CONSUMER_CONFLICT)
  @DeleteMapping("/{group}/offsets/{topic}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void deleteOffsets(GroupAdmin groups, @PathVariable String group, @PathVariable String topic) {
    groups.deleteOffsets(group, topic);
  }

  /** Returns the URL path of a group, percent-encoded because a group name may contain any character. */
  static String path(String group) {
    return "/consumer-groups/" + UriUtils.encode(group, StandardCharsets.UTF_8);
  }

  static String consumerPath(String consumer) {
    return "/consumers/" + UriUtils.encode(consumer, StandardCharsets.UTF_8);
  }

  static String partitionPath(TopicPartition partition) {
    return "/" + partition.topic() + "/partitions/" + partition.partition();
  }

  static Metadata metadata(Resources at, String group, String pathSuffix, String nameSuffix) {
    return at.metadata(path(group) + pathSuffix, "/consumer-group=" + group + nameSuffix);
  }
}
