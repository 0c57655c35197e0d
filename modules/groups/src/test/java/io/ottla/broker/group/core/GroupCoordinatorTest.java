package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests when a coordinator serves requests, which records a response waits for (G1, G2), and the request limits. */
class GroupCoordinatorTest extends GroupFixture {
  @Test
  void servesRequestsOnlyAfterAllEarlierRecordsAreReplayedAndCommitted() {
    accepted(commitForGroup(orders(0), 1));
    accepted(commitForGroup(orders(0), 2));
    GroupCoordinator next = new GroupCoordinator(2, log, SETTINGS, GroupMemory.unlimited().open());
    next.updateTopics(topics, metadataIndex - 1);
    assertThat(refused(next.offsets().committed(GROUP))).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    log.records.forEach(next::replay);
    assertThat(next.isServing()).isFalse();
    next.open();
    log.highWatermark = 1L;
    next.updateTopics(topics, metadataIndex);
    assertThat(next.isServing()).as("a record may be lost").isFalse();
    log.highWatermark = 2L;
    assertThat(accepted(next.offsets().committed(GROUP))).hasSize(1);
  }

  @Test
  void servesRequestsOnlyWithCurrentTopicMetadata() {
    accepted(commitForGroup(orders(0), 1));
    metadataIndex--;
    failOver();
    assertThat(coordinator.isServing()).as("a topic may be missing, and look deleted").isFalse();
    coordinator.updateTopics(topics, metadataIndex + 1);
    assertThat(coordinator.isServing()).isTrue();
  }

  @Test
  void everyResponseWaitsForTheRecordsThatItDependsOn() {
    CoordinatorResult<?> write = commitForGroup(orders(0), 1);
    assertThat(write.appended()).isTrue();
    assertThat(write.offset()).isEqualTo(log.records.size());
    CoordinatorResult<?> read = coordinator.offsets().committed(GROUP);
    assertThat(read.appended()).isFalse();
    assertThat(read.offset()).isEqualTo(log.records.size());
    join("a", "orders");
    CoordinatorResult<?> rejection = commitForGroup(orders(0), 1);
    assertThat(rejection.appended()).isFalse();
    assertThat(rejection.offset()).isEqualTo(log.records.size());
  }

  @Test
  void aRejectedAppendChangesNothing() {
    accepted(commitForGroup(orders(0), 1));
    log.failure = ErrorCode.NOT_ENOUGH_REPLICAS;
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> commitForGroup(orders(0), 2));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 1L));
    log.failure = null;
    accepted(commitForGroup(orders(0), 3));
  }

  @Test
  void anAppendWithAnUnknownOutcomeClosesTheCoordinator() {
    for (ErrorCode failure : List.of(ErrorCode.STORAGE_ERROR, ErrorCode.NOT_LEADER)) {
      log.failure = failure;
      assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> commitForGroup(orders(0), 2));
      assertThat(coordinator.isClosed()).isTrue();
      assertThat(refused(coordinator.groups(now()))).isEqualTo(ErrorCode.NOT_COORDINATOR);
      log.failure = null;
      failOver();
    }
  }

  @Test
  void theNumberOfMembersInAGroupIsLimited() {
    for (int i = 0; i < SETTINGS.maxMembers(); i++) {
      create("m" + i, false);
    }
    assertThat(reason(coordinator.members().create(GROUP, "more", new MemberSettings(false, new TreeMap<>()), now()),
        ErrorCode.ILLEGAL_GROUP_STATE)).contains("reached the limit of");
  }

  @Test
  void oversizedValuesAndInvalidPatternsAreRejected() {
    join("a", "orders");
    assertThat(refused(coordinator.offsets().commit(GROUP, "a", OptionalLong.empty(),
        List.of(new OffsetCommit(orders(1), at(7), "x".repeat(4_097))), now()))).isEqualTo(ErrorCode.RECORD_TOO_LARGE);
    assertThat(refused(coordinator.members().subscribe(GROUP, "a", names("x".repeat(500_000)), now())))
        .isEqualTo(ErrorCode.RECORD_TOO_LARGE);
    assertThat(reason(coordinator.members().subscribe(GROUP, "a", new Subscription.Pattern("(a"), now()),
        ErrorCode.INCOMPLETE_REQUEST)).contains("topic pattern");
  }

  @Test
  void thePartitionOfAGroupIdDoesNotChange() {
    assertThat(StatePartition.partitionOf("orders-reader", 50)).isEqualTo(32);
  }
}
