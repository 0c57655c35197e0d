package io.ottla.broker.group;

/** Why a group's coordinator refused a call. Nothing of the call has taken effect. */
public enum GroupError {
  /** It has not yet read all that its predecessors wrote, or does not know the newest topics: try again soon. */
  COORDINATOR_LOADING,
  /** It is no coordinator any more: ask the partition's new leader. */
  NOT_COORDINATOR,
  /** The group has no state here. */
  UNKNOWN_GROUP,
  /** The group has no such member, or has it no longer. */
  UNKNOWN_MEMBER,
  /** A member of that name is there already. */
  MEMBER_EXISTS,
  /** The member was silent for too long, and its partitions went to others; it has to poll before it may commit. */
  FENCED_MEMBER,
  /** The call comes from an earlier epoch of the member: its partitions have changed since. */
  STALE_MEMBER_EPOCH,
  /** The partition is not the member's. */
  NOT_ASSIGNED,
  /** The member has neither subscribed nor chosen partitions. */
  NOT_SUBSCRIBED,
  /** A member either subscribes to topics or chooses partitions. */
  SUBSCRIPTION_CONFLICT,
  /** Another poll of this member is under way. */
  CONCURRENT_POLL,
  /** The poll is over: it was answered, or another one took its place. */
  POLL_OVER,
  /** Members share the group's partitions, so only they may do this. */
  GROUP_NOT_EMPTY,
  /** A conditional commit found another committed offset than it expected. */
  UNEXPECTED_OFFSET,
  /** No such topic. */
  UNKNOWN_TOPIC,
  /** The topic has no such partition. */
  UNKNOWN_PARTITION,
  /** A negative offset. */
  INVALID_OFFSET,
  /** A pattern that {@link TopicPattern} does not understand. */
  INVALID_PATTERN,
  /** An empty or a very long name. */
  INVALID_NAME,
  /** A stored record of the group cannot be read. */
  UNREADABLE_GROUP,
  /** More than one member or one offset may take. */
  TOO_LARGE,
  /** The group has as many members as it may have. */
  TOO_MANY_MEMBERS,
  /** The change does not fit the memory limit of the broker, the user or the group. */
  COORDINATOR_FULL
}
