package io.ottla.broker.remote.status;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.remote.status.RemoteStatus.Activity;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.TopicSettings;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The metrics of tiered storage. They are computed on each scrape, and no label names a topic or a partition. */
public final class RemoteMetrics {
  private final RemoteStatus status;
  private final int brokerId;
  private final Supplier<MetadataImage> images;

  /** How long the oldest stable record of a partition has waited for its upload. */
  private record Lag(long ms, TopicSettings settings) {}

  public RemoteMetrics(MeterRegistry registry, RemoteStatus status, int brokerId, Supplier<MetadataImage> images,
      LongSupplier cachedBytes) {
    this.status = status;
    this.brokerId = brokerId;
    this.images = images;
    for (Counter counter : Counter.values()) {
      meter(counter).register(registry);
    }
    for (RemoteTopic.Kind kind : RemoteTopic.Kind.values()) {
      List.of(
          Gauge.builder("ottla.remote.stored.bytes", () -> storedBytes(kind))
              .description("Size in the bucket of the partitions that this broker leads"),
          Gauge.builder("ottla.remote.upload.lag.seconds", () -> lagMs(kind) / 1_000.0)
              .description("Longest time for which a stable record has waited for its upload"),
          Gauge.builder("ottla.remote.upload.overdue.seconds", () -> overdueMs(kind) / 1_000.0)
              .description("Longest time by which a record has exceeded remote.flush.ms, unless uploads are suspended"))
          .forEach(gauge -> gauge.tag("kind", kind.name().toLowerCase(Locale.ROOT)).register(registry));
    }
    Gauge.builder("ottla.remote.cache.bytes", cachedBytes::getAsLong)
        .description("Size of the chunk cache, including the space reserved for downloads").register(registry);
    Gauge.builder("ottla.remote.checkpoint.age.seconds", this::checkpointAgeSeconds)
        .description("Time since this broker wrote or confirmed a checkpoint, or NaN; use the cluster's minimum")
        .register(registry);
    Gauge.builder("ottla.remote.checkpoint.failing", () -> status.failure(Activity.CHECKPOINT) == null ? 0 : 1)
        .description("1 if this broker's last checkpoint failed or was incomplete").register(registry);
  }

  private FunctionCounter.Builder<RemoteStatus> meter(Counter counter) {
    return switch (counter) {
      case UPLOADED_BYTES -> transferred(counter, "upload");
      case DOWNLOADED_BYTES -> transferred(counter, "download");
      case UPLOAD_ERRORS -> errors(counter, "upload");
      case READ_ERRORS -> errors(counter, "read");
      case DELETE_ERRORS -> errors(counter, "delete");
      case CHECKPOINT_ERRORS -> errors(counter, "checkpoint");
      case DELETED_OBJECTS -> counter(counter, "ottla.remote.deleted.objects", "Objects deleted from the bucket");
      case ORPHANS -> counter(counter, "ottla.remote.orphans",
          "Objects of tiered partitions that a sweep deleted because no committed manifest lists them");
      case CORRUPT_OBJECTS -> counter(counter, "ottla.remote.corrupt.objects",
          "Times that this broker found an object missing or corrupt, or detached objects from a log");
    };
  }

  private FunctionCounter.Builder<RemoteStatus> transferred(Counter counter, String direction) {
    return counter(counter, "ottla.remote.transferred.bytes", "Bytes of records sent to and received from the bucket")
        .tag("direction", direction);
  }

  private FunctionCounter.Builder<RemoteStatus> errors(Counter counter, String operation) {
    return counter(counter, "ottla.remote.errors",
        "Failed operations of tiered storage; upload includes copying and restoring compacted partitions")
        .tag("operation", operation);
  }

  private FunctionCounter.Builder<RemoteStatus> counter(Counter counter, String name, String description) {
    return FunctionCounter.builder(name, status, from -> from.count(counter)).description(description);
  }

  private double checkpointAgeSeconds() {
    long ageMs = status.checkpointAgeMs();
    return ageMs == RemoteStatus.NONE ? Double.NaN : ageMs / 1_000.0;
  }

  private long storedBytes(RemoteTopic.Kind kind) {
    MetadataImage image = images.get();
    return image.remote().topics().entrySet().stream().filter(topic -> topic.getValue().kind() == kind)
        .flatMapToLong(topic -> topic.getValue().logs().entrySet().stream()
            .filter(log -> image.partition(topic.getKey(), log.getKey())
                .filter(state -> state.leader() == brokerId).isPresent())
            .mapToLong(log -> log.getValue().bytes()))
        .sum();
  }

  private long lagMs(RemoteTopic.Kind kind) {
    return lags(kind).mapToLong(Lag::ms).max().orElse(0);
  }

  private long overdueMs(RemoteTopic.Kind kind) {
    return lags(kind).filter(lag -> kind == RemoteTopic.Kind.COPY || !lag.settings().remoteCopyDisabled())
        .mapToLong(lag -> lag.ms() - lag.settings().remoteFlushMs()).reduce(0, Math::max);
  }

  /** Omits the reports of a former leader, which a task that waits for the bucket may not have removed yet. */
  private Stream<Lag> lags(RemoteTopic.Kind kind) {
    MetadataImage image = images.get();
    return status.partitions().entrySet().stream().mapMulti((report, lags) -> {
      long lagMs = status.lagMs(report.getValue());
      RemoteTopic remote = image.remote().topic(report.getKey().topicId());
      TopicImage topic = image.topic(report.getKey().topicId()).orElse(null);
      if (lagMs > 0 && remote != null && remote.kind() == kind && topic != null
          && topic.partition(report.getKey().partition()).filter(state -> state.leader() == brokerId).isPresent()) {
        lags.accept(new Lag(lagMs, image.settings(topic)));
      }
    });
  }
}
