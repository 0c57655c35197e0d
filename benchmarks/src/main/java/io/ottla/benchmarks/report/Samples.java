package io.ottla.benchmarks.report;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** The values that the rounds of one measurement have returned. */
public record Samples(List<Double> values) {
  public Samples {
    if (values.isEmpty() || !values.stream().allMatch(Double::isFinite)) {
      throw new IllegalArgumentException("A measurement needs at least one value, and only finite values: " + values);
    }
    values = values.stream().sorted().toList();
  }

  public static <T> Samples of(List<T> rounds, ToDoubleFunction<T> value) {
    return new Samples(rounds.stream().map(value::applyAsDouble).toList());
  }

  public double median() {
    return (values.get((values.size() - 1) / 2) + values.get(values.size() / 2)) / 2;
  }

  /** Returns the median, followed by the range if the values differ. */
  public String summary() {
    String min = format(values.getFirst());
    String max = format(values.getLast());
    return format(median()) + (min.equals(max) ? "" : " (" + min + "–" + max + ")");
  }

  public static String format(double value) {
    return String.format(Locale.ROOT, value >= 100 ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f", value);
  }
}
