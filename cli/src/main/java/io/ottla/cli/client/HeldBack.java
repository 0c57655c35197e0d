package io.ottla.cli.client;

import io.ottla.cli.terminal.Console;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The offsets of a partition that an open transaction keeps from the consumers of committed records. It names no
 * transaction, so a user who may see the partition's end offset may see it too.
 *
 * @param from the last stable offset
 * @param to the high watermark, which is exclusive
 */
public record HeldBack(String topic, int partition, long from, long to) {
  private static final int MAX_LINES = 10;

  public static Optional<HeldBack> of(String topic, int partition, Topics.Offsets offsets) {
    return of(topic, partition, offsets.end(), offsets.highWatermark());
  }

  /** Reads an entry of {@link Groups#lags}. */
  public static Optional<HeldBack> ofLag(JsonNode lag) {
    return of(lag.path("topic_name").asString(), lag.path("partition_id").asInt(), lag.path("log_end_offset").asLong(),
        lag.path("high_watermark").asLong());
  }

  /** Reads a partition of {@link Topics#replicas}, which has no offsets if its leader did not respond. */
  public static Optional<HeldBack> ofReplicas(String topic, JsonNode partition) {
    long end = partition.path("high_watermark").asLong();
    return of(topic, partition.path("partition").asInt(), partition.path("last_stable_offset").asLong(end), end);
  }

  private static Optional<HeldBack> of(String topic, int partition, long from, long to) {
    return from < to ? Optional.of(new HeldBack(topic, partition, from, to)) : Optional.empty();
  }

  /** Adds the number of offsets to the JSON description of the partition. */
  public void addTo(ObjectNode described) {
    described.put("held_back", to - from);
  }

  /** Prints the partitions to standard error, so that the output that scripts read stays the same. */
  public static void report(Console console, List<HeldBack> partitions) {
    partitions.stream().limit(MAX_LINES).forEach(one -> console.printErr(one.topic + "-" + one.partition
        + ": an open transaction holds back "
        + (one.to - one.from == 1 ? "offset " + one.from : "offsets " + one.from + " to " + (one.to - 1))));
    if (partitions.size() > MAX_LINES) {
      console.printErr("partitions with open transactions: " + partitions.size() + " in total");
    }
    if (!partitions.isEmpty()) {
      console.printErr("`ottla transactions list` shows the open transactions");
    }
  }
}
