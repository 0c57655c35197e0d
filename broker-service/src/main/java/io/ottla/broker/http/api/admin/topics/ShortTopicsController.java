package io.ottla.broker.http.api.admin.topics;

import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ExpectedTopicId;
import io.ottla.broker.queue.TopicChangeWarnings;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Creates and deletes a topic at the path under which its records are produced and read. */
@RestController
@RequestMapping(path = "/topics/{topic}", produces = MediaTypes.V2)
@Tag(name = "Topics")
public final class ShortTopicsController {
  private final TopicsController resources;

  ShortTopicsController(TopicsController resources) {
    this.resources = resources;
  }

  @ApiDoc(example = "{'name':'orders','partitions_count':3,'replication_factor':3}")
  record TopicCounts(String name, int partitionsCount, int replicationFactor) {}

  @Operation(operationId = "putTopic", summary = "Create a topic unless it exists", description = """
      The body is optional. An existing topic is never changed: if it has another value for a field or a setting of \
      the body, the response is 400 (40002).""")
  @ApiResponse(responseCode = "200", description = "The topic existed.", useReturnTypeSchema = true)
  @ApiResponse(responseCode = "201", description = "The topic was created.", useReturnTypeSchema = true)
  @ApiDoc(example = "{'partitions_count':3}")
  @PutMapping
  ResponseEntity<TopicCounts> put(TopicAdmin topics, @PathVariable String topic,
      @Valid @RequestBody(required = false) TopicRequests.@Nullable Put body) {
    CreateTopicRequest request = Objects.requireNonNullElse(body, TopicRequests.Put.DEFAULTS).toCommand(topic);
    Optional<CreateTopicResponse> created = topics.createIfAbsent(request);
    return ResponseEntity.status(created.isPresent() ? HttpStatus.CREATED : HttpStatus.OK)
        .headers(Warnings.headers(ConfigAdmin.warnings(request.configs().keySet().stream())))
        .body(created.map(one -> new TopicCounts(topic, one.partitions(), one.replicationFactor()))
            .orElseGet(() -> counts(topics.describe(topic))));
  }

  private static TopicCounts counts(TopicImage topic) {
    return new TopicCounts(topic.name(), topic.partitions().size(), topic.partitions().getFirst().target().size());
  }

  @Operation(operationId = "deleteTopicShort", summary = "Delete a topic through the short path")
  @ApiResponse(responseCode = "204", description = "The topic was deleted with all its records.")
  @ApiDoc(errors = ErrorResponse.CONFLICT)
  @ExpectedTopicId
  @DeleteMapping
  ResponseEntity<Void> delete(TopicAdmin topics, TopicChangeWarnings queues,
      @PathVariable String topic, @Parameter(hidden = true) @RequestParam Map<String, String> query) {
    return resources.delete(topics, queues, topic, query);
  }
}
