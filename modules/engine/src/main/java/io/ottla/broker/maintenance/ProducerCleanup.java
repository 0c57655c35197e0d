package io.ottla.broker.maintenance;

import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.error.OttlaException;
import java.util.Collection;
import java.util.function.Supplier;

/**
 * Expires and evicts the idle producers of one log directory, as the {@link ProducerBudget} decides. Each instance runs
 * on one platform thread, so that a slow disk does not delay the other directories.
 */
public final class ProducerCleanup implements AutoCloseable {
  private static final int PERIOD_MS = 1_000;
  private static final int PERIODS_PER_WARNING = 60;

  private final ProducerBudget budget;
  private final Supplier<? extends Collection<LocalReplica>> all;
  private final Supplier<? extends Iterable<LocalReplica>> own;
  private final LoopThread thread = new LoopThread(work -> new Thread(work, "ottla-producer-cleanup"), this::run);
  private long period;
  private long nextWarningPeriod;

  /**
   * @param all the replicas of the broker
   * @param own the replicas in the log directory
   */
  public ProducerCleanup(ProducerBudget budget, Supplier<? extends Collection<LocalReplica>> all,
      Supplier<? extends Iterable<LocalReplica>> own) {
    this.budget = budget;
    this.all = all;
    this.own = own;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (thread.pause(PERIOD_MS)) {
      period++;
      long expiryCutoff = budget.expiryCutoff();
      long evictionCutoff =
          budget.evictionCutoff(all.get().stream().map(one -> one.log().producers().states()).toList());
      for (LocalReplica replica : own.get()) {
        if (replica.log().producers().needsCleanup(evictionCutoff, expiryCutoff) && thread.pause(0)) {
          replica.maintain("producer_cleanup", () -> replica.changeLog(_ -> {
            replica.log().producers().expire(expiryCutoff);
            evict(replica, evictionCutoff);
            return false;
          }));
        }
      }
    }
  }

  /** A full disk rejects the evictions of all its replicas in every period, so most rejections are not reported. */
  private void evict(LocalReplica replica, long cutoffMs) {
    try {
      replica.log().producers().evict(cutoffMs);
    } catch (OttlaException e) {
      if (period >= nextWarningPeriod) {
        nextWarningPeriod = period + PERIODS_PER_WARNING;
        throw e;
      }
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
