package io.ottla.broker.boot;

import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalServer;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.random.RandomSource;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.function.LongSupplier;

/**
 * The resources of the process that a {@link BrokerNode} uses but does not own.
 *
 * @param server the running internal server; the broker adds its routes once the logs are ready
 * @param wallClock epoch milliseconds, for record timestamps and to detect that the machine was suspended
 * @param faults the faults that tests inject into this node
 * @param heap the accounts of all shares of the heap
 * @param memory the memory budget for requests from clients and other nodes
 * @param peers the connections to other brokers
 * @param observer receives partition events for metrics
 */
public record NodeResources(NodeConfig config, InternalServer server, MonotonicClock clock, LongSupplier wallClock,
    RandomSource random, NodeFaults faults, HeapLedger heap, MemoryBudget memory, StreamLoop peers,
    PartitionObserver observer) {}
