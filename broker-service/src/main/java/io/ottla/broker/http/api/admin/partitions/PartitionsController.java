package io.ottla.broker.http.api.admin.partitions;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ExpectedTopicId;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Link;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.broker.queue.TopicChangeWarnings;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.PartitionState;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.validation.Valid;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Describes partitions and replicas, and deletes records. */
@Tag(name = "Partitions")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics/{topic}/partitions", produces = MediaTypes.JSON)
public final class PartitionsController {

  @Operation(operationId = "listPartitionResources", summary = "List the partitions of a topic")
  @ApiResponse(responseCode = "200", description = "Sorted by number.")
  @GetMapping
  Collection<PartitionResource> list(TopicAdmin topics, Resources at, @PathVariable String topic) {
    List<PartitionState> states = topics.describe(topic).partitions();
    return at.list("KafkaPartitionList", "/topics/" + topic + "/partitions",
        IntStream.range(0, states.size()).boxed().toList(), number -> resource(at, topic, number, states.get(number)));
  }

  @Operation(operationId = "describePartitionResource", summary = "Describe a partition")
  @ApiResponse(responseCode = "200", description = "The partition.")
  @GetMapping("/{partition}")
  PartitionResource describe(TopicAdmin topics, Resources at, @PathVariable String topic,
      @PathVariable String partition) {
    int number = PathParameters.partition(partition);
    return resource(at, topic, number, topics.describe(topic, number));
  }

  @ApiDoc(example = """
      {'kind':'KafkaPartition','metadata':{'self':'/topics/orders/partitions/0',
      'resource_name':'/topic=orders/partition=0'},'cluster_id':'c1','topic_name':'orders','partition_id':0,
      'leader':{'related':'/topics/orders/partitions/0/replicas/101'},
      'replicas':{'related':'/topics/orders/partitions/0/replicas'},
      'reassignment':{'related':'/topics/orders/partitions/-/reassignment'}}""")
  record PartitionResource(String kind, Metadata metadata, String clusterId, String topicName, int partitionId,
      @Schema(description = "Absent if there is no leader.") @JsonInclude(NON_NULL) @Nullable Link leader,
      Link replicas, Link reassignment) {}

  private static PartitionResource resource(Resources at, String topic, int number, PartitionState state) {
    String path = Resources.partitionPath(topic, number);
    Link leader = state.hasLeader() ? at.link(path + "/replicas/" + state.leader()) : null;
    // Every link must resolve, so a partition that is not being reassigned links to its topic's list of reassignments.
    String reassignment = (state.reassigning() ? path : "/topics/" + topic + "/partitions/-") + "/reassignment";
    return new PartitionResource("KafkaPartition", at.metadata(path, Resources.partitionName(topic, number)),
        at.clusterId(), topic, number, leader, at.link(path + "/replicas"), at.link(reassignment));
  }

  @Operation(operationId = "partitionOffsetResource", summary = "Get the readable offset range of a partition")
  @ApiResponse(responseCode = "200", description = "The first offset, and the offset that the next record will get.")
  @GetMapping("/{partition}/offset")
  PartitionOffsetsResource offset(TopicAdmin topics, RecordGateway records, Resources at, @PathVariable String topic,
      @PathVariable String partition) {
    int number = PathParameters.partition(partition);
    topics.describe(topic, number);
    PartitionOffsets range = records.offsets(topic, number);
    return new PartitionOffsetsResource("KafkaPartitionWithOffsets",
        at.metadata(Resources.partitionPath(topic, number) + "/offset", Resources.partitionName(topic, number)),
        at.clusterId(), topic, number, range.beginning(), range.end());
  }

  @ApiDoc(example = """
      {'kind':'KafkaPartitionWithOffsets','metadata':{'self':'/topics/orders/partitions/0/offset',
      'resource_name':'/topic=orders/partition=0'},'cluster_id':'c1','topic_name':'orders','partition_id':0,
      'earliest_offset':0,'latest_offset':43}""")
  record PartitionOffsetsResource(String kind, Metadata metadata, String clusterId, String topicName, int partitionId,
      long earliestOffset, long latestOffset) {}

  @Operation(operationId = "deleteRecords", summary = "Delete the oldest records of a partition")
  @ApiResponse(responseCode = "200", description = "The earlier records were deleted.")
  @ApiDoc(examples = {
      @ExampleObject(name = "some", summary = "Before an offset", value = "{'before_offset':1}"),
      @ExampleObject(name = "all", summary = "All records", value = "{'before_offset':-1}")})
  @ExpectedTopicId
  @PostMapping("/{partition}/records:delete")
  DeletedRecordsResource deleteRecords(TopicAdmin topics, RecordGateway records, TopicChangeWarnings queues,
      @Parameter(hidden = true) @RequestParam Map<String, String> query, HttpServletResponse response,
      @PathVariable String topic,
      @PathVariable String partition, @Valid @RequestBody PartitionRequests.DeleteRecords body) {
    int number = PathParameters.partition(partition);
    topics.describe(topic, number);
    LongFunction<List<String>> warnings = queues.beforeDeletingRecords(topics.describe(topic), number);
    try {
      long start = records.deleteRecords(topic, number, body.beforeOffset(),
          QueryParameters.uuid(ExpectedTopicId.NAME, query.get(ExpectedTopicId.NAME)));
      warnings.apply(start).forEach(warning -> Warnings.add(response, warning));
      return new DeletedRecordsResource(start);
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
        throw ErrorCode.INVALID_OFFSET.exception("Offset " + body.beforeOffset()
            + " is beyond the high watermark, which is " + records.offsets(topic, number).highWatermark() + ".");
      }
      throw e;
    }
  }

  @ApiDoc(example = "{'log_start_offset':1}")
  record DeletedRecordsResource(
      @Schema(description = "The first offset that is still readable.") long logStartOffset) {}

  @Operation(operationId = "listReplicas", summary = "List the replicas of a partition")
  @ApiResponse(responseCode = "200", description = "In assignment order, with the preferred leader first.")
  @GetMapping("/{partition}/replicas")
  Collection<ReplicaResource> replicas(TopicAdmin topics, Resources at, @PathVariable String topic,
      @PathVariable String partition) {
    int number = PathParameters.partition(partition);
    PartitionState state = topics.describe(topic, number);
    return at.list("KafkaReplicaList", Resources.partitionPath(topic, number) + "/replicas", state.replicas(),
        broker -> ReplicaResource.of(at, topic, number, state, broker));
  }

  @Operation(operationId = "describeReplica", summary = "Describe a replica of a partition")
  @ApiResponse(responseCode = "200", description = "The replica.")
  @GetMapping("/{partition}/replicas/{broker}")
  ReplicaResource replica(TopicAdmin topics, Resources at, @PathVariable String topic, @PathVariable String partition,
      @PathVariable String broker) {
    int number = PathParameters.partition(partition);
    int id = PathParameters.broker(broker);
    PartitionState state = topics.describe(topic, number);
    if (!state.isReplica(id)) {
      throw ErrorCode.NOT_FOUND.exception("Broker " + id + " holds no replica of this partition.");
    }
    return ReplicaResource.of(at, topic, number, state, id);
  }
}
