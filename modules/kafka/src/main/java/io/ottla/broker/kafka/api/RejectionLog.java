package io.ottla.broker.kafka.api;

import io.ottla.broker.group.GroupCallJson;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.time.MonotonicClock;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A rate-limited log of the failures that an operator must resolve, for the APIs whose responses have no message field.
 * Thread-safe.
 */
public final class RejectionLog {
  private static final Logger LOG = LoggerFactory.getLogger(RejectionLog.class);
  private static final long INTERVAL_MS = 10_000;
  private static final int MAX_CHARACTERS = 500;

  private final String event;
  private final String subject;
  private final Set<ErrorCode> logged;
  private final MonotonicClock clock;
  private final Map<ErrorCode, Long> loggedMs = new ConcurrentHashMap<>();

  /** @param subject the key under which an entry has the name of the group or the transactional id */
  public RejectionLog(String event, String subject, Set<ErrorCode> logged, MonotonicClock clock) {
    this.event = event;
    this.subject = subject;
    this.logged = logged;
    this.clock = clock;
  }

  public void record(String name, OttlaException failure) {
    if (logged.contains(failure.code()) && isDue(failure.code())) {
      LOG.warn("event={} {}={} error={} reason={}", event, subject, quoted(name), failure.code(),
          quoted(failure.getMessage()));
    }
  }

  private boolean isDue(ErrorCode code) {
    long nowMs = clock.millis();
    Long last = loggedMs.putIfAbsent(code, nowMs);
    return last == null || (nowMs - last >= INTERVAL_MS && loggedMs.replace(code, last, nowMs));
  }

  /** Escapes a client's text as a JSON string, so that it cannot forge a log line. */
  private static String quoted(String text) {
    return GroupCallJson.write(text.substring(0, Math.min(text.length(), MAX_CHARACTERS))).toString();
  }
}
