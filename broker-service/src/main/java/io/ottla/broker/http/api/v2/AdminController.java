package io.ottla.broker.http.api.v2;

import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.topics.TopicRequests;
import io.ottla.common.wire.CreateTopicRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The short way to create a topic that some clients of the record paths expect. */
@RestController
public final class AdminController {
  private final PerRequest<TopicAdmin> admin;

  /** Creates topics through {@code admin}. */
  public AdminController(PerRequest<TopicAdmin> admin) {
    this.admin = admin;
  }

  /** Creates a topic. */
  @Operation(operationId = "createTopicShort", tags = "Metadata", summary = "Create a topic, in short")
  @ApiResponse(responseCode = "200", description = "With `validate_only`: it could be created.",
      useReturnTypeSchema = true)
  @ApiResponse(responseCode = "201", description = "Created; an empty object.", useReturnTypeSchema = true)
  @PostMapping(path = "/admin/topics", produces = MediaTypes.V2)
  public ResponseEntity<Map<String, String>> create(@Valid @RequestBody TopicRequests.Create body,
      HttpServletRequest request) {
    CreateTopicRequest wanted = body.toCommand();
    admin.of(request).create(wanted);
    return ResponseEntity.status(wanted.validateOnly() ? HttpStatus.OK : HttpStatus.CREATED).body(Map.of());
  }
}
