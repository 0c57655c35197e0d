package io.ottla.broker.http.api.registry;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.registry.RegistryJson.RegistrySchema;
import io.ottla.broker.http.api.registry.RegistryJson.RegistrySubjectVersion;
import io.ottla.broker.http.api.registry.RegistryJson.RegistryVersion;
import io.ottla.broker.registry.RegisteredVersion;
import io.ottla.broker.registry.SubjectQueries;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the registry's schemas by id and guid, and the lists that span all subjects. */
@RestController
@RequestMapping(produces = {MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON})
@Tag(name = RegistryJson.TAG)
public final class SchemasController {
  @Operation(operationId = "describeRegisteredSchema", summary = "Get a schema by its ID")
  @ApiResponse(responseCode = "200", description = "The schema.")
  @RegistryQuery.SubjectHint
  @RegistryQuery.Format
  @GetMapping("/schemas/ids/{id}")
  RegistrySchema byId(SubjectQueries queries, @PathVariable String id, HttpServletRequest request,
      HttpServletResponse response) {
    return RegistrySchema.of(queries.schema(RegistryQuery.id(id)), RegistryQuery.printer(queries, request, response));
  }

  @Operation(operationId = "registeredSchemaText", summary = "Get the text of a schema by its ID")
  @ApiResponse(responseCode = "200", description = "The bare text.",
      content = {@Content(mediaType = MediaTypes.REGISTRY,
          schema = @Schema(types = {"object", "array", "string", "boolean"})),
          @Content(mediaType = MediaTypes.REGISTRY_UNVERSIONED,
              schema = @Schema(types = {"object", "array", "string", "boolean"})),
          @Content(mediaType = MediaTypes.JSON,
              schema = @Schema(types = {"object", "array", "string", "boolean"}))})
  @RegistryQuery.SubjectHint
  @RegistryQuery.Format
  @GetMapping("/schemas/ids/{id}/schema")
  void text(SubjectQueries queries, @PathVariable String id, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    StoredSchema stored = queries.schema(RegistryQuery.id(id));
    RegistryJson.writeText(RegistryQuery.printer(queries, request, response).apply(stored), request, response);
  }

  @Operation(operationId = "describeSchemaByGuid", summary = "Get a schema by its GUID")
  @ApiResponse(responseCode = "200", description = "The schema.")
  @RegistryQuery.SubjectHint
  @RegistryQuery.Format
  @GetMapping("/schemas/guids/{guid}")
  RegistrySchema byGuid(SubjectQueries queries, @PathVariable String guid, HttpServletRequest request,
      HttpServletResponse response) {
    return RegistrySchema.of(queries.schema(RegistryQuery.guid(guid)), RegistryQuery.printer(queries, request,
        response));
  }

  @Operation(operationId = "listSchemaSubjects", summary = "List the subjects that have a schema")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @RegistryQuery.SubjectHint
  @RegistryQuery.Deleted
  @RegistryQuery.Paged
  @GetMapping("/schemas/ids/{id}/subjects")
  List<String> subjects(SubjectQueries queries, @PathVariable String id, HttpServletRequest request) {
    return RegistryQuery.page(request, versionsOf(queries, id, request).map(SubjectVersion::subject).distinct());
  }

  @Operation(operationId = "listSchemaVersions", summary = "List the versions that have a schema")
  @ApiResponse(responseCode = "200", description = "Sorted by subject and version.")
  @RegistryQuery.SubjectHint
  @RegistryQuery.Deleted
  @RegistryQuery.Paged
  @GetMapping("/schemas/ids/{id}/versions")
  List<RegistrySubjectVersion> versions(SubjectQueries queries, @PathVariable String id, HttpServletRequest request) {
    return RegistryQuery.page(request,
        versionsOf(queries, id, request).map(one -> new RegistrySubjectVersion(one.subject(), one.version())));
  }

  @Operation(operationId = "listRegisteredSchemas", summary = "List the versions of all subjects")
  @ApiResponse(responseCode = "200", description = "Sorted by subject and version.")
  @Parameter(name = "latestOnly", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "List only the latest version of each subject.")
  @RegistryQuery.Prefix
  @RegistryQuery.Deleted
  @RegistryQuery.Paged
  @RegistryQuery.Format
  @GetMapping("/schemas")
  List<RegistryVersion> all(SubjectQueries queries, HttpServletRequest request, HttpServletResponse response) {
    Stream<RegisteredVersion> all = queries.all(RegistryQuery.prefix(request), RegistryQuery.flag(request,
        "latestOnly"), RegistryQuery.flag(request, "deleted"));
    Function<StoredSchema, String> printer = RegistryQuery.printer(queries, request, response);
    return RegistryQuery.page(request, all).stream().map(one -> RegistryVersion.of(one, printer)).toList();
  }

  @Operation(operationId = "listSchemaTypes", summary = "List the schema types")
  @ApiResponse(responseCode = "200", description = "The three types.")
  @GetMapping("/schemas/types")
  List<SchemaType> types() {
    return List.of(SchemaType.values());
  }

  @Operation(operationId = "listSchemaContexts", summary = "List the contexts")
  @ApiResponse(responseCode = "200", description = "Only the default context.")
  @RegistryQuery.Paged
  @GetMapping("/contexts")
  List<String> contexts(HttpServletRequest request) {
    return RegistryQuery.page(request, Stream.of("."));
  }

  private static Stream<SubjectVersion> versionsOf(SubjectQueries queries, String id, HttpServletRequest request) {
    return queries.versionsOf(RegistryQuery.id(id), RegistryQuery.flag(request, "deleted"));
  }
}
