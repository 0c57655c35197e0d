package io.ottla.broker.http.api.v3;

import io.ottla.broker.coordinator.GroupCall;
import io.ottla.broker.gateway.GroupGateway;
import io.ottla.broker.group.GroupDescription;
import io.ottla.broker.group.GroupDescription.MemberDescription;
import io.ottla.broker.group.OffsetCommit;
import io.ottla.broker.group.TopicPartition;
import io.ottla.broker.http.api.GroupResponses;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.GroupRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Consumer groups as resources: who is in them, and who reads what. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/consumer-groups", produces = MediaTypes.JSON)
public final class ConsumerGroupsController {
  private final PerRequest<BrokerView> view;
  private final PerRequest<GroupGateway> groups;

  /** Asks {@code groups}. */
  public ConsumerGroupsController(PerRequest<BrokerView> view, PerRequest<GroupGateway> groups) {
    this.view = view;
    this.groups = groups;
  }

  /** All groups. */
  @Operation(operationId = "listConsumerGroups", tags = "Consumers", summary = "All consumer groups",
      description = "503 when not all of them can be asked for: none is left out.")
  @ApiResponse(responseCode = "200", description = "By name.", useReturnTypeSchema = true)
  @GetMapping
  public Collection<ConsumerGroupResource> groups(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    List<GroupDescription.Summary> found = GroupResponses.groups(request, groups.of(request).groups());
    MetadataImage image = view.of(request).image();
    return Collection.of("KafkaConsumerGroupList", at.url("/consumer-groups"),
        new MappedList<>(found, one -> new ConsumerGroupMaker(at, one.group()).group(one, image)));
  }

  /** A group. */
  @Operation(operationId = "describeConsumerGroup", tags = "Consumers", summary = "A consumer group")
  @ApiResponse(responseCode = "200", description = "The group.", useReturnTypeSchema = true)
  @GetMapping("/{group}")
  public ConsumerGroupResource group(@PathVariable String cluster, @PathVariable String group,
      HttpServletRequest request) {
    return maker(cluster, group, request).group(describe(group, request).summary(), view.of(request).image());
  }

  /** Deletes a group. */
  @Operation(operationId = "deleteConsumerGroup", tags = "Consumers",
      summary = "Delete a consumer group with its offsets")
  @ApiResponse(responseCode = "204", description = "Deleted.")
  @ApiResponse(responseCode = "409", ref = "#/components/responses/ConsumerConflict")
  @DeleteMapping("/{group}")
  public ResponseEntity<Void> delete(@PathVariable String cluster, @PathVariable String group,
      HttpServletRequest request) {
    groups.of(request).call(new GroupCall.DeleteGroup(group));
    return ResponseEntity.noContent().build();
  }

  /** Returns the commits and start positions of a group. */
  @Operation(operationId = "describeConsumerGroupOffsets", tags = "Consumers",
      summary = "The commits and start positions of a group")
  @ApiResponse(responseCode = "200", description = "Sorted by topic and partition.", useReturnTypeSchema = true)
  @GetMapping("/{group}/offsets")
  public ConsumerGroupOffsetsResource offsets(@PathVariable String cluster, @PathVariable String group,
      HttpServletRequest request) {
    List<OffsetCommit> offsets = GroupResponses.offsets(request,
        groups.of(request).call(new GroupCall.Committed(group, true)));
    if (offsets.isEmpty()) {
      describe(group, request); // fails if the group does not exist
    }
    return maker(cluster, group, request).offsets(offsets);
  }

  /** Stores commits and start positions, and creates the group if it does not exist. */
  @Operation(operationId = "setConsumerGroupOffsets", tags = "Consumers",
      summary = "Set commits and start positions of a group",
      description = "Partitions that the request does not name keep their offsets. The request is rejected while "
          + "consumers share the group's partitions.")
  @ApiResponse(responseCode = "204", description = "The offsets are stored.")
  @ApiResponse(responseCode = "409", ref = "#/components/responses/ConsumerConflict")
  @PutMapping("/{group}/offsets")
  public ResponseEntity<Void> setOffsets(@PathVariable String cluster, @PathVariable String group,
      @Valid @RequestBody GroupRequests.SetOffsets body, HttpServletRequest request) {
    groups.of(request).call(
        new GroupCall.CommitForGroup(group, body.offsets().stream().map(GroupRequests.Offset::toCommit).toList()));
    return ResponseEntity.noContent().build();
  }

  /** Deletes the commits and start positions of a group in one topic. */
  @Operation(operationId = "deleteConsumerGroupOffsets", tags = "Consumers",
      summary = "Delete a group's offsets in one topic",
      description = "The request is rejected while a consumer of the group reads the topic.")
  @ApiResponse(responseCode = "204", description = "The group has no offsets in the topic.")
  @ApiResponse(responseCode = "409", ref = "#/components/responses/ConsumerConflict")
  @DeleteMapping("/{group}/offsets/{topic}")
  public ResponseEntity<Void> deleteOffsets(@PathVariable String cluster, @PathVariable String group,
      @PathVariable String topic, HttpServletRequest request) {
    groups.of(request).call(new GroupCall.DeleteOffsets(group, topic));
    return ResponseEntity.noContent().build();
  }

  /** The consumers of a group. */
  @Operation(operationId = "listGroupConsumers", tags = "Consumers", summary = "The consumers of a group")
  @ApiResponse(responseCode = "200", description = "By name.", useReturnTypeSchema = true)
  @GetMapping("/{group}/consumers")
  public Collection<ConsumerResource> consumers(@PathVariable String cluster, @PathVariable String group,
      HttpServletRequest request) {
    ConsumerGroupMaker make = maker(cluster, group, request);
    return make.list("KafkaConsumerList", "/consumers",
        describe(group, request).members().stream().map(member -> make.consumer(member.id())).toList());
  }

  /** A consumer. */
  @Operation(operationId = "describeGroupConsumer", tags = "Consumers", summary = "A consumer of a group")
  @ApiResponse(responseCode = "200", description = "The consumer.", useReturnTypeSchema = true)
  @GetMapping("/{group}/consumers/{consumer}")
  public ConsumerResource consumer(@PathVariable String cluster, @PathVariable String group,
      @PathVariable String consumer, HttpServletRequest request) {
    return maker(cluster, group, request).consumer(member(group, consumer, request).id());
  }

  /** What a consumer reads. */
  @Operation(operationId = "listConsumerAssignments", tags = "Consumers",
      summary = "The partitions that a consumer reads")
  @ApiResponse(responseCode = "200", description = "By topic and partition.", useReturnTypeSchema = true)
  @GetMapping("/{group}/consumers/{consumer}/assignments")
  public Collection<ConsumerAssignmentResource> assignments(@PathVariable String cluster, @PathVariable String group,
      @PathVariable String consumer, HttpServletRequest request) {
    ConsumerGroupMaker make = maker(cluster, group, request);
    return make.list("KafkaConsumerAssignmentList",
        "/consumers/" + ConsumerGroupMaker.encoded(consumer) + "/assignments",
        new MappedList<>(member(group, consumer, request).assigned(),
            partition -> make.assignment(consumer, partition)));
  }

  /** One of these partitions. */
  @Operation(operationId = "describeConsumerAssignment", tags = "Consumers",
      summary = "A partition that a consumer reads")
  @ApiResponse(responseCode = "200", description = "The assignment; 404 when the partition is not the consumer's.",
      useReturnTypeSchema = true)
  @GetMapping("/{group}/consumers/{consumer}/assignments/{topic}/partitions/{partition}")
  public ConsumerAssignmentResource assignment(@PathVariable String cluster, @PathVariable String group,
      @PathVariable String consumer, @PathVariable String topic, @PathVariable String partition,
      HttpServletRequest request) {
    TopicPartition wanted = new TopicPartition(topic, PathParameters.partition(partition));
    if (!member(group, consumer, request).assigned().contains(wanted)) {
      throw ErrorCode.NOT_FOUND.exception("Consumer " + consumer + " does not read partition " + wanted + ".");
    }
    return maker(cluster, group, request).assignment(consumer, wanted);
  }

  private static ConsumerGroupMaker maker(String cluster, String group, HttpServletRequest request) {
    return new ConsumerGroupMaker(Resources.of(request, cluster), group);
  }

  private GroupDescription describe(String group, HttpServletRequest request) {
    return GroupResponses.group(request, groups.of(request).call(new GroupCall.DescribeGroup(group)));
  }

  private MemberDescription member(String group, String consumer, HttpServletRequest request) {
    return describe(group, request).members().stream().filter(member -> member.id().equals(consumer)).findFirst()
        .orElseThrow(() -> new OttlaException(ErrorCode.UNKNOWN_MEMBER_ID, "Consumer instance not found."));
  }
}
