package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.StateRecord;

/** Records of the transaction state topic that would take too long to reach through requests. */
public final class StoredTransactions {
  private StoredTransactions() {
  }

  /** Returns an idle id whose producer id has only a few epochs left. */
  public static StateRecord withEpochsLeft(String id, long producerId, int epochs, long nowMs) {
    Producer producer = new Producer(producerId, (short) (TransactionContext.MAX_EPOCH - epochs));
    return TransactionRecordFormat.write(id, Transaction.empty(id, "", producer, null, 60_000, 0, nowMs));
  }
}
