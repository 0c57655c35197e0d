package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.common.error.ErrorCode;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the positions that a poll returns, and how deliveries, commits and seeks change them. */
class MemberPollsTest extends GroupFixture {
  private Poll begin(String member) {
    return accepted(beginPoll(member, 100));
  }

  private CoordinatorResult<?> deliver(String member, Poll poll, long from, long next) {
    return coordinator.polls().deliver(GROUP, member, poll.id(), Map.of(id(1, 0), new Delivery(at(from), at(next))),
        now());
  }

  private Position next(String member) {
    return position(accepted(coordinator.members().assignment(GROUP, member, now())), id(1, 0));
  }

  @Test
  void aPollCommitsTheRecordsOfThePreviousPoll() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 5L));
    assertThat(committed()).isEmpty();
    assertThat(position(poll("a"), id(1, 0))).isEqualTo(at(5));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 5L));
  }

  @Test
  void unconfirmedRecordsAreRedelivered() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 5L));
    Poll lost = begin("a");
    accepted(deliver("a", lost, 5, 9));
    Poll again = begin("a");
    assertThat(position(again.assignment(), id(1, 0))).isEqualTo(at(5));
    coordinator.polls().confirm(GROUP, "a", lost.id());
    assertThat(next("a")).as("a confirmation that comes too late").isEqualTo(at(5));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 5L));
  }

  @Test
  void aNewCoordinatorResumesFromTheCommittedOffset() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 5L));
    poll("a", Map.of(id(1, 0), 9L));
    failOver();
    assertThat(position(poll("a"), id(1, 0))).isEqualTo(at(5));
  }

  private Position startAt(String member, Part part, long offset) {
    return position(accepted(coordinator.polls().startAt(GROUP, member, Map.of(part, at(offset)), now())), part.id());
  }

  @Test
  void aGroupThatStartedAtTheLogEndMissesNoLaterRecord() {
    Part part = join("a", "orders").parts().getFirst();
    assertThat(startAt("a", part, 100)).isEqualTo(at(100));
    assertThat(startAt("a", part, 200)).as("asked for again, with an old assignment").isEqualTo(at(100));
    assertThat(committed()).as("nothing was committed").isEmpty();
    failOver();
    accepted(coordinator.members().delete(GROUP, "a", now()));
    assertThat(position(join("b", "orders"), id(1, 0))).isEqualTo(at(100));
  }

  @Test
  void anOutOfRangePositionIsResetOnce() {
    join("a", "orders");
    accepted(commit("a", orders(0), 5));
    Part part = accepted(coordinator.members().assignment(GROUP, "a", now())).parts().getFirst();
    assertThat(startAt("a", part, 100)).isEqualTo(at(100));
    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(150)), now()));
    assertThat(startAt("a", part, 200)).isEqualTo(at(150));
  }

  @Test
  void aConcurrentPollIsRejected() {
    join("a", "orders");
    Poll first = begin("a");
    assertThat(reason(beginPoll("a", 100), ErrorCode.CONCURRENT_POLL)).contains("Another poll");
    nowMs += 101;
    Poll second = begin("a");
    assertThat(reason(deliver("a", first, 0, 1), ErrorCode.CONCURRENT_POLL)).contains("This poll is over");
    accepted(deliver("a", second, 0, 1));
    assertThat(reason(deliver("a", second, 0, 1), ErrorCode.CONCURRENT_POLL)).contains("This poll is over");
    create("b", true);
    assertThat(reason(beginPoll("b", 0), ErrorCode.ILLEGAL_GROUP_STATE)).contains("not subscribed");
  }

  @Test
  void aWaitingPollReleasesPartitionsThatAreAssignedToOtherMembers() {
    join("a", "orders");
    Poll waiting = begin("a");
    join("b", "orders");
    assertThat(owned(accepted(coordinator.polls().resumePoll(GROUP, "a", waiting.id(), now())).assignment()))
        .hasSize(2);
    assertThat(owned(poll("b"))).containsExactly(id(1, 2), id(1, 3));
    assertThat(accepted(coordinator.polls().deliver(GROUP, "a", waiting.id(),
        Map.of(id(1, 3), new Delivery(at(0), at(1))), now()))).as("records that are another's by now").isEmpty();
  }

  @Test
  void aSeekOutlivesTheCoordinatorUntilItsCommit() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 50L));
    poll("a");
    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(10)), now()));
    failOver();
    assertThat(next("a")).isEqualTo(at(10));
    poll("a", Map.of(id(1, 0), 20L));
    poll("a");
    failOver();
    assertThat(next("a")).isEqualTo(at(20));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 20L));
  }

  @Test
  void aSeekDuringAPollWins() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 50L));
    Poll poll = begin("a");
    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(10)), now()));
    assertThat(accepted(deliver("a", poll, 50, 60))).isEqualTo(Set.of());
    assertThat(next("a")).isEqualTo(at(10));
  }

  @Test
  void aRetriedPollIsIdempotent() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 5L));
    Poll poll = begin("a");
    assertThat(accepted(coordinator.polls().poll(GROUP, "a", poll.id(), BROKER, 100, null, now()))).isEqualTo(poll);
  }

  @Test
  void aPollEndsWithItsBroker() {
    join("a", "orders");
    Poll lost = begin("a");
    coordinator.updateBrokers(epoch -> epoch != BROKER);
    Poll next = accepted(coordinator.polls().poll(GROUP, "a", 99, BROKER + 1, 100, null, now()));
    assertThat(reason(deliver("a", lost, 0, 1), ErrorCode.CONCURRENT_POLL)).contains("This poll is over");
    assertThat(reason(beginPoll("a", 100), ErrorCode.CONCURRENT_POLL)).contains("Another poll");
    accepted(deliver("a", next, 0, 1));
  }

  @Test
  void aSeekBackToThePollsStartWinsOverItsLateConfirmation() {
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 50L));
    Poll poll = begin("a");
    accepted(deliver("a", poll, 50, 60));
    accepted(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(50)), now()));
    coordinator.polls().confirm(GROUP, "a", poll.id());
    assertThat(next("a")).isEqualTo(at(50));
  }

  @Test
  void oneWrongPartitionFailsTheWholeSeek() {
    create("a", true);
    subscribe("a", partitions(orders(0)));
    assertThat(reason(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(10), orders(1), at(10)), now()),
        ErrorCode.ILLEGAL_GROUP_STATE)).contains("No current assignment");
    assertThat(
        reason(coordinator.polls().seek(GROUP, "a", Map.of(orders(0), at(-1)), now()), ErrorCode.INCOMPLETE_REQUEST))
        .contains("negative");
    failOver();
    assertThat(accepted(coordinator.members().assignment(GROUP, "a", now())).parts().getFirst().position()).isNull();
  }
}
