package io.ottla.benchmarks.report;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** Two measurements and the ratio of their medians. A ratio above 1 always means that the subject is better. */
public record Comparison(Samples subject, Samples baseline, boolean higherIsBetter) {
  public static <T> Comparison higherIsBetter(List<T> subject, List<T> baseline, ToDoubleFunction<T> value) {
    return new Comparison(Samples.of(subject, value), Samples.of(baseline, value), true);
  }

  public static <T> Comparison lowerIsBetter(List<T> subject, List<T> baseline, ToDoubleFunction<T> value) {
    return new Comparison(Samples.of(subject, value), Samples.of(baseline, value), false);
  }

  /** Returns the ratio, which is not finite if its divisor is zero. */
  public double ratio() {
    return higherIsBetter ? subject.median() / baseline.median() : baseline.median() / subject.median();
  }
}
