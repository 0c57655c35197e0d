package io.ottla.broker.group;

import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Session expiry. A member that is silent for its session timeout is fenced and loses its partitions. If it returns
 * before any other member has taken them and before their offsets have changed, it resumes where it was. Otherwise a
 * consumer that needs longer than a session for one poll's records would get the same records forever.
 */
final class MemberSessions {
  private final CoordinatorContext context;
  private final Ownership ownership;

  /**
   * What a fenced member had. It is kept in memory only, so after a failover the member continues from the committed
   * offsets.
   *
   * @param offsets a fingerprint of the group's offsets in the owned partitions
   */
  record Expired(SortedSet<TopicIdPartition> owned, long offsets, Map<TopicIdPartition, Position> positions,
      Map<TopicIdPartition, Position> beforeLastPoll) {}

  MemberSessions(CoordinatorContext context, Ownership ownership) {
    this.context = context;
    this.ownership = ownership;
  }

  /** A member may request a longer timeout than the cluster's. The timeout for removing members still applies. */
  long timeoutMs(Member member) {
    String requested = member.state().settings().properties().get(MemberSettings.SESSION_TIMEOUT_MS);
    return Math.max(context.settings().sessionTimeoutMs(), requested == null ? 0 : Long.parseLong(requested));
  }

  void fence(Group group, String memberId, Now now) {
    Member member = Ownership.member(group, memberId);
    Expired expired = member.snapshot(fingerprint(group, member.state().owned()));
    ownership.expire(group, memberId, member.state().fencedAt(context.nextEpoch()), now);
    context.store().suspend(member, expired);
  }

  /** Returns its partitions and positions to a fenced member, if the group has not touched them since. */
  void resume(Group group, String memberId, Now now) {
    Member member = Ownership.member(group, memberId);
    Expired expired = member.suspended();
    if (expired != null && expired.owned().stream().allMatch(partition -> context.isFree(group, memberId, partition))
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
