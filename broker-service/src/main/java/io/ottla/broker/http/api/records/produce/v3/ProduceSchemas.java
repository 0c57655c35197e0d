package io.ottla.broker.http.api.records.produce.v3;

import io.ottla.broker.http.api.docs.RecordSchemas;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** OpenAPI schemas for the v3 produce bodies. They are never instantiated, because those routes use no data binding. */
final class ProduceSchemas {
  private static final String PARTITION = "By default, the key selects the partition, or a random one is used.";
  private static final String TIME = RecordSchemas.TIME + " The default is the time of arrival.";

  private ProduceSchemas() {
  }

  @Schema(description = "A record in the v3 API.")
  @Required({})
  record ProduceRecordRequest(@Schema(description = PARTITION) @Nullable Integer partitionId, ProducePart key,
      ProducePart value, @Schema(types = {"integer", "string", "null"}, description = TIME) Object timestamp,
      @Nullable List<ProducePartHeader> headers){}

  @Required({})
  record ProducePart(
      @Schema(allowableValues = {"JSON", "STRING", "BINARY", "AVRO", "PROTOBUF", "JSONSCHEMA"},
          description = "The default is JSON, or the type of the selected schema.") String type,
      @Schema(description = "Any JSON value, a string, or a base64 string. Null or absent for none.") Object data,
      @Schema(description = "Without another selection: the subject's latest version.") @Nullable String subject,
      @Schema(allowableValues = {"TOPIC_NAME", "RECORD_NAME", "TOPIC_RECORD_NAME"},
          description = "Instead of `subject`. The default is the topic's strategy.") String subjectNameStrategy,
      @Nullable Integer schemaId, @Nullable Integer schemaVersion,
      @Schema(description = "A schema of the given `type`, which the broker registers.") @Nullable String schema){}

  @Required("name")
  record ProducePartHeader(String name, @Schema(description = "Base64.") @Nullable String value) {}

  record ProduceBatchRequest(@ArraySchema(minItems = 1) List<ProduceBatchEntry> entries) {}

  @Required("id")
  record ProduceBatchEntry(@Schema(minLength = 1, maxLength = 80, description = "Unique in the batch.") String id,
      @Nullable Integer partitionId, ProducePart key, ProducePart value,
      @Schema(types = {"integer", "string", "null"}) Object timestamp, @Nullable List<ProducePartHeader> headers){}

  @Schema(description = "The result for one record.", oneOf = {RecordReport.Written.class, RecordReport.Failed.class})
  interface ProduceReport {}
}
