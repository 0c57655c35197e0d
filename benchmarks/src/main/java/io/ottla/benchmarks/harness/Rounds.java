package io.ottla.benchmarks.harness;

import io.ottla.benchmarks.report.Comparison;
import io.ottla.benchmarks.report.Samples;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The results of alternating trials: one list for each side, with one result for each round. */
public record Rounds<T>(List<List<T>> sides) {
  /** Returns the results of one side and of its own baseline. */
  public Rounds<T> pair(int side, int baseline) {
    return new Rounds<>(List.of(sides.get(side), sides.get(baseline)));
  }

  /** Compares a value of the first side with that of the last side, which is the baseline. */
  public Comparison higherIsBetter(ToDoubleFunction<T> value) {
    return Comparison.higherIsBetter(sides.getFirst(), sides.getLast(), value);
  }

  public Comparison lowerIsBetter(ToDoubleFunction<T> value) {
    return Comparison.lowerIsBetter(sides.getFirst(), sides.getLast(), value);
  }

  /** Returns a cell with the medians of the first side and of the baseline. */
  public String medians(ToDoubleFunction<T> value) {
    return Samples.format(Samples.of(sides.getFirst(), value).median()) + " / "
        + Samples.format(Samples.of(sides.getLast(), value).median());
  }
}
