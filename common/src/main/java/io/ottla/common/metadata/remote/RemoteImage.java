package io.ottla.common.metadata.remote;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The part of the metadata image that describes the bucket. Successive images share their unchanged parts. */
public final class RemoteImage {
  public static final RemoteImage EMPTY =
      new RemoteImage(TreePMap.empty(), TreePMap.empty(), TreePSet.empty(), TreePSet.empty());

  private final TreePMap<UUID, RemoteTopic> topics;
  private final TreePMap<UUID, RemoteDeletion> deletions;
  private final TreePSet<String> adopted;
  private final TreePSet<String> restored;

  private RemoteImage(TreePMap<UUID, RemoteTopic> topics, TreePMap<UUID, RemoteDeletion> deletions,
      TreePSet<String> adopted, TreePSet<String> restored) {
    this.topics = topics;
    this.deletions = deletions;
    this.adopted = adopted;
    this.restored = restored;
  }

  /** Returns the topics that are tiered or copied, by id. */
  public SortedMap<UUID, RemoteTopic> topics() {
    return topics;
  }

  public @Nullable RemoteTopic topic(UUID topicId) {
    return topics.get(topicId);
  }

  /** Returns a partition's remote log, or null unless its topic is tiered. */
  public @Nullable RemoteLog tiered(TopicIdPartition id) {
    RemoteTopic topic = topics.get(id.topicId());
    return topic == null || topic.kind() != RemoteTopic.Kind.TIERED ? null : topic.log(id.partition());
  }

  public Collection<RemoteDeletion> deletions() {
    return deletions.values();
  }

  public @Nullable RemoteDeletion deletion(UUID topicId) {
    return deletions.get(topicId);
  }

  /** Returns whether the operator has confirmed that a cluster is gone, so that its objects may be deleted. */
  public boolean isAdopted(String clusterId) {
    return adopted.contains(clusterId);
  }

  /** Returns the ids of the clusters whose restore has run to its end. */
  public SortedSet<String> restoredClusters() {
    return restored;
  }

  /**
   * Returns those of a topic's origins whose objects may be deleted. An origin uses the objects of the origins after
   * it, so these are kept until it is adopted too.
   */
  public List<RemoteOrigin> deletable(List<RemoteOrigin> origins) {
    return origins.stream().takeWhile(origin -> isAdopted(origin.clusterId())).toList();
  }

  /** Returns the ids of the clusters from which the topics and the pending deletions were restored. */
  public SortedSet<String> sourceClusters() {
    return Stream.concat(topics.values().stream().map(RemoteTopic::origins),
        deletions.values().stream().map(RemoteDeletion::origins)).flatMap(List::stream).map(RemoteOrigin::clusterId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Applies a record.
   *
   * @param partitionCounts returns the partition count of a topic, or 0 if the topic does not exist
   * @throws IllegalArgumentException if the record does not fit this image
   */
  public RemoteImage apply(RemoteRecord change, ToIntFunction<UUID> partitionCounts) {
    return switch (change) {
      case RemoteRecord.Topic topic -> {
        require(partitionCounts.applyAsInt(topic.topicId()) > 0, "unknown topic", change);
        yield apply(topic);
      }
      case RemoteRecord.Disable(UUID topicId) -> {
        require(topics.containsKey(topicId), "unknown remote topic", change);
        yield without(topicId);
      }
      case RemoteRecord.Log(UUID topicId, int partition, RemoteLog log) -> {
        RemoteTopic topic = topicOf(topicId, partition, partitionCounts, change);
        require(log.generation() <= topic.generation(), "unknown generation", change);
        require(topic.kind() == RemoteTopic.Kind.COPY || log.startOffset() >= topic.log(partition).startOffset(),
            "the log start falls", change);
        yield with(topicId, topic.with(topic.logs().plus(partition, log), topic.downloads()));
      }
      case RemoteRecord.Download(UUID topicId, int partition, RemoteLog copy) -> {
        RemoteTopic topic = topicOf(topicId, partition, partitionCounts, change);
        require(topic.kind() == RemoteTopic.Kind.COPY, "a tiered topic has no downloads", change);
        yield with(topicId, topic.with(topic.logs(),
            copy == null ? topic.downloads().minus(partition) : topic.downloads().plus(partition, copy)));
      }
      case RemoteRecord.Deletion(UUID topicId, long generation, List<RemoteOrigin> origins) -> {
        RemoteTopic live = topics.get(topicId);
        require(live == null || live.generation() > generation, "the generation is in use", change);
        yield new RemoteImage(topics, deletions.plus(topicId, new RemoteDeletion(topicId, generation, origins)),
            adopted, restored);
      }
      case RemoteRecord.FinishDeletion(UUID topicId) -> {
        require(deletions.containsKey(topicId), "unknown deletion", change);
        yield new RemoteImage(topics, deletions.minus(topicId), adopted, restored);
      }
      case RemoteRecord.Adoption(String clusterId) ->
          new RemoteImage(topics, deletions, adopted.plus(clusterId), restored);
      case RemoteRecord.CompleteRestore(String clusterId) ->
          new RemoteImage(topics, deletions, adopted, restored.plus(clusterId));
    };
  }

  private RemoteImage apply(RemoteRecord.Topic change) {
    RemoteTopic old = topics.get(change.topicId());
    RemoteDeletion pending = deletions.get(change.topicId());
    require(old == null || (old.kind() == change.kind() && old.generation() < change.generation()),
        "the kind changes or the generation does not rise", change);
    require(pending == null || pending.generation() < change.generation(), "the generation awaits deletion", change);
    require(change.initialGeneration() >= 0 && change.initialGeneration() <= change.generation(),
        "invalid initial generation", change);
    return with(change.topicId(),
        new RemoteTopic(change.kind(), change.generation(), change.initialGeneration(), change.origins(),
            old == null ? TreePMap.empty() : old.logs(), old == null ? TreePMap.empty() : old.downloads()));
  }

  /** Returns the image in which a topic no longer uses the bucket, and its objects await deletion. */
  public RemoteImage without(UUID topicId) {
    RemoteTopic topic = topics.get(topicId);
    if (topic == null) {
      return this;
    }
    RemoteDeletion earlier = deletions.get(topicId);
    List<RemoteOrigin> origins = earlier == null
        ? topic.origins()
        : Stream.concat(earlier.origins().stream(), topic.origins().stream()).distinct().toList();
    return new RemoteImage(topics.minus(topicId),
        deletions.plus(topicId, new RemoteDeletion(topicId, topic.generation(), origins)), adopted, restored);
  }

  /** Passes the records that build this image from the empty one, in a canonical order. */
  public void forEachRecord(Consumer<RemoteRecord> sink) {
    for (Map.Entry<UUID, RemoteTopic> entry : topics.entrySet()) {
      UUID id = entry.getKey();
      RemoteTopic topic = entry.getValue();
      sink.accept(
          new RemoteRecord.Topic(id, topic.kind(), topic.generation(), topic.initialGeneration(), topic.origins()));
      for (Map.Entry<Integer, RemoteLog> log : topic.logs().entrySet()) {
        sink.accept(new RemoteRecord.Log(id, log.getKey(), log.getValue()));
      }
      for (Map.Entry<Integer, RemoteLog> copy : topic.downloads().entrySet()) {
        sink.accept(new RemoteRecord.Download(id, copy.getKey(), copy.getValue()));
      }
    }
    for (RemoteDeletion deletion : deletions.values()) {
      sink.accept(new RemoteRecord.Deletion(deletion.topicId(), deletion.generation(), deletion.origins()));
    }
    for (String clusterId : adopted) {
      sink.accept(new RemoteRecord.Adoption(clusterId));
    }
    for (String clusterId : restored) {
      sink.accept(new RemoteRecord.CompleteRestore(clusterId));
    }
  }

  /**
   * Returns the partitions whose remote state differs from that in an earlier image. The time does not depend on the
   * partitions of unchanged topics.
   *
   * @param partitionCounts returns the current partition count of a topic, or 0 if the topic is deleted
   */
  @SuppressWarnings("ReferenceEquality") // Successive images share the objects of unchanged topics.
  public SortedSet<TopicIdPartition> changedSince(RemoteImage before, ToIntFunction<UUID> partitionCounts) {
    SortedSet<TopicIdPartition> changed = new TreeSet<>();
    if (topics != before.topics) {
      Stream.concat(topics.keySet().stream(), before.topics.keySet().stream().filter(id -> !topics.containsKey(id)))
          .filter(id -> topics.get(id) != before.topics.get(id))
          .forEach(id -> IntStream.range(0, partitionCounts.applyAsInt(id))
              .filter(partition -> differs(before.topics.get(id), topics.get(id), partition))
              .forEach(partition -> changed.add(new TopicIdPartition(id, partition))));
    }
    return changed;
  }

  private static boolean differs(@Nullable RemoteTopic old, @Nullable RemoteTopic now, int partition) {
    return old == null || now == null || old.generation() != now.generation()
        || !old.log(partition).equals(now.log(partition))
        || !Objects.equals(old.download(partition), now.download(partition));
  }

  private RemoteImage with(UUID topicId, RemoteTopic topic) {
    return new RemoteImage(topics.plus(topicId, topic), deletions, adopted, restored);
  }

  private RemoteTopic topicOf(UUID topicId, int partition, ToIntFunction<UUID> partitionCounts, RemoteRecord change) {
    RemoteTopic topic = topics.get(topicId);
    if (topic == null || partition < 0 || partition >= partitionCounts.applyAsInt(topicId)) {
      throw new IllegalArgumentException("unknown remote partition in " + change);
    }
    return topic;
  }

  private static void require(boolean holds, String violation, RemoteRecord change) {
    if (!holds) {
      throw new IllegalArgumentException(violation + " in " + change);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof RemoteImage image && topics.equals(image.topics)
        && deletions.equals(image.deletions) && adopted.equals(image.adopted) && restored.equals(image.restored));
  }

  @Override
  public int hashCode() {
    return Objects.hash(topics, deletions, adopted, restored);
  }
}
