package io.ottla.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.ref.Reference;
import org.junit.jupiter.api.Test;

class TransactionMetricsTest {
  @Test
  void eachStatisticHasItsOwnSeries() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    TransactionMetrics metrics =
        new TransactionMetrics(registry, () -> new TransactionCoordinators.Stats(1, 2, 3, 4, 5, 6, 8, 7, 9_000),
            () -> new HangingTransactionResolver.Stats(10, 11), 8_500);
    try {
      assertThat(registry.scrape().lines().filter(line -> !line.startsWith("#"))).containsExactlyInAnyOrder(
          "ottla_transaction_max_timeout_seconds 8.5", "ottla_transaction_ids 1.0", "ottla_transactions_open 2.0",
          "ottla_transactions_ended_total{result=\"committed\"} 3.0",
          "ottla_transactions_ended_total{result=\"aborted\"} 4.0", "ottla_transaction_timeouts_total 5.0",
          "ottla_transaction_evictions_total 6.0", "ottla_transaction_memory_used_bytes 7.0",
          "ottla_transaction_key_rejections_total 8.0", "ottla_transaction_oldest_key_age_seconds 9.0",
          "ottla_transactions_hanging_ended_total{result=\"committed\"} 10.0",
          "ottla_transactions_hanging_ended_total{result=\"aborted\"} 11.0");
    } finally {
      Reference.reachabilityFence(metrics);
    }
  }
}
