package io.ottla.broker.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.metrics.PartitionMetrics;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SchemaMetricsTest {
  @Test
  void deletedTopicsDoNotExhaustTheSeriesLimit() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Set<String> deleted = new HashSet<>();
    SchemaMetrics metrics = new SchemaMetrics(registry, topic -> !deleted.contains(topic));
    metrics.accept("orders", 1);
    for (int number = 0; number < PartitionMetrics.MAX_TOPICS; number++) {
      metrics.accept("temporary-" + number, 1);
      deleted.add("temporary-" + number);
    }
    metrics.accept("payments", 2);

    assertThat(registry.get("ottla.schema.rejected.records").counters())
        .map(counter -> counter.getId().getTag("topic") + " " + counter.count())
        .containsExactlyInAnyOrder("orders 1.0", "payments 2.0", "_other 0.0");
  }
}
