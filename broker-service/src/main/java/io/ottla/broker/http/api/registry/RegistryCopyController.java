package io.ottla.broker.http.api.registry;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.RecordShapes;
import io.ottla.broker.http.api.registry.RegistryJson.RegistryConfigChange;
import io.ottla.broker.http.api.registry.RegistryJson.RegistryReference;
import io.ottla.broker.registry.RegisteredVersion;
import io.ottla.broker.registry.RegistryAdmin;
import io.ottla.broker.registry.RegistryExport;
import io.ottla.broker.registry.SubjectQueries;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the two routes that an exact copy of the registry needs, and that Confluent's API lacks. */
@RestController
@RequestMapping(produces = {MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON})
@Tag(name = RegistryJson.TAG)
public final class RegistryCopyController {
  private final RegistryBodies bodies;

  public RegistryCopyController(RegistryBodies bodies) {
    this.bodies = bodies;
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  @RecordShapes.Required({"nextId", "schemas", "subjects", "hiddenIds"})
  public record RegistrySnapshot(
      @JsonProperty("nextId") @Schema(description = "The ID of the next new schema.") long nextId,
      @Nullable RegistryConfigChange config, @Nullable RegistryMode mode, List<RegistrySnapshotSchema> schemas,
      List<RegistrySubject> subjects,
      @JsonProperty("hiddenIds") @Schema(description = "The IDs of the omitted schemas.") List<Integer> hiddenIds) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  @RecordShapes.Required({"subject", "versions"})
  record RegistrySubject(String subject, @Nullable RegistryConfigChange config, @Nullable RegistryMode mode,
      List<RegistrySnapshotVersion> versions) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  @RecordShapes.Required({"version", "id"})
  record RegistrySnapshotVersion(int version, int id,
      @Schema(description = "Present only if the version is soft-deleted.") @Nullable Boolean deleted) {
    static RegistrySnapshotVersion of(RegisteredVersion found) {
      SubjectVersion version = found.version();
      return new RegistrySnapshotVersion(version.version(), version.id(), version.deleted() ? true : null);
    }
  }

  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  @RecordShapes.Required({"id", "guid", "schemaType", "schema"})
  record RegistrySnapshotSchema(int id, UUID guid, @JsonProperty("schemaType") SchemaType schemaType,
      List<RegistryReference> references,
      @JsonRawValue @Schema(implementation = Object.class, types = "object") @Nullable String metadata, String schema) {
    static RegistrySnapshotSchema of(StoredSchema stored) {
      return new RegistrySnapshotSchema(stored.id(), stored.guid(), stored.type(), RegistryReference.of(stored),
          stored.metadata(), stored.text());
    }
  }

  @ApiDoc(example = "{'nextId':1}")
  @RecordShapes.Required({"nextId"})
  record RegistryNextId(@JsonProperty("nextId") int nextId) {}

  @Operation(operationId = "exportRegistry", summary = "Export the registry",
      description = "Returns the versions that the caller may read, including soft-deleted ones. A config or a mode "
          + "is present only where it is set. `schemas` has the schema of each ID once.")
  @ApiResponse(responseCode = "200", description = "A consistent snapshot.")
  @GetMapping("/schemas/export")
  RegistrySnapshot export(SubjectQueries queries, HttpServletRequest request) {
    RegistryExport export = queries.export();
    ApiFilter.memory(request).add(RegistryQuery.ELEMENT_BYTES
        * (export.hiddenIds().size() + export.subjects().stream().mapToLong(one -> 1L + one.versions().size()).sum()));
    ApiFilter.memory(request).add(RegistryQuery.ELEMENT_BYTES
        * schemas(export).values().stream().mapToLong(one -> 2L + one.references().size()).sum());
    return snapshot(export);
  }

  private static SortedMap<Integer, StoredSchema> schemas(RegistryExport export) {
    SortedMap<Integer, StoredSchema> schemas = new TreeMap<>();
    export.subjects().forEach(one -> one.versions().forEach(found -> schemas.put(found.schema().id(), found.schema())));
    return schemas;
  }

  public static RegistrySnapshot snapshot(RegistryExport export) {
    List<RegistrySubject> subjects = export.subjects().stream()
        .map(one -> new RegistrySubject(one.name(), config(one.settings()), mode(one.settings()),
            one.versions().stream().map(RegistrySnapshotVersion::of).toList()))
        .toList();
    return new RegistrySnapshot(export.nextId(), config(export.global()), mode(export.global()),
        schemas(export).values().stream().map(RegistrySnapshotSchema::of).toList(), subjects, export.hiddenIds());
  }

  @Operation(operationId = "raiseNextSchemaId", summary = "Raise the next schema ID",
      description = "New schemas get at least this ID. The request never lowers the next ID.")
  @ApiResponse(responseCode = "200", description = "The field of the request.")
  @ApiDoc(body = RegistryNextId.class, example = "{'nextId':1}")
  @PutMapping("/schemas/next-id")
  RegistryNextId raiseNextId(RegistryAdmin admin, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    int nextId = bodies.nextId(request, response);
    admin.raiseNextId(nextId);
    return new RegistryNextId(nextId);
  }

  private static @Nullable RegistryConfigChange config(@Nullable Subject scope) {
    return scope == null || scope.config().isEmpty() ? null : RegistryConfigChange.of(scope.config());
  }

  private static @Nullable RegistryMode mode(@Nullable Subject scope) {
    return scope == null ? null : scope.mode().orElse(null);
  }
}
