package io.ottla.broker.maintenance;

import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.broker.partition.LocalReplica;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes segments that are too old or too much from the logs this broker leads; followers come after. A look costs
 * nothing while there is nothing to do. One named platform thread.
 */
public final class LogRetention implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);
  private static final int PERIOD_MS = 10_000;

  private final Supplier<? extends Iterable<LocalReplica>> replicas;
  private final BrokerClock clock;
  private final LoopThread thread = new LoopThread(work -> new Thread(work, "ottla-retention"), this::run);

  public LogRetention(Supplier<? extends Iterable<LocalReplica>> replicas, BrokerClock clock) {
    this.replicas = replicas;
    this.clock = clock;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (thread.pause(PERIOD_MS)) {
      for (LocalReplica replica : replicas.get()) {
        if (!thread.pause(0)) {
          return;
        }
        retain(replica, clock);
      }
    }
  }

  /** Looks after one replica. Reads files outside its lock. */
  public static void retain(LocalReplica replica, BrokerClock clock) {
    if (replica.serves()) {
      replica.maintain("retention", () -> {
        if (replica.leads()) {
          RetentionPlan plan = RetentionPlan.of(replica.log(), replica.highWatermark(), clock.now().earliestMs());
          if (plan.startOffset() > replica.log().logStartOffset()) {
            retain(replica, plan);
          }
        }
        if (replica.log().hasOnlyDeletedRecords()) {
          replica.changeLog(_ -> {
            replica.log().dropDeletedRecords();
            return false;
          });
        }
      });
      // A separate step: removing files needs no space, so it must run even if the steps above found none.
      replica.maintain("retention", () -> replica.log().removeRetired(clock.millis()));
    }
  }

  private static void retain(LocalReplica replica, RetentionPlan plan) {
    replica.changeLog(highWatermark -> {
      if (!replica.leads()) {
        return false;
      }
      long before = replica.log().logStartOffset();
      long start = plan.apply(replica.log(), highWatermark);
      LOG.info("event=retention partition={} topic={} logStart={} was={}", replica.id(), replica.topic(), start,
          before);
      return true;
    });
  }

  @Override
  public void close() {
    thread.close();
  }
}
