package io.ottla.broker.mirror;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.mirror.core.BrokerStatus;
import io.ottla.broker.mirror.core.MirrorReport;
import io.ottla.broker.mirror.core.MirrorStatus;
import io.ottla.broker.mirror.core.Obstacle;
import io.ottla.broker.mirror.core.SwitchReport;
import io.ottla.broker.mirror.core.UncopiedTopics;
import io.ottla.broker.mirror.source.Source;
import io.ottla.broker.mirror.source.SourceLogs;
import io.ottla.broker.mirror.source.SourceMetadata;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.wire.admin.MirrorRequest;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes a mirror's topics, settings and group offsets, if this broker has that role. A lock separates the rounds
 * from the steps of a promotion, whose final group offsets an older round would otherwise replace. Thread-safe.
 */
final class Synchronizer {
  static final long PERIOD_MS = 5_000;
  private static final long CATCH_UP_PERIOD_MS = 3_600_000;
  private static final int MAX_SKIPPED_GROUPS = 100;

  private final String name;
  private final MirrorServices services;
  private final SourceHolder sources;
  private final AdminGateway admin;
  private final TopicSync topics;
  private final GroupSync groups;
  private final Problems problems;
  private final ReentrantLock lock = new ReentrantLock(true);
  private final Map<String, List<Long>> sourceEnds = new ConcurrentHashMap<>();
  private volatile BrokerStatus.Sync status = BrokerStatus.Sync.NONE;
  private volatile long succeededAtMs;

  Synchronizer(String name, MirrorServices services, SourceHolder sources) {
    this.name = name;
    this.services = services;
    this.sources = sources;
    this.admin = services.admins().admin(List.of());
    this.topics = new TopicSync(services);
    this.groups = new GroupSync(services);
    this.problems = new Problems("mirror_sync_failed", name, services.clock());
    this.succeededAtMs = services.clock().millis();
  }

  boolean isActive() {
    return MirrorStatus.synchronizer(services.view().image()) == services.view().brokerId()
        && !services.view().outdated();
  }

  /** Returns null unless this broker is the synchronizer. */
  BrokerStatus.@Nullable Sync status() {
    BrokerStatus.Sync last = status;
    return isActive()
        ? new BrokerStatus.Sync(last.error(), last.conflicts(), last.warnings(), last.skippedGroups(),
            Map.copyOf(sourceEnds), last.uncopied())
        : null;
  }

  /** Returns the time since the last round without an error, or 0 on any other broker than the synchronizer. */
  long ageMs() {
    return isActive() ? services.clock().millis() - succeededAtMs : 0;
  }

  long strandedOffsets() {
    return !isActive() ? 0
        : services.view().image().mirrors().topicsOf(name).values().stream()
            .filter(topic -> !topic.promotedOffsets().isEmpty()).mapToLong(topic -> MirrorReport
                .stranded(topic.promotedOffsets(), sourceEnds.getOrDefault(topic.topic(), List.of())))
            .sum();
  }

  void round() {
    lock.lock();
    try {
      if (isActive()) {
        synchronize();
      } else {
        topics.interrupt();
        status = BrokerStatus.Sync.NONE;
        succeededAtMs = services.clock().millis();
      }
    } catch (RuntimeException e) {
      topics.interrupt();
      report(List.of(Problems.describe(e)), status.conflicts(), status.warnings(), status.skippedGroups(),
          status.uncopied());
    } finally {
      lock.unlock();
    }
  }

  private void synchronize() {
    MetadataImage image = services.view().image();
    Mirror mirror = image.mirrors().all().get(name);
    if (mirror == null) {
      return;
    }
    MirrorStatus progress = services.status(image, name);
    Collection<MirrorTopic> known = image.mirrors().topicsOf(name).values();
    known.forEach(topic -> storeProgress(image, topic, progress));
    if (mirror.paused()) {
      topics.interrupt();
      return;
    }
    Source source = sources.get();
    TopicSync.Result synced = topics.run(source, mirror, progress.partitions().values().stream()
        .filter(BrokerStatus.Partition::diverged).map(BrokerStatus.Partition::topicId).collect(Collectors.toSet()));
    readPromoted(source, synced.metadata(), known);
    Map<String, GroupSync.Target> targets = new HashMap<>();
    for (MirrorTopic topic : synced.verified()) {
      int partitions = TopicImage.partitionCount(image.topic(topic.topicId()).orElse(null));
      // Without topic ids, only the records show that the offsets belong to the same topic.
      if (topic.sourceTopicId() != null || progress.isChecked(topic.topicId(), partitions, PERIOD_MS)) {
        targets.put(topic.topic(),
            new GroupSync.Target(topic.topicId(), number -> progress.endOffset(topic.topicId(), number)));
      }
    }
    GroupSync.Result copied;
    try {
      copied = groups.run(source, mirror, synced.metadata().brokers(), targets, false);
    } catch (OttlaException e) {
      copied = new GroupSync.Result(List.of("Cannot copy group offsets. " + e.getMessage()), List.of(), List.of());
    }
    List<Obstacle> uncopied = Stream
        .of(UncopiedTopics.of(services.view().image(), mirror, synced.metadata().topics().keySet(), synced.problems()),
            synced.obstaclesOf(services.view().image().mirrors().topicsOf(name).values()), copied.obstacles())
        .flatMap(entries -> entries.stream().limit(SwitchReport.MAX_ENTRIES)).toList();
    report(Stream.concat(synced.problems().values().stream(), copied.problems().stream()).toList(), synced.conflicts(),
        synced.warnings(), copied.skipped().stream().limit(MAX_SKIPPED_GROUPS).toList(), uncopied);
  }

  private void storeProgress(MetadataImage image, MirrorTopic topic, MirrorStatus progress) {
    if (topic.state() == MirrorTopic.State.PROMOTED && topic.promotedOffsets().isEmpty()) {
      List<Long> offsets =
          progress.all(topic.topicId(), topic.promotedEpochs().size(), BrokerStatus.Partition::promotedOffset);
      if (offsets != null) {
        admin.commit(MirrorRequest.Mark.promotedAt(topic, offsets));
      }
    } else if (topic.state() == MirrorTopic.State.MIRRORING) {
      image.topic(topic.topicId()).filter(local -> image.settings(local).compacts())
          .map(local -> progress.all(local.id(), local.partitions().size(), BrokerStatus.Partition::caughtUpAtMs))
          .map(times -> Collections.min(times)).filter(timeMs -> timeMs - topic.caughtUpAtMs() >= CATCH_UP_PERIOD_MS)
          .ifPresent(timeMs -> admin.commit(MirrorRequest.Mark.caughtUp(topic, timeMs)));
    }
  }

  /** Reads the high watermarks from which the stranded offsets follow. A failure keeps the last reading. */
  private void readPromoted(Source source, SourceMetadata metadata, Collection<MirrorTopic> known) {
    Map<String, SourceMetadata.Topic> promoted = new HashMap<>();
    for (MirrorTopic topic : known) {
      SourceMetadata.Topic original = metadata.topics().get(topic.topic());
      if (topic.state() != MirrorTopic.State.PROMOTED) {
        sourceEnds.remove(topic.topic());
      } else if (original != null && topic.isCopyOf(original.id())) {
        promoted.put(topic.topic(), original);
      }
    }
    SourceLogs.Offsets ends = source.logs()
        .highWatermarks(promoted.values().stream().flatMap(topic -> topic.leaders().values().stream()).toList());
    promoted.forEach((topic, original) -> {
      try {
        sourceEnds.put(topic, ends.of(original));
      } catch (OttlaException e) {
        // The operator may already have revoked the mirror's access to a promoted topic.
      }
    });
  }

  private void report(List<String> errors, List<String> conflicts, Map<String, List<String>> warnings,
      List<BrokerStatus.SkippedGroup> skipped, List<Obstacle> uncopied) {
    String error = errors.isEmpty() ? null
        : errors.getFirst() + (errors.size() > 1 ? " There are " + (errors.size() - 1) + " more errors." : "");
    status = new BrokerStatus.Sync(error, conflicts, warnings, skipped, Map.of(), uncopied);
    if (error == null) {
      succeededAtMs = services.clock().millis();
    } else {
      problems.log(error);
    }
  }

  /** The steps that a promotion runs between two rounds. */
  record Steps(TopicSync topics, GroupSync groups, Map<String, List<Long>> sourceEnds) {}

  /** Runs steps of a promotion, or throws MIRROR_CONFLICT if the current round does not end in time. */
  <T> T exclusively(long timeoutMs, Function<Steps, T> action) {
    try {
      if (!lock.tryLock(timeoutMs, TimeUnit.MILLISECONDS)) {
        throw ErrorCode.MIRROR_CONFLICT.exception("The synchronization has not finished in time. "
            + Objects.requireNonNullElse(status.error(), "The source may be unreachable."));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("This broker is stopping.");
    }
    try {
      return action.apply(new Steps(topics, groups, sourceEnds));
    } finally {
      lock.unlock();
    }
  }
}
