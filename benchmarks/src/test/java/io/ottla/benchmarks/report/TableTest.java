package io.ottla.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class TableTest {
  private static Samples samples(Double... values) {
    return new Samples(List.of(values));
  }

  @Test
  void theMedianIsTheMiddleValueOrTheMeanOfBothMiddleValues() {
    assertThat(samples(9.0, 1.0, 2.0).median()).isEqualTo(2);
    assertThat(samples(9.0, 1.0, 4.0, 2.0).median()).isEqualTo(3);
  }

  @Test
  void aMeasurementWithoutAFiniteValueIsRejected() {
    assertThatThrownBy(() -> samples()).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> samples(1.0, Double.NaN)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aRatioAboveOneMeansThatTheSubjectIsBetter() {
    List<Double> large = List.of(400.0, 1_000.0, 1.0);
    List<Double> small = List.of(100.0);

    assertThat(Comparison.higherIsBetter(large, small, Double::doubleValue).ratio()).isEqualTo(4);
    assertThat(Comparison.lowerIsBetter(large, small, Double::doubleValue).ratio()).isEqualTo(0.25);
  }

  @Test
  void aRowHasMediansRangesAndTheRatioIfItIsDefined() {
    Table table = Table.besideKafka("CPU")
        .compare("Rate", new Comparison(samples(3_000.0, 1_500.4, 12.34), samples(1_000.0), true), "x")
        .compare("Idle", new Comparison(samples(0.0), samples(1.0), false), "y");

    assertThat(table.markdown()).isEqualTo("""
        | Workload | Ottla | Kafka | Ratio | CPU |
        |---|---|---|---|---|
        | Rate | 1,500 (12.3–3,000) | 1,000 | 1.50 | x |
        | Idle | 0.00 | 1.00 |  | y |
        """);
  }

  @Test
  void aRowMustHaveACellForEachColumn() {
    assertThatThrownBy(() -> new Table("a", "b").row("1")).isInstanceOf(IllegalArgumentException.class);
  }
}
