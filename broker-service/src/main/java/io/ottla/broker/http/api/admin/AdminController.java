package io.ottla.broker.http.api.admin;

import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.admin.topics.TopicRequests;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.validation.Valid;
import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Serves {@code POST /admin/topics}, which some clients of the v2 API use to create a topic. */
@RestController
public final class AdminController {
  @Operation(operationId = "createTopicShort", tags = "Metadata", summary = "Create a topic through the short path")
  @ApiResponse(responseCode = "200", description = "With `validate_only`: the topic could be created.",
      useReturnTypeSchema = true)
  @ApiResponse(responseCode = "201", description = "The topic was created. The body is an empty object.",
      useReturnTypeSchema = true)
  @ApiDoc(example = "{'topic_name':'orders'}")
  @PostMapping(path = "/admin/topics", produces = MediaTypes.V2)
  ResponseEntity<Map<String, String>> create(TopicAdmin topics, @Valid @RequestBody TopicRequests.Create body) {
    CreateTopicRequest request = body.toCommand();
    topics.create(request);
    return ResponseEntity.status(request.validateOnly() ? HttpStatus.OK : HttpStatus.CREATED).body(Map.of());
  }
}
