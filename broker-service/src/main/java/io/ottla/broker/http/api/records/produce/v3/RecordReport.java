package io.ottla.broker.http.api.records.produce.v3;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

// @formatter:off: one component after the other, each with its annotations
/** The result for one produced record. */
sealed interface RecordReport {
  /**
   * A record that was written.
   *
   * @param id the id of a batch entry, or null in a stream
   * @param timestamp the record's timestamp, or null if an earlier attempt wrote the record and it has since been
   *     deleted
   */
  @Schema(name = "WrittenRecord")
  record Written(@JsonInclude(NON_NULL) @Nullable String id,
      @Schema(description = "200; absent in a batch.") @JsonInclude(NON_NULL) @Nullable Integer errorCode,
      String clusterId, String topicName, int partitionId, long offset, @Nullable String timestamp,
      @Schema(description = "Absent if the record has no key.") @JsonInclude(NON_NULL) @Nullable Size key,
      @Schema(description = "Absent if the record has no value.") @JsonInclude(NON_NULL) @Nullable Size value)
      implements RecordReport {}

  /** The size of a key or a value in bytes, and its schema if it has one from the registry. */
  @Schema(name = "WrittenSize")
  record Size(String type, @JsonInclude(NON_NULL) @Nullable String subject,
      @JsonInclude(NON_NULL) @Nullable Integer schemaId, @JsonInclude(NON_NULL) @Nullable Integer schemaVersion,
      int size) {}

  /** A record that was rejected, or whose outcome is unknown. */
  @Schema(name = "FailedRecord")
  record Failed(@JsonInclude(NON_NULL) @Nullable String id, int errorCode, String message,
      @Schema(ref = "#/components/schemas/Outcome") String outcome) implements RecordReport {}
}
