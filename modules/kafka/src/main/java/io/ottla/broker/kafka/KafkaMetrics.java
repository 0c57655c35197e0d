package io.ottla.broker.kafka;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The metrics of the Kafka listeners. Most time series of an API appear at its first request. Thread-safe. */
public final class KafkaMetrics {
  private static final Duration[] BUCKETS = LongStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 5_000, 30_000)
      .mapToObj(Duration::ofMillis).toArray(Duration[]::new);

  private final MeterRegistry meters;
  private final Map<ApiKeys, Timer> timers = new ConcurrentHashMap<>();
  private final Map<String, AtomicInteger> connections = new ConcurrentHashMap<>();

  /** @param listeners the names of the Kafka listeners */
  public KafkaMetrics(MeterRegistry meters, List<String> listeners, int maxConnections) {
    this.meters = meters;
    for (String listener : listeners) {
      Gauge.builder("ottla.kafka.connections", connections(listener)::get).tag("listener", listener)
          .description("Open connections of a Kafka listener").register(meters);
    }
    Gauge.builder("ottla.kafka.connections.limit", () -> maxConnections)
        .description("The maximum number of connections of all Kafka listeners together").register(meters);
    for (CloseReason reason : CloseReason.values()) {
      closed(reason);
    }
    timers.put(ApiKeys.PRODUCE, timer(ApiKeys.PRODUCE));
    errors(ApiKeys.PRODUCE, Errors.UNKNOWN_SERVER_ERROR);
  }

  AtomicInteger connections(String listener) {
    return connections.computeIfAbsent(listener, _ -> new AtomicInteger());
  }

  Counter closed(CloseReason reason) {
    return Counter.builder("ottla.kafka.connections.closed").tag("reason", reason.label())
        .description("Kafka connections that were closed or rejected").register(meters);
  }

  void completed(ApiKeys key, long nanos, Map<Errors, Integer> errors) {
    timers.computeIfAbsent(key, this::timer).record(nanos, TimeUnit.NANOSECONDS);
    errors.forEach((error, count) -> {
      if (error != Errors.NONE) {
        errors(key, error).increment(count);
      }
    });
  }

  private Timer timer(ApiKeys key) {
    return Timer.builder("ottla.kafka.request").tag("api", key.name).serviceLevelObjectives(BUCKETS)
        .description("Time from receiving a Kafka request until its response is ready, including waits")
        .register(meters);
  }

  private Counter errors(ApiKeys key, Errors error) {
    return Counter.builder("ottla.kafka.errors").tag("api", key.name).tag("error", error.name())
        .description("Error codes in Kafka responses, one for each affected topic, partition or group")
        .register(meters);
  }
}
