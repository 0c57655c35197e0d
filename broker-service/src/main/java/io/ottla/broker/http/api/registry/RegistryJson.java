package io.ottla.broker.http.api.registry;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.RecordShapes;
import io.ottla.broker.registry.RegisteredVersion;
import io.ottla.broker.registry.Submission;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.CompatibilityPolicy;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The bodies of the registry's routes. Their fields have Confluent's names, most of which are in camel case. */
final class RegistryJson {
  static final String TAG = "Schema registry";
  static final String FIRST_SCHEMA = "{'schema':'{\"type\":\"record\",\"name\":\"Order\",\"fields\":["
      + "{\"name\":\"id\",\"type\":\"long\"}]}'}";
  static final String SECOND_SCHEMA = "{'schema':'{\"type\":\"record\",\"name\":\"Order\",\"fields\":["
      + "{\"name\":\"id\",\"type\":\"long\"},{\"name\":\"note\",\"type\":\"string\",\"default\":\"\"}]}'}";
  private static final String METADATA = "Any JSON object. It is part of the schema's identity.";

  private RegistryJson() {
  }

  /** Documents the body that {@link RegistryBodies#schema} reads. */
  @RecordShapes.Required({"schema"})
  record RegistrySchemaRequest(
      @Schema(description = "The text, or a base64 `FileDescriptorProto`.") String schema,
      @JsonProperty("schemaType") @Schema(description = "The default is `AVRO`.") SchemaType schemaType,
      List<RegistryReference> references, @Schema(description = METADATA) Map<String, Object> metadata,
      @Schema(description = "The ID of an import, in the mode `IMPORT`.") Integer id,
      @Schema(description = "The version of an import.") Integer version,
      @Schema(description = "The GUID of an import.") UUID guid,
      @Schema(description = "The kind of registry that an import copies, which determines Protobuf's message paths. "
          + "The default is `OTHER`.") Submission.Origin origin) {}

  record RegistryReference(
      @Schema(description = "An Avro full name, a Protobuf import path or a `$ref` URL.") String name,
      String subject, int version) {
    static List<RegistryReference> of(StoredSchema stored) {
      return stored.references().stream().map(one -> new RegistryReference(one.name(), one.subject(), one.version()))
          .toList();
    }
  }

  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  @RecordShapes.Required({"guid", "schemaType", "schema"})
  record RegistrySchema(UUID guid, @JsonProperty("schemaType") SchemaType schemaType,
      List<RegistryReference> references,
      @JsonRawValue @Schema(implementation = Object.class, types = "object",
          description = METADATA) @Nullable String metadata,
      String schema) {
    static RegistrySchema of(StoredSchema stored, Function<StoredSchema, String> printer) {
      return new RegistrySchema(stored.guid(), stored.type(), RegistryReference.of(stored), stored.metadata(),
          printer.apply(stored));
    }
  }

  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  @RecordShapes.Required({"subject", "version", "id", "guid", "schemaType", "schema"})
  record RegistryVersion(String subject, int version, int id, UUID guid,
      @JsonProperty("schemaType") SchemaType schemaType, List<RegistryReference> references,
      @JsonRawValue @Schema(implementation = Object.class, types = "object",
          description = METADATA) @Nullable String metadata,
      String schema, @Schema(description = "Present only if the version is soft-deleted.") @Nullable Boolean deleted) {
    static RegistryVersion of(RegisteredVersion found, Function<StoredSchema, String> printer) {
      StoredSchema stored = found.schema();
      return new RegistryVersion(found.version().subject(), found.version().version(), stored.id(), stored.guid(),
          stored.type(), RegistryReference.of(stored), stored.metadata(), printer.apply(stored),
          found.version().deleted() ? true : null);
    }
  }

  record RegistrySubjectVersion(String subject, int version) {}

  @ApiDoc(example = "{'is_compatible':true,'messages':[]}")
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @RecordShapes.Required({"is_compatible"})
  record RegistryCompatibility(@JsonProperty("is_compatible") boolean compatible,
      @Schema(description = "With `verbose`: the conflicts.") @Nullable List<String> messages) {}

  @ApiDoc(example = "{'compatibilityLevel':'BACKWARD'}")
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @RecordShapes.Required({"compatibilityLevel"})
  record RegistryCurrentConfig(@JsonProperty("compatibilityLevel") @Nullable CompatibilityLevel compatibilityLevel,
      @Nullable Boolean normalize,
      @JsonProperty("compatibilityPolicy") @Nullable CompatibilityPolicy compatibilityPolicy) {
    static RegistryCurrentConfig of(RegistryConfig config) {
      return new RegistryCurrentConfig(config.compatibility(), config.normalize(), config.policy());
    }
  }

  @ApiDoc(example = "{'compatibility':'BACKWARD'}")
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @RecordShapes.Required({})
  record RegistryConfigChange(@Nullable CompatibilityLevel compatibility, @Nullable Boolean normalize,
      @JsonProperty("compatibilityPolicy") @Nullable CompatibilityPolicy compatibilityPolicy) {
    static RegistryConfigChange of(RegistryConfig config) {
      return new RegistryConfigChange(config.compatibility(), config.normalize(), config.policy());
    }
  }

  @ApiDoc(example = "{'mode':'READWRITE'}")
  record RegistryModeBody(RegistryMode mode) {}

  /** Writes the bare text of a schema, which is not JSON for Protobuf. */
  static void writeText(String text, HttpServletRequest request, HttpServletResponse response) throws IOException {
    ApiFilter.memory(request).add(4L * text.length());
    JsonBytes body = new JsonBytes(text.length()).raw(text.getBytes(StandardCharsets.UTF_8));
    response.setContentLength(body.length());
    body.writeTo(response.getOutputStream());
  }
}
