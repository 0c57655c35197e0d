package io.ottla.broker.log.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.guard.MinimumWindow.Young;
import io.ottla.common.record.WriteGuard;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SessionTableTest {
  @Test
  void anEvictionCoversACopyOfAnEarlierRequestWithALaterTime() {
    GuardEntry first = new GuardEntry(new WriteGuard.Session(new UUID(0, 1), 2_000, 0, 0), 0, 1);
    SessionTable leader = new SessionTable();
    leader.add(first, 0);
    SessionTable copy = new SessionTable();
    copy.add(first, 0);
    leader.add(new GuardEntry(new WriteGuard.Session(new UUID(0, 1), 1_000, 0, 1), 1, 1), 1);
    leader.prune(2, Young.NONE);

    copy.removeUpTo(Objects.requireNonNull(leader.evict(Young.NONE)).latestMs());

    assertThat(copy.sessions()).isZero();
  }
}
