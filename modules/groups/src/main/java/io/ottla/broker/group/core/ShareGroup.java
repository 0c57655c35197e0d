package io.ottla.broker.group.core;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The members of one share group. This state is never stored. Not thread-safe. */
final class ShareGroup {
  final SortedMap<String, ShareMember> members = new TreeMap<>();
  /** The user that is charged for the group itself. */
  final @Nullable String user;
  long memberBytes;
  /** The number of requests that are changing the group's queues, and the time at which they count as lost. */
  int locks;
  long lockedUntilMs;
  /** When the coordinator forgets the group if it has no members. */
  long expiresMs;
  private int epoch;

  /** A member. Its client knows an epoch from {@link #confirmedEpoch} to {@link #epoch}, as responses can be lost. */
  static final class ShareMember {
    final MemberClient client;
    final @Nullable String user;
    final SortedSet<String> topics;
    /** The ids that the subscribed names had when the member subscribed to them. */
    final Map<String, UUID> firstIds = new HashMap<>();
    final long bytes;
    List<Topics.Topic> assigned = List.of();
    int confirmedEpoch;
    int epoch;
    long lastSeenMs;
    /** Whether the member has joined again, and still has topics without a queue. */
    boolean rejoined;

    ShareMember(String id, MemberClient client, @Nullable String user, SortedSet<String> topics) {
      this.client = client;
      this.user = user;
      this.topics = topics;
      this.bytes = HeapCost.ofShareMember(id, client, topics);
    }

    boolean subscribedBefore(Topics.Topic topic) {
      return topics.contains(topic.name()) && !topic.id().equals(firstIds.get(topic.name()));
    }
  }

  ShareGroup(@Nullable String user) {
    this.user = user;
  }

  int epoch() {
    return epoch;
  }

  /** Epochs stay positive, because the other values mean joining and leaving. */
  void bumpEpoch() {
    epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
  }

  /** Returns whether the group keeps a consumer group from taking its name. */
  boolean isInUse() {
    return !members.isEmpty() || locks > 0;
  }
}
