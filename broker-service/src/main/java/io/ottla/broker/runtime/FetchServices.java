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
 * What all fetchers share.
 *
 * @param endpoints INTERNAL address of a broker by id
 * @param requestSeq numbers every fetch of this process, so that a leader recognises old ones
 * @param memory what the answers are taken from
 * @param loop appends small responses
 */
record FetchServices(MonotonicClock clock, BrokerSession session, FetchSettings settings, LeaderFetchCalls calls,
    IntFunction<Optional<Endpoint>> endpoints, AtomicLong requestSeq, Consumer<Throwable> fatal,
    MemoryBudget memory, EventLoop loop) {
  long nextRequestSeq() {
    return requestSeq.incrementAndGet();
  }

  /**
   * @param maxWaitMs how long a leader may hold a fetch
   * @param maxPartitionBytes bound of one partition's records in an answer
   * @param maxBytes bound of an answer
   * @param forceBeforeAck whether what was fetched is forced before the next fetch
   * @param severalDirectories whether the broker has more than one log directory, so that a fetcher must not block in
   *     any of them
   */
  record FetchSettings(int maxWaitMs, int maxPartitionBytes, int maxBytes, boolean forceBeforeAck,
      boolean severalDirectories) {}
}
