package io.ottla.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.replica.port.ReplicaAlarms;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Records the events of a broker's partitions as Micrometer metrics. */
public final class PartitionMetrics implements PartitionObserver {
  /** The maximum number of topics with their own time series. Topics that become active later share one series. */
  public static final int MAX_TOPICS = 200;
  private static final String OTHER_TOPICS = "_other";
  private static final Duration[] BUCKETS = Stream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000)
      .map(Duration::ofMillis).toArray(Duration[]::new);

  private final MeterRegistry registry;
  private final PartitionObserver history;
  private final Map<String, Timer> flushTimers = new ConcurrentHashMap<>();
  private final Map<ReplicaAlarms.Kind, Counter> alarms = new EnumMap<>(ReplicaAlarms.Kind.class);
  private final Counter shrunk;
  private final Counter expanded;
  private final Map<String, Traffic> topics = new ConcurrentHashMap<>();
  private final Traffic others;
  private final Timer queued;
  private final Timer appended;
  private final Timer acknowledged;
  private final Timer read;
  private final Counter followerBytes;
  private final Counter redirects;

  private record Traffic(Counter records, Counter bytesIn, Counter bytesOut) {}

  public PartitionMetrics(MeterRegistry registry, List<Path> logDirs) {
    this(registry, logDirs, NONE);
  }

  /**
   * Registers all meters at zero, except for the per-topic counters.
   *
   * @param history also receives the appends, acknowledgements and reads
   */
  public PartitionMetrics(MeterRegistry registry, List<Path> logDirs, PartitionObserver history) {
    this.history = history;
    this.registry = registry;
    logDirs.forEach(dir -> flushTimers.put(dir.toString(), flushTimer(dir.toString())));
    for (ReplicaAlarms.Kind kind : ReplicaAlarms.Kind.values()) {
      alarms.put(kind, Counter.builder("ottla.replica.alarms").tag("kind", kind.name().toLowerCase(Locale.ROOT))
          .description("Replication anomalies that may indicate lost records").register(registry));
    }
    this.shrunk = isrChanges("shrink");
    this.expanded = isrChanges("expand");
    this.others = traffic(OTHER_TOPICS);
    this.queued = phase("produce", "queue");
    this.appended = phase("produce", "local");
    this.acknowledged = phase("produce", "remote");
    this.read = phase("fetch", "local");
    this.followerBytes = Counter.builder("ottla.follower.read.bytes")
        .description("Bytes of records that clients consumed from this broker's followers").register(registry);
    this.redirects = Counter.builder("ottla.follower.read.redirects")
        .description("Fetches of a partition that this leader redirected to a follower in the consumer's rack")
        .register(registry);
  }

  private Timer flushTimer(String logDir) {
    return Timer.builder("ottla.log.force").tag("dir", logDir).description("Time to flush records to disk (fsync)")
        .serviceLevelObjectives(BUCKETS).register(registry);
  }

  private Timer phase(String operation, String phase) {
    return Timer.builder("ottla.request").tag("operation", operation).tag("phase", phase)
        .description(
            "Latency of a batch by phase: queue (until it is sent to the leader), local (access to the leader's log), "
                + "remote (until it is flushed and replicated)")
        .serviceLevelObjectives(BUCKETS).register(registry);
  }

  private Counter isrChanges(String kind) {
    return Counter.builder("ottla.isr.changes").tag("kind", kind)
        .description("ISR shrinks and expansions of the partitions that this broker leads").register(registry);
  }

  private Traffic traffic(String topic) {
    return new Traffic(
        Counter.builder("ottla.topic.records").tag("topic", topic).tag("direction", "in")
            .description("Records produced by clients, counted by the leader").register(registry),
        bytes(topic, "in"), bytes(topic, "out"));
  }

  private Counter bytes(String topic, String direction) {
    return Counter.builder("ottla.topic.bytes").tag("topic", topic).tag("direction", direction)
        .description("Bytes of records produced and consumed by clients, counted by the replica that served them")
        .register(registry);
  }

  private Traffic of(String topic) {
    Traffic known = topics.get(topic);
    if (known != null) {
      return known;
    }
    return topics.size() < MAX_TOPICS ? topics.computeIfAbsent(topic, this::traffic) : others;
  }

  @Override
  public void flushed(String logDir, long nanos) {
    flushTimers.computeIfAbsent(logDir, this::flushTimer).record(Duration.ofNanos(nanos));
  }

  @Override
  public void appended(String topic, long records, int bytes) {
    Traffic traffic = of(topic);
    traffic.records.increment(records);
    traffic.bytesIn.increment(bytes);
    history.appended(topic, records, bytes);
  }

  @Override
  public void stateAppended(String topic, long records, int bytes) {
    history.stateAppended(topic, records, bytes);
  }

  /** Records a batch's queue time, from when its first request was ready until it was sent to the leader. */
  public void queued(long nanos) {
    queued.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void acknowledged(long appendNanos, long acksNanos) {
    appended.record(appendNanos, TimeUnit.NANOSECONDS);
    acknowledged.record(acksNanos, TimeUnit.NANOSECONDS);
    history.acknowledged(appendNanos, acksNanos);
  }

  @Override
  public void read(String topic, int bytes, long nanos) {
    if (bytes > 0) {
      of(topic).bytesOut.increment(bytes);
      read.record(nanos, TimeUnit.NANOSECONDS);
      history.read(topic, bytes, nanos);
    }
  }

  @Override
  public void readFromFollower(int bytes) {
    followerBytes.increment(bytes);
  }

  @Override
  public void redirected() {
    redirects.increment();
  }

  @Override
  public void isrChanged(int before, int after) {
    (after < before ? shrunk : expanded).increment();
  }

  @Override
  public void alarm(ReplicaAlarms.Kind kind) {
    Objects.requireNonNull(alarms.get(kind)).increment();
  }

  /** Removes the topic's counters to free a slot for another topic. Further traffic restarts them at zero. */
  @Override
  public void closed(String topic) {
    Traffic gone = topics.remove(topic);
    if (gone != null) {
      Stream.of(gone.records, gone.bytesIn, gone.bytesOut).forEach(registry::remove);
    }
  }
}
