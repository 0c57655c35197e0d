package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.record.TransactionMarker;
import org.jspecify.annotations.Nullable;

/** Writes and reads records of the transaction state topic for tests in other packages. */
public final class StoredTransactions {
  private StoredTransactions() {
  }

  /** Returns an idle id whose producer id has only a few epochs left. */
  public static StateRecord withEpochsLeft(String id, long producerId, int epochs, long nowMs) {
    Producer producer = new Producer(producerId, (short) (TransactionContext.MAX_EPOCH - epochs));
    return TransactionRecordFormat.write(id, Transaction.empty(id, "", producer, null, 60_000, 0, nowMs));
  }

  public static String idOf(StateRecord record) {
    return TransactionRecordFormat.readId(record);
  }

  /** Returns the marker that a record decides, or null if its state is not prepared. */
  public static @Nullable TransactionMarker markerOf(StateRecord record, int coordinatorEpoch) {
    Transaction value = TransactionRecordFormat.read(record);
    Producer ending = value.ending();
    return ending == null ? null
        : new TransactionMarker(ending.id(), ending.epoch(), coordinatorEpoch, value.serial(),
            value.state().isCommitted());
  }
}
