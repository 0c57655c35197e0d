package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.Coordinator;
import io.ottla.broker.coordinator.LatestRecords;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateStore;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.coordinator.core.Step;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.transaction.core.CommitPause;
import io.ottla.broker.transaction.core.Decision;
import io.ottla.broker.transaction.core.TransactionCoordinator;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.WireJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link TransactionCoordinator} of one partition of the transaction state topic, for one leader epoch of this
 * broker, and passes its committed decisions to the {@link MarkerWriter}. Thread-safe.
 */
final class TransactionShard implements Coordinator, StateStore.Listener<TransactionCoordinator> {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionShard.class);
  /** How long a request waits for the markers of its id. Clients back off much longer than markers usually take. */
  private static final long MARKER_WAIT_MS = 1_000;

  private final StatePartition partition;
  private final TransactionServices services;
  private final TransactionTotals totals;
  private final LatestRecords records;
  private volatile @Nullable StateStore<TransactionCoordinator> opened;
  private volatile TransactionCoordinator.Counts counts = new TransactionCoordinator.Counts(0, 0, 0, 0, Long.MAX_VALUE);
  private volatile long bytes;

  TransactionShard(StatePartition partition, TransactionServices services, TransactionTotals totals) {
    this.partition = partition;
    this.services = services;
    this.totals = totals;
    this.records = new LatestRecords(services.memory().forLoading());
  }

  int number() {
    return partition.id().partition();
  }

  @Override
  public void replay(StateRecord record) {
    records.add(record);
  }

  /** Restores the state. The first tick or request resumes the markers of the prepared transactions. */
  @Override
  public void open() {
    opened = new StateStore<>(partition, services.time(), this::restore, this);
  }

  private TransactionCoordinator restore(StateLog log) {
    Leadership leadership = partition.leadership();
    TransactionCoordinator core = new TransactionCoordinator(
        new TransactionCoordinator.Log(log, leadership.start(), leadership.epoch(), partition.partitions()),
        records.take(), services::newProducerId, services.memory(), services.maxTimeoutMs(), services.time().get());
    // The id is escaped as a JSON string, so that it cannot forge a log line.
    core.unreadableIds().forEach(id -> LOG.error(
        "event=transaction_unreadable partition={} transactional_id={} remedy=\"upgrade this broker\"", number(),
        new String(WireJson.write(id), StandardCharsets.UTF_8)));
    return core;
  }

  private StateStore<TransactionCoordinator> store() {
    return Objects.requireNonNull(opened, "the coordinator is not open");
  }

  /** Executes a request. The future fails only with an {@link OttlaException}, and its callbacks must be short. */
  <A> CompletableFuture<A> call(TransactionCall<A> call) {
    if (call instanceof TransactionCall.PauseCommits pause) {
      @SuppressWarnings("unchecked") // the type that the request declares
      CompletableFuture<A> stamps = (CompletableFuture<A>) pauseCommits(pause);
      return stamps;
    }
    Request<A> request = new Request<>(call);
    CompletableFuture<A> committed = store().submit(request);
    if (!(call instanceof TransactionCall.EndWrite || call instanceof TransactionCall.BeginWrite
        || call instanceof TransactionCall.Abort)) {
      return committed;
    }
    // The request has taken effect once it is committed, so a failure of the wait must not reach the client.
    CompletableFuture<A> response = new CompletableFuture<>();
    var _ = committed.whenComplete((value, failure) -> {
      if (failure != null) {
        response.completeExceptionally(failure);
      } else if (request.ending) {
        services.scheduler().execute(() -> afterMarkers(call.id(), () -> response.complete(value)));
      } else {
        response.complete(value);
      }
    });
    return response;
  }

  private CompletableFuture<TransactionCall.Stamps> pauseCommits(TransactionCall.PauseCommits call) {
    AtomicBoolean begun = new AtomicBoolean();
    return store().submit((core, now, _) -> switch (begun.getAndSet(true) ? core.pause().awaitMarkers()
        : core.pause().begin(call.owner(), call.maxMs(), now)) {
      case Step.Done<CommitPause.Stamp> done -> new Step.Done<>(done.result().map(this::stamps));
      case Step.Wait<CommitPause.Stamp> wait -> new Step.Wait<TransactionCall.Stamps>(wait.keys(), wait.untilMs());
    });
  }

  private TransactionCall.Stamps stamps(CommitPause.Stamp stamp) {
    return new TransactionCall.Stamps(Map.of(number(), stamp));
  }

  /**
   * A request that is executed once more if it has found the previous transaction's markers in flight. A commit first
   * waits for the end of a {@link CommitPause}.
   */
  private final class Request<A> implements StateStore.Request<TransactionCoordinator, A> {
    private final TransactionCall<A> call;
    private boolean waited;
    /** Whether the id had markers in flight when the request was accepted. */
    private volatile boolean ending;

    Request(TransactionCall<A> call) {
      this.call = call;
    }

    @Override
    public Step<A> attempt(TransactionCoordinator core, Now now, boolean abandoned) {
      if (abandoned) {
        return waitForMarkers(call.id(), now); // the store drops the request
      }
      Step<A> delayed = commits(call) ? core.pause().delayCommit(call.id()) : null;
      if (delayed != null) {
        return delayed;
      }
      CoordinatorResult<A> result = execute(core, call, null, now);
      if (!(result.result() instanceof CoordinatorResult.Rejected<A>(ErrorCode error, _))) {
        ending = core.isEnding(call.id());
      } else if (error == ErrorCode.CONCURRENT_TRANSACTIONS && !waited && core.isEnding(call.id())) {
        waited = true;
        return waitForMarkers(call.id(), now);
      }
      return new Step.Done<>(result);
    }
  }

  private static boolean commits(TransactionCall<?> call) {
    return switch (call) {
      case TransactionCall.FromClient<?> client -> commits(client.request());
      case TransactionCall.End end -> end.commit();
      case TransactionCall.EndWrite end -> end.result() != null;
      default -> false;
    };
  }

  private static <A> Step<A> waitForMarkers(String id, Now now) {
    return new Step.Wait<>(Set.of(id), now.monotonicMs() + MARKER_WAIT_MS);
  }

  /** Runs an action when the id's markers are complete, the wait has timed out, or the coordinator has closed. */
  private void afterMarkers(String id, Runnable action) {
    AtomicBoolean waited = new AtomicBoolean();
    var _ = store().<Boolean>submit((core, now, _) -> core.isEnding(id) && !waited.getAndSet(true)
        ? waitForMarkers(id, now)
        : new Step.Done<>(new CoordinatorResult<>(new CoordinatorResult.Accepted<>(true), 0, false)))
        .whenComplete((_, _) -> action.run());
  }

  @SuppressWarnings("unchecked") // each case returns the type that its request declares
  private <A> CoordinatorResult<A> execute(TransactionCoordinator core, TransactionCall<A> call,
      @Nullable RequestOrigin origin, Now now) {
    return (CoordinatorResult<A>) switch (call) {
      case TransactionCall.FromClient<A> client -> execute(core, client.request(), client.origin(), now);
      case TransactionCall.Init init ->
          core.clients().init(init.id(), init.user(), init.timeoutMs(), init.expected(), now);
      case TransactionCall.Join join ->
          join.add() ? core.clients().add(join.id(), join.producer(), join.participants(), origin, now)
              : core.clients().verify(join.id(), join.producer(), join.participants());
      case TransactionCall.End end ->
          core.clients().end(end.id(), end.producer(), end.commit(), end.newEpoch(), origin, now);
      case TransactionCall.BeginWrite begin ->
          core.writes().begin(begin.id(), begin.user(), begin.write(), begin.timeoutMs(), begin.participants(), now);
      case TransactionCall.EndWrite end ->
          core.writes().end(end.id(), end.producer(), end.result(), end.producerRejected(), now);
      case TransactionCall.Abort abort -> core.abort(abort.id(), now);
      case TransactionCall.Describe describe -> confirmIf(core, describe.confirmed(), core.describe(describe.id()));
      case TransactionCall.ListAll list -> list(core, list).map(TransactionCall.Listing::new);
      case TransactionCall.FindCommits find ->
          core.committed(Set.copyOf(find.producers())).map(TransactionCall.Commits::new);
      case TransactionCall.ResumeCommits resume -> core.pause().end(resume.owner(), now).map(this::stamps);
      case TransactionCall.PauseCommits _ -> throw new IllegalArgumentException("a pause has several steps");
    };
  }

  /**
   * An unreadable id may have an open transaction of any producer, so a listing fails if its caller may end the
   * transactions that are missing from it.
   */
  private CoordinatorResult<List<TransactionDescription>> list(TransactionCoordinator core,
      TransactionCall.ListAll call) {
    if (!core.unreadableIds().isEmpty() && call.confirmed()) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("Cannot list all open transactions, because a coordinator cannot "
          + "read the stored state of a transactional id. If a newer version wrote it, upgrade the brokers.");
    }
    return confirmIf(core, call.confirmed(), core.list(call.onlyOpen()));
  }

  private static <A> CoordinatorResult<A> confirmIf(TransactionCoordinator core, boolean confirmed,
      CoordinatorResult<A> result) {
    return confirmed ? core.confirm(result) : result;
  }

  /** Starts the markers of the operation's decisions once these are committed. */
  @Override
  public void afterOperation(TransactionCoordinator core) {
    StateStore<TransactionCoordinator> store = store();
    bytes = core.bytes();
    if (!core.pause().isActive()) {
      store.wake(CommitPause.Event.RESUMED);
    }
    core.takeDecisions().forEach(decision -> store.afterUnlock(() -> store.onceCommitted(decision.offset(),
        services.scheduler(), () -> writeMarkers(decision))));
  }

  @Override
  public void onFailure(RuntimeException failure) {
    LOG.error("event=transaction_coordinator_failed partition={}", number(), failure);
  }

  private void writeMarkers(Decision decision) {
    var _ = services.markers().write(decision, services.scheduler(), this::isClosed).thenAccept(written -> {
      if (written) {
        store().change((core, now) -> {
          core.complete(decision, now);
          (decision.marker().commit() ? totals.committed() : totals.aborted()).increment();
          store().wake(decision.id());
          store().wake(CommitPause.Event.MARKERS_WRITTEN);
        });
      }
    }).exceptionally(failure -> {
      if (!isClosed()) {
        LOG.warn("event=markers_failed partition={} producerId={}", number(), decision.marker().producerId(), failure);
        close(); // the next coordinator sends the markers again
      }
      return null;
    });
  }

  @Override
  public void tick() {
    try {
      store().change(this::tick);
    } catch (OttlaException e) {
      LOG.debug("event=transaction_tick_failed partition={} reason=\"{}\"", number(), e.getMessage());
    }
    store().resumeDue();
  }

  private void tick(TransactionCoordinator core, Now now) {
    try {
      core.tick(now, services::isInService);
    } finally {
      TransactionCoordinator.Counts after = core.counts();
      totals.timedOut().add(after.timedOut() - counts.timedOut());
      totals.evicted().add(after.evicted() - counts.evicted());
      counts = after;
    }
  }

  /** Returns the counts at the last tick. */
  TransactionCoordinator.Counts counts() {
    return counts;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  /**
   * Only aborts a load. An open coordinator must run its timeouts and write its markers, and it shrinks to the limits
   * by evicting idle ids.
   */
  @Override
  public boolean unload() {
    records.take();
    return opened == null;
  }

  @Override
  public boolean isClosed() {
    return opened != null && store().isClosed();
  }

  @Override
  public void close() {
    records.take();
    if (opened != null) {
      store().close();
    }
  }
}
