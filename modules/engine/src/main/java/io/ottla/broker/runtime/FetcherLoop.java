package io.ottla.broker.runtime;

import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.wire.replica.FetchRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica fetcher for one leader. It runs {@link FetchRounds} with one request at a time on a platform thread.
 */
final class FetcherLoop implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(FetcherLoop.class);
  private static final int RESPONSE_GRACE_MS = 1_500;

  private final int leaderId;
  private final FetchServices services;
  private final FetchRounds rounds;
  private final FetchBackoff leaderBackoff = new FetchBackoff();
  private final Thread thread;
  private final Semaphore wakeups = new Semaphore(0);
  private final Object monitor = new Object();
  private boolean changed;
  /** Whether the change is a rejected push. A new session would repeat that push without a back-off. */
  private boolean pushed;
  private boolean stopping;

  private @Nullable Call call;

  /** An in-flight fetch request. */
  private record Call(Endpoint leader, FetchRequest request, CompletableFuture<LeaderFetchCalls.Reply> reply) {}

  FetcherLoop(FetcherId id, FetchServices services, FetchHealth health, IntSupplier leaderCount) {
    this.leaderId = id.peer();
    this.services = services;
    this.rounds = new FetchRounds(id, services, health, leaderCount);
    this.thread = new Thread(this::run, "ottla-fetcher-" + leaderId + "-" + id.number());
  }

  FetchRounds rounds() {
    return rounds;
  }

  void start() {
    thread.start();
  }

  /** Starts replicating these partitions, and ends the in-flight fetch early so that they need not wait for it. */
  void add(Collection<LocalReplica> replicas) {
    replicas.forEach(rounds::add);
    wake(false);
  }

  void remove(TopicIdPartition id) {
    rounds.remove(id);
    wakeups.release(); // the loop may have just counted this partition and have no other reason to wake up
  }

  /** See {@link FetchRounds#fetchAgain}. */
  void fetchAgain(TopicIdPartition id) {
    rounds.fetchAgain(id);
    wake(true);
  }

  /** See {@link FetchRounds#endSession}. */
  void endSession() {
    rounds.endSession();
    wakeups.release();
  }

  private void wake(boolean afterPush) {
    synchronized (monitor) {
      pushed |= afterPush;
      if (call != null && (stopping || !changed)) {
        hurry(call);
      }
      changed = true;
      monitor.notifyAll();
    }
    wakeups.release();
  }

  /**
   * Ends the wait for the in-flight fetch. If the leader has responded or pushed in this fetch session, asks it to
   * respond immediately and keeps the session. Otherwise the leader may lack the session, so the fetch is cancelled.
   */
  private void hurry(Call current) {
    FetchRequest request = current.request();
    FetchRequest.Session session = request.session();
    if (stopping || session == null || (session.round() == 0 && !pushed)) {
      current.reply().cancel(false);
      return;
    }
    services.calls().fetch(current.leader(), new FetchRequest(request.clusterId(), request.brokerId(),
        request.brokerEpoch(), services.nextRequestSeq(), 0, 1, request.maxBytes(), List.of(),
        new FetchRequest.Session(session.id(), FetchRequest.Session.HURRY, session.fetcher()), null,
        request.declinesConsumers()), Duration.ofMillis(RESPONSE_GRACE_MS));
  }

  @Override
  public void close() {
    synchronized (monitor) {
      stopping = true;
    }
    wake(false);
    NodeThreads.join(thread);
  }

  private void run() {
    while (!isStopping()) {
      try {
        pause(runRound());
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        LOG.error("event=fetcher_failed leader={}", leaderId, e);
        services.fatal().accept(e);
        return;
      }
    }
  }

  private boolean isStopping() {
    synchronized (monitor) {
      return stopping;
    }
  }

  private void pause(long waitMs) throws InterruptedException {
    if (waitMs > 0) {
      wakeups.tryAcquire(waitMs, TimeUnit.MILLISECONDS);
    }
    wakeups.drainPermits();
    takeChange();
  }

  /** Returns whether partitions were added since the last call; if so, the in-flight fetch must not be awaited. */
  boolean takeChange() {
    synchronized (monitor) {
      boolean before = changed;
      changed = false;
      pushed = false;
      return before;
    }
  }

  /** Runs one fetch, and returns how long to pause before the next. */
  private long runRound() throws InterruptedException {
    long nowMs = services.clock().millis();
    FetchRequest request = rounds.next(nowMs);
    if (request == null) {
      return rounds.isEmpty() ? Long.MAX_VALUE : Math.max(1, rounds.nextDueMs(nowMs) - nowMs);
    }
    Optional<Endpoint> leader = services.endpoints().apply(leaderId);
    if (leader.isEmpty()) {
      return leaderBackoff.next(FetchBackoff.FIRST_MS);
    }
    LeaderFetchCalls.Reply reply = fetch(leader.get(), request);
    if (reply == null) {
      backOff();
    } else {
      leaderBackoff.reset();
      apply(reply);
    }
    return 0;
  }

  /** Returns the response, or null if the request has failed or was cancelled. */
  private LeaderFetchCalls.@Nullable Reply fetch(Endpoint leader, FetchRequest request) throws InterruptedException {
    try {
      return send(leader, request).get();
    } catch (CancellationException e) {
      return null;
    } catch (ExecutionException e) {
      LOG.debug("event=fetch_failed leader={} reason=\"{}\"", leaderId, e.getMessage());
      return null;
    } finally {
      synchronized (monitor) {
        call = null;
      }
    }
  }

  private CompletableFuture<LeaderFetchCalls.Reply> send(Endpoint leader, FetchRequest request) {
    CompletableFuture<LeaderFetchCalls.Reply> current = services.calls().fetch(leader, request,
        Duration.ofMillis((long) request.maxWaitMs() + RESPONSE_GRACE_MS));
    synchronized (monitor) {
      call = new Call(leader, request, current);
      if (changed) {
        hurry(call);
      }
    }
    return current;
  }

  /**
   * Waits before a retry. Unlike in {@link #pause}, removed partitions do not end the wait: a failover removes them one
   * at a time, and each retry would list all remaining partitions.
   */
  private void backOff() throws InterruptedException {
    synchronized (monitor) {
      long leftNanos = changed ? 0 : TimeUnit.MILLISECONDS.toNanos(leaderBackoff.next(FetchBackoff.FIRST_MS));
      long endNanos = System.nanoTime() + leftNanos;
      while (!changed && leftNanos > 0) {
        TimeUnit.NANOSECONDS.timedWait(monitor, leftNanos);
        leftNanos = endNanos - System.nanoTime();
      }
    }
  }

  private void apply(LeaderFetchCalls.Reply reply) {
    try (HeldMemory memory = services.memory().open(MemoryUse.REPLICATION)) {
      memory.holdAnyway(reply.batches().capacity());
      if (services.settings().severalDirectories()) {
        rounds.writeByDirectory(reply);
      } else {
        rounds.flush(rounds.append(reply));
      }
    }
  }
}
