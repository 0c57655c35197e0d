package io.ottla.broker.mirror;

import io.ottla.broker.mirror.core.Acceptance;
import io.ottla.broker.mirror.core.BrokerStatus;
import io.ottla.broker.mirror.core.MirrorStatus;
import io.ottla.broker.mirror.core.Obstacle;
import io.ottla.broker.mirror.core.Obstacle.Kind;
import io.ottla.broker.mirror.core.SwitchReport;
import io.ottla.broker.mirror.core.SwitchRules;
import io.ottla.broker.mirror.core.UncopiedTopics;
import io.ottla.broker.mirror.source.Source;
import io.ottla.broker.mirror.source.SourceLogs;
import io.ottla.broker.mirror.source.SourceMetadata;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.wire.admin.MirrorChecks;
import io.ottla.common.wire.admin.MirrorRequest;
import io.ottla.common.wire.admin.MirrorRequest.Switch.Action;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One request to promote topics without losing records. It runs on the synchronizing broker. The checks continue after
 * an obstacle, so that one report has all of them.
 */
final class Promotion {
  /** The least time for which the source's high watermarks must not change. */
  private static final long QUIET_MS = 2_000;
  private static final long POLL_MS = 100;
  /** The least time for the remaining checks of a blocked promotion, whose wait may have used up the timeout. */
  private static final long REPORT_MS = 10_000;

  private final MirrorPeers.PromoteRequest request;
  private final Acceptance acceptance;
  private final MirrorServices services;
  private final Synchronizer synchronizer;
  private final SourceHolder sources;
  /** The entries of the report, by id. */
  private final Map<String, Obstacle> found = new LinkedHashMap<>();
  private List<MirrorTopic> topics = List.of();
  private volatile long deadlineMs;
  private boolean committing;

  Promotion(MirrorPeers.PromoteRequest request, MirrorServices services, Synchronizer synchronizer,
      SourceHolder sources) {
    this.request = request;
    this.acceptance = request.acceptance();
    this.services = services;
    this.synchronizer = synchronizer;
    this.sources = sources;
    this.deadlineMs = services.clock().millis() + request.timeoutMs();
  }

  /** Promotes the topics, unless the request is a dry run or the returned report has an obstacle. */
  SwitchReport run() {
    try {
      add(SwitchRules.ofNames(image(), request.mirror(), request.topics()));
      if (!selected().isEmpty() || (request.topics() == null && !mirror().topics().isEmpty())) {
        checkState();
        if (!mirror().paused()) {
          promote(sources.get().within(this::remainingMs));
        }
      } else {
        checkAnyTopic();
      }
    } catch (OttlaException e) {
      if (committing || e.code() == ErrorCode.MIRROR_NOT_FOUND) {
        throw e;
      }
      block(e.getMessage());
    }
    return SwitchReport.of(topics.stream().map(MirrorTopic::topic).toList(), found.values(), acceptance);
  }

  private void promote(Source source) {
    SourceMetadata metadata = synchronizer.exclusively(remainingMs(), steps -> syncTopics(source, steps));
    Map<String, List<Long>> first = highWatermarks(source, metadata);
    long readAtMs = services.clock().millis();
    awaitCopies(first, readAtMs, false);
    long quietMs = readAtMs + QUIET_MS - services.clock().millis();
    if (quietMs > remainingMs()) {
      block("timeout_ms is too short: the source must be unchanged for 2 s.");
    }
    if (isBlocked()) {
      deadlineMs = Math.max(deadlineMs, services.clock().millis() + REPORT_MS);
    }
    Futures.sleep(Math.max(0, quietMs));
    if (!request.dryRun() && !isBlocked() && found.values().stream().anyMatch(one -> one.kind() == Kind.EMPTY_END)) {
      // A skip cannot be undone, so all checks precede it. They run again, because it can raise group offsets.
      var _ = synchronizer.exclusively(remainingMs(), steps -> finish(source, steps, first, false));
      if (isBlocked()) {
        return;
      }
      awaitCopies(first, readAtMs, true);
    }
    var _ = synchronizer.exclusively(remainingMs(), steps -> finish(source, steps, first, !request.dryRun()));
  }

  private SourceMetadata syncTopics(Source source, Synchronizer.Steps steps) {
    TopicSync.Result result = steps.topics().run(source, mirror(), Set.of());
    checkState();
    Map<String, String> problems = result.problems();
    add(topics.stream().map(MirrorTopic::topic).filter(problems::containsKey)
        .map(topic -> Kind.STATE.of(topic, Objects.requireNonNull(problems.get(topic)))).toList());
    add(result.obstaclesOf(topics));
    if (request.topics() == null) {
      add(UncopiedTopics.of(image(), mirror(), result.metadata().topics().keySet(), problems));
    }
    checkAnyTopic();
    return result.metadata();
  }

  /** Omits the topics whose high watermarks are unknown, and reports them. */
  private Map<String, List<Long>> highWatermarks(Source source, SourceMetadata metadata) {
    SourceLogs.Offsets offsets = source.logs().highWatermarks(healthy().stream()
        .map(topic -> metadata.topics().get(topic.topic())).filter(Objects::nonNull)
        .flatMap(topic -> topic.leaders().values().stream()).toList());
    Map<String, List<Long>> ends = new HashMap<>();
    for (MirrorTopic topic : healthy()) {
      try {
        ends.put(topic.topic(), offsets.of(metadata.require(topic)));
      } catch (OttlaException e) {
        add(List.of(Kind.STATE.of(topic.topic(), e.getMessage())));
      }
    }
    return ends;
  }

  /** A promotion that is already blocked waits only for the quiet period, so that its report comes early. */
  private void awaitCopies(Map<String, List<Long>> ends, long readAtMs, boolean maySkip) {
    while (true) {
      checkState();
      long readAgoMs = services.clock().millis() - readAtMs;
      MirrorStatus status = services.status(image(), request.mirror());
      List<Obstacle> obstacles = healthy().stream().flatMap(topic -> SwitchRules
          .ofProgress(topic, ends.getOrDefault(topic.topic(), List.of()), status, readAgoMs).stream()).toList();
      boolean isClear = obstacles.stream().noneMatch(acceptance::blocks);
      boolean isSkipping = maySkip && isClear && !isBlocked() && skipEmptyEnds(obstacles, status);
      if ((isClear && !isSkipping) || remainingMs() < POLL_MS || services.view().stopped()
          || (readAgoMs >= QUIET_MS && isBlocked())) {
        add(obstacles);
        if (isSkipping) {
          block("A partition has not skipped its empty end in time. Repeat the request.");
        }
        return;
      }
      Futures.sleep(POLL_MS);
    }
  }

  /** Asks the leaders to skip the accepted empty ends, and returns whether there are any. */
  private boolean skipEmptyEnds(List<Obstacle> accepted, MirrorStatus status) {
    List<Obstacle> ends = accepted.stream().filter(obstacle -> obstacle.kind() == Kind.EMPTY_END).toList();
    add(ends);
    Set<String> names = ends.stream().map(Obstacle::name).collect(Collectors.toSet());
    MetadataImage image = image();
    status.partitions().forEach((id, one) -> {
      Long offset = one.sourceStableOffset();
      if (offset != null
          && image.topic(id.topicId()).filter(topic -> names.contains(topic.name() + "-" + id.partition()))
              .isPresent()) {
        image.partition(id.topicId(), id.partition()).flatMap(state -> image.broker(state.leader()))
            .ifPresent(leader -> services.peers().skip(leader,
                new MirrorPeers.SkipRequest(request.mirror(), id.topicId(), id.partition(), offset)));
      }
    });
    return !ends.isEmpty();
  }

  private boolean finish(Source source, Synchronizer.Steps steps, Map<String, List<Long>> first, boolean mayCommit) {
    SourceMetadata metadata = syncTopics(source, steps);
    MirrorStatus copies = services.status(image(), request.mirror());
    add(healthy().stream().flatMap(
        topic -> SwitchRules.ofLeaders(topic, first.getOrDefault(topic.topic(), List.of()).size(), copies).stream())
        .toList());
    checkGroups(source, steps, metadata, copies);
    MirrorStatus status = services.status(image(), request.mirror());
    Map<String, List<Long>> second =
        highWatermarks(source, source.metadata(healthy().stream().map(MirrorTopic::topic).toList()));
    add(SwitchRules.ofWrites(healthy(), first, second, status));
    if (!synchronizer.isActive()) {
      block("Another broker has taken over the synchronization. Retry the request.");
    }
    if (mayCommit && !isBlocked()) {
      commit(second);
      steps.sourceEnds().putAll(second);
    }
    return true;
  }

  private void checkGroups(Source source, Synchronizer.Steps steps, SourceMetadata metadata, MirrorStatus copies) {
    Map<String, GroupSync.Target> targets = new HashMap<>();
    for (MirrorTopic topic : healthy()) {
      targets.put(topic.topic(),
          new GroupSync.Target(topic.topicId(), number -> copies.endOffset(topic.topicId(), number)));
    }
    GroupSync.Result groups = steps.groups().run(source, mirror(), metadata.brokers(), targets, true);
    groups.problems().forEach(this::block);
    add(groups.skipped().stream().map(BrokerStatus.SkippedGroup::obstacle).toList());
    add(groups.obstacles());
  }

  private void commit(Map<String, List<Long>> ends) {
    committing = true;
    Switches switches = new Switches(services, request.mirror(), request.caller());
    if (request.topics() == null) {
      switches.deselect();
    }
    switches.apply(topics.stream()
        .map(topic -> new MirrorRequest.Switch(topic.mirror(), topic.topic(), topic.topicId(),
            acceptance.blocks(SwitchRules.missingTombstones(topic)) ? Action.PROMOTE
                : Action.PROMOTE_WITHOUT_TOMBSTONES,
            Objects.requireNonNull(ends.get(topic.topic())).size(), null, 0))
        .toList());
  }

  /** Reads the selected topics again, and reports the obstacles in their state. */
  private void checkState() {
    topics = selected();
    add(SwitchRules.ofNames(image(), request.mirror(), request.topics()));
    add(SwitchRules.ofState(mirror(), topics));
  }

  private void checkAnyTopic() {
    if (request.topics() == null && image().mirrors().topicsOf(request.mirror()).isEmpty()) {
      block("The mirror has no topics to promote. Select topics that the source has.");
    }
  }

  /** Returns the selected topics whose state is no obstacle. */
  private List<MirrorTopic> healthy() {
    return topics.stream().filter(topic -> !found.containsKey(Kind.STATE.of(topic.topic(), "").id())).toList();
  }

  private void add(List<Obstacle> obstacles) {
    obstacles.forEach(obstacle -> found.putIfAbsent(obstacle.id(), obstacle));
  }

  /** The obstacles of the whole mirror have the same name, so their messages are joined. */
  private void block(String message) {
    Obstacle obstacle = Kind.MIRROR.of(request.mirror(), message);
    found.merge(obstacle.id(), obstacle, (old, _) -> old.message().contains(message) ? old
        : Kind.MIRROR.of(old.name(), old.message() + " " + message));
  }

  private boolean isBlocked() {
    return found.values().stream().anyMatch(acceptance::blocks);
  }

  private MetadataImage image() {
    return services.view().image();
  }

  private Mirror mirror() {
    return MirrorChecks.existing(image().mirrors(), request.mirror());
  }

  private List<MirrorTopic> selected() {
    return SwitchRules.select(image(), mirror().name(), request.topics());
  }

  private long remainingMs() {
    return deadlineMs - services.clock().millis();
  }
}
