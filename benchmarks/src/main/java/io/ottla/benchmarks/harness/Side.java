package io.ottla.benchmarks.harness;

import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.FlushControl;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.load.PreparedLoad;
import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A cluster whose flushes can be delayed. Its runs reuse one topic, because creating many partitions is slow. */
public final class Side {
  private static final double DELETE_SECONDS = 90;
  /** Journals and other processes can take this much space during a deletion. */
  private static final long OTHER_WRITES_BYTES = 500_000_000;

  private final Cluster cluster;
  private final FlushControl flushes;
  private final File disk;
  private @Nullable Topic topic;
  private Map<String, String> topicSettings = Map.of();
  private long storedBytes;
  private double loadSeconds;

  /** The cluster must not have started. */
  Side(Cluster cluster, Path directory) throws Exception {
    this.cluster = cluster;
    this.flushes = new FlushControl(directory);
    this.disk = directory.toFile();
    cluster.useFlushControl(flushes);
  }

  public Cluster cluster() {
    return cluster;
  }

  public FlushControl flushes() {
    return flushes;
  }

  /** Returns the mean of the brokers' flush counts. */
  public double flushesPerBroker() {
    return cluster.brokerIds().stream().mapToLong(flushes::count).average().orElseThrow();
  }

  /** Returns a topic in which every partition has records and its preferred leader. */
  public Topic topic(int partitions) {
    return topic(partitions, Map.of());
  }

  /** Like {@link #topic(int)}, with further topic settings. */
  public Topic topic(int partitions, Map<String, String> settings) {
    if (topic != null && topic.partitions().size() == partitions && settings.equals(topicSettings)) {
      topic.restoreLeaders();
      return topic;
    }
    deleteTopic();
    Map<String, String> all = new HashMap<>(settings);
    all.put("file.delete.delay.ms", "500");
    Topic created = cluster.createTopic(partitions, all);
    topic = created;
    topicSettings = settings;
    created.restoreLeaders();
    try (PreparedLoad load = PreparedLoad.of(created, 100)) {
      load.writeOnce();
    }
    return created;
  }

  /** Accounts for a run that has produced to the topic. */
  public void produced(long bytes, double seconds) {
    storedBytes += bytes * cluster.replicas();
    loadSeconds += seconds;
  }

  /** Returns the time for which the cluster has been under load. */
  public double loadSeconds() {
    return loadSeconds;
  }

  public long storedBytes() {
    return storedBytes;
  }

  public long freeBytes() {
    return disk.getUsableSpace();
  }

  /** Deletes the topic, and waits a limited time until most of its disk space is free. */
  public void deleteTopic() {
    if (topic == null) {
      return;
    }
    long expected = freeBytes() + storedBytes * 9 / 10 - OTHER_WRITES_BYTES;
    topic.close();
    topic = null;
    storedBytes = 0;
    for (long deadline = Wait.deadline(DELETE_SECONDS); freeBytes() < expected && System.nanoTime() < deadline;) {
      Wait.millis(250);
    }
  }
}
