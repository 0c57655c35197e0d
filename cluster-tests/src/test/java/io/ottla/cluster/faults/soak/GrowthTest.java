package io.ottla.cluster.faults.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.soak.Sample.Measure;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrowthTest {
  private static List<String> threads(double fromMinute, int... values) {
    return Growth.of(IntStream.range(0, values.length)
        .mapToObj(minute -> new Sample(minute, Measure.THREADS, "node 1", values[minute])).toList(), fromMinute, 10);
  }

  @Test
  void aSteadyRiseIsALeakEvenIfTheLastSampleIsLow() {
    assertThat(threads(0, 50, 52, 54, 58, 60, 62, 66, 68, 40))
        .containsExactly("Threads in use of node 1 keeps growing: 52.0, 60.0, 66.0");
  }

  @Test
  void aWarmUpAPeakAndARiseBeforeTheLastRestartAreNoLeaks() {
    assertThat(threads(0, 20, 40, 60, 80, 80, 80, 81, 81, 81)).isEmpty();
    assertThat(threads(0, 50, 50, 50, 50, 200, 50, 50, 50, 900)).isEmpty();
    assertThat(threads(6, 10, 20, 30, 40, 50, 60, 70, 70, 70)).isEmpty();
  }

  @Test
  void aRiseWithinTheVariationIsNoLeak() {
    assertThat(threads(0, 120, 160, 200, 140, 180, 130, 170, 210, 150, 190, 140, 180, 220, 160, 200)).isEmpty();
    assertThat(threads(0, 120, 160, 200, 140, 180, 150, 190, 230, 170, 210, 180, 220, 260, 200, 240)).hasSize(1);
  }

  @Test
  void onlyTheFileDescriptorsNeedARunOfAnHour() {
    List<Sample> rising = Stream.of(Measure.HEAP, Measure.THREADS, Measure.DESCRIPTORS, Measure.DISK)
        .flatMap(
            measure -> IntStream.range(0, 9).mapToObj(minute -> new Sample(minute, measure, "node 1", 100 * minute)))
        .toList();

    assertThat(Growth.of(rising, 0, 59)).hasSize(3).noneMatch(problem -> problem.startsWith("File descriptors"));
    assertThat(Growth.of(rising, 0, 60)).hasSize(4).anyMatch(problem -> problem.startsWith("File descriptors"));
  }

  @Test
  void tooFewSamplesProveNothing() {
    assertThat(threads(0, 50, 50)).singleElement().asString().contains("only 2 samples");
    assertThat(threads(9, 50, 50, 50)).containsExactly("No resource was measured.");
  }
}
