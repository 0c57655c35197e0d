package io.ottla.broker.runtime;

import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.EventLoop.Phase;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica fetcher for one leader. It runs {@link FetchRounds} with one request at a time on a platform thread.
 * While responses are small and the disk is fast, the rounds continue in the {@link EventLoop}, and the thread sleeps
 * until a round needs it.
 */
final class FetcherLoop implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(FetcherLoop.class);
  private static final int RESPONSE_GRACE_MS = 1_500;

  private final int leaderId;
  private final boolean usesEventLoop;
  private final FetchServices services;
  private final FetchRounds rounds;
  private final FetchBackoff leaderBackoff = new FetchBackoff();
  private final Thread thread;
  private final Semaphore wakeups = new Semaphore(0);
  private final Object monitor = new Object();
  private boolean changed;
  private boolean stopping;

  private @Nullable Call call;

  /** The remaining work of one fetch, which must run on the fetcher's thread instead of the event loop. */
  @FunctionalInterface
  private interface Continuation {

    /** Does the remaining work and returns how long to pause before the next fetch, or 0 for no pause. */
    long pauseMs() throws InterruptedException;
  }

  /** An in-flight fetch request. */
  private record Call(Endpoint leader, FetchRequest request, CompletableFuture<LeaderFetchCalls.Reply> reply) {}

  FetcherLoop(FetcherId id, FetchServices services, FetchHealth health, IntSupplier leaderCount) {
    this.leaderId = id.peer();
    this.usesEventLoop = !id.catchesUp() && !services.settings().severalDirectories();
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
    wake();
  }

  void remove(TopicIdPartition id) {
    rounds.remove(id);
    wakeups.release(); // the loop may have just counted this partition and have no other reason to wake up
  }

  /** See {@link FetchRounds#endSession}. */
  void endSession() {
    rounds.endSession();
    wakeups.release();
  }

  private void wake() {
    synchronized (monitor) {
      if (call != null && (stopping || !changed)) {
        hurry(call);
      }
      changed = true;
      monitor.notifyAll();
    }
    wakeups.release();
  }

  /**
   * Ends the wait for the in-flight fetch. If the leader has already responded once in this fetch session, asks it to
   * respond immediately and keeps the session. Otherwise the leader may not support that, so the fetch is cancelled.
   */
  private void hurry(Call current) {
    FetchRequest request = current.request();
    FetchRequest.Session session = request.session();
    if (stopping || session == null || session.round() == 0) {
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
    wake();
    NodeThreads.join(thread);
  }

  private void run() {
    while (!isStopping()) {
      try {
        CompletableFuture<Continuation> continuation = new CompletableFuture<>();
        startRound(continuation);
        pause(continuation.join().pauseMs());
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
      return before;
    }
  }

  /** Starts a fetch. The fetcher's thread must not access {@link #rounds} until {@code continuation} completes. */
  private void startRound(CompletableFuture<Continuation> continuation) {
    long nowMs = services.clock().millis();
    FetchRequest request = rounds.next(nowMs);
    if (request == null) {
      continuation.complete(() -> rounds.isEmpty() ? Long.MAX_VALUE : Math.max(1, rounds.nextDueMs(nowMs) - nowMs));
      return;
    }
    Optional<Endpoint> leader = services.endpoints().apply(leaderId);
    if (leader.isEmpty()) {
      continuation.complete(() -> leaderBackoff.next(FetchBackoff.FIRST_MS));
      return;
    }
    send(leader.get(), request).whenComplete((reply, failure) -> step(continuation, () -> {
      synchronized (monitor) {
        call = null;
      }
      if (failure != null) {
        continuation.complete(() -> onFetchFailed(failure));
        return;
      }
      leaderBackoff.reset();
      if (!usesEventLoop || request.requestsProducers() || !isShort(reply)
          || !services.loop().offer(() -> step(continuation, () -> appendInLoop(reply, continuation)))) {
        continuation.complete(() -> apply(reply));
      }
    }));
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

  /** Runs a step and passes any failure to the fetcher's thread, which would otherwise wait forever. */
  private static void step(CompletableFuture<Continuation> continuation, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      continuation.completeExceptionally(e);
    }
  }

  private long onFetchFailed(Throwable failure) throws InterruptedException {
    if (!(failure instanceof CancellationException)) {
      LOG.debug("event=fetch_failed leader={} reason=\"{}\"", leaderId,
          failure.getCause() == null ? failure : failure.getCause().getMessage());
    }
    backOff();
    return 0;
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

  /**
   * Returns whether the event loop may process the response. It must be small, report no error, and neither end the
   * session, truncate a log nor change a removal horizon.
   */
  private static boolean isShort(LeaderFetchCalls.Reply reply) {
    List<FetchResponse.Partition> parts = reply.header().partitions();
    return reply.batches().remaining() <= EventLoop.MAX_BYTES && parts.size() <= EventLoop.MAX_TASKS
        && reply.header().sessionGoesOn()
        && parts.stream().allMatch(part -> part.error() == null && part.diverging() == null
            && part.removalHorizon() == null);
  }

  private long apply(LeaderFetchCalls.Reply reply) {
    try (HeldMemory memory = services.memory().open(MemoryUse.REPLICATION)) {
      memory.holdAnyway(reply.batches().capacity());
      if (services.settings().severalDirectories()) {
        rounds.writeByDirectory(reply);
        return 0;
      }
      return flush(rounds.append(reply));
    }
  }

  private long flush(List<LocalReplica> appended) {
    rounds.flush(appended);
    return 0;
  }

  private void appendInLoop(LeaderFetchCalls.Reply reply, CompletableFuture<Continuation> continuation) {
    FetchRounds.Unapplied response = rounds.prepare(reply);
    if (response.needsOwnFlushes()) {
      continuation.complete(() -> flush(response.append()));
      return;
    }
    List<LocalReplica> appended = response.append();
    boolean quick = !services.settings().flushBeforeAck()
        || appended.stream().allMatch(replica -> replica.dir().flushLoop().isQuick());
    if (quick && services.loop().inEventLoop()) {
      appended.forEach(replica -> replica.flusher().flushIfDue()); // all appends of this iteration share one flush
      if (services.loop().defer(Phase.FLUSH,
          () -> step(continuation, () -> flushAndContinue(appended, continuation)))) {
        return;
      }
    }
    continuation.complete(() -> flush(appended));
  }

  private void flushAndContinue(List<LocalReplica> appended, CompletableFuture<Continuation> continuation) {
    if (services.loop().inEventLoop() && !isChanged()) {
      rounds.flush(appended);
      startRound(continuation);
    } else {
      continuation.complete(() -> flush(appended));
    }
  }

  private boolean isChanged() {
    synchronized (monitor) {
      return changed;
    }
  }
}
