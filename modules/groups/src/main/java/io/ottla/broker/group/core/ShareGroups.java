package io.ottla.broker.group.core;

import static io.ottla.broker.group.core.ShareMessages.JOIN;
import static io.ottla.broker.group.core.ShareMessages.LEAVE;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupMemory.Kind;
import io.ottla.broker.group.core.ShareGroup.ShareMember;
import io.ottla.broker.group.core.ShareMessages.Description;
import io.ottla.broker.group.core.ShareMessages.Heartbeat;
import io.ottla.broker.group.core.ShareMessages.Listed;
import io.ottla.broker.group.core.ShareMessages.MissingQueue;
import io.ottla.broker.group.core.ShareMessages.Participant;
import io.ottla.broker.group.core.ShareMessages.Reply;
import io.ottla.broker.group.core.ShareMessages.Subscriber;
import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The membership protocol of share groups (KIP-932). A group's durable state is in its queues, one for each topic.
 * Members are only in memory, and join again after a failover. Every member is assigned all partitions of each
 * subscribed topic that has a queue, so nothing is revoked or rebalanced. Not thread-safe.
 *
 * <p>A heartbeat has two steps, {@link #heartbeat} and {@link #reply}. In between, the caller creates missing queues.
 */
public final class ShareGroups {
  static final int MAX_TOPICS = 1_000;
  /** How long a group without members and queues is still listed, as Kafka lists a group whose offsets are deleted. */
  static final long EMPTY_RETENTION_MS = 600_000;
  /** The time after which the lock of a request that has not ended is dropped. */
  static final long LOCK_MS = 60_000;
  /** The heartbeat interval of a member that waits for the creation of a queue. */
  static final int PENDING_INTERVAL_MS = 1_000;
  /** How long a member that this coordinator does not know is assumed to have been without a coordinator. */
  static final long FAILOVER_MS = 300_000;
  /** The time that a member gets, in addition to its heartbeat interval, to find a new coordinator and join again. */
  static final long REJOIN_MARGIN_MS = 5_000;
  /** Exceeds the longest heartbeat interval plus {@link #REJOIN_MARGIN_MS}. */
  private static final long MAX_REJOIN_MS = 60_000;

  private final CoordinatorContext context;
  private final Map<String, ShareGroup> groups;
  private final GroupMemory.Account memory;
  /** The members that were rejected as unknown and have not joined again yet. */
  private final IssuedMemberIds rejoining = new IssuedMemberIds();
  private boolean loaded;
  /** The metadata at the end of the load. Null before that, and again after {@link #MAX_REJOIN_MS}. */
  private @Nullable Topics topicsAtLoad;
  /** The first clock reading after the load. */
  private OptionalLong loadedMs = OptionalLong.empty();

  ShareGroups(CoordinatorContext context) {
    this.context = context;
    this.groups = context.shareGroups();
    this.memory = context.memory();
  }

  // ---- failover

  /** Records which queues existed at the load. Must be called for each metadata update of a serving coordinator. */
  void markLoaded() {
    if (!loaded) {
      loaded = true;
      topicsAtLoad = context.topics();
    }
  }

  /** Returns the time since the load, and releases the old metadata once it is no longer needed. */
  private long sinceLoadMs(Now now) {
    markLoaded();
    loadedMs = OptionalLong.of(loadedMs.orElse(now.monotonicMs()));
    long sinceMs = now.monotonicMs() - loadedMs.getAsLong();
    if (sinceMs >= MAX_REJOIN_MS) {
      topicsAtLoad = null;
    }
    return sinceMs;
  }

  /** Throws while members of the previous coordinator may still be running without having joined again. */
  private void requireKnownMembers(String id, Now now) {
    if (sinceLoadMs(now) < configs(id).heartbeatIntervalMs() + REJOIN_MARGIN_MS && topicsAtLoad != null
        && topicsAtLoad.isQueue(id)) {
      throw ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.exception("The coordinator of share group " + id
          + " has just loaded, and running consumers may not have joined again yet. Retry the request.");
    }
  }

  // ---- members

  /**
   * Adds, renews or removes a member, and returns its subscribed topics that exist but have no queue.
   *
   * <p>When an unknown member joins again, its queues include the last {@link #FAILOVER_MS}. As a new member, it would
   * skip the records of a topic that was created during the failover.
   *
   * @param user the authenticated user that is charged for the member
   */
  public CoordinatorResult<List<MissingQueue>> heartbeat(Heartbeat beat, @Nullable String user, Now now) {
    return context.execute(() -> {
      markLoaded(); // before the heartbeat creates a queue
      validate(beat);
      ShareGroup group = current(beat.group(), now);
      if (beat.epoch() == LEAVE) {
        if (group != null) {
          remove(group, beat.member(), now);
        }
        return List.of();
      }
      requireOwnName(beat.group());
      if (beat.epoch() != JOIN && (group == null || !group.members.containsKey(beat.member()))) {
        rejoining.take(beat.group(), beat.member()); // a retry must not use a second slot
        rejoining.add(beat.group(), beat.member());
        throw unknownMember();
      }
      ShareMember member = beat.epoch() == JOIN ? join(beat, user, now) : renew(beat, user);
      if (beat.epoch() == JOIN && rejoining.take(beat.group(), beat.member())) {
        member.rejoined = true;
      }
      member.lastSeenMs = now.monotonicMs();
      List<Topic> missing = withoutQueue(beat.group(), member.topics);
      member.rejoined &= !missing.isEmpty();
      return missing.stream()
          .map(topic -> new MissingQueue(topic.name(), topic.id(), lookBackMs(groupOf(beat), topic))).toList();
    });
  }

  private List<Topic> withoutQueue(String group, SortedSet<String> names) {
    return names.stream().flatMap(name -> context.topics().topic(name).stream())
        .filter(topic -> !context.topics().hasQueue(group, topic.id())).toList();
  }

  /** See {@link MissingQueue#lookBackMs}. */
  private static long lookBackMs(ShareGroup group, Topic topic) {
    return group.members.values().stream().filter(one -> one.topics.contains(topic.name()))
        .mapToLong(one -> one.subscribedBefore(topic) ? Long.MAX_VALUE : one.rejoined ? FAILOVER_MS : 0)
        .reduce(0, Math::max);
  }

  private static void validate(Heartbeat beat) {
    CoordinatorContext.requireName(beat.group());
    SortedSet<String> topics = beat.topics();
    if (beat.member().isEmpty() || beat.member().length() > GroupConfigs.MAX_ID_LENGTH) {
      throw ErrorCode.INVALID_REQUEST
          .exception("A member id must have 1 to " + GroupConfigs.MAX_ID_LENGTH + " characters.");
    }
    if (beat.epoch() < LEAVE) {
      throw ErrorCode.INVALID_REQUEST.exception("The member epoch " + beat.epoch() + " is invalid.");
    }
    if (topics != null && topics.size() > MAX_TOPICS && beat.epoch() != LEAVE) {
      throw ErrorCode.INVALID_REQUEST.exception(
          "A share consumer can subscribe to " + MAX_TOPICS + " topics, but this one has " + topics.size() + ".");
    }
  }

  private ShareMember join(Heartbeat beat, @Nullable String user, Now now) {
    SortedSet<String> topics = beat.topics();
    if (topics == null) {
      throw ErrorCode.INVALID_REQUEST.exception("The first heartbeat must list the subscribed topics.");
    }
    ShareGroup known = groups.get(beat.group());
    if (known != null && known.locks > 0) {
      throw ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
          .exception("The group's offsets are being changed. Retry the request.");
    }
    int max = context.settings().maxMembers();
    if (known != null && known.members.size() >= max && !known.members.containsKey(beat.member())) {
      throw ErrorCode.GROUP_MAX_SIZE_REACHED.exception("The share group has " + max + " members, which is the limit.");
    }
    ShareGroup group = known != null ? known : create(beat.group(), user, now);
    try {
      return put(group, beat.member(), new ShareMember(beat.member(), beat.client(), user, topics));
    } catch (OttlaException e) {
      if (known == null) {
        forget(beat.group());
      }
      throw e;
    }
  }

  private ShareMember renew(Heartbeat beat, @Nullable String user) {
    ShareGroup group = groupOf(beat);
    ShareMember member = memberOf(group, beat);
    if (beat.epoch() < member.confirmedEpoch || beat.epoch() > member.epoch) {
      throw ErrorCode.FENCED_MEMBER_EPOCH.exception(
          "The heartbeat has epoch " + beat.epoch() + ", but the member has " + member.epoch + ". Join again.");
    }
    SortedSet<String> topics = beat.topics();
    if (topics != null && !topics.equals(member.topics)) {
      ShareMember next = new ShareMember(beat.member(), member.client, user, topics);
      next.epoch = member.epoch;
      member = put(group, beat.member(), next);
    }
    member.confirmedEpoch = beat.epoch();
    return member;
  }

  /** Adds or replaces a member, or changes nothing if it does not fit. Only growth can be rejected. */
  private ShareMember put(ShareGroup group, String id, ShareMember next) {
    ShareMember old = group.members.get(id);
    long oldBytes = old == null ? 0 : old.bytes;
    long growth = next.bytes - oldBytes;
    long limit = context.settings().maxBytes();
    if (growth > 0 && group.memberBytes + growth > limit) {
      throw ErrorCode.GROUP_MAX_SIZE_REACHED.exception("The members of the share group would take "
          + (group.memberBytes + growth) + " bytes of memory, and the limit is " + limit
          + ". Subscribe to fewer topics, or use several groups.");
    }
    String oldUser = old == null ? next.user : old.user;
    if (growth > 0) {
      memory.reserve(Kind.CONSUMERS, next.user, growth, oldBytes, oldUser);
    }
    memory.add(Kind.CONSUMERS, oldUser, -oldBytes);
    memory.add(Kind.CONSUMERS, next.user, Math.min(oldBytes, next.bytes));
    subscribed(next).filter(topic -> old == null || !old.subscribedBefore(topic))
        .forEach(topic -> next.firstIds.put(topic.name(), topic.id()));
    next.rejoined = old != null && old.rejoined;
    group.memberBytes += growth;
    group.members.put(id, next);
    group.bumpEpoch();
    return next;
  }

  private void remove(ShareGroup group, String id, Now now) {
    ShareMember member = group.members.remove(id);
    if (member != null) {
      memory.add(Kind.CONSUMERS, member.user, -member.bytes);
      group.memberBytes -= member.bytes;
      group.expiresMs = now.monotonicMs() + EMPTY_RETENTION_MS;
      group.bumpEpoch();
    }
  }

  /** Updates the assignment of a member whose heartbeat was accepted, and returns the response. */
  public CoordinatorResult<Reply> reply(Heartbeat beat) {
    return context.execute(() -> {
      ShareGroup group = groupOf(beat);
      ShareMember member = memberOf(group, beat);
      List<Topic> subscribed = subscribed(member).toList();
      List<Topic> assigned =
          subscribed.stream().filter(topic -> context.topics().hasQueue(beat.group(), topic.id())).toList();
      if (!assigned.equals(member.assigned) && member.epoch == group.epoch()) {
        group.bumpEpoch();
      }
      member.assigned = assigned;
      member.epoch = group.epoch();
      int intervalMs = configs(beat.group()).heartbeatIntervalMs();
      return new Reply(member.epoch,
          assigned.size() < subscribed.size() ? PENDING_INTERVAL_MS : intervalMs,
          beat.epoch() != member.epoch || beat.topics() != null ? assigned : null);
    });
  }

  private Stream<Topic> subscribed(ShareMember member) {
    return member.topics.stream().flatMap(name -> context.topics().topic(name).stream());
  }

  /** A missing group is reported as a missing member, because clients join again only after that error. */
  private ShareGroup groupOf(Heartbeat beat) {
    ShareGroup group = groups.get(beat.group());
    if (group == null) {
      throw unknownMember();
    }
    return group;
  }

  private static ShareMember memberOf(ShareGroup group, Heartbeat beat) {
    ShareMember member = group.members.get(beat.member());
    if (member == null) {
      throw unknownMember();
    }
    return member;
  }

  private static OttlaException unknownMember() {
    return ErrorCode.UNKNOWN_MEMBER_ID.exception("The member's session has ended. Join again.");
  }

  private ShareGroupConfigs configs(String group) {
    return ShareGroupConfigs.of(context.topics().groupConfigs(group));
  }

  // ---- groups

  private ShareGroup create(String id, @Nullable String user, Now now) {
    memory.reserve(Kind.CONSUMERS, user, HeapCost.ofGroup(id), 0, null);
    ShareGroup group = new ShareGroup(user);
    group.expiresMs = now.monotonicMs();
    groups.put(id, group);
    return group;
  }

  private void forget(String id) {
    ShareGroup group = groups.remove(id);
    if (group != null) {
      memory.add(Kind.CONSUMERS, group.user, -HeapCost.ofGroup(id));
    }
  }

  /** Removes the members, locks and groups that have timed out. */
  void expire(Now now) {
    sinceLoadMs(now);
    List.copyOf(groups.keySet()).forEach(id -> current(id, now));
  }

  /** Applies the timeouts of a group, and returns the group if it remains in memory. */
  private @Nullable ShareGroup current(String id, Now now) {
    ShareGroup group = groups.get(id);
    if (group == null) {
      return null;
    }
    long silentSinceMs = now.monotonicMs() - configs(id).sessionTimeoutMs();
    group.members.entrySet().stream().filter(one -> one.getValue().lastSeenMs < silentSinceMs).map(Map.Entry::getKey)
        .toList().forEach(member -> remove(group, member, now));
    if (now.monotonicMs() >= group.lockedUntilMs) {
      group.locks = 0;
    }
    // If the metadata has the name, it decides how long the empty group exists.
    if (!group.isInUse()
        && (now.monotonicMs() >= group.expiresMs || context.topics().isQueue(id) || isConsumerGroup(id))) {
      forget(id);
      return null;
    }
    return group;
  }

  private boolean isConsumerGroup(String id) {
    return context.store().groups().containsKey(id) || context.store().unreadable().containsKey(id);
  }

  private void requireOwnName(String id) {
    boolean isConsumerGroup = isConsumerGroup(id);
    if (isConsumerGroup || context.topics().isSubscription(id)) {
      throw ErrorCode.GROUP_ID_NOT_FOUND.exception("Group " + id + " is not a share group: the name belongs to a "
          + (isConsumerGroup ? "consumer group." : "subscription."));
    }
  }

  /** Returns a group, or null if it consists only of its queues. Throws unless the share group exists. */
  private @Nullable ShareGroup existing(String id, Now now) {
    requireOwnName(id);
    ShareGroup group = current(id, now);
    if (group == null && !context.topics().isQueue(id)) {
      throw ErrorCode.GROUP_ID_NOT_FOUND.exception("Share group " + id + " not found.");
    }
    return group;
  }

  /** Returns the groups in memory. A group that consists only of its queues is not among them. */
  public CoordinatorResult<List<Listed>> list(Now now) {
    return context.execute(() -> {
      expire(now);
      return groups.entrySet().stream().map(one -> new Listed(one.getKey(), !one.getValue().members.isEmpty()))
          .toList();
    });
  }

  public CoordinatorResult<Description> describe(String id, Now now) {
    return context.execute(() -> {
      ShareGroup group = existing(id, now);
      return group == null ? new Description(0, List.of())
          : new Description(group.epoch(), group.members.entrySet().stream().map(one -> new Participant(one.getKey(),
              one.getValue().epoch, one.getValue().client, one.getValue().topics, one.getValue().assigned)).toList());
    });
  }

  /**
   * Returns the members of a group that subscribe to a topic. Just after a failover, the request is rejected if it
   * finds none, unless all queues of the group were created for HTTP workers.
   */
  public CoordinatorResult<List<Subscriber>> subscribers(String id, String topic, Now now) {
    return context.execute(() -> {
      ShareGroup group = current(id, now);
      List<Subscriber> found = group == null ? List.of()
          : group.members.entrySet().stream().filter(one -> one.getValue().topics.contains(topic))
              .map(one -> new Subscriber(one.getKey(), one.getValue().client.clientId(), one.getValue().client.host()))
              .toList();
      if (found.isEmpty() && context.topics().hasShareQueue(id)) {
        requireKnownMembers(id, now);
      }
      return found;
    });
  }

  // ---- changes of an empty group's queues

  /**
   * Keeps a group empty, and reserves its name, until {@link #unlock}.
   *
   * @param mayCreate whether the group need not exist
   */
  public CoordinatorResult<Boolean> lock(String id, boolean mayCreate, @Nullable String user, Now now) {
    return context.execute(() -> {
      if (mayCreate) {
        CoordinatorContext.requireName(id);
        requireOwnName(id);
      }
      ShareGroup known = mayCreate ? current(id, now) : existing(id, now);
      if (known != null && !known.members.isEmpty()) {
        throw ErrorCode.NON_EMPTY_GROUP.exception("Share group " + id + " has members. Stop its consumers first.");
      }
      requireKnownMembers(id, now);
      ShareGroup group = known != null ? known : create(id, user, now);
      if (context.topics().isQueue(id)) {
        group.expiresMs = now.monotonicMs() + EMPTY_RETENTION_MS; // the change may delete the last queue
      }
      group.locks++;
      group.lockedUntilMs = now.monotonicMs() + LOCK_MS;
      return true;
    });
  }

  public CoordinatorResult<Boolean> extendLock(String id, Now now) {
    return context.execute(() -> {
      ShareGroup group = current(id, now);
      if (group == null || group.locks == 0) {
        throw ErrorCode.REQUEST_TIMED_OUT.exception("The group may have members again. Retry the request.");
      }
      group.lockedUntilMs = now.monotonicMs() + LOCK_MS;
      return true;
    });
  }

  /** @param deleted whether the request has deleted the group */
  public CoordinatorResult<Boolean> unlock(String id, boolean deleted, Now now) {
    return context.execute(() -> {
      ShareGroup group = groups.get(id);
      if (group != null) {
        group.locks = Math.max(0, group.locks - 1);
        group.expiresMs = deleted ? now.monotonicMs() : group.expiresMs;
      }
      return current(id, now) != null;
    });
  }
}
