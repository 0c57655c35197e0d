package io.ottla.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.HttpError;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/** Counts the errors returned to clients by {@code error_code}, both for whole requests and for individual records. */
public final class ErrorCounters implements IntConsumer {
  private final MeterRegistry registry;
  private final Map<Integer, Counter> counters = new ConcurrentHashMap<>();

  /** Registers a counter for every known error code, starting at zero. */
  public ErrorCounters(MeterRegistry registry) {
    this.registry = registry;
    for (ErrorCode code : ErrorCode.values()) {
      counters.computeIfAbsent(HttpError.of(code).errorCode(), this::counter);
    }
  }

  @Override
  public void accept(int errorCode) {
    counters.computeIfAbsent(errorCode, this::counter).increment();
  }

  private Counter counter(int errorCode) {
    return Counter.builder("ottla.errors").tag("code", Integer.toString(errorCode))
        .description("Errors returned to clients, for whole requests and for individual records").register(registry);
  }
}
