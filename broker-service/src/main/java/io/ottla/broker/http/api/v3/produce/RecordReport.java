package io.ottla.broker.http.api.v3.produce;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** What became of a record. */
sealed interface RecordReport {
  /**
   * It is written.
   *
   * @param id of an entry of a batch
   * @param errorCode 200 where reports follow one another
   * @param timestamp null when the record was written by an earlier attempt and is gone already
   */
  @Schema(name = "WrittenRecord")
  record Written(@JsonInclude(NON_NULL) @Nullable String id,
      @Schema(
          description = "200; absent in a batch.") @JsonInclude(NON_NULL) @Nullable Integer errorCode,
      String clusterId, String topicName, int partitionId, long offset, @Nullable String timestamp,
      @Schema(
          description = "Absent when the record has none.") @JsonInclude(NON_NULL) @Nullable Size key,
      @Schema(
          description = "Absent when the record has none.") @JsonInclude(NON_NULL) @Nullable Size value)
      implements
        RecordReport {}

  /** Bytes of a key or a value. */
  @Schema(name = "WrittenSize")
  record Size(String type, int size) {}

  /** It is refused, or nobody knows. */
  @Schema(name = "FailedRecord")
  record Failed(@JsonInclude(NON_NULL) @Nullable String id, int errorCode, String message,
      @Schema(ref = "#/components/schemas/Outcome") String outcome) implements RecordReport {}
}
