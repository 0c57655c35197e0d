package io.ottla.broker.mirror;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.mirror.core.Obstacle;
import io.ottla.broker.mirror.core.SettingChanges;
import io.ottla.broker.mirror.core.SourceChanges;
import io.ottla.broker.mirror.source.Source;
import io.ottla.broker.mirror.source.SourceErrors;
import io.ottla.broker.mirror.source.SourceMetadata;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.wire.admin.MirrorRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a mirror's topics the partitions and settings of the source, creates selected ones, and fails others. */
final class TopicSync {
  private static final Logger LOG = LoggerFactory.getLogger(TopicSync.class);

  private final MirrorServices services;
  private final AdminGateway admin;
  private final SourceChanges changes = new SourceChanges();
  /** The result of the last round, which outlasts a topic's switch or failure. */
  private Map<String, List<SettingChanges.Omission>> lastOmissions = Map.of();
  private long lastIndex;

  /**
   * @param verified the mirroring topics whose source is unchanged
   * @param problems why topics could not be created or synchronized, by topic
   */
  record Result(SourceMetadata metadata, List<MirrorTopic> verified, List<String> conflicts,
      Map<String, List<SettingChanges.Omission>> omissions, SortedMap<String, String> problems) {
    /** Returns the messages of the omissions, by topic. */
    Map<String, List<String>> warnings() {
      return omissions.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey,
          topic -> topic.getValue().stream().map(SettingChanges.Omission::message).toList()));
    }

    /** Returns the omissions of the topics that await their switch, the obstacles first. */
    List<Obstacle> obstaclesOf(Collection<MirrorTopic> topics) {
      return topics.stream().filter(topic -> topic.state() != MirrorTopic.State.PROMOTED).map(MirrorTopic::topic)
          .flatMap(topic -> omissions.getOrDefault(topic, List.of()).stream().map(one -> one.in(topic)))
          .sorted(Comparator.comparing(entry -> !entry.acceptable())).toList();
    }
  }

  TopicSync(MirrorServices services) {
    this.services = services;
    this.admin = services.admins().admin(List.of());
  }

  void interrupt() {
    changes.reset();
  }

  /** @param diverged the topics with a partition that has reported a divergence before this call */
  Result run(Source source, Mirror mirror, Set<UUID> diverged) {
    MetadataImage image = services.view().image();
    Map<String, MirrorTopic> known = image.mirrors().topicsOf(mirror.name());
    SourceMetadata metadata = read(source, mirror, known.keySet());
    Result result = new Result(metadata, new ArrayList<>(), new ArrayList<>(), new HashMap<>(), new TreeMap<>());
    metadata.errors().forEach((name, error) -> {
      MirrorTopic topic = known.get(name);
      if (topic == null ? mirror.selectsTopic(name) : topic.state() == MirrorTopic.State.MIRRORING) {
        result.problems().put(name, error);
      }
    });
    verify(known.values(), diverged, result);
    List<String> missing = new ArrayList<>();
    metadata.topics().keySet().stream().filter(name -> mirror.selectsTopic(name) && !known.containsKey(name))
        .forEach(name -> (image.topic(name).isPresent() ? result.conflicts() : missing).add(name));
    result.omissions().putAll(lastOmissions);
    result.omissions().keySet().retainAll(known.keySet());
    List<String> switched = known.values().stream().filter(topic -> topic.state() == MirrorTopic.State.PROMOTED)
        .map(MirrorTopic::topic).filter(name -> metadata.topics().containsKey(name) && !lastOmissions.containsKey(name))
        .toList();
    Source.Settings settings = source.settings(Stream
        .of(result.verified().stream().map(MirrorTopic::topic).toList(), missing, switched).flatMap(List::stream)
        .toList());
    switched.stream().filter(settings.topics()::containsKey).forEach(
        name -> result.omissions().put(name, changesOf(name, settingsOf(name, settings), Map.of()).omissions()));
    TopicIdentities identities = new TopicIdentities(services, source);
    for (MirrorTopic topic : result.verified()) {
      attempt(topic.topic(), result, () -> update(identities, topic, settings, result));
    }
    for (String name : missing) {
      attempt(name, result, () -> create(mirror, metadata.require(name), settings, result));
    }
    lastOmissions = result.omissions();
    if (lastIndex > services.view().image().index()) {
      admin.awaitApplied(lastIndex);
    }
    return result;
  }

  /** A list of all topics omits those that the mirror may not describe, so the missing ones are requested by name. */
  private static SourceMetadata read(Source source, Mirror mirror, Set<String> known) {
    Set<String> named = new TreeSet<>(known);
    mirror.topics().stream().filter(pattern -> !Mirror.isPrefix(pattern) && mirror.selectsTopic(pattern))
        .forEach(named::add);
    if (mirror.topics().stream().noneMatch(Mirror::isPrefix)) {
      return source.metadata(named);
    }
    SourceMetadata all = source.metadata(null);
    named.removeAll(all.topics().keySet());
    if (!named.isEmpty()) {
      SourceMetadata rest = source.metadata(named);
      all.topics().putAll(rest.topics());
      all.errors().putAll(rest.errors());
    }
    return all;
  }

  private void verify(Collection<MirrorTopic> known, Set<UUID> diverged, Result result) {
    List<SourceChanges.Sighting> sightings = known.stream()
        .filter(topic -> topic.state() == MirrorTopic.State.MIRRORING && !result.problems().containsKey(topic.topic()))
        .map(topic -> {
          SourceMetadata.Topic seen = result.metadata().topics().get(topic.topic());
          return new SourceChanges.Sighting(topic, seen != null, seen == null ? null : seen.id(),
              diverged.contains(topic.topicId()));
        }).toList();
    Map<MirrorTopic, MirrorTopic.Failure> failed = changes.observe(sightings, services.clock().millis());
    for (SourceChanges.Sighting seen : sightings) {
      MirrorTopic topic = seen.topic();
      MirrorTopic.Failure failure = failed.get(topic);
      attempt(topic.topic(), result, () -> {
        if (failure != null) {
          commit(MirrorRequest.Mark.failed(topic, failure));
          LOG.error("event=mirror_topic_failed mirror={} topic={} reason={}", topic.mirror(), topic.topic(), failure);
        } else {
          var _ = result.metadata().require(topic); // reports a change that is not confirmed yet
          result.verified().add(topic);
        }
      });
    }
  }

  private void create(Mirror mirror, SourceMetadata.Topic topic, Source.Settings settings, Result result) {
    Map<String, String> source = settingsOf(topic.name(), settings);
    SettingChanges wanted = SettingChanges.ofNewTopic(source, services.view().image());
    result.omissions().put(topic.name(), wanted.omissions());
    commit(new MirrorRequest.Sync(mirror.name(), topic.name(), null, topic.id(), topic.partitions(), wanted.values(),
        services.view().recordTimeMs(), SettingChanges.awaitedQueues(source)));
  }

  private void update(TopicIdentities identities, MirrorTopic topic, Source.Settings settings, Result result) {
    MetadataImage image = services.view().image();
    SourceMetadata.Topic original = result.metadata().require(topic);
    if (original.partitions() > TopicImage.partitionCount(image.topic(topic.topicId()).orElse(null))) {
      identities.require(topic);
      sync(topic, original, original.partitions(), Map.of(), null);
    }
    Map<String, String> source = settingsOf(topic.topic(), settings);
    int queues = SettingChanges.awaitedQueues(source);
    if (queues != AwaitedQueues.of(image, topic.topic())) {
      identities.require(topic);
      sync(topic, original, 0, Map.of(), queues);
    }
    SettingChanges wanted = changesOf(topic.topic(), source, Map.of());
    if (!wanted.values().isEmpty() || (topic.sourceTopicId() == null && original.id() != null)) {
      identities.require(topic);
      if (rejectionOf(topic, original, wanted.values()) != null) {
        wanted = storeSingly(topic, original, source, wanted);
      }
    }
    result.omissions().put(topic.topic(), wanted.omissions());
  }

  /** Stores the settings in the order of their names, so a rejected cleanup policy changes the retention to store. */
  private SettingChanges storeSingly(MirrorTopic topic, SourceMetadata.Topic original, Map<String, String> source,
      SettingChanges all) {
    Map<String, String> rejected = new HashMap<>();
    SettingChanges wanted = all;
    for (String name : TopicConfigs.all().keySet()) {
      String value = wanted.values().get(name);
      String rejection = value == null ? null : rejectionOf(topic, original, Map.of(name, value));
      if (rejection != null) {
        rejected.put(name, rejection);
        wanted = changesOf(topic.topic(), source, rejected);
      }
    }
    return wanted;
  }

  private SettingChanges changesOf(String topic, Map<String, String> source, Map<String, String> rejected) {
    MetadataImage image = services.view().image();
    return SettingChanges.of(source, image.configs(ConfigResource.topic(topic)), rejected, image);
  }

  /** Stores the settings, or returns why they conflict with the topic's local ones. */
  private @Nullable String rejectionOf(MirrorTopic topic, SourceMetadata.Topic original, Map<String, String> values) {
    try {
      sync(topic, original, 0, values, null);
      return null;
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.INVALID_CONFIG && e.code() != ErrorCode.TOPIC_SCHEMA_CONFLICT) {
        throw e;
      }
      return e.getMessage();
    }
  }

  private void sync(MirrorTopic topic, SourceMetadata.Topic original, int partitions, Map<String, String> values,
      @Nullable Integer awaitedQueues) {
    commit(new MirrorRequest.Sync(topic.mirror(), topic.topic(), topic.topicId(), original.id(), partitions, values,
        services.view().recordTimeMs(), awaitedQueues));
  }

  private static Map<String, String> settingsOf(String topic, Source.Settings settings) {
    Map<String, String> values = settings.topics().get(topic);
    if (values == null) {
      throw SourceErrors
          .of(settings.errors().getOrDefault(topic, "The source has returned no settings for topic " + topic + "."));
    }
    return values;
  }

  private void commit(MirrorRequest request) {
    lastIndex = Math.max(lastIndex, admin.commit(request).metadataIndex());
  }

  /** A failure affects only one topic, unless the controllers are unavailable. */
  private static void attempt(String topic, Result result, Runnable step) {
    try {
      step.run();
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.CONTROLLER_NOT_AVAILABLE || e.code().outcome() == Outcome.UNKNOWN) {
        throw e;
      }
      result.problems().put(topic, SourceErrors.printable(
          e.getMessage().contains(topic) ? e.getMessage() : "Topic " + topic + ": " + e.getMessage()));
    }
  }
}
