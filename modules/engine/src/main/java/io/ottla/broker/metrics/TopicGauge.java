package io.ottla.broker.metrics;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A gauge with a bounded number of time series, one for each topic. */
record TopicGauge(MultiGauge gauge) {
  /** The maximum number of time series. The other topics, in name order, share one extra series. */
  private static final int MAX_SERIES = 200;

  void set(Map<String, Long> byTopic) {
    SortedMap<String, Long> topics = new TreeMap<>(byTopic);
    List<Row<Number>> rows = new ArrayList<>();
    topics.entrySet().stream().limit(MAX_SERIES)
        .forEach(topic -> rows.add(Row.of(Tags.of("topic", topic.getKey()), topic.getValue())));
    rows.add(Row.of(Tags.of("topic", "_other"), topics.values().stream().skip(MAX_SERIES).reduce(0L, Long::sum)));
    gauge.register(rows, true);
  }
}
