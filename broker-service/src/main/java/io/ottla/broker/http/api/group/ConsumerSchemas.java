package io.ottla.broker.http.api.group;

import io.ottla.broker.http.api.docs.RecordSchemas;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The OpenAPI schemas of the bodies that {@link ConsumerBody} and {@link ConsumerCreation} parse. */
final class ConsumerSchemas {
  static final String PARTITIONS_EXAMPLE = "{'partitions':[{'topic':'orders','partition':0}]}";

  private ConsumerSchemas() {
  }

  @Schema(description = "Other settings of Kafka's consumers have no effect and cause a `Warning`. Misspelled "
      + "settings are rejected.")
  @Required({})
  record CreateConsumerRequest(@Schema(description = "Generated if absent.") String name,
      @Schema(allowableValues = {"binary", "json", "text", "auto", "avro", "protobuf", "jsonschema"},
          defaultValue = "binary",
          description = "The encoding of keys and values in poll responses.") String format,
      @Schema(name = "auto.offset.reset", defaultValue = "latest", description = "Where to start if the group has no "
          + "offset: `earliest`, `latest`, `none`, or `by_duration:PT1H`.") String offsetReset,
      @Schema(name = "trimmed.offset.reset", description = "The policy if the records at the consumer's position were "
          + "deleted. The default is `earliest`, or `none` if `auto.offset.reset` is `none`.") String trimmedReset,
      @Schema(name = "max.poll.records", minimum = "1",
          description = "The maximum number of records that a poll returns.") int maxRecords,
      @Schema(name = "session.timeout.ms", minimum = "1", description = "How long the consumer keeps its partitions "
          + "without a request, within the range that the cluster allows.") int sessionMs,
      @Schema(name = "max.poll.interval.ms", minimum = "1",
          description = "The same as `session.timeout.ms`. The larger value applies.") int pollIntervalMs,
      @Schema(name = "auto.commit.enable", defaultValue = "true",
          description = "Whether a poll commits the records of the previous poll.") boolean autoCommit,
      @Schema(name = "isolation.level", allowableValues = {"read_committed", "read_uncommitted"},
          defaultValue = "read_committed", description = "With `read_uncommitted`, polls also return the records of "
              + "open and aborted transactions.") String isolationLevel,
      @Schema(name = "fetch.min.bytes", defaultValue = "1",
          description = "A poll returns as soon as this many bytes are available.") int minBytes,
      @Schema(name = "consumer.request.timeout.ms", defaultValue = "1000",
          description = "How long a poll without `timeout` waits.") int timeoutMs){}

  @Schema(description = "Exactly one of the two fields.")
  @Required({})
  record SubscriptionRequest(@Schema(description = "Topic names. The topics need not exist yet.") List<String> topics,
      @Schema(description = "A regular expression that matches whole names.") String topicPattern) {}

  record PartitionsRequest(List<AssignedPartition> partitions) {}

  record AssignedPartition(String topic, int partition) {}

  @Required({})
  record CommitRequest(List<OffsetToCommit> offsets) {}

  @Required({"topic", "partition"})
  record OffsetToCommit(String topic, int partition,
      @Schema(description = "From a consumer: the last processed record. Without one: the next record.") long offset,
      @Schema(description = "Instead of `offset`: the offset of the next record to read.") long nextOffset,
      @Schema(minimum = "-1", description = "Commits only if this is the committed offset, as `GET` returns it. "
          + "-1 expects that there is none.") long expectedOffset,
      @Schema(description = "Commits only if the topic has this id, and thus was not re-created.") UUID topicId,
      @Schema(description = "Stored and returned with the offset.") @Nullable String metadata) {}

  @Schema(description = "At least one of the two fields.")
  @Required({})
  record SeekRequest(List<SeekOffset> offsets, List<SeekTime> timestamps) {}

  record SeekOffset(String topic, int partition, long offset) {}

  record SeekTime(String topic, int partition,
      @Schema(types = {"integer", "string"}, format = "int64", description = RecordSchemas.TIME) Object timestamp){}
}
