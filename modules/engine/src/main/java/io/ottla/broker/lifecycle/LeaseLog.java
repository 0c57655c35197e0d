package io.ottla.broker.lifecycle;

import io.ottla.broker.lifecycle.BrokerSession.Moment;
import io.ottla.common.error.OttlaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one warning when heartbeats have failed for a whole session timeout, and one line when they succeed again.
 * Shorter failures, as during an election, are routine. Not thread-safe.
 */
final class LeaseLog {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseLog.class);

  private final BrokerSession session;
  /** When the last acknowledged heartbeat was sent. Until there is one, when the first heartbeat was sent. */
  private @Nullable Moment since;
  private boolean expired;

  LeaseLog(BrokerSession session) {
    this.session = session;
  }

  void onResponse(Moment sentAt) {
    if (expired && since != null) {
      LOG.info("event=heartbeats_resumed afterMs={}", sentAt.monotonicMs() - since.monotonicMs());
    }
    since = sentAt;
    expired = false;
  }

  void onFailure(Moment sentAt, OttlaException failure) {
    if (since == null) {
      since = sentAt;
    }
    if (expired || session.isRecent(since)) {
      LOG.debug("event=heartbeat_failed code={} reason=\"{}\"", failure.code(), failure.getMessage());
      return;
    }
    expired = true;
    LOG.warn("event=lease_expired code={} reason=\"{}\" remedy=\"start a majority of the controllers, and check that "
        + "this broker can resolve and reach their addresses\"", failure.code(), failure.getMessage());
  }
}
