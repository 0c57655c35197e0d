package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.GroupMemory.Kind;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.heap.HeapShare;
import io.ottla.common.error.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The limits on the memory that groups take: for a broker, for a user and for a group. */
class GroupMemoryTest extends GroupFixture {
  private static final long LIMIT = 200_000;
  private static final String LONG = "x".repeat(4_096);

  @BeforeEach
  void limit() {
    restartWith(LIMIT);
  }

  private void restartWith(long limit) {
    memory = new GroupMemory(limit);
    failOver();
  }

  private CoordinatorResult<Boolean> commitAs(@Nullable String user, String group, String metadata) {
    return coordinator.offsets().commitForGroup(group, List.of(new OffsetCommit(orders(0), at(1), metadata)), user,
        now());
  }

  private CoordinatorResult<Assignment> createAs(@Nullable String user, String group, String member) {
    return coordinator.members().create(group, member,
        new MemberSettings(true, new TreeMap<>(user == null ? Map.of() : Map.of("principal", user))), now());
  }

  /** Repeats a request until it is rejected, and returns the message. */
  private static String fill(IntFunction<CoordinatorResult<?>> request) {
    for (int i = 0; i < 10_000; i++) {
      if (request.apply(i).result() instanceof CoordinatorResult.Rejected<?>(ErrorCode error, String message)) {
        assertThat(error).isEqualTo(ErrorCode.BUSY);
        return message;
      }
    }
    throw new AssertionError("no request was rejected");
  }

  @Test
  void consumersGetOnlyTheMemoryThatShareSessionsLeave() {
    HeapAccount consumers = HeapAccount.fixed(LIMIT);
    memory = new GroupMemory(HeapAccount.fixed(LIMIT), consumers);
    failOver();
    consumers.add(LIMIT / 2);
    fill(i -> createAs(null, "group-" + i, "member"));
    assertThat(consumers.used()).isBetween(LIMIT * 9 / 10, LIMIT);
  }

  @Test
  void brokersThatAreFullFitIntoOneBrokerTogether() {
    long total = 0;
    for (int led : List.of(17, 17, 16)) {
      log.records.clear();
      restartWith(LIMIT);
      memory.lead(led, 50);
      assertThat(fill(i -> commitAs(null, "g" + i, LONG))).contains("no memory left for offsets", "larger heap");
      total += memory.used(Kind.OFFSETS);
    }
    assertThat(total).isBetween(LIMIT * 9 / 10, LIMIT);
  }

  @Test
  void stateAboveTheLimitIsServedAndCanShrink() {
    topicsAre(topics.with("refunds", 2, 1));
    accepted(coordinator.offsets().commitForGroup(GROUP,
        List.of(new OffsetCommit(new TopicPartition("refunds", 0), at(1), "")), null, now()));
    join("a", "orders");
    poll("a");
    fill(i -> commitAs(null, "g" + i, LONG));
    restartWith(LIMIT / 2);
    assertThat(refused(commitAs(null, "new", ""))).isEqualTo(ErrorCode.BUSY);
    accepted(commitAs(null, "g0", LONG));
    accepted(commitAs(null, "g1", ""));
    accepted(coordinator.members().delete(GROUP, "a", now()));
    join("b", "orders");
    poll("b", Map.of(id(1, 0), 5L));
    poll("b");
    assertThat(committed()).containsEntry(orders(0), 5L);
    accepted(coordinator.offsets().deleteInTopic(GROUP, "refunds"));
    for (int i = 0; i < 30; i++) {
      accepted(coordinator.deleteGroup("g" + i));
    }
    accepted(commitAs(null, "new", ""));
  }

  @Test
  void repeatingAPartitionThatShrinksDoesNotPayForOthers() {
    fill(i -> commitAs(null, "g" + i, LONG));
    List<OffsetCommit> offsets = new ArrayList<>(Collections.nCopies(10, new OffsetCommit(orders(0), at(1), "")));
    List.of(1, 2, 3).forEach(partition -> offsets.add(new OffsetCommit(orders(partition), at(1), LONG)));
    assertThat(refused(coordinator.offsets().commitForGroup("g0", offsets, null, now())))
        .isEqualTo(ErrorCode.BUSY);
  }

  @Test
  void textOutsideLatin1CountsTwice() {
    accepted(commitAs(null, GROUP, LONG));
    long latin1 = memory.used(Kind.OFFSETS);
    accepted(commitAs(null, GROUP, "€".repeat(4_096)));
    assertThat(memory.used(Kind.OFFSETS)).isEqualTo(latin1 + 4_096);
  }

  @Test
  void everythingIsReleasedWhenGroupsExpire() {
    fill(i -> commitAs("User:eve", "g" + i, LONG));
    join("a", "orders");
    poll("a", Map.of(id(1, 0), 5L));
    fill(i -> createAs(null, "g" + i, "m"));
    long consumers = memory.used(Kind.CONSUMERS);
    long offsets = memory.used(Kind.OFFSETS);
    failOver();
    assertThat(List.of(memory.used(Kind.CONSUMERS), memory.used(Kind.OFFSETS))).containsExactly(consumers, offsets);
    pass(SETTINGS.memberTimeoutMs() + 1);
    assertThat(memory.used(Kind.CONSUMERS)).isZero();
    pass(SETTINGS.offsetsRetentionMs() + 1);
    assertThat(memory.used(Kind.OFFSETS)).isZero();
  }

  @Test
  void aFencedMemberStaysChargedAndResumesOnAFullCoordinator() {
    join("a", "orders");
    poll("a");
    long active = memory.used(Kind.CONSUMERS);
    pass(SETTINGS.sessionTimeoutMs() + 1);
    assertThat(memory.used(Kind.CONSUMERS)).isEqualTo(active);
    memory.lead(0, 50);
    assertThat(owned(poll("a"))).hasSize(4);
    assertThat(memory.used(Kind.CONSUMERS)).isEqualTo(active);
    pass(SETTINGS.sessionTimeoutMs() + 1);
    pass(SETTINGS.memberTimeoutMs());
    assertThat(memory.used(Kind.CONSUMERS)).isZero();
  }

  @Test
  void oneUserGetsHalfOfTheMemoryForOffsets() {
    assertThat(fill(i -> commitAs("User:eve", "e" + i, LONG))).contains("User:eve", "half");
    assertThat(memory.used(Kind.OFFSETS)).isBetween(LIMIT * 4 / 10, LIMIT / 2);
    accepted(commitAs("User:bob", "b", LONG));
    accepted(coordinator.deleteGroup("e0"));
    accepted(commitAs("User:eve", "e0", LONG));
  }

  @Test
  void aFailoverDoesNotGiveAUserTheOtherHalf() {
    fill(i -> commitAs("User:eve", "e" + i, LONG));
    failOver();
    fill(i -> commitAs("User:eve", "f" + i, LONG));
    accepted(commitAs("User:bob", "b", LONG));
  }

  @Test
  void oneUserGetsHalfOfTheMemoryForConsumersAlsoAfterAFailover() {
    assertThat(fill(i -> createAs("User:eve", "e" + i, "m"))).contains("User:eve", "half");
    assertThat(memory.used(Kind.CONSUMERS)).isBetween(LIMIT * 4 / 10, LIMIT / 2);
    failOver();
    assertThat(refused(createAs("User:eve", "more", "m"))).isEqualTo(ErrorCode.BUSY);
    accepted(createAs("User:bob", "b", "m"));
  }

  @Test
  void oneUserGetsHalfOfTheMembersOfAGroup() {
    List.of("a", "b", "c").forEach(member -> accepted(createAs("User:eve", GROUP, member)));
    assertThat(reason(createAs("User:eve", GROUP, "d"), ErrorCode.ILLEGAL_GROUP_STATE)).contains("limit for one user");
    accepted(createAs("User:bob", GROUP, "d"));
  }

  @Test
  void oneGroupIsLimitedWhateverTheHeap() {
    restartWith(1L << 40);
    topicsAre(topics.with("orders", 1, 1_000));
    assertThat(fill(i -> coordinator.offsets().commitForGroup(GROUP,
        List.of(new OffsetCommit(orders(i), at(1), LONG)), null, now()))).contains("limit for one group");
    accepted(commitAs(null, "other", LONG));
  }

  @Test
  void aFullHeapRejectsOnlyGrowth() {
    HeapLedger heap = new HeapLedger(new HeapPlan(240_000));
    memory = new GroupMemory(heap.account(HeapShare.GROUP_OFFSETS), heap.account(HeapShare.GROUP_CONSUMERS));
    failOver();
    List<OffsetCommit> large = List.of(new OffsetCommit(orders(0), at(1), "x".repeat(4_096)));
    accepted(coordinator.offsets().commitForGroup(GROUP, large, null, now()));
    create("a", false);
    assertThat(memory.limit()).isEqualTo(20_000);
    assertThat(heap.account(HeapShare.GROUP_OFFSETS).used()).isEqualTo(memory.used(GroupMemory.Kind.OFFSETS));
    assertThat(heap.account(HeapShare.GROUP_CONSUMERS).used()).isPositive()
        .isEqualTo(memory.used(GroupMemory.Kind.CONSUMERS));

    heap.account(HeapShare.QUEUES).add(240_000);
    assertThat(refused(commitForGroup(orders(1), 1))).isEqualTo(ErrorCode.BUSY);
    accepted(coordinator.offsets().commitForGroup(GROUP, large, null, now()));
    heap.account(HeapShare.QUEUES).add(-240_000);
    accepted(commitForGroup(orders(1), 1));

    accepted(coordinator.deleteGroup(GROUP));
    assertThat(heap.account(HeapShare.GROUP_OFFSETS).used()).isZero();
    assertThat(heap.account(HeapShare.GROUP_CONSUMERS).used()).isZero();
  }
}
