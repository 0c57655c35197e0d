package io.ottla.broker.group.core;

import io.ottla.common.id.TopicIdPartition;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a member, from which a new coordinator can continue after a failover.
 *
 * @param epoch identifies the latest change to the owned partitions. It is higher than every earlier epoch in the
 *     group, including those of an earlier member with the same id
 * @param metadataIndex the index of a metadata image that contains the topics of all owned partitions
 * @param fenced whether the member's session has expired. It has lost its partitions, and cannot commit for them until
 *     it polls again
 * @param owned the partitions that are currently assigned to the member
 * @param seeks the positions set by seeks; each is kept until the member commits in that partition
 * @param kafka null for an HTTP consumer. The epoch of a Kafka member has 32 bits and comes from the counter in
 *     {@link KafkaGroupState}
 */
record MemberState(long epoch, long metadataIndex, boolean fenced, MemberSettings settings, Subscription subscription,
    SortedSet<TopicIdPartition> owned, SortedMap<TopicIdPartition, Position> seeks, @Nullable KafkaMember kafka) {
  MemberState {
    owned = Collections.unmodifiableSortedSet(new TreeSet<>(owned));
    seeks = Collections.unmodifiableSortedMap(new TreeMap<>(seeks));
  }

  MemberState(long epoch, long metadataIndex, boolean fenced, MemberSettings settings, Subscription subscription,
      SortedSet<TopicIdPartition> owned, SortedMap<TopicIdPartition, Position> seeks) {
    this(epoch, metadataIndex, fenced, settings, subscription, owned, seeks, null);
  }

  static MemberState created(long epoch, MemberSettings settings) {
    return new MemberState(epoch, 0, false, settings, new Subscription.None(), Collections.emptySortedSet(),
        Collections.emptySortedMap());
  }

  /** Returns whether the member takes part in the group's assignment: it has subscribed to topics and is not fenced. */
  boolean isActive() {
    return subscription.isShared() && !fenced;
  }

  MemberState subscribed(Subscription next) {
    return new MemberState(epoch, metadataIndex, false, settings, next, owned, seeks, kafka);
  }

  MemberState unfenced() {
    return fenced ? subscribed(subscription) : this;
  }

  MemberState fencedAt(long at) {
    return new MemberState(at, 0, true, settings, subscription, Collections.emptySortedSet(),
        Collections.emptySortedMap());
  }

  /** Returns a copy that owns the given partitions. Seeks in all other partitions are dropped. */
  MemberState owning(SortedSet<TopicIdPartition> next, long at, long index) {
    TreeMap<TopicIdPartition, Position> kept = new TreeMap<>(seeks);
    kept.keySet().retainAll(next);
    return new MemberState(at, index, fenced, settings, subscription, next, kept, kafka);
  }

  MemberState seeking(SortedMap<TopicIdPartition, Position> next) {
    return new MemberState(epoch, metadataIndex, fenced, settings, subscription, owned, next, kafka);
  }

  /** Returns the principal that created the member, or null if authentication is disabled. */
  @Nullable
  String user() {
    return settings.user();
  }

  MemberState with(MemberSettings next) {
    return new MemberState(epoch, metadataIndex, fenced, next, subscription, owned, seeks, kafka);
  }

  MemberState with(KafkaMember next) {
    return new MemberState(epoch, metadataIndex, fenced, settings, subscription, owned, seeks, next);
  }

  KafkaMember requireKafka() {
    return Objects.requireNonNull(kafka, "the member is an HTTP consumer");
  }

  /** Returns the epoch since which a Kafka member is known to have owned one of its partitions. */
  int assignmentEpoch(TopicIdPartition partition) {
    return requireKafka().assignmentEpochs().getOrDefault(partition, (int) epoch);
  }

  boolean isClassic() {
    return kafka != null && kafka.classic() != null;
  }

  boolean mustRejoin() {
    return isClassic() && requireClassic().mustRejoin();
  }

  KafkaMember.Classic requireClassic() {
    return Objects.requireNonNull(requireKafka().classic(), "the member does not use the classic protocol");
  }

  @Nullable
  String instanceId() {
    return kafka == null ? null : kafka.client().instanceId();
  }

  String regex() {
    return kafka == null ? "" : kafka.regex();
  }

  /** Returns a key that is equal for members which consume the same topics, so that these are resolved only once. */
  List<Object> selection() {
    return List.of(subscription, regex(), settings, fenced);
  }

  String assignor() {
    return kafka == null ? "" : kafka.assignor();
  }

  /** Returns a modifiable copy of the owned partitions without those that the member was told to release. */
  SortedSet<TopicIdPartition> assigned() {
    SortedSet<TopicIdPartition> assigned = new TreeSet<>(owned);
    if (kafka != null) {
      assigned.removeAll(kafka.revoking());
    }
    return assigned;
  }
}
