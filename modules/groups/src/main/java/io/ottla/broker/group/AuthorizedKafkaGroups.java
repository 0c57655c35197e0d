package io.ottla.broker.group;

import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.READ;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.broker.group.GroupCall.Local;
import io.ottla.broker.group.core.ClassicMessages.Join;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Leaver;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.ClassicMessages.Sync;
import io.ottla.broker.group.core.ClassicMessages.Synced;
import io.ottla.broker.group.core.CommittedOffset;
import io.ottla.broker.group.core.ConsumerHeartbeats;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.KafkaGroupDescription;
import io.ottla.broker.group.core.KafkaGroupSettings;
import io.ottla.broker.group.core.KafkaOffsets;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The group operations of one Kafka request, with Kafka's ACL checks and the audit log. A method throws NOT_AUTHORIZED
 * if the group is denied. If a topic is denied, the result says so for that topic or its partitions.
 */
public final class AuthorizedKafkaGroups {
  private final LocalCoordinators coordinators;
  private final Access access;
  private final RequestContext context;

  /**
   * The result of an offset fetch.
   *
   * @param unstable the partitions whose offsets an open transaction may still change
   * @param denied the requested topics that the caller may not describe
   */
  public record Offsets(SortedMap<TopicPartition, CommittedOffset> found, Set<TopicPartition> unstable,
      Set<String> denied) {}

  AuthorizedKafkaGroups(LocalCoordinators coordinators, Access access, RequestContext context) {
    this.coordinators = coordinators;
    this.access = access;
    this.context = context;
  }

  public Optional<BrokerRegistration> coordinator(String group) {
    require(DESCRIBE, group);
    return coordinators.find(group);
  }

  // ---- membership

  public Joined join(Join join, KafkaGroupSettings settings) {
    require(READ, join.group());
    context.requireConnected();
    MemberSettings owner = owner();
    Joined joined = coordinators
        .call(new Local<Joined>(join.group(), (groups, now) -> groups.classic().join(join, owner, settings, now)));
    require(READ, join.group()); // the request may have waited for minutes
    return joined;
  }

  public Synced sync(Sync sync) {
    String group = sync.sender().group();
    require(READ, group);
    Synced synced = coordinators.call(new Local<Synced>(group, (groups, now) -> groups.classic().sync(sync, now)));
    require(READ, group);
    return synced;
  }

  public void heartbeat(Sender sender) {
    require(READ, sender.group());
    coordinators.call(Local.immediate(sender.group(), (groups, now) -> groups.classic().heartbeat(sender, now)));
  }

  public Map<Leaver, ErrorCode> leave(String group, List<Leaver> leavers) {
    require(READ, group);
    return coordinators.call(Local.immediate(group, (groups, now) -> groups.classic().leave(group, leavers, now)));
  }

  /**
   * Returns the reply, or empty if the caller may not describe a topic that the heartbeat subscribes to by name. A
   * regular expression matches only the topics that the member's user may read.
   */
  public Optional<ConsumerHeartbeats.Reply> heartbeat(ConsumerHeartbeats.Heartbeat beat, KafkaGroupSettings settings) {
    require(READ, beat.group());
    SortedSet<String> topics = beat.topics();
    if (topics != null && !denied(DESCRIBE, topics.stream()).isEmpty()) {
      return Optional.empty();
    }
    if (beat.epoch() >= ConsumerHeartbeats.JOIN) {
      context.requireConnected();
    }
    MemberSettings owner = owner();
    return Optional.of(coordinators.call(
        Local.immediate(beat.group(), (groups, now) -> groups.heartbeats().heartbeat(beat, owner, settings, now))));
  }

  private MemberSettings owner() {
    MemberSettings none = new MemberSettings(false, new TreeMap<>());
    return access.isAuthenticationEnabled() || access.enforcesAcls() ? MemberOwner.set(none, context.caller()) : none;
  }

  // ---- offsets

  /**
   * Commits offsets and returns the errors by partition. A commit of a non-member is audited.
   *
   * @param connection higher for a connection that the broker has accepted later
   */
  public Map<TopicPartition, ErrorCode> commit(Sender sender, long connection, List<OffsetCommit> offsets) {
    return withAllowed(sender.group(), offsets, allowed -> {
      String user = access.limitedUser(context);
      Supplier<Map<TopicPartition, ErrorCode>> commit = () -> coordinators.call(Local.immediate(sender.group(),
          (groups, now) -> groups.kafkaOffsets().commit(sender, connection, allowed, user, now)));
      return sender.generation() >= 0
          ? commit.get()
          : AuditedGroupChanges.commit(context.caller(), sender.group(), allowed, commit);
    });
  }

  /** Throws NOT_AUTHORIZED unless the caller may use the transactional id. */
  public void requireTransactionalId(String id) {
    access.require(context, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
  }

  /**
   * Stages offsets in a transaction and returns the errors by partition. A request of a non-member is audited.
   *
   * @param add whether the request also adds the group to the transaction
   */
  public Map<TopicPartition, ErrorCode> stage(Sender sender, String transactionalId, Producer producer, boolean add,
      List<OffsetCommit> offsets, @Nullable RequestOrigin origin) {
    requireTransactionalId(transactionalId);
    return withAllowed(sender.group(), offsets, allowed -> {
      if (transactionalId.startsWith(TransactionalIds.ATOMIC_WRITE_PREFIX)) {
        throw ErrorCode.INVALID_PRODUCER_ID_MAPPING.exception("The transactional id belongs to an atomic HTTP write.");
      }
      Supplier<Map<TopicPartition, ErrorCode>> stage = () -> coordinators.stage(new GroupCall.StageKafkaOffsets(sender,
          transactionalId, producer, add, allowed, access.limitedUser(context), origin));
      return sender.generation() >= 0
          ? stage.get()
          : AuditedGroupChanges.stage(context.caller(), sender.group(), allowed, stage);
    });
  }

  /** Passes the last offset of each partition that the caller may commit to the operation, and returns all errors. */
  private Map<TopicPartition, ErrorCode> withAllowed(String group, List<OffsetCommit> offsets,
      Function<List<OffsetCommit>, Map<TopicPartition, ErrorCode>> operation) {
    require(READ, group);
    Map<TopicPartition, OffsetCommit> latest = new LinkedHashMap<>();
    offsets.forEach(one -> latest.put(one.partition(), one));
    Map<TopicPartition, ErrorCode> errors = rejected(latest.keySet());
    List<OffsetCommit> allowed = latest.values().stream().filter(one -> !errors.containsKey(one.partition())).toList();
    if (!allowed.isEmpty()) {
      context.requireConnected();
      errors.putAll(operation.apply(allowed));
    }
    return errors;
  }

  /**
   * @param wanted null for all partitions of the topics that the caller may describe
   * @param requireStable whether to report the partitions with pending offsets
   */
  public Offsets fetch(String group, @Nullable Collection<TopicPartition> wanted, boolean requireStable) {
    require(DESCRIBE, group);
    Set<String> denied = wanted == null ? Set.of() : denied(DESCRIBE, wanted.stream().map(TopicPartition::topic));
    KafkaOffsets.Fetched fetched = coordinators.call(Local.immediate(group,
        (groups, now) -> requireStable ? groups.kafkaOffsets().fetchStable(group, wanted, now)
            : groups.kafkaOffsets().fetch(group, wanted, now)
                .map(found -> new KafkaOffsets.Fetched(found, new TreeSet<>()))));
    Predicate<TopicPartition> hidden = one -> wanted == null ? !isVisible(one.topic()) : denied.contains(one.topic());
    fetched.found().keySet().removeIf(hidden);
    fetched.unstable().removeIf(hidden);
    return new Offsets(fetched.found(), fetched.unstable(), denied);
  }

  /** Deletes offsets and returns the errors by partition. */
  public Map<TopicPartition, ErrorCode> deleteOffsets(String group, Collection<TopicPartition> partitions) {
    require(DELETE, group);
    Map<TopicPartition, ErrorCode> errors = rejected(partitions);
    List<TopicPartition> allowed = partitions.stream().filter(one -> !errors.containsKey(one)).toList();
    errors.putAll(AuditedChanges.run(context.caller(),
        allowed.isEmpty() ? List.<String>of() : List.of("delete the offsets of group " + group + " in " + allowed),
        () -> coordinators.call(Local.immediate(group, (groups, _) -> groups.kafkaOffsets().delete(group, allowed)))));
    return errors;
  }

  /**
   * Returns the errors of the partitions that the caller may not read or that do not exist. An audit entry repeats the
   * topic's name for each remaining partition, so unknown partitions could make it far larger than the request.
   */
  private Map<TopicPartition, ErrorCode> rejected(Collection<TopicPartition> partitions) {
    Set<String> denied = denied(READ, partitions.stream().map(TopicPartition::topic));
    Map<TopicPartition, ErrorCode> errors = new HashMap<>();
    for (TopicPartition partition : partitions) {
      if (denied.contains(partition.topic())) {
        errors.put(partition, ErrorCode.NOT_AUTHORIZED);
      } else if (!coordinators.exists(partition)) {
        errors.put(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      }
    }
    return errors;
  }

  // ---- administration

  /** Returns this broker's groups: all of them if the caller may describe the cluster, else those it may describe. */
  public List<GroupDescription.Summary> list() {
    context.authentication().revalidate();
    boolean all = access.allows(context, DESCRIBE, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    return coordinators.list().stream().filter(one -> all || allows(DESCRIBE, one.group())).toList();
  }

  /** Describes a group. The caller must check {@link #isVisible} before it reveals a member's partitions. */
  public KafkaGroupDescription describe(String group) {
    require(DESCRIBE, group);
    return coordinators.call(Local.immediate(group, (groups, _) -> groups.describeForKafka(group)));
  }

  public void delete(String group) {
    require(DELETE, group);
    AuditedGroupChanges.run(context.caller(), new GroupCall.DeleteGroup(group),
        () -> coordinators
            .call(Local.immediate(group, (groups, now) -> groups.expireMembersAndDeleteGroup(group, now))));
  }

  public boolean allows(AclOperation operation, String group) {
    return access.allows(context, operation, ResourceType.GROUP, group);
  }

  public boolean isVisible(String topic) {
    return access.allows(context, DESCRIBE, ResourceType.TOPIC, topic);
  }

  private void require(AclOperation operation, String group) {
    access.require(context, operation, ResourceType.GROUP, group);
  }

  /** Returns the topics on which the operation is denied. Each denial is counted and audited. */
  private Set<String> denied(AclOperation operation, Stream<String> topics) {
    return topics.distinct().filter(topic -> !access.tryRequire(context, operation, ResourceType.TOPIC, topic))
        .collect(Collectors.toSet());
  }
}
