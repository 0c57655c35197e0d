package io.ottla.broker.http.api.admin.topics;

import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ExpectedTopicId;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Link;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.queue.TopicChangeWarnings;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.validation.Valid;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Lists, creates, describes, grows and deletes topics. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics", produces = MediaTypes.JSON)
public final class TopicsController {
  /** Confluent's parameter, in both of its spellings. {@code authorized_operations} is always empty. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "includeAuthorizedOperations", in = ParameterIn.QUERY, hidden = true,
      schema = @Schema(allowableValues = "false"))
  @Parameter(name = "include_authorized_operations", in = ParameterIn.QUERY, hidden = true,
      schema = @Schema(allowableValues = "false"))
  @interface AuthorizedOperations {}

  @Operation(operationId = "listTopicResources", tags = "Topics", summary = "List topics")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @AuthorizedOperations
  @GetMapping
  Collection<TopicResource> list(TopicAdmin topics, Resources at) {
    return at.list("KafkaTopicList", "/topics", topics.list(), one -> resource(at, one, topics.isInternal(one)));
  }

  @Operation(operationId = "createTopic", tags = "Records", summary = "Create a topic", description = """
      Replicas are spread over brokers and racks. An absent count takes the cluster's default. With `validate_only`, \
      the cluster checks the request, creates nothing, and returns 200.""")
  @ApiResponse(responseCode = "200", description = "With `validate_only`: the topic could be created.",
      useReturnTypeSchema = true, headers = @Header(name = "Warning", ref = "#/components/headers/Warning"))
  @ApiResponse(responseCode = "201", description = "The topic was created.", useReturnTypeSchema = true, headers = {
      @Header(name = "Location", ref = "#/components/headers/Location"),
      @Header(name = "Warning", ref = "#/components/headers/Warning")})
  @ApiDoc(examples = {
      @ExampleObject(name = "counts", summary = "Three partitions",
          value = "{'topic_name':'orders','partitions_count':3}"),
      @ExampleObject(name = "everything", summary = "With settings", value = """
          {'topic_name':'payments','partitions_count':3,'replication_factor':-1,'configs':[{'name':'retention.ms',
          'value':86400000}],'validate_only':true}"""),
      @ExampleObject(name = "assigned", summary = "With a manual assignment", value = """
          {'topic_name':'placed','replicas_assignments':{'0':[101,102,103],'1':[102,103,101]},
          'validate_only':true}""")})
  @PostMapping
  ResponseEntity<TopicResource> create(TopicAdmin topics, Resources at, @Valid @RequestBody TopicRequests.Create body) {
    CreateTopicRequest request = body.toCommand();
    CreateTopicResponse created = topics.create(request);
    TopicResource topic = resource(at, created.name(), false, created.replicationFactor(), created.partitions());
    return (request.validateOnly() ? ResponseEntity.ok() : ResponseEntity.created(URI.create(topic.metadata().self())))
        .headers(Warnings.headers(ConfigAdmin.warnings(request.configs().keySet().stream()))).body(topic);
  }

  @Operation(operationId = "describeTopicResource", tags = "Topics", summary = "Describe a topic")
  @ApiResponse(responseCode = "200", description = "The topic.")
  @AuthorizedOperations
  @GetMapping("/{topic}")
  TopicResource describe(TopicAdmin topics, Resources at, @PathVariable String topic) {
    TopicImage found = topics.describe(topic);
    return resource(at, found, topics.isInternal(found));
  }

  @Operation(operationId = "growTopic", tags = "Topics", summary = "Add partitions or replicas to a topic",
      description = "Both numbers can only increase. With more partitions, a key may map to a different partition. "
          + "The controller adds replicas in the background.")
  @ApiResponse(responseCode = "200", description = "The topic after the change.")
  @ApiDoc(example = "{'partitions_count':6}", errors = ErrorResponse.CONFLICT)
  @PatchMapping("/{topic}")
  TopicResource grow(TopicAdmin topics, QueueAdmin queues, Resources at,
      @PathVariable String topic, @Valid @RequestBody TopicRequests.Grow body) {
    TopicImage before = topics.describe(topic);
    Integer partitions = body.partitionsCount();
    Integer factor = body.replicationFactor();
    if (partitions != null && !Boolean.TRUE.equals(body.force())) {
      queues.keyOrderGuard().requireDrained(topic, partitions);
    }
    if (factor != null) {
      if (partitions != null) {
        topics.addPartitions(topic, partitions, null, true); // an invalid count must leave the factor unchanged
      }
      topics.raiseReplicationFactor(topic, factor);
    }
    if (partitions != null) {
      topics.addPartitions(topic, partitions);
    }
    return resource(at, topic, topics.isInternal(before),
        Objects.requireNonNullElse(factor, before.partitions().getFirst().target().size()),
        Objects.requireNonNullElse(partitions, before.partitions().size()));
  }

  @Operation(operationId = "deleteTopic", tags = "Topics", summary = "Delete a topic with all its records")
  @ApiResponse(responseCode = "204", description = "The topic was deleted.")
  @ExpectedTopicId
  @DeleteMapping("/{topic}")
  ResponseEntity<Void> delete(TopicAdmin topics, TopicChangeWarnings queues, @PathVariable String topic,
      @Parameter(hidden = true) @RequestParam Map<String, String> query) {
    topics.delete(topic, QueryParameters.uuid(ExpectedTopicId.NAME, query.get(ExpectedTopicId.NAME)));
    return ResponseEntity.noContent().headers(Warnings.headers(queues.ofDeletion(topic))).build();
  }

  @ApiDoc(example = """
      {'kind':'KafkaTopic','metadata':{'self':'/topics/orders','resource_name':'/topic=orders'},'cluster_id':'c1',
      'topic_name':'orders','is_internal':false,'replication_factor':3,'partitions_count':6,
      'partitions':{'related':'/topics/orders/partitions'},'configs':{'related':'/topics/orders/configs'},
      'partition_reassignments':{'related':'/topics/orders/partitions/-/reassignment'},'authorized_operations':[]}""")
  record TopicResource(String kind, Metadata metadata, String clusterId, String topicName, boolean isInternal,
      int replicationFactor, int partitionsCount, Link partitions, Link configs, Link partitionReassignments,
      List<String> authorizedOperations) {}

  private static TopicResource resource(Resources at, TopicImage topic, boolean internal) {
    return resource(at, topic.name(), internal, topic.partitions().getFirst().target().size(),
        topic.partitions().size());
  }

  private static TopicResource resource(Resources at, String name, boolean internal, int replicas, int partitions) {
    String path = "/topics/" + name;
    return new TopicResource("KafkaTopic", at.metadata(path, "/topic=" + name), at.clusterId(), name, internal,
        replicas, partitions, at.link(path + "/partitions"), at.link(path + "/configs"),
        at.link(path + "/partitions/-/reassignment"), List.of());
  }
}
