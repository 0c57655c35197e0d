package io.ottla.broker.lifecycle;

import io.ottla.common.wire.broker.HeartbeatResponse;

/** Grants leases without controllers. */
public final class Leases {
  private Leases() {
  }

  public static void grant(BrokerSession session) {
    session.acknowledged(session.now(), new HeartbeatResponse(false, false, true, 1, 0, null));
  }

  public static void revoke(BrokerSession session) {
    session.acknowledged(session.now(), new HeartbeatResponse(true, false, true, 1, 0, null));
  }
}
