package io.ottla.broker.maintenance;

import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces time-based and size-based retention on the logs that this broker leads. Followers adopt the leader's log
 * start offset afterwards. Of a tiered partition, each replica deletes only the local records that are in the bucket or
 * below the committed start. A check is cheap when there is nothing to delete. Each instance has one platform
 * thread, which deletes from several logs concurrently.
 */
public final class LogRetention implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);
  private static final int PERIOD_MS = 10_000;

  private final Supplier<? extends Collection<LocalReplica>> replicas;
  private final BrokerClock clock;
  private final RetentionHolds holds;
  private final Set<LocalReplica> held = ConcurrentHashMap.newKeySet();
  private final LoopThread thread = new LoopThread(work -> new Thread(work, "ottla-retention"), this::run);

  public LogRetention(Supplier<? extends Collection<LocalReplica>> replicas, BrokerClock clock, RetentionHolds holds) {
    this.replicas = replicas;
    this.clock = clock;
    this.holds = holds;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (thread.pause(PERIOD_MS)) {
      retainAll();
    }
  }

  /** Enforces retention on every replica. Queries the holds only of the logs that have expired records. */
  public void retainAll() {
    long nowMs = clock.now().earliestMs();
    List<LocalReplica> all = List.copyOf(replicas.get());
    Set<TopicIdPartition> expired = all.stream()
        .filter(replica -> replica.leads() && replica.remote() == null
            && RetentionPlan.mayHaveExpired(replica.log(), nowMs))
        .map(LocalReplica::id).collect(Collectors.toSet());
    Function<TopicIdPartition, Hold> current = holds.query(expired);
    held.removeIf(replica -> !expired.contains(replica.id()) || !replica.serves());
    Consumer<LocalReplica> step = replica -> {
      if (thread.pause(0)) {
        // A log whose hold was not queried has no expired segment, unless the size limit or an election changes that.
        retain(replica, expired.contains(replica.id()) ? () -> current.apply(replica.id()) : null);
      }
    };
    List<LocalReplica> deleting = new ArrayList<>();
    for (LocalReplica replica : all) {
      if (expired.contains(replica.id()) || mayDeleteUnexpired(replica)) {
        deleting.add(replica);
      } else {
        step.accept(replica);
      }
    }
    if (!deleting.isEmpty()) {
      deleting.getFirst().dir().store().concurrently(deleting, step);
    }
  }

  /** Predicts a deletion, so that the checks of an idle broker need no further threads. */
  private static boolean mayDeleteUnexpired(LocalReplica replica) {
    PartitionLog log = replica.log();
    long maxBytes = log.config().retention().maxBytes();
    return log.logStartOffset() < replica.uploadedEnd() || log.deletion().hasOnlyDeletedRecords()
        || (replica.leads() && maxBytes >= 0 && log.sizeInBytes() > maxBytes);
  }

  /** Returns the replicas that keep expired records because of a hold. May be called on any thread. */
  public Collection<LocalReplica> held() {
    return List.copyOf(held);
  }

  /** Enforces retention on one replica. Reads the files outside the replica's lock. */
  private void retain(LocalReplica replica, @Nullable Supplier<Hold> hold) {
    if (replica.serves()) {
      replica.maintain("retention", () -> {
        if (replica.remote() != null) {
          retainLocally(replica);
        } else if (replica.leads() && !holds.holdsEverything()) {
          Hold applied = hold == null ? Hold.ALL : hold.get();
          RetentionPlan plan =
              RetentionPlan.of(replica.log(), replica.highWatermark(), clock.now().earliestMs(), applied);
          if (plan.startOffset() > replica.log().logStartOffset() && (hold == null || applied.equals(hold.get()))) {
            apply(replica, plan);
          }
          if (hold == null || !plan.held()) {
            held.remove(replica);
          } else if (held.add(replica)) {
            LOG.info("event=retention_held partition={} topic={} offset={}", replica.id(), replica.topic(),
                applied.offset());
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

  private void retainLocally(LocalReplica replica) {
    PartitionLog log = replica.log();
    if (holds.holdsEverything()) {
      return;
    }
    log.guards().startAt(replica.logStart());
    if (log.logStartOffset() >= replica.uploadedEnd()) {
      return;
    }
    RetentionPlan plan = RetentionPlan.ofLocal(log, replica.deletableEnd(), clock.now().earliestMs());
    if (Math.max(plan.startOffset(), replica.logStart()) <= log.logStartOffset()) {
      return;
    }
    replica.changeLog(_ -> {
      long before = log.logStartOffset();
      long limit = replica.deletableEnd();
      log.deletion().raiseLogStart(Math.min(replica.logStart(), limit), limit);
      long start = plan.apply(log, limit);
      if (start > before) {
        LOG.info("event=local_retention partition={} topic={} localStart={} was={}", replica.id(), replica.topic(),
            start, before);
      }
      return start > before;
    });
  }

  private static void apply(LocalReplica replica, RetentionPlan plan) {
    replica.changeLog(highWatermark -> {
      if (!replica.leads() || replica.remote() != null) {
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
