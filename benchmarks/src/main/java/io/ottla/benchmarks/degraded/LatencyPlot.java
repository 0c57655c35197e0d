package io.ottla.benchmarks.degraded;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Draws one panel for each fault, with the p95 of each second on a logarithmic scale. */
final class LatencyPlot {
  private static final List<String> COLORS = List.of("#6b7280", "#d97706", "#2563eb");
  private static final List<String> LEVELS = List.of("1 ms", "10 ms", "100 ms", "1 s", "10 s", "never");
  private static final int LEFT = 60;
  private static final int WIDTH = 680;
  private static final int LEVEL_HEIGHT = 20;
  private static final int PANEL_HEIGHT = 160;

  private final int before;
  private final int during;
  private final StringBuilder body = new StringBuilder();
  private int top = 30;

  /** @param before the seconds before the fault */
  LatencyPlot(int before, int during, List<String> legend) {
    this.before = before;
    this.during = during;
    for (int i = 0; i < legend.size(); i++) {
      text(LEFT + 140 * i, 20, "fill='" + COLORS.get(i) + "'", "— " + legend.get(i));
    }
  }

  void add(String title, List<LatencySeries> lines) {
    text(LEFT, top + 20, "font-weight='bold'", title);
    for (int level = 0; level < LEVELS.size(); level++) {
      line("#e5e7eb", LEFT + "," + y(level) + " " + (LEFT + WIDTH) + "," + y(level));
      text(LEFT - 6, y(level) + 4, "text-anchor='end'", LEVELS.get(level));
    }
    for (int second = 0; second <= before + during; second += before) {
      text(x(second), y(0) + 16, "text-anchor='middle'", (second - before) + " s");
    }
    for (int i = 0; i < lines.size(); i++) {
      LatencySeries series = lines.get(i);
      line(COLORS.get(i), IntStream.range(0, before + during)
          .mapToObj(second -> x(second + 0.5) + "," + y(Math.log10(series.p95(second, second + 1))))
          .collect(Collectors.joining(" ")));
    }
    top += PANEL_HEIGHT;
  }

  private int x(double second) {
    return LEFT + (int) (WIDTH * second / (before + during));
  }

  private int y(double level) {
    return top + PANEL_HEIGHT - 28 - (int) (LEVEL_HEIGHT * Math.clamp(level, 0, LEVELS.size() - 1));
  }

  private void line(String color, String points) {
    body.append("<polyline fill='none' stroke-width='1.5' stroke='" + color + "' points='" + points + "'/>\n");
  }

  private void text(int x, int y, String attribute, String content) {
    body.append("<text x='" + x + "' y='" + y + "' " + attribute + ">" + content + "</text>\n");
  }

  String svg() {
    return "<svg xmlns='http://www.w3.org/2000/svg' width='760' viewBox='0 0 760 " + top
        + "' font-family='sans-serif' font-size='12' role='img'>\n<title>Produce latency over time</title>\n"
        + "<rect width='100%' height='100%' fill='white'/>\n" + body + "</svg>\n";
  }
}
