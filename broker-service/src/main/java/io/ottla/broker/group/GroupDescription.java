package io.ottla.broker.group;

import java.util.List;

/** A group as people want to see it. */
public record GroupDescription(String group, State state, List<MemberDescription> members) {
  public GroupDescription {
    members = List.copyOf(members);
  }

  /** Without its members. */
  public Summary summary() {
    return new Summary(group, state, members.stream().noneMatch(member -> member.subscription().isShared()));
  }

  /**
   * A group in short.
   *
   * @param simple no member has subscribed to topics: there are only offsets, or readers that chose their partitions
   *     themselves
   */
  public record Summary(String group, State state, boolean simple) {}

  /** How far the members are with sharing the partitions. */
  public enum State {
    /** No member shares partitions; there may be offsets, and members that chose partitions themselves. */
    EMPTY,
    /** Partitions are on their way from one member to another. */
    RECONCILING,
    /** Every member has what it is to have. */
    STABLE
  }

  /**
   * A member.
   *
   * @param fenced it was silent for a session, and has lost its partitions
   * @param silentMs time since its last call
   */
  public record MemberDescription(String id, long epoch, boolean fenced, MemberSettings settings,
      Subscription subscription, List<TopicPartition> assigned, long silentMs) {
    public MemberDescription {
      assigned = List.copyOf(assigned);
    }
  }
}
