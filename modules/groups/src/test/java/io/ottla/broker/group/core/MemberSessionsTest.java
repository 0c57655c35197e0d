package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Members that process a poll's records for longer than a session. */
class MemberSessionsTest extends GroupFixture {
  private void expire() {
    pass(SETTINGS.sessionTimeoutMs() + 1);
    assertThat(isFenced()).isTrue();
  }

  private boolean isFenced() {
    return accepted(coordinator.describe(GROUP, now())).members().getFirst().fenced();
  }

  private void readTen(boolean autoCommit) {
    create("a", autoCommit);
    subscribe("a", names("orders"));
    poll("a", Map.of(id(1, 0), 10L));
  }

  @Test
  void aMemberWhosePartitionsWereNotTakenContinuesAndCommits() {
    readTen(true);
    expire();
    assertThat(position(poll("a"), id(1, 0))).isEqualTo(at(10));
    assertThat(committed()).isEqualTo(Map.of(orders(0), 10L));
  }

  @Test
  void aMemberWhosePartitionsWereNotTakenMayCommitBeforeItPolls() {
    readTen(false);
    expire();
    accepted(commit("a", orders(0), 10));
    assertThat(position(poll("a"), id(1, 0))).isEqualTo(at(10));
  }

  @Test
  void aMemberDoesNotResumeWhileAnotherOwnsItsPartitions() {
    readTen(true);
    expire();
    join("b", "orders");
    assertThat(reason(commit("a", orders(0), 10), ErrorCode.ILLEGAL_GROUP_STATE)).contains("silent for too long");
    assertThat(owned(poll("a"))).isEmpty();
    assertThat(committed()).isEmpty();
  }

  @Test
  void anOffsetResetWhileTheMemberIsInactiveWins() {
    readTen(true);
    expire();
    accepted(commitForGroup(orders(0), 3));
    assertThat(reason(commit("a", orders(0), 10), ErrorCode.ILLEGAL_GROUP_STATE)).contains("silent for too long");
    assertThat(position(poll("a"), id(1, 0))).isEqualTo(at(3));
  }

  @Test
  void aResponseThatWasLostBeforeTheSessionExpiredIsRedelivered() {
    readTen(true);
    expire();
    Poll retried = accepted(coordinator.polls().poll(GROUP, "a", 99, BROKER, 100, 0L, now()));
    assertThat(position(retried.assignment(), id(1, 0))).isEqualTo(at(0));
    assertThat(committed()).isEmpty();
  }

  @Test
  void aMemberLivesAtLeastAsLongAsItsSession() {
    long sessionMs = 2 * SETTINGS.memberTimeoutMs();
    accepted(coordinator.members().create(GROUP, "a",
        new MemberSettings(true, new TreeMap<>(Map.of(MemberSettings.SESSION_TIMEOUT_MS, "" + sessionMs))), now()));
    subscribe("a", names("orders"));
    pass(sessionMs);
    assertThat(isFenced()).isFalse();
    pass(1);
    create("b", true);
    assertThat(accepted(coordinator.describe(GROUP, now())).members()).hasSize(1);
  }

  @Test
  void aMembersOwnSessionTimeoutHoldsAfterAFailover() {
    accepted(coordinator.members().create(GROUP, "a",
        new MemberSettings(true, new TreeMap<>(Map.of(MemberSettings.SESSION_TIMEOUT_MS, "8000"))), now()));
    subscribe("a", names("orders"));
    failOver();
    pass(8_000);
    assertThat(isFenced()).isFalse();
    pass(1);
    assertThat(isFenced()).isTrue();
  }
}
