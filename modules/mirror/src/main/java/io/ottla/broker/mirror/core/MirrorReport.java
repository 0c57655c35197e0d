package io.ottla.broker.mirror.core;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The description of a mirror for an operator. A null value is unknown or does not apply. */
public record MirrorReport(Mirror mirror, @Nullable String error, List<BrokerStatus.SkippedGroup> skippedGroups,
    List<Obstacle> uncopied, List<Topic> topics) {
  /** Most transactions end sooner, and need no warning. */
  private static final long LONG_TRANSACTION_MS = 5_000;

  /** @param stored null for a conflict */
  public record Topic(String name, @Nullable MirrorTopic stored, @Nullable Long lag, @Nullable Long stableLag,
      @Nullable Long lagMs, @Nullable Long strandedOffsets, List<String> warnings, List<Partition> partitions) {}

  public record Partition(int number, @Nullable Long endOffset, @Nullable Long sourceEndOffset, @Nullable Long lag,
      @Nullable Long openTransaction, @Nullable Long promotedOffset, @Nullable String error) {}

  public static MirrorReport of(MetadataImage image, Mirror mirror, MirrorStatus status) {
    BrokerStatus.Sync sync = Objects.requireNonNullElse(status.sync(), BrokerStatus.Sync.NONE);
    SortedMap<String, Topic> topics = new TreeMap<>();
    sync.conflicts().stream().filter(name -> mirror.selectsTopic(name) && image.topic(name).isPresent())
        .forEach(name -> topics.put(name, new Topic(name, null, null, null, null, null, List.of(), List.of())));
    image.mirrors().topicsOf(mirror.name()).forEach((name, topic) -> topics.put(name,
        topic.state() == MirrorTopic.State.PROMOTED
            ? promoted(topic, status, sync.sourceEnds().get(name), warnings(image, topic, sync))
            : mirrored(topic, TopicImage.partitionCount(image.topic(topic.topicId()).orElse(null)), status,
                warnings(image, topic, sync))));
    String error = status.sync() == null ? "The broker that synchronizes the mirror has not responded." : sync.error();
    // These conflicts have ended since the last round. The error makes a client wait for the next one.
    Map<String, Obstacle> pending = new TreeMap<>();
    sync.conflicts().stream().filter(name -> UncopiedTopics.lacks(image, mirror, name) && image.topic(name).isEmpty())
        .map(UncopiedTopics::pending).forEach(entry -> pending.put(entry.id(), entry));
    if (error == null && !pending.isEmpty()) {
      error = pending.values().iterator().next().message();
    }
    List<Obstacle> uncopied = sync.uncopied().stream()
        .filter(entry -> entry.kind() != Obstacle.Kind.TOPIC || UncopiedTopics.lacks(image, mirror, entry.name()))
        .map(entry -> pending.getOrDefault(entry.id(), entry)).toList();
    return new MirrorReport(mirror, error, sync.skippedGroups(), uncopied, List.copyOf(topics.values()));
  }

  /** Before the switch, the log start follows the source's, so awaited queues affect only a compacted topic. */
  private static List<String> warnings(MetadataImage image, MirrorTopic topic, BrokerStatus.Sync sync) {
    List<String> warnings = new ArrayList<>(sync.warnings().getOrDefault(topic.topic(), List.of()));
    image.topic(topic.topicId()).filter(local -> AwaitedQueues.areMissing(image, local))
        .filter(local -> topic.state() == MirrorTopic.State.PROMOTED || image.settings(local).compacts())
        .ifPresent(local -> warnings.add("The topic keeps its records for up to retention.queue.grace.ms longer, for "
            + (AwaitedQueues.of(image, local.name()) == AwaitedQueues.UNKNOWN
                ? "any queues and subscriptions of the source, which has not reported them. This ends when you"
                : "the source's queues and subscriptions. This ends when you restore them or")
            + " delete the mirror after the switch."));
    return warnings;
  }

  private static Topic mirrored(MirrorTopic topic, int count, MirrorStatus status, List<String> warnings) {
    List<Partition> partitions = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      BrokerStatus.Partition one = status.partition(topic.topicId(), number);
      partitions.add(one == null ? new Partition(number, null, null, null, null, null, SwitchRules.NO_LEADER)
          : new Partition(number, one.endOffset(), one.sourceEndOffset(), one.lag(), one.openTransaction(), null,
              one.error()));
    }
    List<Long> times = status.all(topic.topicId(), count, BrokerStatus.Partition::lagMs);
    List<String> all = new ArrayList<>(warnings);
    if (topic.state() == MirrorTopic.State.MIRRORING) {
      partitions.stream().filter(one -> one.error() != null).findFirst()
          .ifPresent(one -> all.add("Partition " + one.number() + " is not copied. " + one.error()));
      IntStream.range(0, count).mapToObj(number -> stall(status.partition(topic.topicId(), number)))
          .filter(Objects::nonNull).findFirst().ifPresent(all::add);
    }
    return new Topic(topic.topic(), topic, sum(status.all(topic.topicId(), count, BrokerStatus.Partition::lag)),
        sum(status.all(topic.topicId(), count, BrokerStatus.Partition::stableLag)),
        times == null ? null : Collections.max(times), null, all, partitions);
  }

  /** Returns why a partition without an error stays behind its source, or null. */
  static @Nullable String stall(BrokerStatus.@Nullable Partition one) {
    if (one == null) {
      return null;
    }
    if (one.emptyFrom() != null) {
      return "Partition " + one.partition() + " gets no records from offset " + one.emptyFrom() + " on, although the "
          + "source ends at " + one.sourceEndOffset() + ". The source has compacted them, or cannot read them.";
    }
    return one.awaitsTransaction() && Objects.requireNonNullElse(one.lagMs(), 0L) > LONG_TRANSACTION_MS
        ? "Partition " + one.partition() + " waits for a transaction that is open in the source at offset "
            + one.openTransaction() + "."
        : null;
  }

  private static @Nullable Long sum(@Nullable List<Long> values) {
    return values == null ? null : values.stream().mapToLong(Long::longValue).sum();
  }

  private static Topic promoted(MirrorTopic topic, MirrorStatus status, @Nullable List<Long> sourceEnds,
      List<String> warnings) {
    int count = topic.promotedEpochs().size();
    List<Long> offsets = topic.promotedOffsets().isEmpty()
        ? status.all(topic.topicId(), count, BrokerStatus.Partition::promotedOffset)
        : topic.promotedOffsets();
    List<Partition> partitions = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      BrokerStatus.Partition one = status.partition(topic.topicId(), number);
      partitions.add(new Partition(number, one == null ? null : one.endOffset(),
          sourceEnds == null || number >= sourceEnds.size() ? null : sourceEnds.get(number), null, null,
          offsets == null ? null : offsets.get(number), null));
    }
    return new Topic(topic.topic(), topic, null, null, null,
        offsets == null || sourceEnds == null ? null : stranded(offsets, sourceEnds), warnings, partitions);
  }

  /** Returns the number of the source's offsets from the promotion on, also in partitions that were added since. */
  public static long stranded(List<Long> promotedOffsets, List<Long> sourceEnds) {
    return IntStream.range(0, sourceEnds.size()).mapToLong(number -> Math.max(0,
        sourceEnds.get(number) - (number < promotedOffsets.size() ? promotedOffsets.get(number) : 0))).sum();
  }
}
