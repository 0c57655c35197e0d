package io.ottla.controller.metrics;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.registry.PrometheusScrapeRequest;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Prometheus registry that omits gauges whose current value is NaN, such as leader-only gauges on a follower. A
 * single NaN series would turn every sum across the controllers into NaN.
 */
public final class DefinedValuesRegistry extends PrometheusRegistry {
  @Override
  public MetricSnapshots scrape() {
    return withoutNaN(super.scrape());
  }

  @Override
  public MetricSnapshots scrape(@Nullable PrometheusScrapeRequest request) {
    return withoutNaN(super.scrape(request));
  }

  @Override
  public MetricSnapshots scrape(@Nullable Predicate<String> names) {
    return withoutNaN(super.scrape(names));
  }

  @Override
  public MetricSnapshots scrape(@Nullable Predicate<String> names, @Nullable PrometheusScrapeRequest request) {
    return withoutNaN(super.scrape(names, request));
  }

  private static MetricSnapshots withoutNaN(MetricSnapshots all) {
    return new MetricSnapshots(all.stream().flatMap(DefinedValuesRegistry::withoutNaN).toList());
  }

  private static Stream<MetricSnapshot> withoutNaN(MetricSnapshot metric) {
    if (!(metric instanceof GaugeSnapshot gauge)) {
      return Stream.of(metric);
    }
    List<GaugeDataPointSnapshot> points = gauge.getDataPoints().stream()
        .filter(point -> !Double.isNaN(point.getValue()))
        .toList();
    return points.isEmpty() ? Stream.empty() : Stream.of(new GaugeSnapshot(gauge.getMetadata(), points));
  }
}
