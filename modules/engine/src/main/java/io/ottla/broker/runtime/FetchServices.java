package io.ottla.broker.runtime;

import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.Report;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The dependencies that all replica fetchers share.
 *
 * @param endpoints looks up a broker's INTERNAL endpoint by broker id
 * @param requestSeq numbers all fetch requests of this process, so that a leader can recognize stale requests
 * @param throttle limits the records that all fetchers receive for replicas that are being added or rebuilt
 */
record FetchServices(MonotonicClock clock, BrokerSession session, FetchSettings settings, LeaderFetchCalls calls,
    IntFunction<Optional<Endpoint>> endpoints, AtomicLong requestSeq, Consumer<Throwable> fatal,
    MemoryBudget memory, BrokerThrottle throttle) {
  long nextRequestSeq() {
    return requestSeq.incrementAndGet();
  }

  /** Sends a report to a fetcher's leader, if its address is known. */
  void report(FetcherId fetcher, List<Report.Partition> partitions) {
    endpoints.apply(fetcher.peer()).ifPresent(leader -> calls.report(leader, fetcher.number(),
        new Report(session.clusterId(), session.brokerId(), session.brokerEpoch(), partitions)));
  }

  /**
   * @param maxWaitMs how long a leader may delay a fetch
   * @param maxPartitionBytes the size limit for one partition's records in a response
   * @param maxBytes the size limit for a response, and for the unconfirmed pushes of a fetcher
   * @param flushBeforeAck whether fetched records are flushed before the next fetch
   * @param severalDirectories whether the broker has more than one log directory, so that a fetcher must not block in
   *     any of them
   * @param fetchers the number of fetchers for the in-sync replicas of one leader, and also for its other replicas
   */
  record FetchSettings(int maxWaitMs, int maxPartitionBytes, int maxBytes, boolean flushBeforeAck,
      boolean severalDirectories, int fetchers) {}
}
