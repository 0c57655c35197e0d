package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.Console;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/**
 * A watchdog for the downloads of restored compacted topics. The partitions share the brokers' threads and rate limits,
 * so a download counts as stalled only if no awaited partition has grown within the timeout.
 */
final class DownloadWatch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  /** A status request makes every broker test the bucket, so it is much rarer than a poll. */
  private static final int CHECKS_PER_TIMEOUT = 4;
  private static final int MAX_NAMED_PARTITIONS = 10;
  private static final String PARTITION_ID = "partition_id";

  private final Console console;
  private final ClusterClient client;
  private final Duration timeout;
  /** The largest size that each partition has had. A new leader can report a smaller one. */
  private final Map<String, Long> sizes = new HashMap<>();
  /** The status of the partitions whose downloads have stalled, by topic. */
  private final Map<String, List<JsonNode>> stalled = new LinkedHashMap<>();

  DownloadWatch(Console console, ClusterClient client, Duration timeout) {
    this.console = console;
    this.client = client;
    this.timeout = timeout;
  }

  /** Waits until each topic is downloaded or has stalled, and reports the stalled ones. */
  void await(Collection<String> topics) throws InterruptedException {
    Deque<String> pending = new ArrayDeque<>(topics);
    pending.removeIf(this::isStalled);
    for (int idleChecks = 0; !awaitAll(pending, timeout.dividedBy(CHECKS_PER_TIMEOUT));) {
      Map<String, List<JsonNode>> downloading = new LinkedHashMap<>();
      pending.forEach(topic -> downloading.put(topic, downloadingPartitions(topic)));
      idleChecks = recordGrowth(downloading) ? 0 : idleChecks + 1;
      downloading.values().removeIf(List::isEmpty);
      if (idleChecks == CHECKS_PER_TIMEOUT) {
        stalled.putAll(downloading);
        downloading.forEach(this::report);
        return;
      }
      console.printErr("waiting for the download of " + downloading.values().stream().mapToInt(List::size).sum()
          + " partitions of compacted topics; `ottla storage status` shows their errors");
    }
  }

  boolean isStalled(String topic) {
    return stalled.containsKey(topic);
  }

  boolean isStalled(String topic, int partition) {
    return stalled.getOrDefault(topic, List.of()).stream().anyMatch(one -> one.path(PARTITION_ID).asInt() == partition);
  }

  Set<String> stalledTopics() {
    return stalled.keySet();
  }

  /** Removes downloaded topics from the head of the queue, and returns whether it is empty within the limit. */
  private boolean awaitAll(Deque<String> pending, Duration limit) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    while (!pending.isEmpty()) {
      if (client.get(BucketTopics.PATH + "/" + ClusterClient.segment(pending.getFirst()))
          .path("downloading_partitions").isEmpty()) {
        pending.removeFirst();
        continue;
      }
      long leftNanos = deadlineNanos - System.nanoTime();
      if (leftNanos <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.sleep(Math.min(leftNanos, POLL_INTERVAL.toNanos()));
    }
    return true;
  }

  private List<JsonNode> downloadingPartitions(String topic) {
    return client.get(client.cluster() + "/storage?topic=" + ClusterClient.segment(topic)).at("/topics/0/partitions")
        .valueStream().filter(one -> List.of("DOWNLOADING", "NO_LEADER").contains(one.path("state").asString()))
        .toList();
  }

  /** Returns whether a partition is larger than ever, or has finished since the last check. */
  private boolean recordGrowth(Map<String, List<JsonNode>> downloading) {
    Map<String, Long> current = new HashMap<>();
    downloading.forEach((topic, partitions) -> partitions.forEach(one -> {
      String name = name(topic, one);
      current.put(name, Math.max(sizes.getOrDefault(name, 0L), one.path("local_bytes").asLong()));
    }));
    boolean changed = !current.equals(sizes);
    sizes.clear();
    sizes.putAll(current);
    return changed;
  }

  private void report(String topic, List<JsonNode> partitions) {
    partitions.stream().limit(MAX_NAMED_PARTITIONS)
        .forEach(one -> console.printErr("warning: the download of partition "
            + name(topic, one) + " has made no progress for " + Durations.format(timeout.toMillis()) + ": "
            + cause(one)));
    console.printErr("warning: topic " + topic + " is incomplete, and " + partitions.size() + " of its partitions "
        + "reject clients. The brokers keep retrying, so fix the cause and run the same command again. If the copy "
        + "cannot be repaired, delete the topic, and restore it with `--topic " + topic + "` from the bucket or from a "
        + "directory");
  }

  private static String cause(JsonNode partition) {
    if (!partition.hasNonNull("local_bytes")) {
      return partition.hasNonNull("leader_id") ? "its leader does not respond" : "it has no leader";
    }
    return partition.path("last_error")
        .asString("its leader reports no error; if the bucket is slow or rate-limited, raise --download-timeout");
  }

  private static String name(String topic, JsonNode partition) {
    return topic + "-" + partition.path(PARTITION_ID).asInt();
  }
}
