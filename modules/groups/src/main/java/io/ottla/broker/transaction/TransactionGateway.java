package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.metadata.BrokerRegistration;
import java.util.List;
import java.util.Optional;

/**
 * The operations of the transaction coordinators. It performs no authorization. Thread-safe; all methods but
 * {@link #join} block, and fail with an {@link io.ottla.common.error.OttlaException}.
 *
 * <p>A coordinator delays a request for up to a second while the id's previous transaction is ending, and only then
 * rejects it with CONCURRENT_TRANSACTIONS.
 */
public interface TransactionGateway extends TransactionVerifier {
  /** Returns the broker that coordinates an id, if there is one. The first lookup creates the state topic. */
  Optional<BrokerRegistration> coordinator(String id);

  /**
   * Sends a request to its coordinator, and retries it during a failover. If any attempt has an unknown outcome, so has
   * the failure. {@link TransactionCall.BeginWrite} creates the transaction state topic.
   */
  <A> A call(TransactionCall<A> call);

  /**
   * Executes a Kafka client's request. It fails with NOT_COORDINATOR unless this broker coordinates the id.
   *
   * @param check runs before each attempt and while the request waits, and drops the request by throwing
   */
  <A> A callLocal(TransactionCall<A> call, Runnable check);

  /** Returns the ids of all coordinators, sorted by id. */
  List<TransactionDescription> list(boolean onlyOpen);

  /**
   * Returns the open transactions of all coordinators, each of which commits a record to prove that it is current. Only
   * this list shows that a transaction has ended.
   */
  List<TransactionDescription> listOpenConfirmed();

  /** Sends {@link TransactionCall.FindCommits} to all coordinators, and fails unless all of them respond. */
  List<Producer> findCommits(List<Producer> producers);

  /** Returns the ids that this broker coordinates. */
  List<TransactionDescription> listLocal(boolean onlyOpen);
}
