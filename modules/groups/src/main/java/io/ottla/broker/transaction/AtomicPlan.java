package io.ottla.broker.transaction;

import io.ottla.broker.records.produce.EncodedRecords;
import io.ottla.broker.records.produce.GuardedRouting;
import io.ottla.broker.records.produce.Handling;
import io.ottla.broker.records.produce.PartitionWrite;
import io.ottla.broker.records.produce.ProduceRequest;
import io.ottla.broker.records.produce.ProduceRules;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.broker.records.produce.RecordEncoder;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RequestMarker;
import io.ottla.broker.records.produce.SchemaCheck;
import io.ottla.broker.records.produce.Validation;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The records of an atomic write, encoded, validated and assigned to partitions with one metadata image. Immutable. */
final class AtomicPlan {
  private final ProducerRecords records;
  private final List<Integer> keySchemas = new ArrayList<>();
  private final List<Integer> partitionCounts = new ArrayList<>();
  private final Map<TopicIdPartition, Part> parts = new LinkedHashMap<>();

  /**
   * The records for one partition.
   *
   * @param indexes their positions in the request, in ascending order
   */
  record Part(String topic, TopicIdPartition partition, ProduceRules rules, List<Integer> indexes) {}

  /** @throws OttlaException if a topic does not exist or any record is invalid */
  AtomicPlan(AtomicWriteCommand command, RequestMarker marker, MetadataImage image, RecordValidator schemas,
      HeldMemory memory) {
    List<String> topics = command.topics();
    Map<String, List<Integer>> byTopic = new LinkedHashMap<>();
    for (int i = 0; i < topics.size(); i++) {
      byTopic.computeIfAbsent(topics.get(i), _ -> new ArrayList<>()).add(i);
    }
    Map<String, TopicImage> found = new LinkedHashMap<>();
    byTopic.keySet().forEach(name -> found.put(name, ProduceRules.writableTopic(image, name)));
    EncodedRecords encoded = command.encodings().namesSchemas() || found.values().stream().anyMatch(TopicImage::isTyped)
        ? new RecordEncoder(schemas.registry(), ProducerRecords.of(command.records()), command.encodings(),
            index -> Objects.requireNonNull(found.get(topics.get(index))), memory).encode(Validation.ALL_FIRST)
        : EncodedRecords.unchanged(command.records());
    records = encoded.records();
    GuardedRouting routing = new GuardedRouting(records, marker);
    byTopic.forEach((name, indexes) -> {
      assign(Objects.requireNonNull(found.get(name)), indexes, routing, image, command.handling());
      // The keys of one topic have one schema, and a record without a key may have none.
      keySchemas.add(indexes.stream().mapToInt(encoded::keySchemaId).max().orElseThrow());
    });
    SchemaCheck.requireAll(schemas.topicSchemas(), image, byTopic, encoded, memory);
  }

  /** Returns whether the image lacks a topic or partition that a record names. */
  static boolean namesUnknown(List<String> topics, ProducerRecords records, MetadataImage image) {
    for (int i = 0; i < topics.size(); i++) {
      Optional<TopicImage> topic = image.topic(topics.get(i));
      if (topic.isEmpty() || records.partition(i) >= topic.get().partitions().size()) {
        return true;
      }
    }
    return false;
  }

  private void assign(TopicImage topic, List<Integer> indexes, GuardedRouting routing, MetadataImage image,
      Handling handling) {
    ProduceRules rules = ProduceRules.of(image, topic);
    if (handling == Handling.STRICT) {
      rules.requireUnexpired(records, indexes.stream().mapToInt(Integer::intValue), routing.marker().timeMs());
    }
    int count = topic.partitions().size();
    partitionCounts.add(count);
    for (int index : indexes) {
      int partition = routing.partition(index, count, count);
      RecordResult.Failed rejection = rules.rejection(records, index, partition, SchemaCheck.PASSED, handling);
      if (rejection != null) {
        throw ProduceRequest.invalid(index, rejection);
      }
      parts.computeIfAbsent(new TopicIdPartition(topic.id(), partition),
          id -> new Part(topic.name(), id, rules, new ArrayList<>())).indexes().add(index);
      if (parts.size() > AtomicWriteCommand.MAX_PARTITIONS) {
        throw AtomicWriteCommand.tooManyPartitions();
      }
    }
  }

  ProducerRecords records() {
    return records;
  }

  /** Returns the partition count of each topic, in the order of the topics' first records. */
  List<Integer> partitionCounts() {
    return partitionCounts;
  }

  /** Returns the schema id of each topic's keys, or {@link RecordEncoder#NOT_ENCODED}, in the same order. */
  List<Integer> keySchemas() {
    return keySchemas;
  }

  Collection<Part> parts() {
    return parts.values();
  }

  /** Returns the error for the first partition that has no leader or too few in-sync replicas, or null. */
  @Nullable
  OttlaException unavailability(MetadataImage image) {
    for (Part part : parts.values()) {
      TopicImage topic = image.topic(part.partition().topicId()).orElse(null);
      if (topic == null) {
        continue; // the append reports the deletion
      }
      PartitionState state = topic.partitions().get(part.partition().partition());
      boolean leaderless = state.leader() == PartitionState.NO_LEADER;
      if (leaderless || state.isr().size() < image.effectiveMinIsr(topic, state)) {
        return (leaderless ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.NOT_ENOUGH_REPLICAS)
            .exception("Partition " + part.topic() + "-" + part.partition().partition()
                + (leaderless ? " has no leader" : " has fewer in-sync replicas than min.insync.replicas")
                + ", so nothing was written. Retry the request.");
      }
    }
    return null;
  }

  /** Returns an upper bound on the memory of the batches in flight, of which each partition has one at a time. */
  long batchMemory() {
    long total = 0;
    for (Part part : parts.values()) {
      long bytes = PartitionWrite.BATCH_OVERHEAD + part.indexes().stream().mapToLong(records::maxSizeInBatch).sum();
      total += Math.min(bytes, part.rules().maxBatchBytes());
    }
    return ProduceRequest.COPIES * total;
  }
}
