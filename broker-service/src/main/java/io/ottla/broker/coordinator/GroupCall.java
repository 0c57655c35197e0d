package io.ottla.broker.coordinator;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ottla.broker.group.Assignment;
import io.ottla.broker.group.Assignment.Part;
import io.ottla.broker.group.GroupDescription;
import io.ottla.broker.group.GroupDescription.MemberDescription;
import io.ottla.broker.group.MemberSettings;
import io.ottla.broker.group.OffsetCommit;
import io.ottla.broker.group.Poll;
import io.ottla.broker.group.Position;
import io.ottla.broker.group.Subscription;
import io.ottla.broker.group.TopicPartition;
import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What a broker asks of a group's coordinator. The same record goes all the way, as JSON where the coordinator is
 * another broker, so names stay as they are. What each does is said at the methods of
 * {@link io.ottla.broker.group.GroupCoordinator}.
 *
 * @param <A> the answer
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "call")
@JsonSubTypes({@JsonSubTypes.Type(value = GroupCall.CreateMember.class, name = "create"),
    @JsonSubTypes.Type(value = GroupCall.DeleteMember.class, name = "delete"),
    @JsonSubTypes.Type(value = GroupCall.DescribeMember.class, name = "describe"),
    @JsonSubTypes.Type(value = GroupCall.Subscribe.class, name = "subscribe"),
    @JsonSubTypes.Type(value = GroupCall.AwaitAssignment.class, name = "assignment"),
    @JsonSubTypes.Type(value = GroupCall.BeginPoll.class, name = "poll"),
    @JsonSubTypes.Type(value = GroupCall.AwaitChange.class, name = "change"),
    @JsonSubTypes.Type(value = GroupCall.Deliver.class, name = "deliver"),
    @JsonSubTypes.Type(value = GroupCall.Confirm.class, name = "confirm"),
    @JsonSubTypes.Type(value = GroupCall.Seek.class, name = "seek"),
    @JsonSubTypes.Type(value = GroupCall.StartAt.class, name = "start"),
    @JsonSubTypes.Type(value = GroupCall.Commit.class, name = "commit"),
    @JsonSubTypes.Type(value = GroupCall.CommitDelivered.class, name = "commit-delivered"),
    @JsonSubTypes.Type(value = GroupCall.CommitForGroup.class, name = "commit-for-group"),
    @JsonSubTypes.Type(value = GroupCall.Committed.class, name = "committed"),
    @JsonSubTypes.Type(value = GroupCall.DeleteOffsets.class, name = "delete-offsets"),
    @JsonSubTypes.Type(value = GroupCall.ListGroups.class, name = "list-groups"),
    @JsonSubTypes.Type(value = GroupCall.DescribeGroup.class, name = "describe-group"),
    @JsonSubTypes.Type(value = GroupCall.DeleteGroup.class, name = "delete-group")})
public sealed interface GroupCall<A> {
  /** Stands for the epoch of a broker that does not know its own yet. */
  long NO_BROKER = 0;

  /** The group, whose name says which coordinator is asked. */
  String group();

  /** How long the coordinator may wait for something to change before it answers. */
  default long waitMs() {
    return 0;
  }

  /**
   * Whether the response grows with the stored state, so that it must be charged to the memory budget. Such a call
   * changes nothing.
   */
  default boolean hasLargeResponse() {
    return this instanceof Committed || this instanceof DescribeGroup || this instanceof ListGroups;
  }

  /**
   * A call for one member. It takes its turn: the client must have the answer of the member's last poll, or not get it
   * any more.
   */
  sealed interface OfMember<A> extends GroupCall<A> {
    String member();
  }

  /** A member comes. */
  record CreateMember(String group, String member, MemberSettings settings) implements OfMember<Assignment> {}

  /** A member goes. */
  record DeleteMember(String group, String member) implements OfMember<Boolean> {}

  /** A member with its settings. */
  record DescribeMember(String group, String member) implements OfMember<MemberDescription> {}

  /** Replaces what a member reads. */
  record Subscribe(String group, String member, Subscription subscription) implements OfMember<Assignment> {}

  /** What a member reads, as soon as it has all that it is to have. */
  record AwaitAssignment(String group, String member, long waitMs) implements OfMember<Assignment> {}

  /**
   * Begins a poll.
   *
   * @param poll its name, chosen at random: the same again is the same poll
   * @param server the epoch of the broker that serves it, whose polls end with it
   * @param withinMs when it must have ended; the member's session goes on meanwhile
   * @param received the last poll whose response the client has, if the client names it; see {@link Poll#checksReceipt}
   */
  record BeginPoll(String group, String member, long poll, long server, long withinMs, @Nullable Long received)
      implements
        OfMember<Poll> {}

  /**
   * A poll waits for another assignment than it has.
   *
   * @param epoch of the one it has
   */
  record AwaitChange(String group, String member, long poll, long epoch, long waitMs) implements GroupCall<Poll> {}

  /**
   * Ends a poll; the answer are the partitions whose records the client may have. If there are any, {@link Confirm}
   * follows.
   */
  record Deliver(String group, String member, long poll, List<Read> read)
      implements
        GroupCall<SortedSet<TopicIdPartition>> {}

  /** Records of one partition that were read for a poll. */
  record Read(TopicIdPartition partition, Position from, Position next) {}

  /**
   * The answer of a poll has gone to the client.
   *
   * @param received false when it certainly did not arrive
   */
  record Confirm(String group, String member, long poll, boolean received) implements GroupCall<Boolean> {}

  /** A member is to read on elsewhere. */
  record Seek(String group, String member, List<Target> targets) implements OfMember<Assignment> {}

  /** Where to read on in a partition. */
  record Target(TopicPartition partition, Position position) {}

  /** The reset policy has found where to begin. */
  record StartAt(String group, String member, List<Start> starts) implements GroupCall<Assignment> {}

  /** Where to begin in a part of an assignment. */
  record Start(Part part, Position position) {}

  /** Commits offsets of a member. */
  record Commit(String group, String member, List<OffsetCommit> offsets) implements OfMember<Boolean> {}

  /** Commits all that was delivered to a member. */
  record CommitDelivered(String group, String member) implements OfMember<Boolean> {}

  /**
   * Commits without a member.
   *
   * @param user the authenticated user whose half of the memory limit applies, if any
   */
  record CommitForGroup(String group, List<OffsetCommit> offsets, @Nullable String user) implements GroupCall<Boolean> {
    /** A commit that counts for no user. */
    public CommitForGroup(String group, List<OffsetCommit> offsets) {
      this(group, offsets, null);
    }

    /** Returns this commit for a user. */
    public CommitForGroup by(@Nullable String principal) {
      return new CommitForGroup(group, offsets, principal);
    }
  }

  /**
   * Returns a group's offsets.
   *
   * @param withStarts whether to include start positions; an older coordinator ignores this and returns only commits
   */
  record Committed(String group, boolean withStarts) implements GroupCall<List<OffsetCommit>> {
    /** Returns only commits. */
    public Committed(String group) {
      this(group, false);
    }
  }

  /** Deletes a group's offsets in a topic that none of its members reads. */
  record DeleteOffsets(String group, String topic) implements GroupCall<Boolean> {}

  /**
   * All groups of some partitions of the offsets topic. The broker must coordinate each of them, so that none is left
   * out.
   *
   * @param partitions their numbers
   */
  record ListGroups(List<Integer> partitions) implements GroupCall<List<GroupDescription.Summary>> {
    /** No group in particular. */
    @Override
    public String group() {
      return "";
    }
  }

  /** A group with its members. */
  record DescribeGroup(String group) implements GroupCall<GroupDescription> {}

  /** Deletes a group in which no member reads. */
  record DeleteGroup(String group) implements GroupCall<Boolean> {}
}
