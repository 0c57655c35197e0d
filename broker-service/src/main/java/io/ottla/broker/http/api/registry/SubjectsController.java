package io.ottla.broker.http.api.registry;

import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.registry.RegistryJson.RegistrySchemaRequest;
import io.ottla.broker.http.api.registry.RegistryJson.RegistryVersion;
import io.ottla.broker.registry.AuthorizedRegistry;
import io.ottla.broker.registry.RegisteredVersion;
import io.ottla.broker.registry.RegistrationWarnings;
import io.ottla.broker.registry.RegistryAdmin;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.registry.SubjectQueries;
import io.ottla.broker.registry.Submission;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the subjects of the schema registry and their versions. */
@RestController
@RequestMapping(produces = {MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON})
@Tag(name = RegistryJson.TAG)
public final class SubjectsController {
  private final RegistryBodies bodies;
  private final RegistrationWarnings warnings;
  private final RegistryFacade facade;

  public SubjectsController(RegistryBodies bodies, RegistrationWarnings warnings, RegistryFacade facade) {
    this.bodies = bodies;
    this.warnings = warnings;
    this.facade = facade;
  }

  @Operation(operationId = "registerSchema", summary = "Register a schema",
      description = "If a live version of the subject has the schema, nothing changes. Otherwise the schema must be "
          + "compatible with the subject's versions.")
  @ApiResponse(responseCode = "200", description = "The version that has the schema.")
  @ApiDoc(body = RegistrySchemaRequest.class,
      errors = ErrorResponse.INCOMPATIBLE_SCHEMA,
      examples = {@ExampleObject(name = "first",
          summary = "An Avro record", value = RegistryJson.FIRST_SCHEMA),
          @ExampleObject(name = "second",
              summary = "A compatible change", value = RegistryJson.SECOND_SCHEMA)})
  @RegistryQuery.Normalize
  @RegistryQuery.Format
  @RegistryQuery.ForceImport
  @PostMapping("/subjects/{subject}/versions")
  RegistryVersion register(SubjectQueries queries, @PathVariable String subject,
      HttpServletRequest request, HttpServletResponse response) throws IOException {
    Submission submission = bodies.registration(request, response);
    RegisteredVersion registered = facade.register(AuthenticationFilter.context(request), subject, submission,
        warning -> Warnings.add(response, warning));
    warnings.of(registered).forEach(warning -> Warnings.add(response, warning));
    return RegistryVersion.of(registered, expectsOwnForm(request, submission) ? _ -> submission.content().text()
        : RegistryQuery.printer(queries, request, response));
  }

  /** Confluent's Python client caches the returned schema for its deserializers, which can parse only a descriptor. */
  private static boolean expectsOwnForm(HttpServletRequest request, Submission submission) {
    String client = request.getHeader("Confluent-Client-Version");
    return client != null && client.startsWith("python/") && submission.content().type() == SchemaType.PROTOBUF
        && request.getParameter("format") == null;
  }

  @Operation(operationId = "lookUpSchema", summary = "Find the version that has a schema")
  @ApiResponse(responseCode = "200", description = "The version that has the schema.")
  @ApiDoc(body = RegistrySchemaRequest.class, example = RegistryJson.FIRST_SCHEMA)
  @RegistryQuery.Normalize
  @RegistryQuery.Deleted
  @RegistryQuery.Format
  @PostMapping("/subjects/{subject}")
  RegistryVersion lookUp(AuthorizedRegistry registry, SubjectQueries queries, @PathVariable String subject,
      HttpServletRequest request, HttpServletResponse response) throws IOException {
    Submission submission = bodies.schema(request, response);
    RegisteredVersion found = registry.lookUp(subject, submission, RegistryQuery.flag(request, "deleted"));
    return RegistryVersion.of(found, RegistryQuery.printer(queries, request, response));
  }

  @Operation(operationId = "listSubjects", summary = "List the subjects")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @RegistryQuery.Prefix
  @RegistryQuery.Deleted
  @RegistryQuery.DeletedOnly
  @RegistryQuery.Paged
  @GetMapping("/subjects")
  List<String> subjects(SubjectQueries queries, HttpServletRequest request) {
    return RegistryQuery.page(request, queries.subjects(RegistryQuery.prefix(request),
        RegistryQuery.selection(request)));
  }

  @Operation(operationId = "listSubjectVersions", summary = "List a subject's versions")
  @ApiResponse(responseCode = "200", description = "Sorted by number.")
  @RegistryQuery.Deleted
  @RegistryQuery.DeletedOnly
  @RegistryQuery.Paged
  @GetMapping("/subjects/{subject}/versions")
  List<Integer> versions(SubjectQueries queries, @PathVariable String subject, HttpServletRequest request) {
    return RegistryQuery.page(request, queries.versions(subject, RegistryQuery.selection(request)));
  }

  @Operation(operationId = "describeSubjectVersion", summary = "Get a version of a subject")
  @ApiResponse(responseCode = "200", description = "The version with its schema.")
  @RegistryQuery.Deleted
  @RegistryQuery.Format
  @GetMapping("/subjects/{subject}/versions/{version}")
  RegistryVersion version(SubjectQueries queries, @PathVariable String subject, @PathVariable String version,
      HttpServletRequest request, HttpServletResponse response) {
    return RegistryVersion.of(find(queries, subject, version, request), RegistryQuery.printer(queries, request,
        response));
  }

  @Operation(operationId = "subjectVersionText", summary = "Get the text of a version's schema")
  @ApiResponse(responseCode = "200", description = "The bare text.",
      content = {@Content(mediaType = MediaTypes.REGISTRY,
          schema = @Schema(types = {"object", "array", "string", "boolean"})),
          @Content(mediaType = MediaTypes.REGISTRY_UNVERSIONED,
              schema = @Schema(types = {"object", "array", "string", "boolean"})),
          @Content(mediaType = MediaTypes.JSON,
              schema = @Schema(types = {"object", "array", "string", "boolean"}))})
  @RegistryQuery.Deleted
  @RegistryQuery.Format
  @GetMapping("/subjects/{subject}/versions/{version}/schema")
  void text(SubjectQueries queries, @PathVariable String subject, @PathVariable String version,
      HttpServletRequest request, HttpServletResponse response) throws IOException {
    StoredSchema stored = find(queries, subject, version, request).schema();
    RegistryJson.writeText(RegistryQuery.printer(queries, request, response).apply(stored), request, response);
  }

  @Operation(operationId = "listSchemaReferrers", summary = "List the schemas that refer to a version")
  @ApiResponse(responseCode = "200", description = "Sorted IDs.")
  @RegistryQuery.Deleted
  @RegistryQuery.Paged
  @GetMapping("/subjects/{subject}/versions/{version}/referencedby")
  List<Integer> referrers(SubjectQueries queries, @PathVariable String subject, @PathVariable String version,
      HttpServletRequest request) {
    boolean deleted = RegistryQuery.flag(request, "deleted");
    return RegistryQuery.page(request, queries.referrers(subject, RegistryQuery.version(version), deleted));
  }

  @Operation(operationId = "deleteSubjectVersion", summary = "Delete a version of a subject",
      description = "After a soft deletion, the ID of the schema still resolves.")
  @ApiResponse(responseCode = "200", description = "The deleted version.")
  @RegistryQuery.Permanent
  @RegistryQuery.ForceDeletion
  @DeleteMapping("/subjects/{subject}/versions/{version}")
  int deleteVersion(RegistryAdmin admin, @PathVariable String subject,
      @Parameter(example = "2") @PathVariable String version, HttpServletRequest request) {
    int number = RegistryQuery.version(version);
    boolean permanent = RegistryQuery.flag(request, "permanent");
    boolean force = RegistryQuery.flag(request, "force");
    return (permanent || force ? admin.delete(subject, number, permanent) : admin.deleteKeepingKeys(subject, number))
        .getFirst();
  }

  @Operation(operationId = "deleteSubject", summary = "Delete all versions of a subject",
      description = "After a soft deletion, the IDs of the schemas still resolve.")
  @ApiResponse(responseCode = "200", description = "The deleted versions.")
  @RegistryQuery.Permanent
  @DeleteMapping("/subjects/{subject}")
  List<Integer> delete(RegistryAdmin admin, @PathVariable String subject, HttpServletRequest request) {
    return admin.delete(subject, null, RegistryQuery.flag(request, "permanent"));
  }

  private static RegisteredVersion find(SubjectQueries queries, String subject, String version,
      HttpServletRequest request) {
    return queries.version(subject, RegistryQuery.version(version), RegistryQuery.flag(request, "deleted"));
  }
}
