package io.ottla.broker.group.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The description of a group and its members, as the admin API reports it.
 *
 * @param protocol null if no Kafka client has joined the group
 */
public record GroupDescription(String group, State state, List<MemberDescription> members,
    @Nullable Protocol protocol) {
  public GroupDescription {
    members = List.copyOf(members);
  }

  public GroupDescription(String group, State state, List<MemberDescription> members) {
    this(group, state, members, null);
  }

  public Summary summary() {
    return new Summary(group, state, members.stream().noneMatch(member -> member.subscription().isShared()), protocol);
  }

  /**
   * A group's entry in a list of groups.
   *
   * @param simple whether no member has subscribed to topics, so that the group has only offsets or members with
   *     manually assigned partitions
   * @param protocol null if no Kafka client has joined the group
   */
  public record Summary(String group, State state, boolean simple, @Nullable Protocol protocol) {
    public Summary(String group, State state, boolean simple) {
      this(group, state, simple, null);
    }

    /** Returns the name of the assignor, or an empty string if no member shares partitions. */
    public String assignor() {
      if (simple) {
        return "";
      }
      return protocol == null ? UniformAssignor.NAME : protocol.assignor();
    }
  }

  /**
   * How a group that a Kafka client has joined assigns its partitions.
   *
   * @param phase the phase of a classic group, in which a member computes the assignment; null in a consumer group
   * @param type the protocol type, such as {@code consumer} or {@code connect}
   * @param mixed whether a consumer group has members that use the classic protocol
   */
  public record Protocol(@Nullable Phase phase, String type, String assignor, boolean mixed) {}

  /** The rebalance phase of a classic group. It has no meaning while the group is empty. */
  public enum Phase {
    /** The coordinator waits for all members to join. */
    PREPARING,
    /** The members wait for their leader's assignment. */
    COMPLETING,
    STABLE
  }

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
   * @param client null for an HTTP consumer
   */
  public record MemberDescription(String id, long epoch, boolean fenced, MemberSettings settings,
      Subscription subscription, List<TopicPartition> assigned, long silentMs, @Nullable MemberClient client) {
    public MemberDescription {
      assigned = List.copyOf(assigned);
    }

    public MemberDescription(String id, long epoch, boolean fenced, MemberSettings settings, Subscription subscription,
        List<TopicPartition> assigned, long silentMs) {
      this(id, epoch, fenced, settings, subscription, assigned, silentMs, null);
    }

    /** Returns the {@code client.id} of a Kafka client, or the name of an HTTP consumer. */
    public String clientId() {
      return client == null ? id : client.clientId();
    }

    /** Returns the client's address, without the slash that Kafka puts before it, or null if it is unknown. */
    public @Nullable String address() {
      return client == null ? settings.host() : client.host().replaceFirst("^/", "");
    }

    public @Nullable String instanceId() {
      return client == null ? null : client.instanceId();
    }
  }
}
