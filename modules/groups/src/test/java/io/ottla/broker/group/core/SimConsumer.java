package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.coordinator.core.CoordinatorResult.Result;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A simulated HTTP consumer, together with the broker that handles its requests. The consumer polls, processes records,
 * commits, and sometimes fails.
 */
final class SimConsumer {
  private static final long POLL_MS = 100;

  private final GroupSim sim;
  private final Random random;
  private final String name;
  private final boolean autoCommit;
  private final Map<TopicIdPartition, Position> confirmed = new TreeMap<>();
  private @Nullable SimLeader confirmedTo;
  private Map<TopicIdPartition, Delivery> lastResponse = Map.of();
  /** Counts the consumer instances that this client has created under its name. */
  private int instance;

  SimConsumer(GroupSim sim, String name, boolean autoCommit) {
    this.sim = sim;
    this.random = sim.random();
    this.name = name;
    this.autoCommit = autoCommit;
  }

  void create() {
    instance++;
    sim.call(sim.route(), new GroupCall.CreateMember(GroupSim.GROUP, name,
        new MemberSettings(autoCommit, new TreeMap<>())), result -> {
          if (result instanceof Accepted<Assignment> || is(result, ErrorCode.MEMBER_EXISTS)) {
            sim.after(random.nextInt(5), this::subscribe);
          } else {
            sim.after(20, this::create);
          }
        });
  }

  private void subscribe() {
    Subscription subscription = random.nextBoolean()
        ? new Subscription.Names(new TreeSet<>(List.of("a", "b")))
        : new Subscription.Pattern("[ab]");
    sim.call(sim.route(), new GroupCall.Subscribe(GroupSim.GROUP, name, subscription),
        result -> {
          if (result instanceof Accepted<Assignment>) {
            sim.after(random.nextInt(5), this::poll);
          } else {
            sim.after(20, is(result, ErrorCode.UNKNOWN_MEMBER_ID) ? this::create : this::subscribe);
          }
        });
  }

  private void poll() {
    SimLeader at = sim.route();
    sim.call(at, new GroupCall.BeginPoll(GroupSim.GROUP, name, sim.nextPoll(), GroupCall.NO_BROKER, POLL_MS, null),
        result -> onPollStarted(at, result));
  }

  private void onPollStarted(SimLeader at, @Nullable Result<Poll> result) {
    Map<TopicIdPartition, Position> worked = new TreeMap<>(confirmed);
    worked.keySet().removeIf(
        partition -> !autoCommit || at != confirmedTo || !sim.checks().isClaimedBy(partition, name));
    confirmed.clear();
    sim.checks().onProcessed(name);
    if (result instanceof Accepted<Poll>(Poll poll)) {
      // The poll has not waited for its auto commit. The response to any later read shows that it is committed.
      sim.call(at, new GroupCall.ListGroups(List.of(0)), read -> onAutoCommit(worked, read));
      read(at, poll, sim.nowMs() + POLL_MS);
    } else {
      sim.after(20, is(result, ErrorCode.UNKNOWN_MEMBER_ID) ? this::create
          : is(result, ErrorCode.ILLEGAL_GROUP_STATE) ? this::subscribe : this::poll);
    }
  }

  private void onAutoCommit(Map<TopicIdPartition, Position> offsets, @Nullable Result<?> laterRead) {
    Boolean accepted = laterRead instanceof Accepted<?> ? true : null;
    offsets.forEach((partition, position) -> sim.checks().onCommit(name, partition, position.offset(), accepted));
  }

  /**
   * Checks for records until some are available or the poll times out. The steps within a poll do not wait for the
   * commit, so that the checks know the member's exact assignment at the time of the delivery.
   */
  private void read(SimLeader at, Poll begun, long untilMs) {
    if (at.isOver()) {
      sim.after(20, this::poll);
      return;
    }
    Poll poll = begun;
    if (random.nextBoolean()) {
      if (!(sim.peek(at, (groups, now) -> groups.polls().resumePoll(GroupSim.GROUP, name, begun.id(),
          now)) instanceof Accepted<Poll>(Poll resumed))) {
        sim.after(20, this::poll);
        return;
      }
      poll = resumed;
    }
    Map<Assignment.Part, Position> starts = new HashMap<>();
    poll.assignment().parts().stream().filter(part -> part.position() == null)
        .forEach(part -> starts.put(part, sim.start(part.id())));
    if (!(sim.peek(at, (groups, now) -> groups.polls().startAt(GroupSim.GROUP, name, starts,
        now)) instanceof Accepted<Assignment>(Assignment assignment))) {
      throw sim.violation("a member with an open poll is there");
    }
    Map<TopicIdPartition, Delivery> found = new TreeMap<>();
    for (Assignment.Part part : assignment.parts()) {
      Position from = part.position();
      if (from != null && from.offset() < sim.end(part.id()) && found.size() < 3) {
        long next = Math.min(sim.end(part.id()), from.offset() + 1 + random.nextInt(20));
        found.put(part.id(), new Delivery(from, new Position(next, 1)));
      }
    }
    Poll current = poll;
    if (found.isEmpty() && sim.nowMs() < untilMs) {
      sim.after(10, () -> read(at, current, untilMs));
    } else {
      long calledAtMs = sim.nowMs();
      Map<TopicIdPartition, Long> earlier = sim.checks().beforeCommitsInFlight();
      List<GroupCall.Read> read = found.entrySet().stream()
          .map(one -> new GroupCall.Read(one.getKey(), one.getValue().from(), one.getValue().next())).toList();
      sim.call(at, new GroupCall.Deliver(GroupSim.GROUP, name, current.id(), read), result -> {
        if (result instanceof Accepted<?>) {
          sim.checks().onAssignment(name, assignment, calledAtMs, at, earlier);
          respond(at, current.id(), found);
        } else {
          sim.after(20, this::poll);
        }
      });
    }
  }

  /** Delivers the response to the client, unless the simulation drops it. */
  private void respond(SimLeader at, long poll, Map<TopicIdPartition, Delivery> found) {
    if (!sim.healed() && random.nextInt(15) == 0) {
      sim.log(name + " does not get its response");
      if (random.nextBoolean()) {
        confirm(at, poll, false);
      }
      sim.after(50, this::poll);
      return;
    }
    if (!at.isOver() && (sim.healed() || random.nextInt(15) != 0)) {
      if (random.nextInt(4) == 0) {
        sim.after(random.nextInt(60), () -> confirm(at, poll, true)); // the next request may overtake it
      } else {
        confirm(at, poll, true);
      }
      confirmedTo = at;
      found.forEach((partition, delivery) -> confirmed.put(partition, delivery.next()));
    }
    lastResponse = found;
    sim.after(random.nextInt(20), () -> work(found));
  }

  private void confirm(SimLeader at, long poll, boolean received) {
    sim.call(at, new GroupCall.Confirm(GroupSim.GROUP, name, poll, received), _ -> {});
  }

  private void work(Map<TopicIdPartition, Delivery> found) {
    int chance = sim.healed() ? 99 : random.nextInt(100);
    if (chance < 2) {
      sim.log(name + " dies");
      sim.startConsumer(random.nextInt(300));
      return;
    }
    found.forEach(
        (partition, delivery) -> sim.checks().process(partition, delivery.from().offset(), delivery.next().offset()));
    if (!autoCommit) {
      found.forEach((partition, delivery) -> {
        boolean late = !sim.healed() && random.nextInt(20) == 0;
        commit(partition, delivery.next(), late ? random.nextInt(3_000) : 0);
      });
    }
    if (chance < 4) {
      sim.log(name + " pauses");
      sim.after(random.nextInt((int) (4 * GroupSim.SESSION_MS)), this::poll);
    } else if (chance < 6) {
      sim.checks().onProcessed(name);
      sim.call(sim.route(), new GroupCall.DeleteMember(GroupSim.GROUP, name),
          _ -> sim.startConsumer(random.nextInt(300)));
    } else {
      sim.after(1 + random.nextInt(10), this::poll);
    }
  }

  /**
   * Commits by topic name, even if the topic has been re-created. The commit is delayed either in the client or in the
   * broker, which resolves the name on arrival. Only a commit that outlives its consumer instance has the id of the
   * topic that was read, because a new instance has no history.
   */
  private void commit(TopicIdPartition read, Position position, long delayMs) {
    UUID idAtBroker = random.nextBoolean() ? sim.currentTopicId(read) : null;
    int sender = instance;
    sim.after(delayMs, () -> {
      UUID id = sender != instance ? read.topicId() : idAtBroker != null ? idAtBroker : sim.currentTopicId(read);
      TopicIdPartition target = new TopicIdPartition(id, read.partition());
      OffsetCommit offset =
          new OffsetCommit(new TopicPartition(sim.originalName(read), read.partition()), position, "").inTopic(id);
      sim.checks().onCommitSent(target, position.offset());
      boolean isOwner = sim.checks().isClaimedBy(target, name);
      sim.call(sim.route(), new GroupCall.Commit(GroupSim.GROUP, name, List.of(offset)), result -> {
        sim.checks().onCommitEnded(target, position.offset());
        // An old offset within the last response is the same request as a commit of that response's records.
        Delivery last = target.equals(read) || result instanceof Rejected<?> ? null : lastResponse.get(target);
        if (last != null && last.from().offset() < position.offset() && position.offset() <= last.next().offset()) {
          sim.checks().process(target, last.from().offset(), position.offset());
        }
        sim.checks().onCommit(name, target, position.offset(),
            result == null ? null : result instanceof Accepted<Boolean>, isOwner);
      });
    });
  }

  private static boolean is(@Nullable Result<?> result, ErrorCode error) {
    return result instanceof Rejected<?> refused && refused.error() == error;
  }
}
