package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateMachine;
import io.ottla.broker.coordinator.core.StateRecord;
import java.util.List;
import java.util.function.Function;

/**
 * The replicated state machine of one queue. An operation changes the {@link QueueState} first, and its changes are
 * appended afterwards. After any failure, the state may therefore be ahead of the log, so the machine closes. Not
 * thread-safe.
 */
public final class QueueMachine implements StateMachine {
  private final QueueState state;
  private final StateLog log;
  private long endOffset;
  private boolean closed;

  /** @param endOffset the end offset of the records that the state was restored from, which may be uncommitted */
  public QueueMachine(QueueState state, StateLog log, long endOffset) {
    this.state = state;
    this.log = log;
    this.endOffset = endOffset;
  }

  /** Runs an operation, and appends its changes. */
  public <A> CoordinatorResult<A> execute(Function<QueueState, A> operation) {
    try {
      A value = operation.apply(state);
      List<StateRecord> changes = state.takeChanges();
      if (!changes.isEmpty()) {
        endOffset = log.append(changes);
      }
      return new CoordinatorResult<>(new CoordinatorResult.Accepted<>(value), endOffset, !changes.isEmpty());
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Closes the machine of a deleted queue, and deletes its records. */
  public void delete() {
    close();
    log.append(state.tombstones());
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    state.close();
  }
}
