package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Prometheus;
import io.ottla.deploy.AlertRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Watches the metrics of alerts from before a fault until they have moved. Its waits count completed scrapes instead of
 * seconds, so they grow on a slow machine.
 */
final class AlertWatch {
  private static final int MAX_SCRAPES_WITHOUT_PROGRESS = 60;

  /** A query, derived from an alert's rule, of which a fault raises at least one series. */
  record Signal(String alert, String query, boolean startsAtZero) {}

  private final Prometheus prometheus;
  private final List<Signal> signals;
  private final Map<String, Double> lastValues = new HashMap<>();

  /** Takes the first samples, once the conditions that an earlier fault has caused are gone. */
  AlertWatch(Prometheus prometheus, Signal... signals) {
    this.prometheus = prometheus;
    this.signals = List.of(signals);
    awaitEach("alerts that hold without a fault", () -> {}, signal -> {
      Map<String, Double> values = sample(signal);
      lastValues.putAll(values);
      return !signal.startsAtZero() || values.containsValue(0.0);
    });
  }

  /** The alert's whole expression becomes true. Use this for a state, which does not depend on a rate or a duration. */
  static Signal holds(String alert) {
    return new Signal(alert, "count(" + AlertRules.expression(alert) + ") or vector(0)", true);
  }

  /** A part of the alert's expression increases. */
  static Signal rises(String alert, String part) {
    return derived(alert, part, part);
  }

  /** A part of the alert's expression decreases. */
  static Signal falls(String alert, String part) {
    return derived(alert, part, "-(" + part + ")");
  }

  /** A histogram in the alert's expression counts another observation above half a second. */
  static Signal slows(String alert, String buckets) {
    return derived(alert, buckets, "max without (le) (" + buckets + ") - ignoring (le) {le=\"0.5\",__name__=\""
        + buckets.replaceFirst("\\{.*", "") + "\"}");
  }

  private static Signal derived(String alert, String part, String query) {
    assertThat(AlertRules.expression(alert)).as("the expression of %s", alert)
        .containsPattern("(?<!\\w)" + Pattern.quote(part) + "(?![\\w{])");
    return new Signal(alert, query, false);
  }

  void await() {
    awaitWhile(() -> {});
  }

  /** Repeats the action until every signal has risen. As for {@code increase}, a series needs two samples to rise. */
  void awaitWhile(Runnable action) {
    awaitEach("metrics that the fault has not moved", action, signal -> {
      Map<String, Double> values = sample(signal);
      boolean risen = values.entrySet().stream()
          .anyMatch(series -> series.getValue() > lastValues.getOrDefault(series.getKey(), series.getValue()));
      lastValues.putAll(values);
      return risen;
    });
  }

  private void awaitEach(String failure, Runnable action, Predicate<Signal> done) {
    List<Signal> pending = new ArrayList<>(signals);
    int scrapes = 0;
    while (!pending.isEmpty() && scrapes < MAX_SCRAPES_WITHOUT_PROGRESS) {
      action.run();
      prometheus.awaitScrape();
      scrapes = pending.removeIf(done) ? 0 : scrapes + 1;
    }
    assertThat(pending).as("%s; last values: %s", failure, lastValues).isEmpty();
  }

  private Map<String, Double> sample(Signal signal) {
    Map<String, Double> values = new HashMap<>();
    for (JsonNode series : prometheus.query(signal.query())) {
      values.put(signal.alert() + series.path("metric"), series.at("/value/1").asDouble());
    }
    return values;
  }
}
