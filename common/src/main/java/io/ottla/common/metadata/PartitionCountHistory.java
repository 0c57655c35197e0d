package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The earlier partition counts of a topic, oldest first. A broker needs them to find the records of a request with an
 * idempotency key that was routed before the topic grew. The history is stored as a topic setting that clients can
 * neither read nor change, in the form {@code count@untilMs,…}.
 */
public record PartitionCountHistory(List<Entry> entries) {
  /** The number of earlier counts that a topic keeps. */
  public static final int MAX_ENTRIES = 32;
  /** The time of a change whose request had no time. Such an entry never becomes too old to be used. */
  public static final long UNKNOWN_TIME = Long.MAX_VALUE;
  private static final String SETTING = "ottla.partition.count.history";

  /** @param untilMs when partitions were added, in milliseconds since the epoch */
  public record Entry(int partitions, long untilMs) {}

  public PartitionCountHistory {
    entries = List.copyOf(entries);
  }

  public static PartitionCountHistory of(MetadataImage image, TopicImage topic) {
    String stored = image.configs(ConfigResource.topic(topic.name())).get(SETTING);
    List<Entry> entries = new ArrayList<>();
    for (String entry : stored == null ? new String[0] : stored.split(",", -1)) {
      int at = entry.indexOf('@');
      entries.add(new Entry(Integer.parseInt(entry.substring(0, at)), Long.parseLong(entry.substring(at + 1))));
    }
    return new PartitionCountHistory(entries);
  }

  /** Returns the record that adds the topic's current count to its history. It belongs in the entry that grows it. */
  public static ConfigRecord recordOfGrowth(MetadataImage image, TopicImage topic, long timeMs) {
    List<Entry> entries = new ArrayList<>(of(image, topic).entries());
    entries.add(new Entry(topic.partitions().size(), timeMs));
    return new ConfigRecord(ConfigResource.topic(topic.name()), SETTING,
        entries.stream().skip(Math.max(0, entries.size() - MAX_ENTRIES))
            .map(entry -> entry.partitions() + "@" + entry.untilMs()).collect(Collectors.joining(",")));
  }

  /** Returns the earlier counts that the topic still had at or after the given time. */
  public List<Integer> countsSince(long timeMs) {
    return entries.isEmpty() ? List.of()
        : entries.stream().filter(entry -> entry.untilMs() >= timeMs).map(Entry::partitions).toList();
  }
}
