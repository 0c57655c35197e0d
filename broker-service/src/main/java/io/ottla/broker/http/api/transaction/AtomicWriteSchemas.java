package io.ottla.broker.http.api.transaction;

import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.UUID;

/** The OpenAPI schemas of an atomic write, whose bodies are parsed and written without data binding. */
final class AtomicWriteSchemas {
  private AtomicWriteSchemas() {
  }

  @Schema(description = "At least one of `records` and `commit`.")
  @Required({})
  record AtomicWriteRequest(@ArraySchema(schema = @Schema(ref = "AtomicRecord")) List<Object> records,
      AtomicCommit commit,
      @Schema(description = "As in a produce request; registered for every topic.") String keySchema,
      Integer keySchemaId,
      @Schema(description = "As in a produce request; registered for every topic.") String valueSchema,
      Integer valueSchemaId) {}

  @Required({"group", "offsets"})
  record AtomicCommit(@Schema(description = "The consumer group.") String group,
      @Schema(
          description = "The consumer that must own the partitions. Without it, the group must have no subscribed "
              + "consumers.") String consumer,
      @ArraySchema(minItems = 1) List<AtomicOffset> offsets) {}

  @Required({"topic", "partition", "next_offset"})
  record AtomicOffset(String topic, int partition,
      @Schema(minimum = "0", description = "The offset of the next record to read.") long nextOffset,
      @Schema(minimum = "-1",
          description = "The write commits only if this is the committed offset. -1 expects that there is "
              + "none.") long expectedOffset,
      @Schema(description = "The write commits only if the topic has this id.") UUID topicId,
      @Schema(description = "Stored and returned with the offset.") String metadata) {}

  @ApiDoc(example = "{'offsets':[{'topic':'orders','partition':0,'offset':42}]}")
  record AtomicWriteResponse(
      @Schema(description = "One entry per record, in the order of the request.") List<AtomicRecordResult> offsets) {}

  record AtomicRecordResult(String topic, int partition, long offset) {}
}
