package io.ottla.cluster.faults.soak;

import io.ottla.cluster.faults.soak.Sample.Measure;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Finds the resources that keep growing. It divides each series into thirds, and compares their medians, which ignore
 * the peaks during faults. A series keeps growing if both steps exceed half of its tolerance, and if the middle half of
 * its last third is above that of its first third. The number of busy threads varies by more than the tolerance.
 */
final class Growth {
  private static final int PARTS = 3;
  /**
   * Most partitions roll a segment every ten minutes, and their open files rise and fall with that period. Each third
   * of a run's second half must span a period, or the check would compare its phases.
   */
  private static final int MIN_MINUTES_FOR_DESCRIPTORS = 60;

  private Growth() {
  }

  /** Returns the resources whose growth a run of this duration can show. */
  static Set<Measure> checkedIn(double runMinutes) {
    Set<Measure> measures = EnumSet.of(Measure.HEAP, Measure.THREADS, Measure.DISK);
    if (runMinutes >= MIN_MINUTES_FOR_DESCRIPTORS) {
      measures.add(Measure.DESCRIPTORS);
    }
    return measures;
  }

  /** Describes each series that keeps growing from the given minute on, or that has too few samples to tell. */
  static List<String> of(List<Sample> samples, double fromMinute, double runMinutes) {
    Set<Measure> checked = checkedIn(runMinutes);
    Map<String, List<Sample>> series = new TreeMap<>();
    samples.stream().filter(sample -> sample.minute() >= fromMinute && checked.contains(sample.measure()))
        .forEach(sample -> series
            .computeIfAbsent(sample.measure().title + " of " + sample.series(), _ -> new ArrayList<>()).add(sample));
    List<String> problems = new ArrayList<>(series.isEmpty() ? List.of("No resource was measured.") : List.of());
    series.forEach((name, all) -> {
      if (all.size() < PARTS) {
        problems.add(name + " has only " + all.size() + " samples. Run for longer.");
        return;
      }
      double[] medians = IntStream.range(0, PARTS).mapToDouble(part -> quartile(all, part, 2)).toArray();
      if (Math.min(medians[1] - medians[0], medians[2] - medians[1]) > all.getFirst().measure().tolerance / 2
          && quartile(all, 2, 1) > quartile(all, 0, 3)) {
        problems.add(
            String.format(Locale.ROOT, "%s keeps growing: %.1f, %.1f, %.1f", name, medians[0], medians[1], medians[2]));
      }
    });
    return problems;
  }

  private static double quartile(List<Sample> series, int part, int quartile) {
    double[] values = series.subList(part * series.size() / PARTS, (part + 1) * series.size() / PARTS).stream()
        .mapToDouble(Sample::value).sorted().toArray();
    return values[Math.round((values.length - 1) * quartile / 4f)];
  }
}
