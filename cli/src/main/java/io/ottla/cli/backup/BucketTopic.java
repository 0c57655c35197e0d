package io.ottla.cli.backup;

import io.ottla.cli.terminal.Console;
import java.util.List;
import java.util.OptionalLong;
import tools.jackson.databind.JsonNode;

/**
 * The records of a topic in a bucket, as the broker reports them. They keep their offsets.
 *
 * @param entry the topic's entry in the checkpoint
 * @param partitions empty if the bucket does not store the topic's records
 */
record BucketTopic(JsonNode entry, List<JsonNode> partitions) implements RestoredTopic {
  static final String REMOTE = "remote";

  static boolean isCopy(JsonNode entry) {
    return entry.path(REMOTE).path("kind").asString().equals("COPY");
  }

  String name() {
    return Restore.name(entry);
  }

  boolean isStored() {
    return entry.has(REMOTE);
  }

  @Override
  public int partitionCount() {
    return entry.path("partitions").asInt();
  }

  @Override
  public boolean isEmpty() {
    return partitions.stream().allMatch(one -> one.path("start_offset").asLong() == one.path("end_offset").asLong());
  }

  @Override
  public long start(int partition) {
    return partition < partitions.size() ? partitions.get(partition).path("start_offset").asLong() : 0;
  }

  @Override
  public long end(int partition) {
    return partition < partitions.size() ? partitions.get(partition).path("end_offset").asLong() : 0;
  }

  @Override
  public OptionalLong oldestFirstTimestamp() {
    return partitions.stream().map(one -> one.path("oldest_timestamp")).filter(JsonNode::isNumber)
        .mapToLong(JsonNode::asLong).min();
  }

  @Override
  public long largestPartitionBytes() {
    return partitions.stream().mapToLong(one -> one.path("bytes").asLong()).max().orElse(0);
  }

  /** Returns the topic's line in the command's output. */
  String summary(Console console) {
    if (!isStored()) {
      return "topic " + name() + " without records";
    }
    long offsets =
        partitions.stream().mapToLong(one -> one.path("end_offset").asLong() - one.path("start_offset").asLong()).sum();
    long bytes = partitions.stream().mapToLong(one -> one.path("bytes").asLong()).sum();
    return "topic " + name() + " with " + console.count(partitionCount(), "partition") + ", "
        + console.count(offsets, "offset") + " and " + bytes + " bytes";
  }

  /** Returns why partitions have fewer records than the checkpoint lists as uploaded. */
  List<String> losses() {
    return partitions.stream().filter(one -> one.hasNonNull("loss"))
        .map(one -> "partition " + name() + "-" + one.path("partition_id") + ": " + one.path("loss").asString())
        .toList();
  }
}
