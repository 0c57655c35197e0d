package io.ottla.broker.group;

import io.ottla.broker.coordinator.StateStore;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.group.core.EndWatch;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.VerifiedTransaction;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the transaction of one {@link GroupCall.Staging} request with the transaction's coordinator. The request
 * waits in the store meanwhile, with this object as its key, and holds neither the lock nor a thread.
 */
final class StagingVerification {
  private volatile @Nullable VerifiedTransaction transaction;
  private volatile @Nullable OttlaException rejection;

  /**
   * Starts the verification once the current operation of the store has ended.
   *
   * @throws OttlaException if the coordinator rejects the request without a verification
   */
  StagingVerification(GroupCall.Staging<?> call, GroupCoordinator groups, StateStore<?> store, GroupServices services) {
    EndWatch watch = switch (groups.transactions().watch(call.group()).result()) {
      case Accepted<EndWatch>(EndWatch since) -> since;
      case Rejected<EndWatch>(ErrorCode error, String message) -> throw error.exception(message);
    };
    store.afterUnlock(() -> {
      TransactionVerifier.Join join = call.verification();
      // The thread that completes the verification may be an event loop, which must not wait for the lock.
      var _ = services.verifier().join(join).whenCompleteAsync((serial, failure) -> {
        if (failure == null) {
          transaction = new VerifiedTransaction(join.producer().id(), serial, watch);
        } else {
          rejection = notVerified(failure instanceof CompletionException ? failure.getCause() : failure);
        }
        store.change((_, _) -> store.wake(this)); // fails if the store has closed, which has rejected the request
      }, services.scheduler());
    });
  }

  /**
   * Returns the verified transaction, or null while the verification is in progress.
   *
   * @throws OttlaException if the verification has failed
   */
  @Nullable
  VerifiedTransaction result() {
    OttlaException failure = rejection;
    if (failure != null) {
      throw failure;
    }
    return transaction;
  }

  /** Returns a rejection, since nothing was staged. The caller must not mistake it for a change of this coordinator. */
  private static OttlaException notVerified(@Nullable Throwable failure) {
    if (failure instanceof OttlaException e && e.code().outcome() == Outcome.REFUSED
        && (!e.code().retriable() || e.code() == ErrorCode.CONCURRENT_TRANSACTIONS || e.code() == ErrorCode.BUSY)) {
      return e;
    }
    return ErrorCode.LEADER_NOT_AVAILABLE.exception(
        "Cannot verify the transaction, because its coordinator is unavailable. Retry the request.");
  }
}
