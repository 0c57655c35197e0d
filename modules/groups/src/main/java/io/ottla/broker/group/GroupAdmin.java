package io.ottla.broker.group;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupDescription.MemberDescription;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.ShareMessages;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Admin operations on consumer groups, through the authorized gateways of one request. Results count against the
 * broker's memory budget, because they stay in memory until the client, which may be slow, has read the response.
 */
public final class GroupAdmin {
  private static final long ENTRY_BYTES = 150;
  private static final long LAG_BYTES = 400;
  private static final long SHARE_CONSUMERS_WAIT_MS = 1_000;

  private final AuthorizedAdmin cluster;
  private final GroupGateway groups;
  private final RecordGateway records;
  private final HeldMemory memory;

  public GroupAdmin(AuthorizedAdmin cluster, GroupGateway groups, RecordGateway records, HeldMemory memory) {
    this.cluster = cluster;
    this.groups = groups;
    this.records = records;
    this.memory = memory;
  }

  public List<GroupDescription.Summary> list() {
    List<GroupDescription.Summary> found = groups.groups();
    memory.addUpToAll(found.stream().mapToLong(one -> ENTRY_BYTES + 2L * one.group().length()).sum());
    return found;
  }

  public GroupDescription describe(String group) {
    GroupDescription found = groups.call(new GroupCall.DescribeGroup(group));
    memory.addUpToAll(found.members().stream().mapToLong(one -> ENTRY_BYTES * (1L + one.assigned().size())).sum());
    return found;
  }

  public MemberDescription describe(String group, String member) {
    return describe(group).members().stream().filter(one -> one.id().equals(member)).findFirst()
        .orElseThrow(() -> ErrorCode.UNKNOWN_MEMBER_ID.exception("Consumer instance not found."));
  }

  /**
   * Returns the share consumers of a queue, or empty if the group's coordinator has not responded or does not know them
   * yet. The request is not retried, because a queue's HTTP workers do not depend on that coordinator.
   */
  public Optional<List<ShareMessages.Subscriber>> shareConsumers(String group, String topic) {
    if (cluster.image().offsetsTopic().isEmpty()) {
      return Optional.of(List.of());
    }
    CompletableFuture<List<ShareMessages.Subscriber>> response =
        groups.begin(new GroupCall.ShareSubscribers(group, topic));
    if (!Futures.await(response, SHARE_CONSUMERS_WAIT_MS) || response.isCompletedExceptionally()) {
      return Optional.empty();
    }
    memory.addUpToAll(response.join().stream()
        .mapToLong(one -> ENTRY_BYTES + 2L * (one.id().length() + one.clientId().length())).sum());
    return Optional.of(response.join());
  }

  /**
   * Throws NON_EMPTY_GROUP if a queue is known to have share consumers, whose heartbeats would create it again. If the
   * consumers are unknown, only the queue of a share group is rejected, with a retriable error.
   */
  public void requireNoShareConsumers(QueueDefinition queue, String topic) {
    String group = queue.name();
    Optional<List<ShareMessages.Subscriber>> consumers = shareConsumers(group, topic);
    if (consumers.isEmpty() && queue.ofShareGroup()) {
      throw ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.exception("Cannot check whether the queue " + group
          + " has share consumers, because the group's coordinator is unavailable or loading. Retry the request.");
    }
    if (!consumers.orElse(List.of()).isEmpty()) {
      throw ErrorCode.NON_EMPTY_GROUP
          .exception("The queue " + group + " has share consumers, which would create it again. Stop them first.");
    }
  }

  /** Returns the id of the broker that coordinates a group, if there is one. */
  public Optional<Integer> coordinator(String group) {
    return cluster.image().offsetsTopic()
        .map(topic -> topic.partitions().get(StatePartition.partitionOf(group, topic.partitions().size())))
        .filter(PartitionState::hasLeader).map(PartitionState::leader);
  }

  public void delete(String group) {
    groups.call(new GroupCall.DeleteGroup(group));
  }

  /** Returns the committed offsets, or starting offsets where there is no commit. Throws if the group is unknown. */
  public List<OffsetCommit> offsets(String group) {
    List<OffsetCommit> offsets = charged(groups.call(new GroupCall.Committed(group, true)), memory);
    if (offsets.isEmpty()) {
      describe(group); // fails if the group does not exist
    }
    return offsets;
  }

  /** Counts the heap size of the offsets against the request's memory budget, and returns the same list. */
  public static List<OffsetCommit> charged(List<OffsetCommit> offsets, HeldMemory memory) {
    memory.addUpToAll(offsets.stream()
        .mapToLong(one -> 2 * ENTRY_BYTES + one.partition().topic().length() + 2L * one.metadata().length()).sum());
    return offsets;
  }

  /** Stores offsets, and creates the group if it does not exist. */
  public void setOffsets(String group, List<OffsetCommit> offsets) {
    groups.call(new GroupCall.CommitForGroup(group, offsets));
  }

  public void deleteOffsets(String group, String topic) {
    groups.call(new GroupCall.DeleteOffsets(group, topic));
  }

  /** Returns the group's lag in each selected partition that has a consumer or a stored offset, sorted by partition. */
  public List<Lag> lags(String group, Predicate<TopicPartition> selected) {
    Map<TopicPartition, MemberDescription> consumers = new HashMap<>();
    groups.call(new GroupCall.DescribeGroup(group)).members().stream()
        .sorted(Comparator.comparing((MemberDescription member) -> !member.subscription().isShared()))
        .forEach(member -> member.assigned().forEach(partition -> consumers.putIfAbsent(partition, member)));
    memory.addUpToAll(consumers.size() * LAG_BYTES);
    Map<TopicPartition, Long> positions = groups.call(new GroupCall.Committed(group, true)).stream()
        .collect(Collectors.toMap(OffsetCommit::partition, one -> one.position().offset()));
    memory.addUpToAll(positions.size() * LAG_BYTES);
    SortedSet<TopicPartition> partitions = new TreeSet<>(positions.keySet());
    partitions.addAll(consumers.keySet());
    partitions.removeIf(selected.negate());
    Map<TopicPartition, PartitionOffsets> ranges = new HashMap<>();
    partitions.stream()
        .collect(Collectors.groupingBy(TopicPartition::topic,
            Collectors.mapping(TopicPartition::partition, Collectors.toList())))
        .forEach((topic, numbers) -> records.ranges(topic, numbers, memory)
            .forEach((number, range) -> ranges.put(new TopicPartition(topic, number), range)));
    return partitions.stream()
        .map(one -> new Lag(one, positions.get(one), ranges.get(one), consumers.get(one))).toList();
  }

  /**
   * The progress of a group in one partition.
   *
   * @param position the committed offset, or else the offset at which the group started; null if there is neither
   * @param range the partition's readable offsets, or null if its leader does not respond
   * @param member the member that consumes the partition, if any
   */
  public record Lag(TopicPartition partition, @Nullable Long position, @Nullable PartitionOffsets range,
      @Nullable MemberDescription member) {
    /** Returns the id of the member that consumes the partition, or an empty string. */
    public String consumer() {
      return member == null ? "" : member.id();
    }

    public String clientId() {
      return member == null ? "" : member.clientId();
    }

    public @Nullable String instanceId() {
      return member == null ? null : member.instanceId();
    }

    /** Returns the lag, or null if the group's offset or the partition's offset range is unknown. */
    public @Nullable Long lag() {
      return position == null || range == null ? null : range.lag(position);
    }
  }
}
