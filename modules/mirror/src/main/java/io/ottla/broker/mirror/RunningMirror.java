package io.ottla.broker.mirror;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.mirror.core.BrokerStatus;
import io.ottla.broker.mirror.core.SwitchReport;
import io.ottla.broker.partition.CopyLeader;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One mirror on this broker: a thread that routes its partitions, and one that synchronizes it. Thread-safe. */
final class RunningMirror implements AutoCloseable {
  private static final long TICK_MS = 100;
  private static final int TICKS_PER_REFRESH = 20;

  private final String name;
  private final String sourceClusterId;
  private final MirrorServices services;
  private final MirrorMetrics metrics;
  private final SourceHolder sources;
  private final PartitionRouter router;
  private final Synchronizer synchronizer;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  RunningMirror(Mirror mirror, MirrorServices services, MeterRegistry registry) {
    this.name = mirror.name();
    this.sourceClusterId = mirror.sourceClusterId();
    this.services = services;
    this.metrics = new MirrorMetrics(registry, name);
    this.sources = new SourceHolder(name, services);
    this.router = new PartitionRouter(name, services, metrics);
    this.synchronizer = new Synchronizer(name, services, sources);
  }

  void start() {
    metrics.bind(new MirrorMetrics.Gauges(
        () -> mirroring().mapToLong(task -> Objects.requireNonNullElse(task.status().lag(), 0L)).sum(),
        () -> mirroring().mapToLong(CopyTask::lagMs).max().orElse(0), synchronizer::ageMs, this::failedTopics,
        synchronizer::strandedOffsets));
    var _ = NodeThreads.start("ottla-mirror-route", this::route);
    var _ = NodeThreads.start("ottla-mirror-sync", this::synchronize);
  }

  /** Returns false if the mirror has been deleted and created again for another cluster. */
  boolean isFor(Mirror mirror) {
    return sourceClusterId.equals(mirror.sourceClusterId());
  }

  private void route() {
    for (int tick = 0; !Futures.await(closed, TICK_MS); tick = (tick + 1) % TICKS_PER_REFRESH) {
      if (tick == 0) {
        sources.refresh();
      }
      router.tick(sources::get);
    }
    router.stop();
  }

  /** Runs a round periodically, and soon after a change of the mirror's definition or of this broker's role. */
  private void synchronize() {
    List<Object> last = List.of();
    long dueMs = 0;
    while (!Futures.await(closed, TICK_MS)) {
      List<Object> current = List.of(synchronizer.isActive(),
          Optional.ofNullable(services.view().image().mirrors().all().get(name)));
      if (!current.equals(last) || services.clock().millis() >= dueMs) {
        last = current;
        dueMs = services.clock().millis() + Synchronizer.PERIOD_MS;
        synchronizer.round();
      }
    }
  }

  private Stream<CopyTask> mirroring() {
    return router.tasks().stream().filter(task -> task.topic().state() == MirrorTopic.State.MIRRORING);
  }

  private long failedTopics() {
    return !synchronizer.isActive() ? 0
        : services.view().image().mirrors().topicsOf(name).values().stream()
            .filter(topic -> topic.state() == MirrorTopic.State.FAILED).count();
  }

  BrokerStatus status() {
    List<BrokerStatus.Partition> partitions = new ArrayList<>(router.tasks().stream().map(CopyTask::status).toList());
    MetadataImage image = services.view().image();
    Map<String, MirrorTopic> topics = image.mirrors().topicsOf(name);
    for (LocalReplica replica : services.replicas().get()) {
      MirrorTopic topic = topics.get(replica.topic());
      int number = replica.id().partition();
      if (topic != null && topic.topicId().equals(replica.id().topicId()) && number < topic.promotedEpochs().size()
          && replica.leads()) {
        image.partition(topic.topicId(), number).flatMap(state -> promoted(topic, replica, state.leaderEpoch()))
            .ifPresent(partitions::add);
      }
    }
    return new BrokerStatus(partitions, synchronizer.status());
  }

  /** The first offset of the promotion's epoch is final once a high watermark of that or a later epoch is known. */
  private static Optional<BrokerStatus.Partition> promoted(MirrorTopic topic, LocalReplica replica, int epoch) {
    int number = replica.id().partition();
    OptionalLong end = new CopyLeader(replica, epoch).committedEnd();
    return end.isEmpty() ? Optional.empty()
        : Optional
            .of(new BrokerStatus.Partition(topic.topicId(), number, epoch, end.getAsLong(), null, null, null, null,
                false, null, replica.log().endOffsetForEpoch(topic.promotedEpochs().get(number) - 1).endOffset(),
                null, null));
  }

  SwitchReport promote(MirrorPeers.PromoteRequest request) {
    if (!synchronizer.isActive()) {
      throw ErrorCode.LEADER_NOT_AVAILABLE
          .exception("Another broker has taken over the mirror's synchronization. Retry the request.");
    }
    return new Promotion(request, services, synchronizer, sources).run();
  }

  void skip(MirrorPeers.SkipRequest request) {
    TopicIdPartition id = new TopicIdPartition(request.topicId(), request.partition());
    router.tasks().stream().filter(task -> task.leader().replica().id().equals(id))
        .forEach(task -> task.copy().acceptEmptyEnd(request.offset()));
  }

  /** Waits for no thread, so that a silent source cannot delay a shutdown. */
  @Override
  public void close() {
    closed.complete(true);
    sources.close();
    metrics.close();
  }
}
