package io.ottla.broker.records.produce;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.Compression;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The topic settings that apply to produce requests, cached for one metadata image.
 *
 * @param imageIndex the index of the image that the settings were read from
 * @param compacted whether the topic is compacted, so that every record needs a key
 * @param maxAgeMs the age of a producer's timestamp beyond which retention may delete the record, or
 *     {@link Long#MAX_VALUE}
 */
public record ProduceRules(long imageIndex, int maxBatchBytes, boolean compacted, Compression compression,
    long idempotencyWindowMs, long maxAgeMs) {
  /** The most expired records that an error lists. */
  private static final int MAX_REPORTED = 1_000;

  public static ProduceRules of(MetadataImage image, TopicImage topic) {
    TopicSettings settings = image.settings(topic);
    return new ProduceRules(image.index(), settings.maxMessageBytes(), settings.compacts(),
        Compression.ofTopicSetting(settings.compressionType()).orElse(Compression.NONE),
        settings.idempotencyWindowMs(),
        settings.deletes() && settings.retentionMs() >= 0 && !settings.logAppendTime() ? settings.retentionMs()
            : Long.MAX_VALUE);
  }

  /**
   * Returns a topic to which clients may produce.
   *
   * @throws OttlaException if the topic does not exist or is internal
   */
  public static TopicImage writableTopic(MetadataImage image, String name) {
    TopicImage topic =
        image.topic(name).orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic " + name + " not found."));
    requireNotInternal(image, topic);
    return topic;
  }

  public static void requireNotInternal(MetadataImage image, TopicImage topic) {
    if (image.isInternal(topic)) {
      throw ErrorCode.INVALID_REQUEST
          .exception("Topic " + topic.name() + " is internal: only the cluster writes to it.");
    }
  }

  /** Returns the memory for sending records to this many partitions, each of which has one batch in flight. */
  long batchMemory(long recordBytes, int partitions) {
    return ProduceRequest.COPIES * Math.min(recordBytes + (long) PartitionWrite.BATCH_OVERHEAD * partitions,
        (long) maxBatchBytes * partitions);
  }

  /**
   * Rejects the records that retention may delete as soon as they are written.
   *
   * @param indexes the positions of the records that go to this topic
   * @throws OttlaException RECORD_EXPIRED with the first such records as {@code errors}
   */
  public void requireUnexpired(ProducerRecords records, IntStream indexes, long nowMs) {
    int[] expired = indexes.filter(i -> records.timestamp(i) >= 0 && nowMs - records.timestamp(i) > maxAgeMs)
        .limit(MAX_REPORTED).toArray();
    if (expired.length > 0) {
      IntFunction<String> problem = index -> "The timestamp " + Instant.ofEpochMilli(records.timestamp(index))
          + " is older than the topic's retention.ms (" + maxAgeMs + "), so the record could be deleted immediately. "
          + "Raise retention.ms, or omit the timestamp.";
      throw new OttlaException(ErrorCode.RECORD_EXPIRED,
          "Record " + expired[0] + " has expired, so no record was written. " + problem.apply(expired[0]),
          Map.of("errors", Arrays.stream(expired)
              .mapToObj(index -> error(index, problem.apply(index))).toList()));
    }
  }

  private static Map<String, Object> error(int index, String message) {
    Map<String, Object> error = new LinkedHashMap<>();
    error.put("record", index);
    error.put("path", "");
    error.put("message", message);
    return error;
  }

  /** Like {@link #requireUnexpired(ProducerRecords, IntStream, long)}, for a command whose handling is strict. */
  void requireUnexpired(ProduceCommand command, ProducerRecords records, long nowMs) {
    if (command.handling() == Handling.STRICT && maxAgeMs != Long.MAX_VALUE) {
      requireUnexpired(records, IntStream.range(0, records.size()), nowMs);
    }
  }

  /** Returns the failure of an invalid record, or null if the record may be sent to this partition. */
  public RecordResult.@Nullable Failed rejection(ProducerRecords records, int index, int partition,
      SchemaCheck schema, Handling handling) {
    if (partition == PartitionChooser.UNKNOWN) {
      return new RecordResult.Failed(null, ErrorCode.UNKNOWN_PARTITION,
          "Partition " + records.partition(index) + " not found.");
    }
    long size = PartitionWrite.BATCH_OVERHEAD + records.maxSizeInBatch(index);
    if (size > maxBatchBytes) {
      return new RecordResult.Failed(partition, ErrorCode.RECORD_TOO_LARGE,
          "The record takes up to " + size + " bytes in a batch; max.message.bytes is " + maxBatchBytes + ".");
    }
    if (compacted && !records.hasKey(index)) {
      return new RecordResult.Failed(partition, ErrorCode.INVALID_REQUEST,
          "The topic is compacted, so every record needs a key.");
    }
    String tooManyHeaders =
        handling == Handling.LENIENT ? null : BatchValidator.headerCountProblem(records.headers(index).size());
    if (tooManyHeaders != null) {
      return new RecordResult.Failed(partition, ErrorCode.INVALID_REQUEST, tooManyHeaders);
    }
    long timestamp = records.timestamp(index);
    // The leader performs the other timestamp checks against its own clock.
    return timestamp == ProducerRecords.NONE || timestamp >= 0 ? schema.rejection(index, partition)
        : new RecordResult.Failed(partition, ErrorCode.INVALID_TIMESTAMP, "Timestamp " + timestamp + " is negative.");
  }
}
