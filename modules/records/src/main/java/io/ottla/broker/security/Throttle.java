package io.ottla.broker.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admission.ThrottledException;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Caller;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.function.Supplier;

/**
 * Enforces client quotas. A request of a client that is over its quota is delayed by up to one second, and rejected if
 * a longer delay is needed. Thread-safe; methods block.
 */
public final class Throttle {
  private static final long MAX_WAIT_MS = 1_000;
  /** One read returns at most the bytes that the quota allows in this time. */
  private static final long READ_MS = 10_000;

  private final Quotas quotas = new Quotas();
  private final Supplier<SecurityImage> image;
  private final MonotonicClock clock;
  private final MeterRegistry meters;

  public Throttle(Supplier<SecurityImage> image, MonotonicClock clock, MeterRegistry meters) {
    this.image = image;
    this.clock = clock;
    this.meters = meters;
    List.of(Quotas.PRODUCE, Quotas.CONSUME, Quotas.REQUESTS).forEach(key -> count(key, 0));
  }

  /**
   * Charges an amount to a quota, and blocks until the quota allows it.
   *
   * @throws ThrottledException if the wait would be too long; nothing is charged in that case
   */
  public void use(Caller caller, String key, long amount) {
    SecurityImage limits = image.get();
    if (limits.quotas().isEmpty()) {
      return;
    }
    long waitMs = quotas.use(limits, caller, key, amount, MAX_WAIT_MS, clock.millis());
    if (waitMs > 0) {
      count(key, Math.min(waitMs, MAX_WAIT_MS));
    }
    if (waitMs > MAX_WAIT_MS) {
      throw new ThrottledException("The quota " + key + " is exceeded.", waitMs);
    }
    if (waitMs > 0) {
      sleep(waitMs);
    }
  }

  /**
   * Charges an amount that has already been used, without blocking.
   *
   * @return how many milliseconds the caller should wait before it uses more
   */
  public long used(Caller caller, String key, long amount) {
    SecurityImage limits = image.get();
    return limits.quotas().isEmpty()
        ? 0
        : quotas.use(limits, caller, key, amount, Long.MAX_VALUE, clock.millis());
  }

  /** Like {@link #used}, but charges nothing if the returned wait exceeds {@code maxWaitMs}. */
  long tryCharge(Caller caller, String key, long amount, long maxWaitMs) {
    SecurityImage limits = image.get();
    if (limits.quotas().isEmpty()) {
      return 0;
    }
    long waitMs = quotas.use(limits, caller, key, amount, maxWaitMs, clock.millis());
    long debtMs = waitMs <= maxWaitMs ? used(caller, key, 0) : 0;
    if (debtMs > 0) {
      count(key, debtMs);
    }
    return waitMs;
  }

  /** See {@link Quotas#allowance}. */
  long allowance(Caller caller, String key, long ms) {
    return Quotas.allowance(image.get(), caller, key, ms);
  }

  /** Limits the bytes of one read, so that its client is not throttled for longer than its session lasts. */
  int limitRead(Caller caller, int maxBytes) {
    return (int) Math.min(maxBytes, allowance(caller, Quotas.CONSUME, READ_MS));
  }

  /** Returns whether any quota is configured. */
  public boolean isOn() {
    return !image.get().quotas().isEmpty();
  }

  public static void sleep(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.BUSY, "This broker is stopping.");
    }
  }

  private void count(String key, long waitMs) {
    Counter.builder("ottla.throttled.requests").description("Requests that a quota delayed or rejected")
        .tag("quota", key).register(meters).increment(waitMs > 0 ? 1 : 0);
    Counter.builder("ottla.throttle.seconds").description("Total time that requests were delayed by a quota")
        .tag("quota", key)
        .register(meters).increment(waitMs / 1000.0);
  }
}
