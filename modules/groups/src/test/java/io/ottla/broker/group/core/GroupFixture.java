package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * One coordinator on an in-memory log, a topic {@code orders} with four partitions, and helper methods for the requests
 * of members.
 */
class GroupFixture {
  static final String GROUP = "g";
  /** Epoch of the broker that serves polls. */
  static final long BROKER = 7;
  static final GroupSettings SETTINGS = new GroupSettings(3_000, 10_000, 1_000_000, 5, 1 << 20);

  final FakeGroupLog log = new FakeGroupLog();
  FakeTopics topics = FakeTopics.NONE.with("orders", 1, 4);
  long metadataIndex = 10;
  long nowMs = 1_000;
  private long polls;
  GroupMemory memory = GroupMemory.unlimited();
  private GroupMemory.Account account = memory.open();
  GroupCoordinator coordinator = start();

  GroupFixture() {
    coordinator.updateTopics(topics, metadataIndex);
    coordinator.open();
  }

  Now now() {
    return new Now(nowMs, 1_000_000_000 + nowMs);
  }

  private GroupCoordinator start() {
    account.close();
    account = memory.open();
    return new GroupCoordinator(log.records.size(), log, SETTINGS, account);
  }

  /** Moves the coordinator to another broker. */
  void failOver() {
    failOver(topics);
  }

  void failOver(Topics atLoad) {
    coordinator.close();
    coordinator = start();
    log.records.forEach(coordinator::replay);
    coordinator.open();
    coordinator.updateTopics(atLoad, metadataIndex);
  }

  void topicsAre(FakeTopics next) {
    topics = next;
    coordinator.updateTopics(topics, ++metadataIndex);
  }

  static <A> A accepted(CoordinatorResult<A> answer) {
    assertThat(answer.result()).isInstanceOf(Accepted.class);
    return ((Accepted<A>) answer.result()).value();
  }

  static ErrorCode refused(CoordinatorResult<?> answer) {
    assertThat(answer.result()).isInstanceOf(Rejected.class);
    return ((Rejected<?>) answer.result()).error();
  }

  /** Asserts that the request was rejected with this code, and returns the message. */
  static String reason(CoordinatorResult<?> answer, ErrorCode code) {
    assertThat(refused(answer)).isEqualTo(code);
    return ((Rejected<?>) answer.result()).message();
  }

  static Subscription names(String... names) {
    return new Subscription.Names(new TreeSet<>(List.of(names)));
  }

  static Subscription partitions(TopicPartition... partitions) {
    return new Subscription.Partitions(new TreeSet<>(List.of(partitions)));
  }

  static TopicPartition orders(int partition) {
    return new TopicPartition("orders", partition);
  }

  static TopicIdPartition id(long topic, int partition) {
    return new TopicIdPartition(new UUID(0, topic), partition);
  }

  static Position at(long offset) {
    return new Position(offset, -1);
  }

  void create(String member, boolean autoCommit) {
    accepted(coordinator.members().create(GROUP, member, new MemberSettings(autoCommit, new TreeMap<>()), now()));
  }

  /** Creates a member with auto commit and subscribes it to the topics. */
  Assignment join(String member, String... subscribed) {
    create(member, true);
    return subscribe(member, names(subscribed));
  }

  Assignment subscribe(String member, Subscription subscription) {
    return accepted(coordinator.members().subscribe(GROUP, member, subscription, now()));
  }

  CoordinatorResult<Poll> beginPoll(String member, long waitMs) {
    return coordinator.polls().poll(GROUP, member, ++polls, BROKER, waitMs, null, now());
  }

  /** Runs a complete poll that delivers no records. */
  Assignment poll(String member) {
    return poll(member, Map.of());
  }

  /** Runs a complete poll that delivers records up to these offsets. */
  Assignment poll(String member, Map<TopicIdPartition, Long> upTo) {
    Poll poll = accepted(beginPoll(member, 100));
    Map<Part, Position> starts = new HashMap<>();
    poll.assignment().parts().stream().filter(part -> part.position() == null)
        .forEach(part -> starts.put(part, at(0)));
    Assignment assignment = accepted(coordinator.polls().startAt(GROUP, member, starts, now()));
    Map<TopicIdPartition, Delivery> read = new TreeMap<>();
    upTo.forEach((partition, offset) -> read.put(partition, new Delivery(position(assignment, partition), at(offset))));
    assertThat(accepted(coordinator.polls().deliver(GROUP, member, poll.id(), read, now()))).isEqualTo(upTo.keySet());
    coordinator.polls().confirm(GROUP, member, poll.id());
    return assignment;
  }

  static Position position(Assignment assignment, TopicIdPartition partition) {
    return assignment.parts().stream().filter(part -> part.id().equals(partition)).map(Part::position).findFirst()
        .orElseThrow();
  }

  static List<TopicIdPartition> owned(Assignment assignment) {
    return assignment.parts().stream().map(Part::id).toList();
  }

  CoordinatorResult<Boolean> commit(String member, TopicPartition partition, long offset) {
    return coordinator.offsets().commit(GROUP, member, OptionalLong.empty(),
        List.of(new OffsetCommit(partition, at(offset), "")), now());
  }

  CoordinatorResult<Boolean> commitForGroup(TopicPartition partition, long offset) {
    return coordinator.offsets().commitForGroup(GROUP, List.of(new OffsetCommit(partition, at(offset), "")), null,
        now());
  }

  /** Offsets by partition, as clients see them. */
  SortedMap<TopicPartition, Long> committed() {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    accepted(coordinator.offsets().committed(GROUP))
        .forEach((partition, offset) -> offsets.put(partition, offset.position().offset()));
    return offsets;
  }

  /** Advances the clock and ticks the coordinator. */
  void pass(long ms) {
    coordinator.tick(now());
    nowMs += ms;
    coordinator.tick(now());
  }
}
