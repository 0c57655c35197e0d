package io.ottla.broker.remote.copy;

import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.RemoteCommits;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The broker services that the copies of all partitions share.
 *
 * @param commits see {@link RemoteCommits#commit}
 * @param wallMs the time for status reports
 * @param intervalMs the longest time between two checks of a partition
 */
public record CopyServices(CopyObjects objects, Function<Commit, Outcome> commits, CheckpointGate checkpoints,
    MonotonicClock clock, LongSupplier wallMs, LongSupplier random, long intervalMs) {
  /** Returns once this broker's metadata has the commit. After an exception, the commit may still take effect. */
  void commit(Commit commit) {
    Outcome outcome = commits.apply(commit);
    if (outcome.kind() != RemoteCommits.Kind.COMMITTED) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception(outcome.message());
    }
  }
}
