package io.ottla.broker.boot;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.log.LogBudget;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.partition.LargeBatchMemory;
import io.ottla.broker.partition.LogDir;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.record.AppendLimits;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and recovers a broker's logs within their shares of the heap, and closes them. Thread-safe. */
final class BrokerLogs {
  /** The logger of the node's other start and stop events. */
  private static final Logger LOG = LoggerFactory.getLogger(BrokerNode.class);

  private final NodeResources node;
  private volatile List<LogDir> dirs = List.of();
  private volatile int found;

  BrokerLogs(NodeResources node) {
    this.node = node;
  }

  /** Returns the default settings of a log, with new memory budgets that all logs with these settings share. */
  LogConfig newConfig(Supplier<Now> time) {
    NodeConfig config = node.config();
    HeapLedger heap = node.heap();
    GuardBudget guards = new GuardBudget(heap.account(HeapShare.IDEMPOTENCY_KEYS), config.idempotency().minWindowMs(),
        node.clock()::millis, () -> time.get().earliestMs(), () -> time.get().epochMs());
    LogBudget budget = new LogBudget(heap.account(HeapShare.SEGMENTS), node.clock()::millis).withGuards(guards)
        .withProducers(producerBudget()).withSearches(LargeBatchMemory.of(node.memory(), MemoryUse.READ))
        .withLastAppends(HeapAccount.fixed(heap.plan().lastAppends()));
    return new LogConfig(config.broker().segmentBytes(), config.broker().indexIntervalBytes(), AppendLimits.DEFAULT)
        .within(budget);
  }

  /** Idle times follow the monotonic clock. The wall clock only gives them an origin that survives a restart. */
  private ProducerBudget producerBudget() {
    long originMs = node.wallClock().getAsLong() - node.clock().millis();
    return new ProducerBudget(node.heap().account(HeapShare.PRODUCERS), node.config().broker().producerExpirationMs(),
        () -> originMs + node.clock().millis());
  }

  /** Opens the log directories and recovers their logs. Must be called only once. */
  LogDirectories open(String clusterId, LogConfig logConfig) throws IOException {
    NodeConfig config = node.config();
    LogDirectories directories = new LogDirectories(clusterId, config.nodeId(), node.random(), logConfig,
        config.broker().durability(), node.faults(), config.broker().recoveryThreads());
    directories.open(config.logDirs());
    dirs = directories.dirs();
    found = dirs.stream().mapToInt(dir -> dir.found().size()).sum();
    return directories;
  }

  /** Returns the number of logs that {@link #open} has found and recovered, or 0 until it returns. */
  int found() {
    return found;
  }

  /**
   * Flushes and closes the logs.
   *
   * @param brokerEpoch the epoch for the clean-shutdown marker, or {@link BrokerSession#NO_EPOCH} to write no marker
   */
  void close(long brokerEpoch) {
    for (LogDir dir : dirs) {
      try {
        if (brokerEpoch != BrokerSession.NO_EPOCH && dir.isOnline()) {
          dir.store().closeCleanly(brokerEpoch);
        } else {
          dir.store().close();
        }
      } catch (LogFailedException e) {
        // The clean-shutdown marker is not written, so the next start recovers the logs.
        LOG.error("event=close_failed directory={}", dir.name(), e);
      }
    }
  }
}
