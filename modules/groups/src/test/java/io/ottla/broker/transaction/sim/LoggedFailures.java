package io.ottla.broker.transaction.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Reports the unexpected exceptions that the coordinators catch and only log, while this object is open. */
final class LoggedFailures extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private static final List<Logger> LOGGERS = Stream.of("coordinator", "group", "transaction")
      .map(name -> (Logger) LoggerFactory.getLogger("io.ottla.broker." + name)).toList();

  private final World world;
  private final String thread = Thread.currentThread().getName();

  LoggedFailures(World world) {
    this.world = world;
    start();
    for (Logger logger : LOGGERS) {
      logger.setLevel(Level.WARN);
      logger.setAdditive(false);
      logger.addAppender(this);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getThreadName().equals(thread)
        && (event.getThrowableProxy() != null || event.getLevel().equals(Level.ERROR))) {
      world.report(Anomaly.FAILURE,
          event.getFormattedMessage() + " " + ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }
  }

  @Override
  public void close() {
    for (Logger logger : LOGGERS) {
      logger.detachAppender(this);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
  }
}
