package io.ottla.broker.http.api.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.registry.SchemaAdmin;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicSchema;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Objects;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Serves the JSON Schema of a topic. */
@RestController
@RequestMapping("/topics/{topic}/schema")
public final class SchemaController {
  private static final String SCHEMA_TYPE = "application/schema+json";
  private static final String FORCE =
      "Also accepts a schema that has a misspelled keyword or one of another draft, or that asserts nothing.";

  private final BodyReader bodies = new BodyReader(TopicSchema.MAX_BYTES);

  @ApiDoc(example = "{'topic':'orders','version':1}")
  record SchemaVersion(String topic, @Schema(description = "Increases whenever the schema changes.") int version) {}

  @Operation(operationId = "describeSchema", tags = "Settings", summary = "Get a topic's JSON Schema",
      description = "Returns 404 (40413) until a schema is set with `PUT`.")
  @ApiResponse(responseCode = "200", description = "The schema, as it was set.",
      content = @Content(mediaType = MediaTypes.JSON, schema = @Schema(types = {"object", "boolean"})))
  @ApiDoc(headers = ResponseHeader.SCHEMA_VERSION, errors = ErrorResponse.NO_SCHEMA)
  @GetMapping
  void describe(SchemaAdmin schemas, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    admit(request);
    TopicSchema schema = schemas.describe(topic);
    byte[] body = Objects.requireNonNull(schema.document()).getBytes(UTF_8);
    response.setIntHeader("Schema-Version", schema.version());
    response.setContentType(MediaTypes.JSON);
    response.setContentLength(body.length);
    response.getOutputStream().write(body);
  }

  @Operation(operationId = "setSchema", tags = "Settings", summary = "Set a topic's JSON Schema",
      description = "From then on, brokers reject produced values that do not match the schema, over HTTP (42211) and "
          + "the Kafka protocol. Stored records are not checked.",
      requestBody = @RequestBody(required = true,
          description = "A schema of up to 64 KiB, in draft 2020-12 unless `$schema` names another draft.",
          content = {@Content(mediaType = MediaTypes.JSON, schema = @Schema(types = {"object", "boolean"})),
              @Content(mediaType = SCHEMA_TYPE, schema = @Schema(types = {"object", "boolean"}))}))
  @ApiResponse(responseCode = "200", description = "The schema was replaced, or is unchanged.",
      useReturnTypeSchema = true)
  @ApiResponse(responseCode = "201", description = "The topic had no schema before.", useReturnTypeSchema = true)
  @ApiDoc(example = "{'type':'object','required':['amount']}",
      errors = ErrorResponse.UNUSABLE_SCHEMA)
  @PutMapping(produces = MediaTypes.JSON)
  ResponseEntity<SchemaVersion> set(SchemaAdmin schemas, @PathVariable String topic,
      @Parameter(description = FORCE) @RequestParam(defaultValue = "false") boolean force, HttpServletRequest request)
      throws IOException {
    admit(request);
    String type = MediaTypes.essence(request.getContentType());
    if (!type.equals(MediaTypes.JSON) && !type.equals(SCHEMA_TYPE)) {
      throw ErrorCode.UNSUPPORTED_MEDIA_TYPE
          .exception("Content-Type must be " + MediaTypes.JSON + " or " + SCHEMA_TYPE + ".");
    }
    schemas.requireAlterable(topic);
    SchemaAdmin.Stored set = schemas.set(topic, new String(bodies.read(request), UTF_8).strip(), force);
    return ResponseEntity.status(set.created() ? HttpStatus.CREATED : HttpStatus.OK)
        .body(new SchemaVersion(topic, set.version()));
  }

  @Operation(operationId = "deleteSchema", tags = "Settings", summary = "Delete a topic's JSON Schema")
  @ApiResponse(responseCode = "204", description = "The topic has no schema, and accepts any value.")
  @DeleteMapping
  ResponseEntity<Void> delete(SchemaAdmin schemas, @PathVariable String topic, HttpServletRequest request) {
    admit(request);
    schemas.delete(topic);
    return ResponseEntity.noContent().build();
  }

  private static void admit(HttpServletRequest request) {
    request.setAttribute(ErrorResponseWriter.RESPONSE_TYPE, MediaTypes.JSON);
    if (!String.valueOf(request.getHeader("Accept")).contains(SCHEMA_TYPE)) {
      Accept.requireJson(request);
    }
  }
}
