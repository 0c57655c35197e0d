package io.ottla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.CatalogOf;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.wire.broker.HeartbeatResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a broker may say on its own, and when it must first hear from the controllers (M20). */
class BrokerSessionTest {
  private static final int SESSION_MS = 1_000;
  private final MetadataLog log = MetadataLog.withBrokers(1);
  private final CatalogOf applied = new CatalogOf(log);
  private long monotonicMs = 5;
  private long wallMs = 1_700_000_000_000L;
  private final BrokerSession session = new BrokerSession(1, SESSION_MS, () -> monotonicMs, () -> wallMs,
      applied.catalog());

  @BeforeEach
  void serves() {
    session.registered(1);
    applied.catchUp();
    beat(false);
  }

  private void pass(long ms) {
    monotonicMs += ms;
    wallMs += ms;
  }

  private void beat(boolean fenced) {
    session.acknowledged(session.now(), new HeartbeatResponse(fenced, false, true, 1, log.end(), null));
  }

  private void beatAfterDemotion(long index) {
    session.acknowledged(session.now(),
        new HeartbeatResponse(false, false, true, 1, log.end(), index, null, false, null));
  }

  private void assertServes() {
    assertThat(session.leaseValid()).isTrue();
    assertThat(session.outdated()).isFalse();
  }

  private void assertOutdated() {
    assertThat(session.leaseValid()).isFalse();
    assertThat(session.outdated()).isTrue();
  }

  @Test
  void whatHappensBetweenHeartbeatsNeedsNoWaiting() {
    log.create("t", 1, 1);
    assertServes();
    pass(SESSION_MS - 1);
    beat(false);
    assertServes();
  }

  @Test
  void heartbeatsDoNotRenewTheLeaseWhileADemotionIsNotApplied() {
    log.create("t", 1, 1);
    long demotion = log.end();
    for (int beats = 0; beats < 3; beats++) {
      pass(SESSION_MS / 4);
      beatAfterDemotion(demotion);
      assertServes();
    }
    pass(SESSION_MS / 4);
    beatAfterDemotion(demotion);
    assertThat(session.leaseValid()).isFalse();
    assertThat(session.outdated()).as("requests that wait for the ISR are rejected").isFalse();

    applied.catchUp();
    assertServes();
  }

  @Test
  void theLeaseContinuesIfEachDemotionIsAppliedBeforeTheNextHeartbeat() {
    for (int beats = 0; beats < 8; beats++) {
      log.create("t" + beats, 1, 1);
      pass(SESSION_MS / 4);
      beatAfterDemotion(log.end());
      assertServes();
      applied.catchUp();
    }
  }

  @Test
  void otherUnappliedEntriesDoNotEndTheLease() {
    long demotion = log.end();
    log.create("t", 1, 1);
    for (int beats = 0; beats < 8; beats++) {
      pass(SESSION_MS / 4);
      beatAfterDemotion(demotion);
      assertServes();
    }
  }

  @Test
  void whoSleptFirstLearnsWhatHasHappenedMeanwhile() {
    pass(SESSION_MS);
    log.create("t", 1, 1);
    assertOutdated();
    beat(false);
    assertOutdated();
    applied.catchUp();
    assertServes();
  }

  /** The monotonic clock stands still in suspend. */
  @Test
  void aSuspendedMachineSleptToo() {
    wallMs += SESSION_MS;
    assertOutdated();
    beat(false);
    assertServes();
  }

  /** What was under way when the process fell asleep is an answer from before. */
  @Test
  void anAnswerToAHeartbeatFromBeforeProvesNothing() {
    BrokerSession.Moment before = session.now();
    pass(SESSION_MS);
    session.acknowledged(before, new HeartbeatResponse(false, false, true, 1, log.end(), null));
    assertOutdated();
    session.onHeartbeatFailed(before);
    session.onHeartbeatFailed(session.now());
    assertOutdated();
  }

  @Test
  void whoIsAwakeAndHearsNothingGoesOnWithoutALease() {
    for (int beats = 0; beats < 5; beats++) {
      pass(SESSION_MS / 2);
      session.onHeartbeatFailed(session.now());
    }
    assertThat(session.leaseValid()).isFalse();
    assertThat(session.outdated()).isFalse();
    log.create("t", 1, 1);
    beat(false);
    assertOutdated();
    applied.catchUp();
    assertServes();
  }

  @Test
  void whoWasFencedFirstLearnsWhoLeadsInItsPlace() {
    log.create("t", 1, 1);
    beat(true);
    assertOutdated();
    beat(false);
    assertOutdated();
    applied.catchUp();
    assertServes();
  }
}
