package io.ottla.broker.coordinator;

import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.OttlaException;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allocates producer ids from blocks that the active controller assigns. A virtual thread prefetches the next block,
 * which is used only after the controller's response confirms that it is committed. Nothing is persisted, so a restart
 * loses the rest of a block. If the ids run out while the controllers are unavailable, callers get an empty result
 * instead of blocking. Thread-safe.
 */
public final class ProducerIdManager implements ProducerIdSource {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerIdManager.class);
  /** The next block is requested when fewer ids than this remain. */
  private static final int LOW = 500;
  private static final long MAX_WAIT_MS = 500;
  /** The back-off between a failed block request and the next attempt. */
  private static final long PAUSE_MS = 200;
  /** For this long after a failed block request, callers do not wait for further attempts. */
  private static final long FAIL_FAST_MS = 5_000;

  private final ControllerCalls controllers;
  private final BrokerView view;
  private final MonotonicClock clock;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition responded = lock.newCondition();
  private long next;
  private long end;
  /** The start of the prefetched block. There is no such block if this equals {@code spareEnd}. */
  private long spareFrom;
  private long spareEnd;
  private boolean requestInFlight;
  private long retryAtMs = Long.MIN_VALUE;
  private long failFastUntilMs = Long.MIN_VALUE;

  public ProducerIdManager(ControllerCalls controllers, BrokerView view, MonotonicClock clock) {
    this.controllers = controllers;
    this.view = view;
    this.clock = clock;
  }

  @Override
  public OptionalLong next() {
    lock.lock();
    try {
      long waitUntilMs = clock.millis() + MAX_WAIT_MS;
      while (true) {
        prefetchIfLow();
        if (next == end) {
          next = spareFrom;
          end = spareEnd;
          spareFrom = spareEnd;
        }
        if (next < end) {
          next++;
          return OptionalLong.of(next - 1);
        }
        long now = clock.millis();
        boolean shouldWait = requestInFlight && now < waitUntilMs && now >= failFastUntilMs;
        if (!shouldWait || !responded.await(waitUntilMs - now, TimeUnit.MILLISECONDS)) {
          return OptionalLong.empty();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return OptionalLong.empty();
    } finally {
      lock.unlock();
    }
  }

  private void prefetchIfLow() {
    if (!requestInFlight && spareFrom == spareEnd && end - next < LOW && clock.millis() >= retryAtMs) {
      requestInFlight = true;
      NodeThreads.startVirtual("ottla-producer-ids", this::requestBlock);
    }
  }

  private void requestBlock() {
    AllocateProducerIdsResponse block = null;
    try {
      block = controllers.allocateProducerIds(
          new AllocateProducerIdsRequest(view.clusterId(), view.brokerId(), view.brokerEpoch()));
    } catch (OttlaException e) {
      LOG.warn("event=producer_ids_not_given code={} reason=\"{}\"", e.code(), e.getMessage());
    } finally {
      onBlockResponse(block == null ? 0 : block.firstProducerId(), block == null ? 0 : block.count());
    }
  }

  private void onBlockResponse(long first, int count) {
    lock.lock();
    try {
      requestInFlight = false;
      if (count > 0) {
        spareFrom = first;
        spareEnd = first + count;
      } else {
        retryAtMs = clock.millis() + PAUSE_MS;
        failFastUntilMs = clock.millis() + FAIL_FAST_MS;
      }
      responded.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
