package io.ottla.cluster.faults.soak;

import io.ottla.cluster.faults.soak.Sample.Measure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;

/** Draws one panel for each measure, as SVG. The time in which no node restarts is shaded. */
final class SoakPlot {
  private static final List<String> COLORS =
      List.of("#2563eb", "#d97706", "#059669", "#dc2626", "#7c3aed", "#0891b2", "#6b7280", "#be185d");
  private static final int LEFT = 60;
  private static final int WIDTH = 600;
  private static final int HEIGHT = 125;
  private static final int PANEL_HEIGHT = 185;
  private static final int STEPS = 5;

  private final StringBuilder body = new StringBuilder();
  private final double minuteStep;
  private final double minutes;
  private int top = 30;

  private SoakPlot(double minutes) {
    this.minutes = minutes;
    this.minuteStep = step(minutes / 2);
  }

  static String svg(List<Sample> samples, double steadyFrom) {
    SoakPlot plot = new SoakPlot(samples.stream().mapToDouble(Sample::minute).max().orElse(1));
    for (Measure measure : Measure.values()) {
      plot.panel(measure, samples.stream().filter(sample -> sample.measure() == measure).toList(), steadyFrom);
    }
    return "<svg xmlns='http://www.w3.org/2000/svg' width='760' viewBox='0 0 760 " + (plot.top - 30)
        + "' font-family='sans-serif' font-size='12' role='img'>\n<title>Latency and resources in a soak run</title>\n"
        + "<rect width='100%' height='100%' fill='white'/>\n" + plot.body + "</svg>\n";
  }

  private void panel(Measure measure, List<Sample> samples, double steadyFrom) {
    boolean logarithmic = measure == Measure.LATENCY;
    double step = step(samples.stream().mapToDouble(Sample::value).max().orElse(1));
    DoubleUnaryOperator level = logarithmic ? Math::log10 : value -> value / step;
    int shaded = x(Math.min(steadyFrom, minutes));
    body.append("<rect fill='#f3f4f6' x='" + shaded + "' y='" + top + "' width='" + (LEFT + WIDTH - shaded)
        + "' height='" + HEIGHT + "'/>\n");
    text(LEFT, top - 10, "font-weight='bold'", measure.title);
    for (int i = 0; i <= STEPS; i++) {
      line("#d1d5db", LEFT + "," + y(i) + " " + (LEFT + WIDTH) + "," + y(i));
      text(LEFT - 6, y(i) + 4, "text-anchor='end'",
          Long.toString(Math.round(logarithmic ? Math.pow(10, i) : i * step)));
    }
    for (int i = 0; i * minuteStep <= minutes; i++) {
      text(x(i * minuteStep), y(0) + 16, "text-anchor='middle'", Math.round(i * minuteStep) + " min");
    }
    Map<String, List<Sample>> series = new TreeMap<>();
    samples.forEach(sample -> series.computeIfAbsent(sample.series(), _ -> new ArrayList<>()).add(sample));
    int index = 0;
    for (Map.Entry<String, List<Sample>> one : series.entrySet()) {
      String color = COLORS.get(index % COLORS.size());
      text(LEFT + WIDTH + 10, top + 8 + 14 * index++, "fill='" + color + "'", one.getKey());
      line(color,
          one.getValue().stream().map(sample -> x(sample.minute()) + "," + y(level.applyAsDouble(sample.value())))
              .collect(Collectors.joining(" ")));
    }
    top += PANEL_HEIGHT;
  }

  /** Returns the smallest of 1, 2, 5, 10, 20 and so on whose {@link #STEPS} multiples reach a value. */
  private static double step(double max) {
    double power = Math.pow(10, Math.floor(Math.log10(Math.max(1, max / STEPS))));
    return power * List.of(1, 2, 5).stream().filter(factor -> factor * power * STEPS >= max).findFirst().orElse(10);
  }

  private int x(double minute) {
    return LEFT + (int) (WIDTH * minute / minutes);
  }

  private int y(double level) {
    return top + HEIGHT - (int) (HEIGHT * Math.clamp(level, 0, STEPS) / STEPS);
  }

  private void line(String color, String points) {
    body.append("<polyline fill='none' stroke='" + color + "' points='" + points + "'/>\n");
  }

  private void text(int x, int y, String attribute, String content) {
    body.append("<text x='" + x + "' y='" + y + "' " + attribute + ">" + content + "</text>\n");
  }
}
