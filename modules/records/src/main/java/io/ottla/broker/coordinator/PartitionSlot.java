package io.ottla.broker.coordinator;

import io.ottla.common.error.OttlaException;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One load of a partition, and the coordinator that it has produced. Thread-safe.
 *
 * @param <C> the coordinator of one partition
 */
final class PartitionSlot<C extends Coordinator> {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionSlot.class);
  private static final long RELOAD_BACKOFF_MS = 1_000;
  /** Only another version can read a log that this one cannot parse, so a repeated load rarely helps. */
  private static final long UNREADABLE_BACKOFF_MS = 60_000;

  enum State {
    LOADING,
    SERVING,
    /** The load was aborted for lack of memory, so the size of the state is unknown. */
    ABORTED,
    /** The coordinator may still append records, so the partition must not be loaded again yet. */
    UNLOADING,
    UNLOADED,
    FAILED
  }

  private final StatePartition partition;
  private final C coordinator;
  private final long createdMs;
  private volatile State state = State.LOADING;
  private volatile long reloadAtMs;
  private volatile boolean requested;
  private volatile long usedMs;

  /** @param usedMs when a client last sent a request for the partition */
  PartitionSlot(StatePartition partition, C coordinator, long nowMs, long usedMs) {
    this.partition = partition;
    this.coordinator = coordinator;
    this.createdMs = nowMs;
    this.reloadAtMs = nowMs + RELOAD_BACKOFF_MS;
    this.usedMs = usedMs;
  }

  /** Replays the log, and aborts as soon as the state does not fit into memory. Blocks. */
  void load(BooleanSupplier fits, Feature<C> feature, String topic, LongSupplier clock) {
    String eventPrefix = feature.eventPrefix();
    String where = "topic=" + topic + " partition=" + feature.logName(partition.id()) + " epoch=" + epoch();
    int[] records = {0};
    try {
      partition.replay(record -> {
        if (!fits.getAsBoolean()) {
          throw new CancellationException();
        }
        coordinator.replay(record);
        records[0]++;
      });
      coordinator.open();
      state = State.SERVING;
      LOG.info("event={}_loaded {} records={} ms={}", eventPrefix, where, records[0], clock.getAsLong() - createdMs);
    } catch (CancellationException e) {
      coordinator.unload();
      state = State.ABORTED;
      LOG.warn("event={}_load_deferred {} remedy=\"give this broker a larger heap\"", eventPrefix, where);
    } catch (OttlaException e) {
      LOG.warn("event={}_not_loaded {} reason=\"{}\"", eventPrefix, where, e.getMessage());
      close();
    } catch (RuntimeException e) {
      LOG.error("event={}_not_loaded {} reason=\"{}\"", eventPrefix, where, e.getMessage(), e);
      reloadAtMs = createdMs + UNREADABLE_BACKOFF_MS;
      close();
    }
  }

  C coordinator() {
    return coordinator;
  }

  int epoch() {
    return partition.leadership().epoch();
  }

  State state() {
    return state;
  }

  long createdMs() {
    return createdMs;
  }

  /** Returns whether the coordinator has closed itself or could not be loaded. */
  boolean hasFailed() {
    return state == State.FAILED || (state == State.SERVING && coordinator.isClosed());
  }

  long reloadAtMs() {
    return reloadAtMs;
  }

  /** Returns whether the state is not in memory because it does not fit. */
  boolean isUnloaded() {
    return state == State.ABORTED || state == State.UNLOADED;
  }

  /** Evicts the state from memory. To clients, this looks like a coordinator failover. */
  synchronized void unload() {
    if (state == State.SERVING) {
      requested = false;
      state = State.UNLOADING; // set first, so that the closed state is not mistaken for a failure
      state = coordinator.unload() ? State.UNLOADED : State.SERVING;
    }
  }

  /**
   * Records a client's request: the partition is loaded soon if it is not in memory, and is unloaded last.
   *
   * @param untilMs the time of the request, or the end of a time slice
   */
  void touch(long untilMs) {
    usedMs = Math.max(usedMs, untilMs);
    if (isUnloaded()) {
      requested = true;
    }
  }

  /** Returns whether a client has sent a request while the partition was unloaded. */
  boolean isRequested() {
    return requested;
  }

  long usedMs() {
    return usedMs;
  }

  synchronized void close() {
    state = State.FAILED;
    coordinator.close();
  }
}
