package io.ottla.broker.group.core;

import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The in-memory state of one consumer group. Its persistent state changes only through {@link #apply}. */
final class Group {
  private final String id;
  private final SortedMap<String, Member> members = new TreeMap<>();
  private final SortedMap<TopicIdPartition, CommittedOffset> offsets = new TreeMap<>();
  private final PendingOffsets pending = new PendingOffsets();
  private Map<TopicIdPartition, String> owners = new HashMap<>();
  private final TargetAssignment target = new TargetAssignment();
  private @Nullable Long emptiedAtMs;
  private @Nullable KafkaGroupState kafka;
  private @Nullable RebalanceRound round;
  private @Nullable Topics regexesCheckedFor;
  private int pendingRejoins;
  private int abandonedOffsets;
  private long offsetBytes;
  private long memberBytes;
  private @Nullable String user;

  Group(String id) {
    this.id = id;
  }

  String id() {
    return id;
  }

  SortedMap<String, Member> members() {
    return members;
  }

  SortedMap<TopicIdPartition, CommittedOffset> offsets() {
    return offsets;
  }

  boolean hasAbandonedOffsets() {
    return abandonedOffsets > 0;
  }

  PendingOffsets pending() {
    return pending;
  }

  @Nullable
  MemberState memberState(String memberId) {
    Member member = members.get(memberId);
    return member == null ? null : member.state();
  }

  /** Returns the estimated heap cost of the group without its members. */
  long offsetBytes() {
    return offsets.isEmpty() && pending.isEmpty() && emptiedAtMs == null && kafka == null ? 0
        : HeapCost.ofGroup(id) + offsetBytes + HeapCost.ofKafkaGroup(kafka);
  }

  /** Returns the estimated heap cost of the members. */
  long memberBytes() {
    return memberBytes;
  }

  /** Returns the user whose memory limit the offsets count toward: the last user to add to them. Not persisted. */
  @Nullable
  String user() {
    return user;
  }

  void chargeTo(@Nullable String next) {
    user = next;
  }

  /** Returns when the last member left, or null if the group never had one. Meaningless while the group has members. */
  @Nullable
  Long emptiedAtMs() {
    return emptiedAtMs;
  }

  /** Returns the state that the group has had since a Kafka client first joined it, or null if none has. */
  @Nullable
  KafkaGroupState kafka() {
    return kafka;
  }

  KafkaGroupState requireKafka() {
    return Objects.requireNonNull(kafka, "no Kafka client has joined the group");
  }

  /** Returns whether a member computes the assignment. All members of such a group use the classic protocol. */
  boolean isClassic() {
    return kafka != null && kafka.classic();
  }

  /** Returns how many classic members have not joined since the group was converted to a consumer group. */
  int pendingRejoins() {
    return pendingRejoins;
  }

  int kafkaEpoch() {
    return kafka == null ? 0 : kafka.epoch();
  }

  /** Returns the generation or member epoch that a Kafka member's requests must contain. */
  int epochOf(Member member) {
    return isClassic() ? kafkaEpoch() : (int) member.state().epoch();
  }

  @Nullable
  RebalanceRound round() {
    return round;
  }

  void setRound(@Nullable RebalanceRound next) {
    round = next;
  }

  /**
   * Returns the partitions that the leader of a classic group has assigned to a member in the current generation.
   *
   * @param taken the partitions of the members before this one, to which the result is added. A custom assignor can
   *     give a partition to several members, and only the first of them counts
   */
  SortedSet<TopicIdPartition> assignedByLeader(Member member, Topics topics, Set<TopicIdPartition> taken) {
    KafkaGroupState state = requireKafka();
    SortedSet<TopicIdPartition> assigned =
        state.assigned() && state.protocolType().equals(ConsumerEmbedding.PROTOCOL_TYPE)
            ? ConsumerEmbedding.readAssignment(member.state().requireClassic().assignment(), topics)
            : new TreeSet<>();
    assigned.removeIf(partition -> !taken.add(partition));
    return assigned;
  }

  /** Returns the id of the subscriber that owns the partition, or null. A manual assignment confers no ownership. */
  @Nullable
  String owner(TopicIdPartition partition) {
    return owners.get(partition);
  }

  /** Returns whether any member takes part in the group's partition assignment. */
  boolean isActive() {
    return members.values().stream().anyMatch(member -> member.state().isActive());
  }

  boolean hasNothing() {
    return members.isEmpty() && offsets.isEmpty() && pending.isEmpty() && emptiedAtMs == null && kafka == null;
  }

  /** Returns whether this change of the topics may change the group's target assignment. */
  boolean dependsOn(Topics before, Topics after) {
    return !isClassic() && members.values().stream().map(Member::state).filter(MemberState::isActive)
        .anyMatch(state -> !(state.subscription() instanceof Subscription.Names(SortedSet<String> names))
            || !state.regex().isEmpty()
            || names.stream().anyMatch(name -> !before.topic(name).equals(after.topic(name))));
  }

  /** Returns the membership that would result from the entries: a copy without offsets, or this group if none. */
  Group after(List<GroupEntry> entries) {
    if (entries.isEmpty()) {
      return this;
    }
    Group copy = new Group(id);
    copy.kafka = kafka;
    members.forEach((memberId, member) -> copy.apply(memberId, member.state()));
    entries.forEach(copy::apply);
    return copy;
  }

  void apply(GroupEntry entry) {
    switch (entry) {
      case GroupEntry.Emptied(String _, @Nullable Long atMs) -> emptiedAtMs = atMs;
      case GroupEntry.OfKafkaGroup(String _, @Nullable KafkaGroupState state) -> {
        kafka = state;
        round = isClassic() ? round : null;
      }
      case GroupEntry.OfMember(String _, String member, @Nullable MemberState state) -> apply(member, state);
      // The stored entry shares this group's id instead of keeping the copy that was decoded with it.
      case GroupEntry.OfPending(String _, long producerId, TopicIdPartition partition, @Nullable PendingOffset next) ->
          offsetBytes += pending.apply(new GroupEntry.OfPending(id, producerId, partition, next));
      case GroupEntry.OfOffset(String _, TopicIdPartition partition, @Nullable CommittedOffset offset) -> {
        CommittedOffset before = offset == null ? offsets.remove(partition) : offsets.put(partition, offset);
        offsetBytes += HeapCost.ofOffset(offset) - HeapCost.ofOffset(before);
        abandonedOffsets +=
            (offset != null && offset.isAbandoned() ? 1 : 0) - (before != null && before.isAbandoned() ? 1 : 0);
      }
    }
  }

  private void apply(String memberId, @Nullable MemberState next) {
    Member member = members.get(memberId);
    MemberState before = member == null ? null : member.state();
    memberBytes += HeapCost.ofMember(id, memberId, next) - HeapCost.ofMember(id, memberId, before);
    pendingRejoins += (next != null && next.mustRejoin() ? 1 : 0) - (before != null && before.mustRejoin() ? 1 : 0);
    if (before != null) {
      before.owned().forEach(partition -> owners.remove(partition, memberId));
    }
    if (next == null) {
      members.remove(memberId);
    } else if (member == null) {
      members.put(memberId, new Member(next));
    } else {
      member.update(next);
    }
    if (next != null && next.isActive()) {
      next.owned().forEach(partition -> owners.put(partition, memberId));
    }
    if (!sameActiveSubscription(before, next)) {
      target.subscriptionsChanged();
    }
    target.trim(owners.size());
    if (owners.isEmpty()) {
      owners = new HashMap<>(); // a hash table never shrinks
    }
  }

  static boolean sameActiveSubscription(@Nullable MemberState one, @Nullable MemberState other) {
    boolean active = one != null && one.isActive();
    return active == (other != null && other.isActive())
        && (!active || (one != null && other != null && one.subscription().equals(other.subscription())
            && one.regex().equals(other.regex()) && one.assignor().equals(other.assignor())));
  }

  /** Returns the member's target assignment, assuming that the member has the given state. */
  SortedSet<TopicIdPartition> target(String memberId, MemberState state, Topics topics) {
    if (state.subscription() instanceof Subscription.Partitions(SortedSet<TopicPartition> chosen)) {
      SortedSet<TopicIdPartition> existing = new TreeSet<>();
      chosen.forEach(partition -> topics.topic(partition.topic())
          .filter(topic -> partition.partition() < topic.partitions())
          .ifPresent(topic -> existing.add(new TopicIdPartition(topic.id(), partition.partition()))));
      return existing;
    }
    if (!state.isActive()) {
      return Collections.emptySortedSet();
    }
    boolean isProposal = !sameActiveSubscription(memberState(memberId), state);
    return target.of(topics, isProposal, () -> active(memberId, state), owners)
        .getOrDefault(memberId, Collections.emptySortedSet());
  }

  /** Returns the target assignments of all active members of a consumer group. */
  Map<String, SortedSet<TopicIdPartition>> targets(Topics topics) {
    return target.of(topics, false, this::active, owners);
  }

  /** Returns whether the target assignment is unknown until a regular expression is matched against all topics. */
  boolean awaitsRegexes(Topics topics) {
    return !target.isCachedFor(topics) && members.values().stream().anyMatch(one -> !one.state().regex().isEmpty());
  }

  /** Returns the topics with which the running members last passed {@link RegexLimits}. Not persisted. */
  @Nullable
  Topics regexesCheckedFor() {
    return regexesCheckedFor;
  }

  void setRegexesCheckedFor(Topics topics) {
    regexesCheckedFor = topics;
  }

  /** Returns each topic that the group consumes, with the id of the first member that consumes it. */
  Map<String, String> readers(Topics topics) {
    Map<String, String> readers = new HashMap<>();
    Set<List<Object>> resolved = new HashSet<>();
    members.forEach((memberId, member) -> {
      if (resolved.add(member.state().selection())) {
        topicsRead(member.state(), topics).forEach(topic -> readers.putIfAbsent(topic, memberId));
      }
    });
    return readers;
  }

  /** Returns the active members, as if member {@code changedId} had the state {@code changed}. */
  private SortedMap<String, MemberState> active(String changedId, MemberState changed) {
    SortedMap<String, MemberState> active = active();
    active.put(changedId, changed);
    return active;
  }

  private SortedMap<String, MemberState> active() {
    SortedMap<String, MemberState> active = new TreeMap<>();
    members.forEach((memberId, member) -> {
      if (member.state().isActive()) {
        active.put(memberId, member.state());
      }
    });
    return active;
  }

  /** Returns the names of the topics that a member consumes, whether by subscription or by manual assignment. */
  private static List<String> topicsRead(MemberState member, Topics topics) {
    if (member.subscription() instanceof Subscription.Partitions(SortedSet<TopicPartition> chosen)) {
      return chosen.stream().map(TopicPartition::topic).distinct().toList();
    }
    return member.isActive() ? subscribed(member, topics).stream().map(Topic::name).toList() : List.of();
  }

  /** Returns the existing topics that match a member's subscription. */
  static List<Topic> subscribed(MemberState member, Topics topics) {
    List<Topic> found = new ArrayList<>();
    switch (member.subscription()) {
      case Subscription.Names(SortedSet<String> names) -> names
          .forEach(name -> topics.topic(name).ifPresent(found::add));
      case Subscription.Pattern(String text) -> {
        TopicPattern pattern = TopicPattern.of(text);
        for (String name : topics.names(member.settings())) {
          if (pattern.matches(name)) {
            topics.topic(name).ifPresent(found::add);
          }
        }
      }
      case Subscription.None _,Subscription.Partitions _ -> {
        // not part of the group's assignment
      }
    }
    if (member.regex().isEmpty()) {
      return found;
    }
    Predicate<String> matches = TopicRegex.compile(member.regex())::matches;
    for (String name : topics.names(member.settings())) {
      if (matches.test(name)) {
        topics.topic(name).ifPresent(found::add);
      }
    }
    return found.stream().distinct().toList();
  }
}
