package io.ottla.broker.group;

import java.util.List;

/** The description of a group and its members, as the admin API reports it. */
public record GroupDescription(String group, State state, List<MemberDescription> members) {
  public GroupDescription {
    members = List.copyOf(members);
  }

  public Summary summary() {
    return new Summary(group, state, members.stream().noneMatch(member -> member.subscription().isShared()));
  }

  /**
   * A group's entry in a list of groups.
   *
   * @param simple whether no member has subscribed to topics, so that the group has only offsets or members with
   *     manually assigned partitions
   */
  public record Summary(String group, State state, boolean simple) {}

  /** The rebalance state of a group. */
  public enum State {
    /** No member takes part in the assignment. The group may have offsets, or members with a manual assignment. */
    EMPTY,
    /** A rebalance is in progress: partitions are moving between members. */
    RECONCILING,
    /** Every member owns exactly its target assignment. */
    STABLE
  }

  /**
   * The description of one member.
   *
   * @param fenced whether the member's session has expired, so that it has lost its partitions
   * @param silentMs the time since the member's last request
   */
  public record MemberDescription(String id, long epoch, boolean fenced, MemberSettings settings,
      Subscription subscription, List<TopicPartition> assigned, long silentMs) {
    public MemberDescription {
      assigned = List.copyOf(assigned);
    }
  }
}
