package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.concurrent.CompletableFuture;

/**
 * An operator's abort of the transaction that is open in one partition. If a coordinator knows the transaction, the
 * coordinator aborts it in all partitions. A marker in one partition would let the producer commit the others.
 */
final class PartitionAbort {
  private static final long MARKER_TIMEOUT_MS = 30_000;

  private PartitionAbort() {
  }

  static void run(DirectPartition partition, TopicIdPartition id, Producer producer, TransactionGateway transactions) {
    ProducerEntry entry = partition.producers().entry(producer.id());
    if (entry == null || !entry.hasOpenTransaction()) {
      throw ErrorCode.INVALID_TXN_STATE
          .exception("Producer " + producer.id() + " has no open transaction in the partition.");
    }
    if (entry.epoch() != producer.epoch()) {
      throw ErrorCode.INVALID_PRODUCER_EPOCH.exception("The open transaction of producer " + producer.id()
          + " has epoch " + entry.epoch() + ", not " + producer.epoch() + ".");
    }
    // A coordinator lists a transaction until all its markers are written. If it does not list this one, and the
    // transaction is still open at the same offset afterwards, then it is hanging.
    TransactionDescription known = transactions.listOpenConfirmed().stream()
        .filter(one -> one.producer().id() == producer.id())
        .map(one -> transactions.call(new TransactionCall.Describe(one.id(), true)))
        .filter(one -> one.state().isOpen() && one.participants().partitions().contains(id)).findFirst().orElse(null);
    if (known == null) {
      CompletableFuture<AppendOutcome> written =
          partition.abortHanging(producer.id(), producer.epoch(), entry.openOffset(), MARKER_TIMEOUT_MS);

      if (written.join() instanceof AppendOutcome.Failed failed) {
        throw failed.code().exception(failed.message());
      }
    } else if (known.state().isCommitted()
        || (!known.state().isAborted() && !transactions.call(new TransactionCall.Abort(known.id())))) {
      throw ErrorCode.INVALID_TXN_STATE.exception("The producer has already ended the transaction.");
    }
  }
}
