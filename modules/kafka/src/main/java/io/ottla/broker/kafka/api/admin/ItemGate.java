package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AdminBatch;
import io.ottla.broker.admission.SharedPermits;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.time.MonotonicClock;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Admits the requests to the controller that one Kafka request causes. They fail without an attempt once its timeout
 * has passed, its client has disconnected or no controller is reachable. Thread-safe.
 */
final class ItemGate implements AdminBatch.Gate {
  private final KafkaCall call;
  private final SharedPermits brokerPermits;
  private final Semaphore requestPermits = new Semaphore(AdminCalls.ITEMS_PER_REQUEST, true);
  private final MonotonicClock clock;
  private final long startMs;
  private final int timeoutMs;
  private volatile boolean unreachable;

  /** @param timeoutMs zero or less for none */
  ItemGate(KafkaCall call, SharedPermits brokerPermits, MonotonicClock clock, int timeoutMs) {
    this.call = call;
    this.brokerPermits = brokerPermits;
    this.clock = clock;
    this.startMs = clock.millis();
    this.timeoutMs = timeoutMs;
  }

  @Override
  public <R> R run(Supplier<R> action) {
    requestPermits.acquireUninterruptibly();
    brokerPermits.acquire(call.context().caller());
    try {
      requireOpen();
      return action.get();
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.CONTROLLER_NOT_AVAILABLE) {
        unreachable = true;
      }
      throw e;
    } finally {
      brokerPermits.release(call.context().caller());
      requestPermits.release();
    }
  }

  /** The client sees this error code as a timeout, and the audit log as a change that has not happened. */
  private void requireOpen() {
    if (timeoutMs > 0 && clock.millis() - startMs > timeoutMs) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception(AdminCalls.timeoutMessage(timeoutMs));
    }
    if (unreachable || call.session().disconnected().isDone()) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE
          .exception("The change was not attempted because no controller responds. Retry the request.");
    }
  }
}
