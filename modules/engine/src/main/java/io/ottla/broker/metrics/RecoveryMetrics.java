package io.ottla.broker.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.QuorumRecovery;
import java.util.Map;

/** Publishes the broker's state before and after {@code ottla quorum recover}. */
public final class RecoveryMetrics {
  private final HealthSource source;
  private final TopicGauge kept;

  public RecoveryMetrics(MeterRegistry registry, HealthSource source, BrokerView view) {
    this.source = source;
    this.kept = new TopicGauge(MultiGauge.builder("ottla.log.kept.partitions")
        .description("Logs that this broker keeps because the metadata of a quorum recovery does not account for them")
        .register(registry));
    kept.set(Map.of());
    Gauge.builder("ottla.recovery.in.progress", view, from -> QuorumRecovery.inProgress(from.image()) ? 1 : 0)
        .description("1 from a quorum recovery until `ottla quorum recover --finish`").register(registry);
    Gauge.builder("ottla.metadata.image.outdated.seconds", source, from -> from.imageOutdatedMs() / 1_000.0)
        .description("How long the metadata image in a log directory has lacked a change; 0 if it is up to date")
        .register(registry);
  }

  public void refresh() {
    source.refreshKeptLogs();
    kept.set(source.keptLogs());
  }
}
