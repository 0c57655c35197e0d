package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.coordinator.core.CoordinatorResult.Result;
import io.ottla.broker.group.core.GroupSim.Leadership;
import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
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
  private @Nullable Leadership confirmedTo;

  SimConsumer(GroupSim sim, String name, boolean autoCommit) {
    this.sim = sim;
    this.random = sim.random();
    this.name = name;
    this.autoCommit = autoCommit;
  }

  void create() {
    sim.call(sim.route(), coordinator -> coordinator.members().create(GroupSim.GROUP, name,
        new MemberSettings(autoCommit, new TreeMap<>()), sim.now()), result -> {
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
    sim.call(sim.route(), coordinator -> coordinator.members().subscribe(GroupSim.GROUP, name, subscription, sim.now()),
        result -> {
          if (result instanceof Accepted<Assignment>) {
            sim.after(random.nextInt(5), this::poll);
          } else {
            sim.after(20, is(result, ErrorCode.UNKNOWN_MEMBER_ID) ? this::create : this::subscribe);
          }
        });
  }

  private void poll() {
    Leadership at = sim.route();
    MemberPolls polls = at.coordinator().polls();
    Map<TopicIdPartition, Position> worked = new TreeMap<>(confirmed);
    worked.keySet().removeIf(
        partition -> !autoCommit || at != confirmedTo || !sim.checks().isClaimedBy(partition, name));
    confirmed.clear();
    sim.checks().onProcessed(name);
    CoordinatorResult<Poll> response = polls.poll(GroupSim.GROUP, name, sim.nextPoll(), 0, POLL_MS, null, sim.now());
    switch (response.result()) {
      case Accepted<Poll>(Poll poll) -> {
        sim.call(at, _ -> response,
            result -> worked.forEach((partition, position) -> sim.checks().onCommit(name, partition,
                position.offset(), result == null ? null : true)));
        read(at, poll, sim.nowMs() + POLL_MS);
      }
      case Rejected<Poll>(ErrorCode error, String _) -> sim.after(20,
          error == ErrorCode.UNKNOWN_MEMBER_ID ? this::create
              : error == ErrorCode.ILLEGAL_GROUP_STATE ? this::subscribe : this::poll);
    }
  }

  /** Checks for records until some are available or the poll times out. */
  private void read(Leadership at, Poll begun, long untilMs) {
    if (at.isOver()) {
      sim.after(20, this::poll);
      return;
    }
    MemberPolls polls = at.coordinator().polls();
    Poll poll = begun;
    if (random.nextBoolean()) {
      if (!(polls.resumePoll(GroupSim.GROUP, name, begun.id(), sim.now())
          .result() instanceof Accepted<Poll>(Poll resumed))) {
        sim.after(20, this::poll);
        return;
      }
      poll = resumed;
    }
    Map<Assignment.Part, Position> starts = new HashMap<>();
    poll.assignment().parts().stream().filter(part -> part.position() == null)
        .forEach(part -> starts.put(part, sim.start(part.id())));
    if (!(polls.startAt(GroupSim.GROUP, name, starts, sim.now())
        .result() instanceof Accepted<Assignment>(Assignment assignment))) {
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
      sim.call(at, _ -> polls.deliver(GroupSim.GROUP, name, current.id(), found, sim.now()), result -> {
        if (result instanceof Accepted<?>) {
          sim.checks().onAssignment(name, assignment, calledAtMs, at);
          respond(at, current.id(), found);
        } else {
          sim.after(20, this::poll);
        }
      });
    }
  }

  /** Delivers the response to the client, unless the simulation drops it. */
  private void respond(Leadership at, long poll, Map<TopicIdPartition, Delivery> found) {
    if (!sim.healed() && random.nextInt(15) == 0) {
      sim.log(name + " does not get its response");
      sim.after(50, this::poll);
      return;
    }
    if (!at.isOver() && (sim.healed() || random.nextInt(15) != 0)) {
      at.coordinator().polls().confirm(GroupSim.GROUP, name, poll);
      confirmedTo = at;
      found.forEach((partition, delivery) -> confirmed.put(partition, delivery.next()));
    }
    sim.after(random.nextInt(20), () -> work(found));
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
        sim.after(late ? random.nextInt(3_000) : 0, () -> commit(partition, delivery.next()));
      });
    }
    if (chance < 4) {
      sim.log(name + " pauses");
      sim.after(random.nextInt((int) (4 * GroupSim.SESSION_MS)), this::poll);
    } else if (chance < 6) {
      sim.checks().onProcessed(name);
      sim.call(sim.route(), coordinator -> coordinator.members().delete(GroupSim.GROUP, name, sim.now()),
          _ -> sim.startConsumer(random.nextInt(300)));
    } else {
      sim.after(1 + random.nextInt(10), this::poll);
    }
  }

  private void commit(TopicIdPartition partition, Position position) {
    sim.topicName(partition)
        .ifPresent(topic -> sim.call(sim.route(),
            coordinator -> coordinator.offsets().commit(GroupSim.GROUP, name, OptionalLong.empty(),
                List.of(new OffsetCommit(new TopicPartition(topic, partition.partition()), position, "")), sim.now()),
            result -> sim.checks().onCommit(name, partition, position.offset(),
                result == null ? null : result instanceof Accepted<Boolean>)));
  }

  private static boolean is(@Nullable Result<?> result, ErrorCode error) {
    return result instanceof Rejected<?> refused && refused.error() == error;
  }
}
