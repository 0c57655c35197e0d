package io.ottla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ottla.broker.catalog.CatalogOf;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.error.ErrorCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LeaseLogTest {
  private static final int SESSION_MS = 1_000;
  private static final int INTERVAL_MS = 250;

  private final Logger logger = (Logger) LoggerFactory.getLogger(LeaseLog.class);
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();
  private long nowMs;
  private final BrokerSession session = new BrokerSession(1, SESSION_MS, () -> nowMs, () -> nowMs,
      new CatalogOf(MetadataLog.withBrokers(1)).catalog());
  private final LeaseLog log = new LeaseLog(session);

  @BeforeEach
  void capture() {
    logger.setLevel(Level.INFO);
    events.start();
    logger.addAppender(events);
  }

  @AfterEach
  void release() {
    logger.detachAppender(events);
    logger.setLevel(null);
  }

  private void failHeartbeats(int count) {
    for (int i = 0; i < count; i++) {
      nowMs += INTERVAL_MS;
      log.onFailure(session.now(), ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("host-1:9093: unknown host"));
    }
  }

  @Test
  void failuresWithinTheSessionTimeoutAreNotLogged() {
    for (int outage = 0; outage < 2; outage++) {
      failHeartbeats(3);
      log.onResponse(session.now());
    }
    assertThat(events.list).isEmpty();
  }

  @Test
  void eachLongerOutageHasOneWarningAndOneLineAtItsEnd() {
    for (int outage = 0; outage < 2; outage++) {
      events.list.clear();
      failHeartbeats(20);
      log.onResponse(session.now());
      log.onResponse(session.now());
      assertThat(events.list).map(ILoggingEvent::toString).satisfiesExactly(
          line -> assertThat(line).contains("[WARN] event=lease_expired", "host-1:9093: unknown host"),
          line -> assertThat(line).contains("[INFO] event=heartbeats_resumed"));
    }
  }
}
