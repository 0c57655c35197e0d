package io.ottla.broker.http.api.registry;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.registry.RegistryJson.RegistryCompatibility;
import io.ottla.broker.http.api.registry.RegistryJson.RegistrySchemaRequest;
import io.ottla.broker.registry.AuthorizedRegistry;
import io.ottla.broker.registry.Submission;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Tests the compatibility of a schema without registering it. */
@RestController
@RequestMapping(produces = {MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON})
@Tag(name = RegistryJson.TAG)
public final class CompatibilityController {
  private final RegistryBodies bodies;

  public CompatibilityController(RegistryBodies bodies) {
    this.bodies = bodies;
  }

  @Operation(operationId = "checkSchema", summary = "Check a schema as a registration would")
  @ApiResponse(responseCode = "200", description = "The result.")
  @ApiDoc(body = RegistrySchemaRequest.class, example = RegistryJson.SECOND_SCHEMA)
  @RegistryQuery.Verbose
  @RegistryQuery.Normalize
  @PostMapping("/compatibility/subjects/{subject}/versions")
  RegistryCompatibility check(AuthorizedRegistry registry, @PathVariable String subject, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    return result(registry.check(subject, bodies.schema(request, response)), request);
  }

  @Operation(operationId = "checkSchemaWithVersion", summary = "Check a schema against one version")
  @ApiResponse(responseCode = "200", description = "The result.")
  @ApiDoc(body = RegistrySchemaRequest.class, example = RegistryJson.SECOND_SCHEMA)
  @RegistryQuery.Verbose
  @RegistryQuery.Normalize
  @PostMapping("/compatibility/subjects/{subject}/versions/{version}")
  RegistryCompatibility checkWithVersion(AuthorizedRegistry registry, @PathVariable String subject,
      @PathVariable String version, HttpServletRequest request, HttpServletResponse response) throws IOException {
    Submission submission = bodies.schema(request, response);
    return result(registry.check(subject, RegistryQuery.version(version), submission), request);
  }

  private static RegistryCompatibility result(List<String> conflicts, HttpServletRequest request) {
    return new RegistryCompatibility(conflicts.isEmpty(), RegistryQuery.flag(request, "verbose") ? conflicts : null);
  }
}
