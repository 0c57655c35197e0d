package io.ottla.broker.lifecycle;

import io.ottla.common.time.TimeInterval;
import io.ottla.common.wire.broker.HeartbeatResponse;

/** Grants leases without controllers. */
public final class Leases {
  private Leases() {
  }

  public static void register(BrokerSession session, long brokerEpoch) {
    session.registered(brokerEpoch);
  }

  public static void grant(BrokerSession session) {
    session.acknowledged(session.now(), new HeartbeatResponse(false, false, true, 1, 0, null));
  }

  /** Confirms the wall clock as a heartbeat does, so that retention can delete records by their age. */
  public static void confirmTime(BrokerClock clock) {
    clock.onClocksCompared(TimeInterval.exactly(clock.wallMs()), clock.millis());
  }

  public static void revoke(BrokerSession session) {
    session.acknowledged(session.now(), new HeartbeatResponse(true, false, true, 1, 0, null));
  }
}
