package io.ottla.broker.metrics;

import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.stats.TrafficHistory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.replica.TrafficReport;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the traffic of the partitions that this broker serves in a {@link TrafficHistory}. The Micrometer counters
 * cannot be sampled instead: they mix internal topics into a shared series, and restart when a replica closes.
 * Thread-safe.
 */
public final class TrafficRecorder implements PartitionObserver {
  private final Supplier<MetadataImage> images;
  private final LongSupplier wallClock;
  private final TrafficHistory history;

  public TrafficRecorder(Supplier<MetadataImage> images, LongSupplier wallClock) {
    this.images = images;
    this.wallClock = wallClock;
    this.history = new TrafficHistory(wallClock.getAsLong(), topic -> images.get().topic(topic).isPresent());
  }

  @Override
  public void appended(String topic, long records, int bytes) {
    MetadataImage image = images.get();
    image.topic(topic).ifPresent(
        known -> history.produced(wallClock.getAsLong(), known.id(), image.isInternal(known), records, bytes));
  }

  @Override
  public void stateAppended(String topic, long records, int bytes) {
    appended(topic, records, bytes);
  }

  @Override
  public void acknowledged(long appendNanos, long acksNanos) {
    history.acknowledged(wallClock.getAsLong(), appendNanos + acksNanos);
  }

  @Override
  public void read(String topic, int bytes, long nanos) {
    MetadataImage image = images.get();
    image.topic(topic)
        .ifPresent(known -> history.consumed(wallClock.getAsLong(), known.id(), image.isInternal(known), bytes));
  }

  /** Returns the end of the last complete step. */
  public long endMs() {
    return TrafficHistory.startOfStep(wallClock.getAsLong());
  }

  /** @param topic the topic, or null for the total */
  public TrafficReport report(long endMs, @Nullable UUID topic) {
    return history.report(wallClock.getAsLong(), endMs, topic);
  }
}
