package io.ottla.broker.http.api.group;

import io.ottla.broker.group.GroupAdmin;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.group.ConsumerSchemas.CommitRequest;
import io.ottla.broker.http.api.group.ConsumerSchemas.PartitionsRequest;
import io.ottla.broker.http.api.group.ConsumerSchemas.SeekRequest;
import io.ottla.broker.records.RecordGateway;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Commits and lists the offsets of consumer groups, and changes the positions of consumers. */
@RestController
@RequestMapping(path = "/consumers/{group}", produces = MediaTypes.V2)
@Tag(name = "Consumers")
public final class ConsumerOffsetsController {
  private static final String FIRST_OFFSET = "{'offsets':[{'topic':'orders','partition':0,'offset':0}]}";
  private static final String ONLY_TOPIC = "Only this topic.";

  @Parameter(description = "Only this partition of `topic`.",
      schema = @Schema(implementation = Integer.class, minimum = "0"))
  @Retention(RetentionPolicy.RUNTIME)
  @interface OnlyPartition {}

  @Operation(operationId = "commitOffsets", summary = "Commit offsets",
      description = "Without a body, commits all records that were delivered to the consumer.")
  @ApiResponse(responseCode = "204", description = "The offsets are committed. A listener that names the `confluent` "
      + "dialect returns 200 with an empty array instead.")
  @ApiDoc(body = CommitRequest.class, errors = ErrorResponse.CONSUMER_CONFLICT,
      examples = {@ExampleObject(name = "delivered", summary = "All delivered records", value = "{}"),
          @ExampleObject(name = "chosen", summary = "The last processed record", value = FIRST_OFFSET)})
  @Parameter(name = "async", in = ParameterIn.QUERY, hidden = true) // Confluent's; waiting for the commit is harmless
  @PostMapping("/instances/{instance}/offsets")
  ResponseEntity<List<Void>> commit(GroupGateway groups, ClientListener listener, @PathVariable String group,
      @PathVariable String instance, @RequestBody(required = false) ConsumerBody body,
      @Parameter(hidden = true) @RequestParam Map<String, String> query) {
    for (String name : List.of("topic", "partition", "offset", "next_offset")) {
      if (query.containsKey(name)) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception("A commit does not take the query parameter '" + name
            + "'. Send the body " + ConsumerBody.COMMIT_EXAMPLE + ".");
      }
    }
    groups.call(body.hasNoOffsets()
        ? new GroupCall.CommitDelivered(group, instance)
        : new GroupCall.Commit(group, instance, body.commits(listener.commitsLastRecord())));
    return listener.namesConfluent() ? ResponseEntity.ok(List.of()) : ResponseEntity.noContent().build();
  }

  @Operation(operationId = "listCommittedOffsets", summary = "List the committed offsets of a consumer's group")
  @ApiResponse(responseCode = "200", description = "The offset of the next record in each partition.")
  @ApiDoc(errors = ErrorResponse.CONSUMER_CONFLICT)
  @GetMapping("/instances/{instance}/offsets")
  CommittedView committed(GroupGateway groups, ClientListener listener, HeldMemory memory, @PathVariable String group,
      @PathVariable String instance, @RequestBody(required = false) ConsumerBody body,
      @Parameter(description = ONLY_TOPIC) @RequestParam(required = false) @Nullable String topic,
      @OnlyPartition @RequestParam(required = false) @Nullable String partition, HttpServletResponse response) {
    groups.call(new GroupCall.DescribeMember(group, instance)); // fails if the consumer does not exist
    return committed(groups, listener, memory, group, body, topic, partition, response);
  }

  @Operation(operationId = "listGroupOffsets", summary = "List the committed offsets of a group", description = "A "
      + "client without a consumer keeps its position by reading from these offsets and committing new ones.")
  @ApiResponse(responseCode = "200", description = "The offset of the next record in each partition.")
  @ApiDoc(errors = ErrorResponse.CONSUMER_CONFLICT)
  @GetMapping("/offsets")
  CommittedView committed(GroupGateway groups, ClientListener listener, HeldMemory memory, @PathVariable String group,
      @RequestBody(required = false) ConsumerBody body,
      @Parameter(description = ONLY_TOPIC) @RequestParam(required = false) @Nullable String topic,
      @OnlyPartition @RequestParam(required = false) @Nullable String partition, HttpServletResponse response) {
    body.ignoredFields("partitions").forEach(text -> Warnings.add(response, text));
    SortedSet<TopicPartition> wanted = body.partitions();
    if (partition != null && topic == null) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'partition' needs 'topic'.");
    }
    Integer number = partition == null ? null : Integer.valueOf(PathParameters.partition(partition));
    List<CommittedOffsetView> committed = new ArrayList<>();
    GroupAdmin.charged(groups.call(new GroupCall.Committed(group)), memory).stream()
        .filter(one -> wanted == null || wanted.remove(one.partition()))
        .filter(one -> topic == null || one.partition().topic().equals(topic))
        .filter(one -> number == null || one.partition().partition() == number)
        .forEach(one -> committed.add(new CommittedOffsetView(one.partition().topic(), one.partition().partition(),
            one.position().offset(), one.metadata())));
    if (wanted != null && listener.showsMissingCommits()) {
      wanted.forEach(one -> committed.add(new CommittedOffsetView(one.topic(), one.partition(), -1, "")));
    }
    return new CommittedView(committed);
  }

  @Operation(operationId = "commitGroupOffsets", summary = "Commit offsets without a consumer", description = "Other "
      + "partitions keep their offsets. The request is rejected while the group has subscribed consumers.")
  @ApiResponse(responseCode = "204", description = "The offsets are committed.")
  @ApiDoc(body = CommitRequest.class, example = "{'offsets':[{'topic':'orders','partition':0,'offset':43}]}",
      errors = ErrorResponse.CONSUMER_CONFLICT)
  @PutMapping("/offsets")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void commitForGroup(GroupGateway groups, @PathVariable String group,
      @RequestBody(required = false) ConsumerBody body) {
    List<OffsetCommit> commits = body.commits(false);
    if (commits.isEmpty()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'offsets' is missing or empty.");
    }
    groups.call(new GroupCall.CommitForGroup(group, commits));
  }

  @Operation(operationId = "seek", summary = "Seek to offsets or times")
  @ApiResponse(responseCode = "204", description = "The next poll starts at these positions.")
  @ApiDoc(body = SeekRequest.class, example = FIRST_OFFSET, headers = ResponseHeader.CONSUMER_WARNING,
      errors = ErrorResponse.CONSUMER_CONFLICT)
  @PostMapping("/instances/{instance}/positions")
  ResponseEntity<Void> seek(GroupGateway groups, RecordGateway records, @PathVariable String group,
      @PathVariable String instance, @RequestBody(required = false) ConsumerBody body) {
    Map<TopicPartition, Long> offsets = body.offsets();
    Map<TopicPartition, Long> times = body.timestamps();
    SortedSet<TopicPartition> partitions = new TreeSet<>(offsets.keySet());
    partitions.addAll(times.keySet());
    if (partitions.isEmpty()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'offsets' and 'timestamps' are missing or empty.");
    }
    seek(groups, group, instance, partitions, one -> times.containsKey(one)
        ? records.offsetAt(one.topic(), one.partition(), times.get(one)).offset()
        : Objects.requireNonNull(offsets.get(one)));
    return ResponseEntity.noContent().headers(Warnings.headers(body.ignoredFields("offsets", "timestamps"))).build();
  }

  @Operation(operationId = "seekToBeginning", summary = "Seek to the beginning")
  @ApiResponse(responseCode = "204", description = "The next poll starts with the first record.")
  @ApiDoc(body = PartitionsRequest.class, example = ConsumerSchemas.PARTITIONS_EXAMPLE,
      errors = ErrorResponse.CONSUMER_CONFLICT)
  @PostMapping("/instances/{instance}/positions/beginning")
  ResponseEntity<Void> seekToBeginning(GroupGateway groups, RecordGateway records, @PathVariable String group,
      @PathVariable String instance, @RequestBody(required = false) ConsumerBody body) {
    seek(groups, group, instance, body.requiredPartitions(),
        one -> records.offsets(one.topic(), one.partition()).beginning());
    return ResponseEntity.noContent().headers(Warnings.headers(body.ignoredFields("partitions"))).build();
  }

  @Operation(operationId = "seekToEnd", summary = "Seek to the end")
  @ApiResponse(responseCode = "204", description = "The next poll waits for new records.")
  @ApiDoc(body = PartitionsRequest.class, example = ConsumerSchemas.PARTITIONS_EXAMPLE,
      errors = ErrorResponse.CONSUMER_CONFLICT)
  @PostMapping("/instances/{instance}/positions/end")
  ResponseEntity<Void> seekToEnd(GroupGateway groups, RecordGateway records, @PathVariable String group,
      @PathVariable String instance,
      @RequestBody(required = false) ConsumerBody body) {
    seek(groups, group, instance, body.requiredPartitions(),
        one -> records.offsets(one.topic(), one.partition()).end());
    return ResponseEntity.noContent().headers(Warnings.headers(body.ignoredFields("partitions"))).build();
  }

  @Operation(operationId = "seekToCommitted", summary = "Seek to the committed offsets", description = "Applies to all "
      + "of the consumer's partitions. Use it to process the uncommitted records again.")
  @ApiResponse(responseCode = "204", description = "The next poll starts at the group's offsets.")
  @PostMapping("/instances/{instance}/positions/committed")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void seekToCommitted(GroupGateway groups, @PathVariable String group, @PathVariable String instance) {
    groups.call(new GroupCall.Rewind(group, instance));
  }

  /** Seeks the consumer. Checks the assignment before looking up offsets, because the partitions may not exist. */
  private static void seek(GroupGateway groups, String group, String instance, SortedSet<TopicPartition> partitions,
      ToLongFunction<TopicPartition> offset) {
    Set<TopicPartition> assigned = groups.call(new GroupCall.AwaitAssignment(group, instance, 0)).parts().stream()
        .map(part -> new TopicPartition(part.topic(), part.id().partition())).collect(Collectors.toSet());
    for (TopicPartition partition : partitions) {
      if (!assigned.contains(partition)) {
        throw ErrorCode.PARTITION_NOT_ASSIGNED.exception("No current assignment for partition " + partition);
      }
    }
    groups.call(new GroupCall.Seek(group, instance,
        partitions.stream().map(one -> new GroupCall.Target(one, new Position(offset.applyAsLong(one), -1))).toList()));
  }

  @ApiDoc(example = "{'offsets':[{'topic':'orders','partition':0,'offset':43,'metadata':''}]}")
  record CommittedView(List<CommittedOffsetView> offsets) {}

  record CommittedOffsetView(String topic, int partition,
      @Schema(description = "The offset of the next record to read.") long offset,
      @Schema(description = "The metadata of the commit.") String metadata) {}
}
