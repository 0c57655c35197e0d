package io.ottla.benchmarks.gaps;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** One or more measured durations of the same kind, such as the gaps between acknowledgements during failovers. */
public record Gaps(String kind, List<Double> milliseconds) {
  private static final double P95 = 0.95;

  public Gaps {
    if (milliseconds.isEmpty()) {
      throw new IllegalArgumentException(kind + ": nothing was measured");
    }
    milliseconds = List.copyOf(milliseconds);
  }

  public double worst() {
    return Collections.max(milliseconds);
  }

  public double median() {
    List<Double> sorted = sorted();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  /** Returns the 95th percentile. With fewer than 20 durations, this is the longest duration. */
  public double p95() {
    return sorted().get((int) Math.ceil(P95 * milliseconds.size()) - 1);
  }

  private List<Double> sorted() {
    List<Double> sorted = new ArrayList<>(milliseconds);
    Collections.sort(sorted);
    return sorted;
  }

  /** Returns a human-readable summary on one line. */
  public String line() {
    return String.format(Locale.ROOT, "%-52s %3d x, median %7.0f ms, p95 %7.0f ms, worst %7.0f ms", kind,
        milliseconds.size(), median(), p95(), worst());
  }

  /** Adds the summary and all durations to the JSON object. */
  public void writeTo(ObjectNode json) {
    json.put("kind", kind).put("median_ms", median()).put("p95_ms", p95()).put("worst_ms", worst());
    milliseconds.forEach(json.putArray("gaps_ms")::add);
  }
}
