package io.ottla.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ottla.broker.replica.port.ReplicaAlarms;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionMetricsTest {
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final PartitionMetrics metrics = new PartitionMetrics(registry, List.of(Path.of("/data")));

  private long series() {
    return registry.scrape().lines().filter(line -> !line.startsWith("#")).count();
  }

  @Test
  void whatAlertsAskForBeginsAtZero() {
    assertThat(registry.scrape()).contains("ottla_log_force_seconds_count{dir=\"/data\"} 0")
        .contains("ottla_isr_changes_total{kind=\"shrink\"} 0.0")
        .contains("ottla_replica_alarms_total{kind=\"truncated_below_high_watermark\"} 0.0");
    metrics.alarm(ReplicaAlarms.Kind.TRUNCATED_BELOW_HIGH_WATERMARK);
    metrics.isrChanged(3, 2);
    metrics.flushed("/data", 3_000_000);
    assertThat(registry.scrape()).contains("ottla_log_force_seconds_bucket{dir=\"/data\",le=\"0.005\"} 1")
        .contains("ottla_log_force_seconds_bucket{dir=\"/data\",le=\"0.002\"} 0")
        .contains("ottla_isr_changes_total{kind=\"shrink\"} 1.0")
        .contains("ottla_replica_alarms_total{kind=\"truncated_below_high_watermark\"} 1.0");
  }

  @Test
  void aThousandTopicsHaveAsManySeriesAsTwoHundred() {
    long before = series();
    for (int topic = 0; topic < 1_000; topic++) {
      metrics.appended("topic-" + topic, 2, 100);
      metrics.read("topic-" + topic, 50, 1_000);
    }
    assertThat(series() - before).isEqualTo(3 * PartitionMetrics.MAX_TOPICS);
    assertThat(registry.scrape()).contains("ottla_topic_records_total{direction=\"in\",topic=\"topic-7\"} 2.0")
        .contains("ottla_topic_bytes_total{direction=\"out\",topic=\"_other\"} 40000.0");
  }

  @Test
  void eachPartOfARequestHasItsTime() {
    metrics.queued(3_000_000);
    metrics.acknowledged(1_500_000, 20_000_000);
    metrics.read("orders", 10, 600_000);
    metrics.read("orders", 0, 7_000_000_000L);
    assertThat(registry.scrape())
        .contains("ottla_request_seconds_bucket{operation=\"produce\",phase=\"queue\",le=\"0.005\"} 1")
        .contains("ottla_request_seconds_bucket{operation=\"produce\",phase=\"local\",le=\"0.002\"} 1")
        .contains("ottla_request_seconds_bucket{operation=\"produce\",phase=\"remote\",le=\"0.01\"} 0")
        .contains("ottla_request_seconds_bucket{operation=\"fetch\",phase=\"local\",le=\"0.001\"} 1")
        .contains("ottla_request_seconds_count{operation=\"fetch\",phase=\"local\"} 1");
  }

  @Test
  void aDeletedTopicLeavesItsPlaceToAnother() {
    for (int topic = 0; topic < PartitionMetrics.MAX_TOPICS; topic++) {
      metrics.appended("topic-" + topic, 1, 1);
    }
    metrics.closed("topic-3");
    metrics.closed("topic-900");
    metrics.appended("new", 1, 1);
    assertThat(registry.scrape()).contains("topic=\"new\"").doesNotContain("topic=\"topic-3\"");
  }
}
