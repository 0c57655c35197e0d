package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.LeaderStateLog;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopicCoordinators;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.transaction.core.Decision;
import io.ottla.broker.transaction.core.TransactionCoordinator;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link TransactionCoordinator} of one partition of the transaction state topic, for one leader epoch of this
 * broker. Operations run one at a time under a lock, and each decision has a thread that writes its markers.
 * Thread-safe.
 */
final class TransactionShard implements StateTopicCoordinators.Shard {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionShard.class);
  /** How long a request waits for the markers of its id. Clients back off much longer than markers usually take. */
  private static final long MARKER_WAIT_MS = 1_000;
  private static final long COMMIT_RETRY_MS = 50;
  private static final CompletableFuture<Boolean> ENDED = CompletableFuture.completedFuture(true);

  private final StatePartition partition;
  private final TransactionServices services;
  private final TransactionTotals totals;
  private final TransactionCoordinator core;
  private final ReentrantLock lock = new ReentrantLock();
  /** For each id whose markers are being written, a future that completes when they are done. */
  private final Map<String, CompletableFuture<Boolean>> ending = new ConcurrentHashMap<>();
  private volatile TransactionCoordinator.Counts counts = new TransactionCoordinator.Counts(0, 0, 0, 0, Long.MAX_VALUE);
  private volatile boolean closed;

  /** Replays the partition. The first tick or request resumes the markers of the prepared transactions. */
  TransactionShard(StatePartition partition, TransactionServices services, TransactionTotals totals) {
    this.partition = partition;
    this.services = services;
    this.totals = totals;
    Leadership leadership = partition.leadership();
    this.core = new TransactionCoordinator(
        new TransactionCoordinator.Log(new LeaderStateLog(leadership, () -> services.time().get().epochMs()),
            leadership.start(), leadership.epoch(), partition.partitions()),
        partition.latestRecords(), services::newProducerId, services.memory(), services.maxTimeoutMs(),
        services.time().get());
  }

  int number() {
    return partition.id().partition();
  }

  /** Executes a request, and blocks until its result is committed. */
  <A> A call(TransactionCall<A> call) {
    CoordinatorResult<A> result = locked(now -> execute(call, now));
    if (result.result() instanceof CoordinatorResult.Rejected<A>(ErrorCode error, _)
        && error == ErrorCode.CONCURRENT_TRANSACTIONS && awaitMarkers(call.id())) {
      result = locked(now -> execute(call, now));
    }
    CompletableFuture<CoordinatorResult.Result<A>> committed =
        partition.whenCommitted(result.result(), result.offset(), result.appended());
    Futures.await(committed, Long.MAX_VALUE); // the leadership limits the wait
    return switch (Futures.result(committed)) {
      case CoordinatorResult.Rejected<A>(ErrorCode error, String message) -> throw error.exception(message);
      case CoordinatorResult.Accepted<A>(A value) -> {
        if (call instanceof TransactionCall.EndWrite || call instanceof TransactionCall.BeginWrite
            || call instanceof TransactionCall.Abort) {
          awaitMarkers(call.id());
        }
        yield value;
      }
    };
  }

  private boolean awaitMarkers(String id) {
    return Futures.await(ending.getOrDefault(id, ENDED), MARKER_WAIT_MS);
  }

  @SuppressWarnings("unchecked") // each case returns the type that its request declares
  private <A> CoordinatorResult<A> execute(TransactionCall<A> call, Now now) {
    return (CoordinatorResult<A>) switch (call) {
      case TransactionCall.Init init ->
          core.clients().init(init.id(), init.user(), init.timeoutMs(), init.expected(), now);
      case TransactionCall.Join join ->
          join.add() ? core.clients().add(join.id(), join.producer(), join.participants(), now)
              : core.clients().verify(join.id(), join.producer(), join.participants());
      case TransactionCall.End end -> core.clients().end(end.id(), end.producer(), end.commit(), end.newEpoch(), now);
      case TransactionCall.BeginWrite begin ->
          core.writes().begin(begin.id(), begin.user(), begin.write(), begin.timeoutMs(), begin.participants(), now);
      case TransactionCall.EndWrite end -> {
        if (end.producerRejected()) {
          services.producerIds().rejected(end.producer().id());
        }
        yield core.writes().end(end.id(), end.producer(), end.result(), end.producerRejected(), now);
      }
      case TransactionCall.Abort abort -> core.abort(abort.id(), now);
      case TransactionCall.Describe describe -> confirmIf(describe.confirmed(), core.describe(describe.id()));
      case TransactionCall.ListAll list ->
          confirmIf(list.confirmed(), core.list(list.onlyOpen())).map(TransactionCall.Listing::new);
    };
  }

  private <A> CoordinatorResult<A> confirmIf(boolean confirmed, CoordinatorResult<A> result) {
    return confirmed ? core.confirm(result) : result;
  }

  /** Runs an operation of the core, and starts the markers of its decisions. A bug closes the coordinator. */
  private <A> A locked(Function<Now, A> operation) {
    lock.lock();
    try {
      return operation.apply(services.time().get());
    } catch (OttlaException e) {
      throw e;
    } catch (RuntimeException e) {
      core.close();
      LOG.error("event=transaction_coordinator_failed partition={}", number(), e);
      throw ErrorCode.INTERNAL
          .exception("The transaction coordinator failed to process the request. Its log has the cause.");
    } finally {
      closed = core.isClosed();
      core.takeDecisions().forEach(this::startMarkers);
      lock.unlock();
    }
  }

  private void startMarkers(Decision decision) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    ending.put(decision.id(), done);
    services.executor().execute(() -> {
      try {
        if (awaitCommit(decision.offset()) && services.markers().write(decision, this::isClosed)) {
          locked(now -> {
            core.complete(decision, now);
            return true;
          });
          (decision.marker().commit() ? totals.committed() : totals.aborted()).increment();
        }
      } catch (InterruptedException | RuntimeException e) {
        LOG.warn("event=markers_failed partition={} producerId={}", number(), decision.marker().producerId(), e);
        close(); // the next coordinator sends the markers again
      } finally {
        ending.remove(decision.id(), done);
        done.complete(true);
      }
    });
  }

  private boolean awaitCommit(long offset) throws InterruptedException {
    while (!closed) {
      if (partition.leadership().committed(offset).join()) {
        return true;
      }
      Thread.sleep(COMMIT_RETRY_MS);
    }
    return false;
  }

  @Override
  public void tick() {
    try {
      locked(now -> {
        core.tick(now, services::isInService);
        return true;
      });
    } catch (OttlaException e) {
      LOG.debug("event=transaction_tick_failed partition={} reason=\"{}\"", number(), e.getMessage());
    }
    TransactionCoordinator.Counts before = counts;
    TransactionCoordinator.Counts after = locked(_ -> core.counts());
    totals.timedOut().add(after.timedOut() - before.timedOut());
    totals.evicted().add(after.evicted() - before.evicted());
    counts = after;
  }

  /** Returns the counts at the last tick. */
  TransactionCoordinator.Counts counts() {
    return counts;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    locked(_ -> {
      core.close();
      return true;
    });
  }
}
