package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * Handles session expiry. A member that sends no request for its session timeout is fenced and loses its partitions. If
 * it returns while no other member owns them and their offsets are unchanged, it resumes at its old positions. Without
 * this rule, a consumer that needs longer than a session to process one poll would receive the same records forever.
 */
final class MemberSessions {
  private final CoordinatorContext context;
  private final Ownership ownership;

  /**
   * The partitions and positions that a member had when it was fenced. They are kept in memory only, so after a
   * failover the member continues from the committed offsets.
   *
   * @param offsets a fingerprint of the group's offsets in the owned partitions
   */
  record Expired(SortedSet<TopicIdPartition> owned, long offsets, Map<TopicIdPartition, Position> positions,
      Map<TopicIdPartition, Position> beforeLastPoll) {
    Expired withoutPositions(Set<TopicIdPartition> partitions) {
      return new Expired(owned, offsets, without(positions, partitions), without(beforeLastPoll, partitions));
    }

    private static Map<TopicIdPartition, Position> without(Map<TopicIdPartition, Position> positions,
        Set<TopicIdPartition> partitions) {
      Map<TopicIdPartition, Position> kept = new HashMap<>(positions);
      kept.keySet().removeAll(partitions);
      return Map.copyOf(kept);
    }
  }

  MemberSessions(CoordinatorContext context, Ownership ownership) {
    this.context = context;
    this.ownership = ownership;
  }

  /** Returns the time after which a member that stays silent is fenced or removed. */
  long remainingMs(Group group, Member member, Now now) {
    KafkaMember kafka = member.state().kafka();
    long limitMs = kafka != null ? kafka.sessionTimeoutMs(context.consumerSessionTimeoutMs(group.id()))
        : member.state().isActive() ? timeoutMs(member) : removalTimeoutMs(member);
    return limitMs - member.silentMs(now.monotonicMs());
  }

  /** Returns the longer of the cluster's and the member's session timeout. */
  long timeoutMs(Member member) {
    String requested = member.state().settings().properties().get(MemberSettings.SESSION_TIMEOUT_MS);
    return Math.max(context.settings().sessionTimeoutMs(), requested == null ? 0 : Long.parseLong(requested));
  }

  /** Returns the time after which a silent member is removed. A member lives at least as long as its session. */
  long removalTimeoutMs(Member member) {
    return Math.max(context.settings().memberTimeoutMs(), timeoutMs(member));
  }

  void fence(Group group, String memberId, Now now) {
    Member member = Ownership.member(group, memberId);
    Expired expired = member.snapshot(fingerprint(group, member.state().owned()));
    ownership.expire(group, memberId, member.state().fencedAt(context.nextEpoch()), now);
    context.store().suspend(member, expired);
  }

  /**
   * Restores a fenced member's partitions and positions, if they have no other owner, unchanged offsets and no pending
   * offsets.
   */
  void resume(Group group, String memberId, Now now) {
    Member member = Ownership.member(group, memberId);
    Expired expired = member.suspended();
    if (expired != null && expired.owned().stream().allMatch(partition -> context.isFree(group, memberId, partition))
        && expired.owned().stream().noneMatch(group.pending()::has)
        && expired.offsets() == fingerprint(group, expired.owned())) {
      ownership.change(group, memberId,
          member.state().unfenced().owning(expired.owned(), context.nextEpoch(), context.metadataIndex()), List.of(),
          now);
      member.restore(expired);
    }
  }

  private long fingerprint(Group group, SortedSet<TopicIdPartition> partitions) {
    long hash = 0;
    for (TopicIdPartition partition : partitions) {
      CommittedOffset offset = context.committed(group, partition);
      hash = mix(hash, offset == null ? -1 : offset.position().offset());
      hash = mix(hash, offset == null ? -1 : offset.committedAtMs());
    }
    return hash;
  }

  private static long mix(long hash, long value) {
    return Long.rotateLeft((hash ^ value) * 0x9E3779B97F4A7C15L, 31);
  }
}
