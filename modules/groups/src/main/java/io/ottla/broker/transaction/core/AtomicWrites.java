package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.common.error.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The operations of brokers that run atomic writes on a {@link TransactionCoordinator}, whose threading and lifecycle
 * rules apply. Every write has its own transactional id, but the writes share a pool of producer ids, so that they do
 * not fill the producer state of the partitions. Every end raises the producer's epoch.
 */
public final class AtomicWrites {
  private static final int MAX_POOLED = 256;

  private final TransactionContext context;
  private final TransactionStore store;
  private final Deque<Producer> pool = new ArrayDeque<>();
  /** Producer ids up to this one are not used again. */
  private long highestRejectedId = -1;

  AtomicWrites(TransactionContext context) {
    this.context = context;
    this.store = context.store();
  }

  /** Starts the transaction of a write, unless the id has committed. A timeout above the maximum is reduced. */
  public CoordinatorResult<WriteStart> begin(String id, String user, AtomicWrite write, int requestTimeoutMs,
      Participants participants, Now now) {
    return context.execute(id, () -> {
      if (!id.startsWith(TransactionalIds.ATOMIC_WRITE_PREFIX)) {
        throw ErrorCode.INVALID_REQUEST
            .exception("The id of an atomic write must start with " + TransactionalIds.ATOMIC_WRITE_PREFIX + ".");
      }
      int timeoutMs = Math.min(requestTimeoutMs, context.maxTimeoutMs());
      context.checkTimeout(timeoutMs);
      TransactionContext.checkSize(participants);
      Transaction value = store.get(id);
      long windowMs = store.keyWindowMs(user, now);
      WriteStart known = value == null ? null : known(value, write, windowMs);
      if (known != null) {
        return known;
      }
      if (write.keyed()) {
        store.admitKey(user, now);
      }
      Producer producer = pool.isEmpty() ? context.newProducer(true) : pool.getFirst();
      // Each epoch of the producer has one transaction, so the epoch determines the serial number.
      store.put(Transaction.empty(id, user, producer, null, timeoutMs, producer.epoch(), now.epochMs())
          .begun(participants, write, now.epochMs()), now);
      pool.pollFirst();
      return new WriteStart(producer, null, windowMs);
    });
  }

  /** Returns the response that an earlier attempt determines, or null if that attempt was aborted. */
  private static @Nullable WriteStart known(Transaction value, AtomicWrite write, long windowMs) {
    AtomicWrite earlier = Objects.requireNonNull(value.write());
    if (value.state().isCommitted()) {
      if (earlier.fingerprint() != write.fingerprint()) {
        throw ErrorCode.IDEMPOTENCY_KEY_REUSED
            .exception("The Idempotency-Key was already used for a different request. Use a new key.");
      }
      return new WriteStart(null, value.result(), windowMs);
    }
    if (earlier.attempt() == write.attempt()) {
      if (value.state().isAborted()) {
        throw TransactionContext.fenced();
      }
      return new WriteStart(value.producer(), null, windowMs);
    }
    if (value.state().isOpen()) {
      throw TransactionContext.concurrent();
    }
    return null;
  }

  /**
   * Decides a write. A repeated request gets the same result.
   *
   * @param result the text to return to retries, or null to abort
   * @param producerRejected whether a partition has rejected the producer, whose id is then not used again
   */
  public CoordinatorResult<Boolean> end(String id, Producer producer, @Nullable String result, boolean producerRejected,
      Now now) {
    return context.executeConfirmed(id, () -> {
      if (result != null && result.length() > AtomicWrite.MAX_RESULT_LENGTH) {
        throw ErrorCode.REQUEST_TOO_LARGE.exception("The atomic write has too many partitions or batches.");
      }
      if (producerRejected) {
        highestRejectedId = Math.max(highestRejectedId, producer.id());
        pool.removeIf(pooled -> pooled.id() <= highestRejectedId);
      }
      Transaction value = store.get(id);
      if (value == null || value.write() == null) {
        throw ErrorCode.INVALID_PRODUCER_ID_MAPPING.exception("The coordinator no longer knows the atomic write.");
      }
      boolean commit = result != null;
      if (value.state() == TransactionState.ONGOING && producer.equals(value.producer())) {
        context.decide(value.prepared(commit, result, now.epochMs()).fencing(context.successor(value), true), now);
      } else if (producer.equals(value.previous()) && value.state().isCommitted()) {
        if (!commit) {
          throw ErrorCode.INVALID_TXN_STATE.exception("The atomic write has already committed.");
        }
      } else if (commit) {
        throw TransactionContext.fenced();
      }
      return true;
    });
  }

  /** Returns the producer of a write whose markers are written to the pool. */
  void recycle(Producer producer) {
    if (producer.id() > highestRejectedId && pool.size() < MAX_POOLED) {
      pool.addFirst(producer);
    }
  }
}
