package io.ottla.broker.records.tail;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admission.TailLimits;
import io.ottla.broker.records.tail.Tails.Ending;
import io.ottla.broker.records.tail.Tails.Kind;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** The metrics of live tails. */
public final class TailMetrics {
  private final Map<Kind, AtomicInteger> open = new EnumMap<>(Kind.class);
  private final Map<Ending, Counter> ended = new EnumMap<>(Ending.class);
  private final Counter records;
  private final Counter bytes;

  public TailMetrics(MeterRegistry meters, TailLimits limits) {
    for (Kind kind : Kind.values()) {
      AtomicInteger count = new AtomicInteger();
      open.put(kind, count);
      Gauge.builder("ottla.tails", count::get).description("Open live tails").tag("kind", label(kind)).register(meters);
    }
    for (Ending ending : Ending.values()) {
      ended.put(ending, Counter.builder("ottla.tails.ended").description("Live tails that have ended")
          .tag("reason", label(ending)).register(meters));
    }
    Gauge.builder("ottla.tails.limit", limits::max).description("The maximum number of live tails on this broker")
        .register(meters);
    FunctionCounter.builder("ottla.tails.rejected", limits, TailLimits::rejected)
        .description("Live tails rejected at the limit of the broker or of a user").register(meters);
    records = Counter.builder("ottla.tail.records").description("Records sent to live tails").register(meters);
    bytes = Counter.builder("ottla.tail.bytes").description("Bytes sent to live tails").register(meters);
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  void started(Kind kind) {
    Objects.requireNonNull(open.get(kind)).incrementAndGet();
  }

  void sent(long recordCount, long byteCount) {
    records.increment((double) recordCount);
    bytes.increment((double) byteCount);
  }

  void ended(Kind kind, Ending ending) {
    Objects.requireNonNull(ended.get(ending)).increment();
    Objects.requireNonNull(open.get(kind)).decrementAndGet();
  }
}
