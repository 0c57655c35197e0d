package io.ottla.broker.runtime;

import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.EventLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The dependencies that all replica fetchers share.
 *
 * @param endpoints looks up a broker's INTERNAL endpoint by broker id
 * @param requestSeq numbers all fetch requests of this process, so that a leader can recognize stale requests
 * @param loop the event loop, which appends small responses
 * @param throttle limits the records that all fetchers receive for replicas that are being added or rebuilt
 */
record FetchServices(MonotonicClock clock, BrokerSession session, FetchSettings settings, LeaderFetchCalls calls,
    IntFunction<Optional<Endpoint>> endpoints, AtomicLong requestSeq, Consumer<Throwable> fatal,
    MemoryBudget memory, EventLoop loop, BrokerThrottle throttle) {
  long nextRequestSeq() {
    return requestSeq.incrementAndGet();
  }

  /**
   * @param maxWaitMs how long a leader may delay a fetch
   * @param maxPartitionBytes the size limit for one partition's records in a response
   * @param maxBytes the size limit for a response
   * @param flushBeforeAck whether fetched records are flushed before the next fetch
   * @param severalDirectories whether the broker has more than one log directory, so that a fetcher must not block in
   *     any of them
   * @param fetchers the number of fetchers for the in-sync replicas of one leader, and also for its other replicas
   */
  record FetchSettings(int maxWaitMs, int maxPartitionBytes, int maxBytes, boolean flushBeforeAck,
      boolean severalDirectories, int fetchers) {}
}
