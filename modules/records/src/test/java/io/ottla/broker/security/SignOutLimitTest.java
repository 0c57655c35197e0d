package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.admission.ThrottledException;
import org.junit.jupiter.api.Test;

class SignOutLimitTest {
  private long nowMs;
  private final SignOutLimit limit = new SignOutLimit(() -> nowMs);

  @Test
  void aUserInALoopWaitsForTheNextWindowAndDelaysNoOtherUser() {
    for (int signOut = 0; signOut < SignOutLimit.MAX_PER_USER; signOut++) {
      limit.admit("alice");
    }
    nowMs = SignOutLimit.WINDOW_MS - 2_000;
    assertThatThrownBy(() -> limit.admit("alice")).isInstanceOfSatisfying(ThrottledException.class,
        e -> assertThat(e.waitSeconds()).isEqualTo(2));
    assertThatCode(() -> limit.admit("bob")).doesNotThrowAnyException();
    nowMs = SignOutLimit.WINDOW_MS;
    assertThatCode(() -> limit.admit("alice")).doesNotThrowAnyException();
  }

  @Test
  void theUsersOfAWindowAreBounded() {
    for (int user = 0; user < SignOutLimit.MAX_USERS; user++) {
      limit.admit("user-" + user);
    }
    assertThatThrownBy(() -> limit.admit("another")).isInstanceOf(ThrottledException.class);
    assertThatCode(() -> limit.admit("user-0")).doesNotThrowAnyException();
  }
}
