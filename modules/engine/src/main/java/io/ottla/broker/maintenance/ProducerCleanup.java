package io.ottla.broker.maintenance;

import io.ottla.broker.log.LogProducers;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.error.OttlaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Expires and evicts the idle producers of one log directory, as the {@link ProducerBudget} decides, and renews old
 * producer snapshots. Each instance has one platform thread, so that a slow disk delays no other directory.
 */
public final class ProducerCleanup implements AutoCloseable {
  private static final int PERIOD_MS = 1_000;
  private static final int PERIODS_PER_WARNING = 60;
  /** The most snapshots per period. A snapshot can need flushes, and many logs become due together. */
  private static final int MAX_SNAPSHOTS = 20;
  /** An eviction may load all entries of its log, so larger logs are cleaned one at a time. */
  private static final int MAX_CONCURRENT_ENTRIES = 1024;

  private final ProducerBudget budget;
  private final Supplier<? extends Collection<LocalReplica>> all;
  private final Supplier<? extends Iterable<LocalReplica>> own;
  private final LoopThread thread = new LoopThread(work -> new Thread(work, "ottla-producer-cleanup"), this::run);
  private long period;
  private volatile long nextWarningPeriod;
  private final Queue<LocalReplica> dueSnapshots = new ArrayDeque<>();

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
      runOnce();
    }
  }

  private void runOnce() {
    period++;
    long expiryCutoff = budget.expiryCutoff();
    long evictionCutoff = budget.evictionCutoff(all.get().stream().map(one -> one.log().producers().states()).toList());
    Consumer<LocalReplica> clean = replica -> change(replica, () -> {
      replica.log().producers().expire(expiryCutoff);
      evict(replica, evictionCutoff);
    });
    List<LocalReplica> small = new ArrayList<>();
    boolean collectsSnapshots = dueSnapshots.isEmpty(); // every due log gets its snapshot before any gets another
    for (LocalReplica replica : own.get()) {
      LogProducers producers = replica.log().producers();
      if (producers.needsCleanup(evictionCutoff, expiryCutoff)) {
        if (producers.entries() <= MAX_CONCURRENT_ENTRIES) {
          small.add(replica);
        } else {
          clean.accept(replica);
        }
      }
      if (collectsSnapshots && replica.serves() && producers.isSnapshotOld()) {
        dueSnapshots.add(replica);
      }
    }
    concurrently(small, clean);
    concurrently(Stream.generate(dueSnapshots::remove).limit(Math.min(MAX_SNAPSHOTS, dueSnapshots.size())).toList(),
        replica -> change(replica, replica.log().producers()::snapshotIfOld));
  }

  private static void concurrently(List<LocalReplica> replicas, Consumer<LocalReplica> task) {
    if (!replicas.isEmpty()) {
      replicas.getFirst().dir().store().concurrently(replicas, task);
    }
  }

  private void change(LocalReplica replica, Runnable action) {
    if (thread.pause(0)) {
      replica.maintain("producer_cleanup", () -> replica.changeLog(_ -> {
        action.run();
        return false;
      }));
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
