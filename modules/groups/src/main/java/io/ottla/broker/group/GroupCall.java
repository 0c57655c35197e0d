package io.ottla.broker.group;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupDescription.MemberDescription;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Progress;
import io.ottla.broker.group.core.ShareMessages;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.group.core.VerifiedTransaction;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A request from a broker to a group's coordinator. If the coordinator is on another broker, the record is sent as
 * JSON, so its names must not change. The methods of {@link io.ottla.broker.group.core.GroupCoordinator} document each
 * operation.
 *
 * @param <A> the type of the response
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
    @JsonSubTypes.Type(value = GroupCall.DeleteGroup.class, name = "delete-group"),
    @JsonSubTypes.Type(value = GroupCall.ShareSubscribers.class, name = "share-subscribers"),
    @JsonSubTypes.Type(value = GroupCall.Rewind.class, name = "rewind"),
    @JsonSubTypes.Type(value = GroupCall.StageOffsets.class, name = "stage-offsets"),
    @JsonSubTypes.Type(value = GroupCall.EndTransaction.class, name = "end-transaction")})
public sealed interface GroupCall<A> {
  /** The placeholder that a broker sends while it does not know its broker epoch yet. */
  long NO_BROKER = 0;
  /** How long a request waits for a transaction that has a pending offset in one of its partitions. */
  long TRANSACTION_WAIT_MS = 2_000;

  /** Returns the group id, which determines the coordinator that receives the request. */
  String group();

  /** Returns how long the coordinator may wait for a change before it responds. */
  default long waitMs() {
    return this instanceof Committed || this instanceof StageOffsets ? TRANSACTION_WAIT_MS : 0;
  }

  /**
   * Returns whether the response grows with the stored state and must therefore be charged to the memory budget. Such
   * requests are read-only.
   */
  default boolean hasLargeResponse() {
    return this instanceof Committed || this instanceof DescribeGroup || this instanceof ListGroups
        || this instanceof ShareSubscribers;
  }

  /**
   * A request on behalf of one member. The coordinator delays it until the response to the member's last poll has
   * either reached the client or is considered lost.
   */
  sealed interface OfMember<A> extends GroupCall<A> {
    String member();
  }

  record CreateMember(String group, String member, MemberSettings settings) implements OfMember<Assignment> {}

  record DeleteMember(String group, String member) implements OfMember<Boolean> {}

  record DescribeMember(String group, String member) implements OfMember<MemberDescription> {}

  /** Replaces a member's subscription. */
  record Subscribe(String group, String member, Subscription subscription) implements OfMember<Assignment> {}

  /** Returns a member's assignment as soon as it is complete, or after {@code waitMs}. */
  record AwaitAssignment(String group, String member, long waitMs) implements OfMember<Assignment> {}

  /**
   * Starts a poll.
   *
   * @param poll the poll's random id; a request with the same id is a retry of the same poll
   * @param server the epoch of the broker that serves the poll; the poll ends if that broker goes out of service
   * @param withinMs the time within which the poll must end; the member's session does not expire during this time
   * @param received the id of the last poll whose response the client received, if the client specifies it. The
   *     coordinator delivers the records of a later poll again
   */
  record BeginPoll(String group, String member, long poll, long server, long withinMs, @Nullable Long received)
      implements
        OfMember<Poll> {}

  /**
   * Waits, on behalf of an open poll, until the member's assignment changes.
   *
   * @param epoch the epoch of the assignment that the poll currently uses
   */
  record AwaitChange(String group, String member, long poll, long epoch, long waitMs) implements GroupCall<Poll> {}

  /**
   * Ends a poll and returns the partitions whose records may be sent to the client. If there are any, the broker later
   * sends {@link Confirm}.
   */
  record Deliver(String group, String member, long poll, List<Read> read)
      implements
        GroupCall<SortedSet<TopicIdPartition>> {}

  /** The range of records that a poll has read from one partition. */
  record Read(TopicIdPartition partition, Position from, Position next) {}

  /**
   * Reports whether the response to a poll was sent to the client.
   *
   * @param received false if the response certainly did not reach the client
   */
  record Confirm(String group, String member, long poll, boolean received) implements GroupCall<Boolean> {}

  /** Sets a member's position in some of its partitions. */
  record Seek(String group, String member, List<Target> targets) implements OfMember<Assignment> {}

  record Target(TopicPartition partition, Position position) {}

  /**
   * Returns a member to the group's offsets.
   *
   * @param partitions null for all of the member's partitions. A coordinator of 0.4.0 always rewinds all of them
   */
  record Rewind(String group, String member,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<TopicPartition> partitions)
      implements
        OfMember<Boolean> {
    public Rewind(String group, String member) {
      this(group, member, null);
    }
  }

  /** Sets the start positions that a member's offset reset policy has chosen. */
  record StartAt(String group, String member, List<Start> starts) implements GroupCall<Assignment> {}

  /** The start position for one partition of an assignment. */
  record Start(Part part, Position position) {}

  record Commit(String group, String member, List<OffsetCommit> offsets) implements OfMember<Boolean> {}

  /** Commits the offsets of all records that were delivered to a member. */
  record CommitDelivered(String group, String member) implements OfMember<Boolean> {}

  /**
   * Commits offsets for a group without acting as one of its members.
   *
   * @param user the authenticated user to charge, who may hold at most half of the memory for group state, or null
   * @param mirrored whether a mirror has copied the offsets from its source
   */
  record CommitForGroup(String group, List<OffsetCommit> offsets, @Nullable String user,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean mirrored) implements GroupCall<Boolean> {
    public CommitForGroup(String group, List<OffsetCommit> offsets, @Nullable String user) {
      this(group, offsets, user, false);
    }

    /** Creates a commit that is not charged to any user. */
    public CommitForGroup(String group, List<OffsetCommit> offsets) {
      this(group, offsets, null);
    }

    /** Returns a copy of this commit that is charged to the given user. */
    public CommitForGroup by(@Nullable String principal) {
      return new CommitForGroup(group, offsets, principal, mirrored);
    }
  }

  /**
   * Returns a group's offsets. Consumers resume from the result, so the request first waits for the transactions that
   * have pending offsets when it arrives, and fails with UNSTABLE_OFFSET_COMMIT if they do not end in time.
   *
   * @param withStarts selects the view for backups and monitoring instead. It also has the start positions that the
   *     offset reset policy chose, and ignores pending offsets without waiting.
   * @param mirroredOnly selects only the offsets that a mirror has copied, without waiting. A coordinator of 0.4.0
   *     ignores it.
   */
  record Committed(String group, boolean withStarts,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean mirroredOnly) implements GroupCall<List<OffsetCommit>> {
    public Committed(String group, boolean withStarts) {
      this(group, withStarts, false);
    }

    public Committed(String group) {
      this(group, false);
    }
  }

  /**
   * A request that stages offsets in a transaction. The coordinator first verifies the transaction, and passes on the
   * rejections of the transaction coordinator.
   */
  sealed interface Staging<A> extends GroupCall<A> {
    TransactionVerifier.Join verification();

    CoordinatorResult<A> stage(GroupCoordinator groups, VerifiedTransaction transaction, Now now);
  }

  /**
   * Stages the offsets of an atomic write, whose transaction must already include the group. It can be repeated.
   *
   * @param member the consumer that must own the partitions, or null to apply the rule of {@link CommitForGroup}
   * @param user the authenticated user to charge, or null
   */
  record StageOffsets(String group, @Nullable String member, String transactionalId, Producer producer,
      List<OffsetCommit> offsets, @Nullable String user) implements Staging<Boolean> {
    /** Returns a copy of this request that is charged to the given user. */
    public StageOffsets by(@Nullable String principal) {
      return new StageOffsets(group, member, transactionalId, producer, offsets, principal);
    }

    @Override
    public TransactionVerifier.Join verification() {
      return new TransactionVerifier.Join(transactionalId, producer, Participants.of(List.of(), List.of(group)), false);
    }

    @Override
    public CoordinatorResult<Boolean> stage(GroupCoordinator groups, VerifiedTransaction transaction, Now now) {
      return groups.offsets().stage(group, member, transaction, offsets, user, now);
    }
  }

  /**
   * Stages the offsets of a Kafka client, and returns the errors by partition. Like {@link Local}, it has no JSON form.
   *
   * @param add whether the request also adds the group to the transaction (KIP-890)
   * @param origin the client's connection, which identifies the transaction unless the client uses KIP-890
   */
  record StageKafkaOffsets(Sender sender, String transactionalId, Producer producer, boolean add,
      List<OffsetCommit> offsets, @Nullable String user,
      @Nullable RequestOrigin origin) implements Staging<Map<TopicPartition, ErrorCode>> {
    @Override
    public String group() {
      return sender.group();
    }

    @Override
    public TransactionVerifier.Join verification() {
      return new TransactionVerifier.Join(transactionalId, producer, Participants.of(List.of(), List.of(group())), add);
    }

    @Override
    public CoordinatorResult<Map<TopicPartition, ErrorCode>> stage(GroupCoordinator groups,
        VerifiedTransaction transaction, Now now) {
      if (origin != null && !add) {
        groups.transactions().checkOrigin(transaction, origin, offsets, now);
      }
      return groups.kafkaOffsets().stage(sender, transaction, offsets, user, now);
    }
  }

  /** Commits or drops a transaction's pending offsets. Clients cannot send it. It can be repeated. */
  record EndTransaction(String group, long producerId, long serial, boolean commit) implements GroupCall<Boolean> {}

  /** Deletes a group's offsets for a topic, provided that no member consumes the topic. */
  record DeleteOffsets(String group, String topic) implements GroupCall<Boolean> {}

  /**
   * Lists the groups in some partitions of the offsets topic. The request fails unless the broker coordinates all of
   * these partitions, so that no group is omitted.
   *
   * @param partitions the partition numbers
   */
  record ListGroups(List<Integer> partitions) implements GroupCall<List<GroupDescription.Summary>> {
    /** Returns an empty id, because the request is not for a specific group. */
    @Override
    public String group() {
      return "";
    }
  }

  record DescribeGroup(String group) implements GroupCall<GroupDescription> {}

  /** Deletes a group, provided that none of its members is consuming. */
  record DeleteGroup(String group) implements GroupCall<Boolean> {}

  /**
   * An operation of a Kafka client. Such a client connects to the group's coordinator itself, so the operation is never
   * sent to another broker and has no JSON form. It runs under the coordinator's lock.
   */
  record Local<A>(String group, BiFunction<GroupCoordinator, Now, CoordinatorResult<Progress<A>>> operation)
      implements
        GroupCall<A> {
    /** Creates an operation that never waits for other members. */
    public static <A> Local<A> immediate(String group,
        BiFunction<GroupCoordinator, Now, CoordinatorResult<A>> operation) {
      return new Local<>(group, (coordinator, now) -> operation.apply(coordinator, now).map(Progress.Done::new));
    }
  }

  /** Returns the members of a share group that subscribe to a topic. */
  record ShareSubscribers(String group, String topic) implements GroupCall<List<ShareMessages.Subscriber>> {}

  /** Lists the share groups in the memory of this broker's coordinators. It is never sent to another broker. */
  record ListShareGroups(List<Integer> partitions) implements GroupCall<List<ShareMessages.Listed>> {
    @Override
    public String group() {
      return "";
    }
  }
}
