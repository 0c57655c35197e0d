package io.ottla.broker.group;

import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.READ;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.ShareGroups;
import io.ottla.broker.group.core.ShareMessages;
import io.ottla.broker.group.core.ShareMessages.Heartbeat;
import io.ottla.broker.group.core.ShareMessages.MissingQueue;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The membership operations of one Kafka request for a share group, with Kafka's ACL checks. A method throws
 * NOT_AUTHORIZED if the group is denied. The caller passes in the operations on the group's queues.
 */
public final class AuthorizedShareGroups {
  private final LocalCoordinators coordinators;
  private final Access access;
  private final RequestContext context;

  AuthorizedShareGroups(LocalCoordinators coordinators, Access access, RequestContext context) {
    this.coordinators = coordinators;
    this.access = access;
    this.context = context;
  }

  /**
   * Returns the reply, or empty if the caller may not describe a subscribed topic, or may not read a topic whose queue
   * the heartbeat would create.
   *
   * @param createQueues creates the queues of some or all of the given topics, or throws to reject the heartbeat
   */
  public Optional<ShareMessages.Reply> heartbeat(Heartbeat beat, Consumer<List<MissingQueue>> createQueues) {
    require(READ, beat.group());
    if (beat.epoch() == ShareMessages.LEAVE) {
      send(beat);
      return Optional.of(new ShareMessages.Reply(ShareMessages.LEAVE, 0, null));
    }
    SortedSet<String> topics = beat.topics();
    if (topics != null && !topics.stream().allMatch(topic -> tryRequire(DESCRIBE, topic))) {
      return Optional.empty();
    }
    context.requireConnected();
    List<MissingQueue> missing = send(beat);
    boolean accepted = false;
    try {
      if (!missing.stream().allMatch(one -> tryRequire(READ, one.topic()))) {
        return Optional.empty();
      }
      createQueues.accept(missing);
      accepted = true;
    } finally {
      if (!accepted && beat.epoch() == ShareMessages.JOIN) {
        send(beat.leaving()); // the client has not become a member, so it would not leave
      }
    }
    return Optional.of(call(beat.group(), (groups, _) -> groups.reply(beat)));
  }

  private List<MissingQueue> send(Heartbeat beat) {
    String user = access.limitedUser(context);
    return call(beat.group(), (groups, now) -> groups.heartbeat(beat, user, now));
  }

  /**
   * Returns this broker's groups: all of them if the caller may describe the cluster, else those it may describe.
   *
   * @param allQueues whether to include the queues that were created over HTTP and have no members. A program that does
   *     not request share groups could mistake them for unused consumer groups.
   */
  public List<ShareMessages.Listed> list(boolean allQueues) {
    context.authentication().revalidate();
    boolean all = access.allows(context, DESCRIBE, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    return coordinators.listShareGroups(allQueues).stream()
        .filter(one -> all || access.allows(context, DESCRIBE, ResourceType.GROUP, one.group())).toList();
  }

  /** Describes a group. The caller must check that the members' topics are visible before it reveals them. */
  public ShareMessages.Description describe(String group) {
    require(DESCRIBE, group);
    return call(group, (groups, now) -> groups.describe(group, now));
  }

  /** Checks that the caller may describe the group's offsets, which any broker can do. */
  public void requireDescribable(String group) {
    require(DESCRIBE, group);
  }

  /**
   * Runs a change of the offsets while the group, which need not exist, has no members.
   *
   * @param change is given a check to run before each step, which throws if the group may have members again
   */
  public void alterOffsets(String group, Consumer<Runnable> change) {
    require(READ, group);
    lock(group, true);
    runAndUnlock(group, () -> change.accept(() -> extendLock(group)), false);
  }

  /** Runs the deletion of some queues like a change in {@link #alterOffsets}. The group must exist. */
  public void deleteOffsets(String group, Consumer<Runnable> deletion) {
    require(DELETE, group);
    lock(group, false);
    runAndUnlock(group, () -> deletion.accept(() -> extendLock(group)), false);
  }

  /** Runs the deletion of all queues while the group has no members. Returns false if it is not a share group. */
  public boolean delete(String group, Runnable deletion) {
    require(DELETE, group);
    try {
      lock(group, false);
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.GROUP_ID_NOT_FOUND) {
        return false;
      }
      throw e;
    }
    runAndUnlock(group, deletion, true);
    return true;
  }

  private void lock(String group, boolean mayCreate) {
    context.requireConnected();
    String user = access.limitedUser(context);
    call(group, (groups, now) -> groups.lock(group, mayCreate, user, now));
  }

  private void extendLock(String group) {
    context.requireConnected();
    call(group, (groups, now) -> groups.extendLock(group, now));
  }

  private void runAndUnlock(String group, Runnable change, boolean deletesGroup) {
    boolean done = false;
    try {
      change.run();
      done = true;
    } finally {
      boolean deleted = done && deletesGroup;
      try {
        call(group, (groups, now) -> groups.unlock(group, deleted, now));
      } catch (OttlaException e) {
        // The lock has ended with its coordinator, or it expires. The change has its own outcome.
      }
    }
  }

  /** Returns whether the operation is allowed on a topic. A denial is counted and audited. */
  public boolean tryRequire(AclOperation operation, String topic) {
    return access.tryRequire(context, operation, ResourceType.TOPIC, topic);
  }

  public boolean isVisible(String topic) {
    return access.allows(context, DESCRIBE, ResourceType.TOPIC, topic);
  }

  private void require(AclOperation operation, String group) {
    access.require(context, operation, ResourceType.GROUP, group);
  }

  private <A> A call(String group, BiFunction<ShareGroups, Now, CoordinatorResult<A>> operation) {
    return coordinators
        .call(GroupCall.Local.immediate(group, (groups, now) -> operation.apply(groups.shareGroups(), now)));
  }
}
