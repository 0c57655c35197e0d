package io.ottla.broker.kafka;

import io.ottla.common.security.access.Audit;
import io.ottla.common.time.MonotonicClock;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A rate-limited log for events that clients can cause. Each kind is logged once per interval. Thread-safe. */
final class ConnectionLog {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLog.class);
  private static final long INTERVAL_MS = 10_000;

  private final MonotonicClock clock;
  private final Map<Enum<?>, Long> loggedMs = new HashMap<>();

  ConnectionLog(MonotonicClock clock) {
    this.clock = clock;
  }

  /** @param bug the unexpected exception that closed the connection, if any */
  void closed(CloseReason reason, String listener, String host, String detail, @Nullable Throwable bug) {
    if (!reason.remedy().isEmpty() && isDue(reason)) {
      LOG.warn("event=kafka_connection_closed reason={} listener={} source={} detail=\"{}\" remedy=\"{}\"",
          reason.label(), listener, host, Audit.clean(detail), reason.remedy(), bug);
    }
  }

  void handlerFailed(ApiKeys key, int correlationId, String host, Throwable bug) {
    if (isDue(key)) {
      LOG.error("event=kafka_request_failed api={} correlation_id={} source={}", key.name, correlationId, host, bug);
    }
  }

  private synchronized boolean isDue(Enum<?> kind) {
    long nowMs = clock.millis();
    Long lastMs = loggedMs.get(kind);
    if (lastMs != null && nowMs - lastMs < INTERVAL_MS) {
      return false;
    }
    loggedMs.put(kind, nowMs);
    return true;
  }
}
