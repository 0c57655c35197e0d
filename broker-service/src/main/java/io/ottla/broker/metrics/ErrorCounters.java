package io.ottla.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.HttpError;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/** Counts what clients are told that went wrong, by {@code error_code}: requests as a whole, and single records. */
public final class ErrorCounters implements IntConsumer {
  private final MeterRegistry registry;
  private final Map<Integer, Counter> counters = new ConcurrentHashMap<>();

  /** Registers the codes that there are at zero. */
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
        .description("Requests, and single records of others, that were refused or failed").register(registry);
  }
}
