package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.partition.CoveringBatches;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * What the share sessions of a broker have in common.
 *
 * @param routers returns a router that forwards requests on behalf of the given callers
 * @param pollsEnded returns whether this broker is about to stop, which ends all waits
 * @param scheduler runs tasks that block, each on its own thread
 */
public record ShareServices(BrokerView view, Function<List<Caller>, CoordinatorRouter<QueueCalls>> routers, Logs logs,
    BooleanSupplier pollsEnded, MonotonicClock clock, RandomSource random, Executor scheduler) {
  /** Reads from the partitions that this broker leads. */
  @FunctionalInterface
  public interface Logs {
    /** See {@link CoveringBatches#read}. */
    CoveringBatches read(TopicIdPartition partition, List<CoveringBatches.Range> ranges, int maxBytes,
        boolean atLeastOne, HeldMemory memory);
  }
}
