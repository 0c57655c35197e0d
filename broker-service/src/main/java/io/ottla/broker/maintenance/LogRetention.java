package io.ottla.broker.maintenance;

import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.broker.partition.LocalReplica;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces time-based and size-based retention on the logs that this broker leads. Followers adopt the leader's log
 * start offset afterwards. A check is cheap when there is nothing to delete. Each instance runs on one platform thread.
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

  /** Enforces retention on one replica. Reads the files outside the replica's lock. */
  public static void retain(LocalReplica replica, BrokerClock clock) {
    if (replica.serves()) {
      replica.maintain("retention", () -> {
        if (replica.leads()) {
          RetentionPlan plan = RetentionPlan.of(replica.log(), replica.highWatermark(), clock.now().earliestMs());
          if (plan.startOffset() > replica.log().logStartOffset()) {
            retain(replica, plan);
          }
        }
        if (replica.log().deletion().hasOnlyDeletedRecords()) {
          replica.changeLog(_ -> {
            replica.log().deletion().dropDeletedRecords();
            return false;
          });
        }
      });
      replica.log().guards().expire(clock.now().earliestMs());
      // This is a separate step because deleting files needs no disk space, so it must run even if the steps above
      // failed on a full disk.
      replica.maintain("retention", () -> replica.log().deletion().removeRetired(clock.millis()));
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
