package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Kafka clients and filtered tails in one group. */
class MemberFiltersTest extends KafkaFixture {
  private static final MemberSettings FILTERED = new MemberSettings(true, new TreeMap<>()).withFilter("a");

  @Test
  void aKafkaClientCanJoinOnlyAfterTheFilteredTailHasLeft() {
    accepted(coordinator.members().create(GROUP, "tail", FILTERED, now()));
    failOver();
    assertThat(refused(joinNew("a", null))).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    accepted(coordinator.members().delete(GROUP, "tail", now()));
    assertThat(done(joinNew("a", null)).memberId()).isEqualTo("a");
  }

  @Test
  void aFilteredTailCannotJoinKafkaClients() {
    formClassicGroup(null, null);
    assertThat(refused(coordinator.members().create(GROUP, "tail", FILTERED, now())))
        .isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    accepted(commitAs("a", 2, 5));
  }
}
