package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.terminal.CommandFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Reads a {@link BackupPoint} with ordinary requests if the cluster cannot take one, and detects the transactions that
 * overlap these requests. It samples the ends of the partitions before and after the groups' offsets. A transaction can
 * be split only if its coordinator lists it between the samples, if it is open in the second sample, or if it has a
 * marker between the samples. A marker is an offset without a record.
 */
final class OverlapCheck {
  /** The sooner a sample is complete, the fewer transactions overlap it. */
  private static final int CONCURRENT_PARTITIONS = 16;

  private final ClusterClient client;
  private final Topics topics;
  private final Map<Partition, Long> firstSample = new HashMap<>();
  /** The number of offsets between the samples at which the backup has not seen a record. */
  private final Map<Partition, Long> unseen = new ConcurrentHashMap<>();
  private boolean open;

  OverlapCheck(ClusterClient client) {
    this.client = client;
    this.topics = new Topics(client);
  }

  BackupPoint readPoint() {
    sample().forEach((topic, ranges) -> {
      for (int number = 0; number < ranges.size(); number++) {
        firstSample.put(new Partition(topic, number), ranges.get(number).highWatermark());
      }
    });
    open = mayHaveOpenTransactions();
    var groups = StoredGroups.read(client);
    Map<String, BackupPoint.Topic> ends = new HashMap<>();
    sample().forEach((topic, ranges) -> {
      for (int number = 0; number < ranges.size(); number++) {
        Partition partition = new Partition(topic, number);
        Offsets range = ranges.get(number);
        open |= range.end() < range.highWatermark();
        unseen.put(partition, range.highWatermark() - firstSample.getOrDefault(partition, 0L));
      }
      ends.put(topic, new BackupPoint.Topic("",
          ranges.stream().map(range -> new BackupPoint.End(range.highWatermark(), Map.of())).toList()));
    });
    return new BackupPoint(ends, groups);
  }

  private Map<String, List<Offsets>> sample() {
    Map<String, List<Offsets>> all = new HashMap<>();
    for (Summary topic : RecordBackup.userTopics(topics)) {
      all.put(topic.name(), IntStream.range(0, topic.partitions()).boxed()
          .gather(Gatherers.mapConcurrent(CONCURRENT_PARTITIONS,
              number -> OpenTransactions.offsets(topics, new Partition(topic.name(), number))))
          .takeWhile(Optional::isPresent).map(Optional::orElseThrow).toList());
    }
    return all;
  }

  private boolean mayHaveOpenTransactions() {
    try {
      return !client.get("/transactions?limit=1").path("transactions").isEmpty();
    } catch (CommandFailure unavailable) {
      return true;
    }
  }

  /** Counts a record that the backup has copied after {@link #readPoint}. Thread-safe. */
  void onRecord(Partition partition, long offset) {
    if (offset >= firstSample.getOrDefault(partition, 0L)) {
      unseen.merge(partition, -1L, Long::sum);
    }
  }

  /** Returns whether a transaction may be split. All records must have been copied. */
  boolean hasOverlap() {
    return open || unseen.values().stream().anyMatch(count -> count > 0);
  }
}
