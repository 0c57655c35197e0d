package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateMachine;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.error.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The two-phase commit coordinator for the transactional ids of one partition of the transaction state topic, as in
 * Kafka. It runs on the partition's leader for one leader epoch. Not thread-safe.
 *
 * <p>A transaction goes from Ongoing to PrepareCommit or PrepareAbort, and that record is the decision. The caller
 * reveals a {@link CoordinatorResult}, and writes the markers of a {@link Decision}, only when its offset is committed.
 * A new coordinator returns every prepared transaction as a decision again. If an append has an unknown outcome, the
 * operation throws and the coordinator closes.
 */
public final class TransactionCoordinator implements StateMachine {
  private final TransactionStore store;
  private final TransactionContext context;
  private final ClientTransactions clients;
  private final AtomicWrites writes;
  private final CommitPause pause;
  private long timedOut;

  /**
   * The coordinator's partition of the transaction state topic.
   *
   * @param endOffset the log end offset at the election
   * @param epoch the leader epoch
   * @param partitions the partition count of the topic
   */
  public record Log(StateLog appender, long endOffset, int epoch, int partitions) {}

  /**
   * Loads a coordinator.
   *
   * @param records the latest record of each id below the end offset, including uncommitted records
   * @param maxTimeoutMs the highest timeout that a producer may request
   * @throws io.ottla.broker.coordinator.core.RecordReader.MalformedStateException if a key cannot be parsed
   */
  public TransactionCoordinator(Log log, Collection<StateRecord> records, ProducerIds producerIds,
      TransactionMemory memory, int maxTimeoutMs, Now now) {
    store = new TransactionStore(log.appender(), log.endOffset(), memory, log.partitions());
    context = new TransactionContext(store, producerIds, log.epoch(), maxTimeoutMs);
    clients = new ClientTransactions(context);
    writes = new AtomicWrites(context);
    pause = new CommitPause(context);
    store.restore(records, now);
    store.open().stream().filter(value -> value.state().isPrepared()).forEach(context::queueMarkers);
  }

  public ClientTransactions clients() {
    return clients;
  }

  public AtomicWrites writes() {
    return writes;
  }

  public CommitPause pause() {
    return pause;
  }

  /** Returns the ids whose stored value cannot be parsed. Their requests are rejected, and listings omit them. */
  public Set<String> unreadableIds() {
    return store.unreadable();
  }

  /** Returns whether the id has a decision whose markers are not complete. */
  public boolean isEnding(String id) {
    Transaction value = store.get(id);
    return value != null && value.state().isPrepared();
  }

  /** Returns the estimated heap size of the state. */
  public long bytes() {
    return store.bytes();
  }

  /** Returns and clears the decisions whose markers must be written. Must be called after every operation. */
  public List<Decision> takeDecisions() {
    return context.takeDecisions();
  }

  /** Records that every participant has committed the decision's marker. The id can then start a new transaction. */
  public void complete(Decision decision, Now now) {
    if (store.isClosed()) {
      return;
    }
    Transaction value = store.get(decision.id());
    if (value == null || !value.state().isPrepared() || !context.markerOf(value).equals(decision.marker())) {
      throw new IllegalStateException("the markers of " + decision + " were written, but the state is " + value);
    }
    store.putLater(value.completed(now.epochMs()), now);
    if (value.write() != null) {
      writes.recycle(value.producer());
    }
  }

  /**
   * Aborts the transactions that have timed out or whose broker is gone, removes expired ids, appends the deferred
   * records, and ends an expired pause. Must be called several times a second.
   *
   * @param inService tests whether the broker with a given epoch still serves clients
   * @throws io.ottla.common.error.OttlaException if an append fails; the next tick continues
   */
  public void tick(Now now, LongPredicate inService) {
    if (store.isClosed()) {
      return;
    }
    // A commit that a pause has delayed runs before the next tick, so that the pause cannot make it time out.
    List<Transaction> mayTimeOut = pause.isActive() ? List.of() : store.open();
    pause.tick(now);
    for (Transaction value : mayTimeOut) {
      boolean orphaned = value.write() != null && !inService.test(value.write().server());
      if (value.state() == TransactionState.ONGOING && (orphaned || store.hasTimedOut(value, now))) {
        context.abort(value, true, now);
        timedOut++;
      }
    }
    store.tick(now);
  }

  /**
   * Makes the result of the last operation depend on a new record, unless the operation has appended one itself. The
   * record's commit proves that no other coordinator had taken over. The broker's lease does not prove that, because
   * the controller can move a leadership while the old leader's lease is valid. The operations that verify or end a
   * transaction confirm their results themselves.
   */
  public <A> CoordinatorResult<A> confirm(CoordinatorResult<A> result) {
    return context.confirm(result);
  }

  /** Aborts the ongoing transaction of an id as a timeout does, and returns false if there is none. */
  public CoordinatorResult<Boolean> abort(String id, Now now) {
    return context.executeConfirmed(id, () -> {
      Transaction value = require(id);
      if (value.state() == TransactionState.ONGOING) {
        context.abort(value, true, now);
      }
      return value.state() == TransactionState.ONGOING;
    });
  }

  public CoordinatorResult<TransactionDescription> describe(String id) {
    return context.execute(id, () -> require(id).describe(true));
  }

  /** Returns the ids in no particular order, without the atomic writes that have ended. */
  public CoordinatorResult<List<TransactionDescription>> list(boolean onlyOpen) {
    return context.execute("", () -> (onlyOpen ? store.open().stream() : store.all())
        .filter(value -> value.write() == null || value.state().isOpen()).map(value -> value.describe(false)).toList());
  }

  /**
   * Returns those of the producers whose transaction is known to have committed. The state shows that only for the
   * latest transaction of an id, and only if its commit has raised the epoch, as in KIP-890.
   */
  public CoordinatorResult<List<Producer>> committed(Set<Producer> producers) {
    return context.executeConfirmed("",
        () -> store.all().filter(value -> value.state() == TransactionState.COMPLETE_COMMIT)
            .map(Transaction::previous).filter(Objects::nonNull).filter(producers::contains).toList());
  }

  private Transaction require(String id) {
    Transaction value = store.get(id);
    if (value == null) {
      throw ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.exception("The transactional id does not exist or has expired.");
    }
    return value;
  }

  /**
   * The numbers of ids and of open transactions, and the totals of timeouts and evictions since the load.
   *
   * @param oldestKeyMs the commit time of the oldest idempotency key, or {@link Long#MAX_VALUE} if there is none
   */
  public record Counts(int ids, int open, long timedOut, long evicted, long oldestKeyMs) {}

  public Counts counts() {
    return new Counts(store.size(), store.open().size(), timedOut, store.evicted(), store.oldestKeyMs());
  }

  /** Returns whether the coordinator is closed. If the broker is still the leader, it must load a new coordinator. */
  @Override
  public boolean isClosed() {
    return store.isClosed();
  }

  @Override
  public void close() {
    store.close();
  }
}
