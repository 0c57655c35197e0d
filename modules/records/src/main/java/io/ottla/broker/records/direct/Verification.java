package io.ottla.broker.records.direct;

import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.partition.VerificationGuard;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.ProducerHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verification of one produce request, as in KIP-890: the transaction coordinator confirms that the partitions in
 * which the request starts a transaction take part in that transaction. Without it, a delayed batch would open a
 * transaction that no marker ends. One thread at a time may use it.
 */
final class Verification {
  private static final Logger LOG = LoggerFactory.getLogger(Verification.class);

  private final ProduceTransaction transaction;
  private final TransactionVerifier verifier;
  private final Supplier<CompletableFuture<Boolean>> catchUp;
  /** The indexes of the batches that only a leader with current metadata may acknowledge. */
  private final Set<Integer> repeated = new HashSet<>();
  /** The guards of the batches that the coordinator's response applies to, by index. */
  private final Map<Integer, VerificationGuard> guards = new HashMap<>();
  private final List<TopicIdPartition> partitions = new ArrayList<>();
  private @Nullable Producer producer;
  private long serial;
  private boolean caughtUp;
  private @Nullable OttlaException failure;

  /** @param catchUp waits for the latest metadata; its future never fails, and is false if the wait has failed */
  Verification(ProduceTransaction transaction, TransactionVerifier verifier,
      Supplier<CompletableFuture<Boolean>> catchUp) {
    this.catchUp = catchUp;
    this.transaction = transaction;
    this.verifier = verifier;
  }

  /** Includes a batch in the request to the coordinator. */
  void add(int index, TopicIdPartition partition, ProducerHeader header, VerificationGuard guard) {
    Producer sender = new Producer(header.producerId(), header.epoch());
    if (producer != null && !producer.equals(sender)) {
      throw ErrorCode.INVALID_PRODUCER_ID_MAPPING
          .exception("The transactional batches of a request must have the same producer id and epoch.");
    }
    producer = sender;
    guards.put(index, guard);
    partitions.add(partition);
  }

  ProduceTransaction transaction() {
    return transaction;
  }

  /**
   * Includes a batch that appears to be a retry. A replaced leader may have missed the abort of the original's
   * transaction, and the acknowledgement of a retry needs no follower that would reveal the replacement.
   */
  void addRepeated(int index) {
    repeated.add(index);
  }

  /** Sends the requests, and returns a future that never fails. Returns null if no batch needs verification. */
  @Nullable
  CompletableFuture<?> send() {
    CompletableFuture<?> joined = join();
    if (repeated.isEmpty()) {
      return joined;
    }
    CompletableFuture<?> current = catchUp.get().thenAccept(result -> caughtUp = result);
    return joined == null ? current : CompletableFuture.allOf(joined, current);
  }

  private @Nullable CompletableFuture<?> join() {
    if (producer == null) {
      return null;
    }
    CompletableFuture<Long> response;
    try {
      response = verifier.join(new TransactionVerifier.Join(transaction.id(), producer,
          Participants.of(partitions, List.of()), transaction.addsPartitions()));
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    return response.handle((verified, error) -> {
      if (error == null) {
        serial = verified;
      } else {
        failure =
            rejection(error instanceof CompletionException && error.getCause() != null ? error.getCause() : error);
      }
      return true;
    });
  }

  boolean hasFailed() {
    return failure != null || (!repeated.isEmpty() && !caughtUp);
  }

  /**
   * Returns the verified guard of a batch, or null if the batch was not included.
   *
   * @throws OttlaException if the batch must not be appended
   */
  @Nullable
  VerificationGuard guard(int index) {
    if (!caughtUp && repeated.contains(index)) {
      throw ErrorCode.NOT_ENOUGH_REPLICAS
          .exception("Cannot confirm that this broker is still the leader, because no controller has responded.");
    }
    VerificationGuard guard = guards.get(index);
    if (guard == null) {
      return null;
    }
    if (failure != null) {
      throw failure;
    }
    return guard.verified(serial);
  }

  /**
   * Returns the error for a rejected batch. A batch is not verified if the log has its open transaction, but a
   * truncation can remove that while the request waits. The client must then retry, so that the coordinator decides.
   */
  OttlaException forClient(int index, PartitionBatch batch, OttlaException error) {
    return error.code() == ErrorCode.INVALID_TXN_STATE && batch.isTransactional() && !guards.containsKey(index)
        ? ErrorCode.NOT_ENOUGH_REPLICAS.exception("The log changed, so the transaction must be verified again.")
        : error;
  }

  /**
   * The batches are not appended, whatever the coordinator has done. Like Kafka, the broker reports a temporary failure
   * as NOT_ENOUGH_REPLICAS, which every producer retries without a metadata refresh.
   */
  private static OttlaException rejection(Throwable error) {
    if (!(error instanceof OttlaException e)) {
      LOG.error("event=transaction_verification_failed", error);
      return ErrorCode.NOT_ENOUGH_REPLICAS.exception("Cannot verify the transaction because of an internal error.");
    }
    if (e.code().retriable() || e.code().outcome() == Outcome.UNKNOWN) {
      return ErrorCode.NOT_ENOUGH_REPLICAS.exception("Cannot verify the transaction: " + e.getMessage());
    }
    return e.code() == ErrorCode.PRODUCER_FENCED ? ErrorCode.INVALID_PRODUCER_EPOCH.exception(e.getMessage()) : e;
  }
}
