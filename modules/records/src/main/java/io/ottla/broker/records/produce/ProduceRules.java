package io.ottla.broker.records.produce;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.record.Compression;
import org.jspecify.annotations.Nullable;

/**
 * The topic settings that apply to produce requests, cached for one metadata image.
 *
 * @param imageIndex the index of the image that the settings were read from
 * @param compacted whether the topic is compacted, so that every record needs a key
 */
public record ProduceRules(long imageIndex, int maxBatchBytes, boolean compacted, Compression compression,
    long idempotencyWindowMs) {
  public static ProduceRules of(MetadataImage image, TopicImage topic) {
    TopicSettings settings = image.settings(topic);
    return new ProduceRules(image.index(), settings.maxMessageBytes(), settings.compacts(),
        Compression.ofTopicSetting(settings.compressionType()).orElse(Compression.NONE),
        settings.idempotencyWindowMs());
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

  /** Returns the failure of an invalid record, or null if the record may be sent to this partition. */
  public RecordResult.@Nullable Failed rejection(ProducerRecords records, int index, int partition,
      SchemaCheck schema) {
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
    long timestamp = records.timestamp(index);
    // The leader performs the other timestamp checks against its own clock.
    return timestamp == ProducerRecords.NONE || timestamp >= 0 ? schema.rejection(index, partition)
        : new RecordResult.Failed(partition, ErrorCode.INVALID_TIMESTAMP, "Timestamp " + timestamp + " is negative.");
  }
}
