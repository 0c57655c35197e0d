package io.ottla.broker.queue;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.queue.QueueCall.Position;
import io.ottla.broker.records.RecordGateway;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Warns the client of one request that its change of a topic makes queues lose records. An instance must be created
 * before the change. A warning names only the queues that the client may describe. Methods block.
 */
public final class TopicChangeWarnings {
  /** The age of a backlog is checked in at most this many partitions. */
  private static final int AGE_PARTITIONS = 32;

  private final AuthorizedQueues queues;
  private final AuthorizedAdmin cluster;
  private final RecordGateway records;
  private final LongSupplier wallClock;
  private final MetadataImage before;

  public TopicChangeWarnings(AuthorizedQueues queues, AuthorizedAdmin cluster, RecordGateway records,
      LongSupplier wallClock) {
    this.queues = queues;
    this.cluster = cluster;
    this.records = records;
    this.wallClock = wallClock;
    this.before = cluster.image();
  }

  /** Returns the warnings for a topic that has been deleted. */
  public List<String> ofDeletion(String topic) {
    List<QueueDefinition> deleted = queuesOf(topic);
    List<QueueDefinition> stopped = before.queuesByTopic().withDeadLetterTopic(topic);
    List<String> warnings = new ArrayList<>();
    if (!deleted.isEmpty()) {
      warnings.add("Deleting the topic has also deleted " + names(deleted) + ", with all unsettled records.");
    }
    if (!stopped.isEmpty()) {
      warnings.add("The topic was the dead-letter topic of " + names(stopped) + ". Dead records now stay pending, and "
          + "deliveries stop when they reach max_in_flight. Create the topic again, or change dead_letter_topic.");
    }
    return warnings;
  }

  /**
   * Queries the positions in a partition whose records are about to be deleted.
   *
   * @return the warnings for the new log start offset
   */
  public LongFunction<List<String>> beforeDeletingRecords(TopicImage topic, int partition) {
    TopicIdPartition id = new TopicIdPartition(topic.id(), partition);
    Position lowest = cluster.allows(AclOperation.DELETE, topic.name())
        ? queues.positions(List.of(id), _ -> true).getOrDefault(id, Position.NONE) : Position.NONE;
    return start -> {
      if (Math.max(0, lowest.offset()) >= start) {
        return List.of();
      }
      return List.of(lowest.offset() < 0
          ? "The deleted records may include some that " + name(lowest) + " had not settled. A queue counts such "
              + "records as lost."
          : "The deleted records include offset " + lowest.offset() + ", which " + name(lowest) + " had not settled. "
              + "A queue counts such records as lost.");
    };
  }

  /**
   * Returns the warnings for valid changes that set or reset settings, whether they were applied or only validated.
   *
   * @param topic null for the cluster-wide defaults
   */
  public List<String> ofSettings(@Nullable String topic, List<Change> changes) {
    Collection<QueueDefinition> affected = topic == null ? before.queues().values()
        : Stream.concat(queuesOf(topic).stream(), before.queuesByTopic().withDeadLetterTopic(topic).stream()).toList();
    if (affected.isEmpty() || changes.isEmpty()) {
      return List.of();
    }
    ConfigResource resource = topic == null ? ConfigResource.CLUSTER : ConfigResource.topic(topic);
    MetadataImage after = MetadataDelta.apply(before, before.index() + 1, before.term(), changes.stream()
        .<MetadataRecord>map(one -> new MetadataRecord.ConfigRecord(resource, one.name(), one.value())).toList());
    Map<LossRisk, List<QueueDefinition>> added = new EnumMap<>(LossRisk.class);
    for (QueueDefinition queue : affected) {
      LossRisk.of(after, queue).stream().filter(risk -> !LossRisk.of(before, queue).contains(risk))
          .forEach(risk -> added.computeIfAbsent(risk, _ -> new ArrayList<>()).add(queue));
    }
    List<String> warnings = new ArrayList<>();
    added.forEach((risk, endangered) -> warnings.add(risk.message(names(endangered))));
    List<QueueDefinition> limited =
        affected.stream().filter(queue -> sizeLimit(after, queue) < sizeLimit(before, queue))
            .toList();
    if (!limited.isEmpty()) {
      warnings.add("retention.bytes does not wait for " + names(limited) + ", so a larger backlog loses records.");
    }
    Optional.ofNullable(topic).filter(name -> !queuesOf(name).isEmpty()).flatMap(before::topic)
        .flatMap(found -> expiredBacklog(found, after, true).or(() -> expiredBacklog(found, after, false)))
        .ifPresent(warnings::add);
    return warnings;
  }

  private static long sizeLimit(MetadataImage image, QueueDefinition queue) {
    return image.topic(queue.topicId()).map(image::settings).filter(TopicSettings::deletes)
        .map(TopicSettings::retentionBytes).filter(bytes -> bytes >= 0).orElse(Long.MAX_VALUE);
  }

  /** Returns a warning if a shorter retention has already ended for a record that a queue with this hold needs. */
  private Optional<String> expiredBacklog(TopicImage topic, MetadataImage after, boolean held) {
    long retentionMs = RecordLifetime.of(after, topic, held).retentionMs();
    long oldestMs = wallClock.getAsLong() - retentionMs;
    if (retentionMs >= RecordLifetime.of(before, topic, held).retentionMs() || oldestMs < 0) {
      return Optional.empty();
    }
    List<TopicIdPartition> partitions = IntStream.range(0, Math.min(AGE_PARTITIONS, topic.partitions().size()))
        .mapToObj(number -> new TopicIdPartition(topic.id(), number)).toList();
    try {
      return queues.positions(partitions, queue -> queue.holdsRetention() == held).entrySet().stream()
          .sorted(Comparator.comparingInt(one -> one.getKey().partition()))
          .filter(one -> one.getValue().offset() >= 0
              && one.getValue().offset() < records.offsetAt(topic.name(), one.getKey().partition(), oldestMs).offset())
          .findFirst().map(one -> "Records that " + name(one.getValue()) + " has not settled are older than the new "
              + RecordLifetime.retentionSettings(held) + ", so retention can delete them now.");
    } catch (OttlaException e) {
      return Optional.empty(); // the change has succeeded, and a missing leader must not fail its response
    }
  }

  private List<QueueDefinition> queuesOf(String topic) {
    return before.topic(topic).map(found -> before.queuesByTopic().of(found.id())).orElse(List.of());
  }

  private String name(Position position) {
    List<QueueDefinition> named = before.queues().named(position.queue());
    return named.isEmpty() ? "a queue" : names(named.subList(0, 1));
  }

  private String names(List<QueueDefinition> all) {
    return QueueNames.shown(cluster, all);
  }
}
