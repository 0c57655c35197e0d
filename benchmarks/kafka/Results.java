import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Collects the values of repeated runs, and prints their medians and ranges as a Markdown table. */
final class Results {
  private final String title;
  private final List<Plan.Target> targets;
  private final Map<String, Map<Plan.Target, List<Double>>> rows = new LinkedHashMap<>();

  /** @param targets the columns; the table also shows the ratio of the first target to each of the others */
  Results(String title, List<Plan.Target> targets) {
    this.title = title;
    this.targets = targets;
  }

  /** Adds a value and reports it on standard error. */
  void add(String row, Plan.Target target, double value) {
    rows.computeIfAbsent(row, _ -> new HashMap<>()).computeIfAbsent(target, _ -> new ArrayList<>()).add(value);
    System.err.println(target.name() + ": " + row + ": " + format(value));
  }

  void print() {
    Plan.Target first = targets.getFirst();
    List<Plan.Target> others = targets.subList(1, targets.size());
    List<String> header = new ArrayList<>(List.of(title));
    targets.forEach(target -> header.add(target.name()));
    others.forEach(other -> header.add(first.name() + " ÷ " + other.name()));
    System.out.println();
    printRow(header);
    System.out.println("|---".repeat(header.size()) + "|");
    rows.forEach((row, values) -> {
      List<String> cells = new ArrayList<>(List.of(row));
      targets.forEach(target -> cells.add(summary(values.get(target))));
      for (Plan.Target other : others) {
        double divisor = median(values.get(other));
        cells.add(divisor > 0 ? String.format(Locale.ROOT, "%.2f", median(values.get(first)) / divisor) : "");
      }
      printRow(cells);
    });
  }

  private static void printRow(List<String> cells) {
    System.out.println("| " + String.join(" | ", cells) + " |");
  }

  private static String summary(List<Double> values) {
    String range = " (" + format(Collections.min(values)) + "–" + format(Collections.max(values)) + ")";
    return format(median(values)) + (values.size() > 1 ? range : "");
  }

  private static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  private static String format(double value) {
    return String.format(Locale.ROOT, value >= 100 ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f", value);
  }
}
