package io.ottla.broker.group;

import io.ottla.common.id.TopicIdPartition;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What is stored of a member, so that a new coordinator can go on with it.
 *
 * @param epoch number of the last change of what it owns; higher than any that the group has seen before, also under
 *     the same member id
 * @param metadataIndex an image that has all topics of the owned partitions
 * @param fenced it was silent for a session: what it owned went to others, and what it says of it counts no longer,
 *     until it polls again
 * @param owned the partitions it reads
 * @param seeks where it was told to read on, until it commits there
 */
record MemberState(long epoch, long metadataIndex, boolean fenced, MemberSettings settings, Subscription subscription,
    SortedSet<TopicIdPartition> owned, SortedMap<TopicIdPartition, Position> seeks) {
  MemberState {
    owned = Collections.unmodifiableSortedSet(new TreeSet<>(owned));
    seeks = Collections.unmodifiableSortedMap(new TreeMap<>(seeks));
  }

  static MemberState created(long epoch, MemberSettings settings) {
    return new MemberState(epoch, 0, false, settings, new Subscription.None(), Collections.emptySortedSet(),
        Collections.emptySortedMap());
  }

  /** Whether it has a share of its group's partitions, or waits for one. */
  boolean isActive() {
    return subscription.isShared() && !fenced;
  }

  MemberState subscribed(Subscription next) {
    return new MemberState(epoch, metadataIndex, false, settings, next, owned, seeks);
  }

  MemberState unfenced() {
    return fenced ? subscribed(subscription) : this;
  }

  MemberState fencedAt(long at) {
    return new MemberState(at, 0, true, settings, subscription, Collections.emptySortedSet(),
        Collections.emptySortedMap());
  }

  /** Owns these from now on; a seek in any other partition is forgotten. */
  MemberState owning(SortedSet<TopicIdPartition> next, long at, long index) {
    TreeMap<TopicIdPartition, Position> kept = new TreeMap<>(seeks);
    kept.keySet().retainAll(next);
    return new MemberState(at, index, fenced, settings, subscription, next, kept);
  }

  MemberState seeking(SortedMap<TopicIdPartition, Position> next) {
    return new MemberState(epoch, metadataIndex, fenced, settings, subscription, owned, next);
  }

  /** Returns the principal that created the member, or null if authentication is disabled. */
  @Nullable
  String user() {
    return settings.properties().get("principal");
  }
}
