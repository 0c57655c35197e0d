package io.ottla.benchmarks.report;

import java.util.List;
import java.util.Locale;

/**
 * A diverging bar chart of ratios as SVG. The axis is logarithmic, so that half and double have the same length. The
 * chart has its own background, which keeps it readable if the page's theme differs from the browser's.
 */
final class Chart {
  private static final int WIDTH = 840;
  private static final int TOP = 62;
  private static final int ROW = 19;
  private static final int LABEL_END = 400;
  private static final int AXIS = 620;
  private static final int PIXELS_PER_DOUBLING = 80;
  /** A longer bar ends at this number of doublings, with an arrowhead. */
  private static final int DOUBLINGS = 2;
  private static final String STYLE = """
      <style>
      text{font:12px sans-serif;fill:#1f2328}.title{font-size:14px;font-weight:bold}.page{fill:#fff}
      .grid{stroke:#d1d9e0}.axis{stroke:#59636e}.ahead{fill:#0969da}.behind{fill:#bc4c00}
      @media(prefers-color-scheme:dark){text{fill:#f0f6fc}.page{fill:#0d1117}
      .grid{stroke:#3d444d}.axis{stroke:#9198a1}.ahead{fill:#4493f8}.behind{fill:#f0883e}}
      </style>
      """;

  record Bar(String label, double ratio) {}

  private Chart() {
  }

  static String svg(List<Bar> bars) {
    int bottom = TOP + ROW * bars.size();
    StringBuilder svg = new StringBuilder(format(
        "<svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d' role='img'>", WIDTH,
        bottom + 14)).append(STYLE).append("<rect class='page' width='100%' height='100%' rx='6'/>\n");
    svg.append(format("<text class='title' x='%d' y='24' text-anchor='middle'>%s</text>", WIDTH / 2,
        "Ottla compared with Apache Kafka: above 1, Ottla is better"));
    for (int step = -DOUBLINGS; step <= DOUBLINGS; step++) {
      int x = AXIS + step * PIXELS_PER_DOUBLING;
      svg.append(format("<path class='%s' d='M%d %dV%d'/>", step == 0 ? "axis" : "grid", x, TOP - 4, bottom));
      svg.append(text(x, TOP - 10, "middle", step < 0 ? "1/" + (1 << -step) : Integer.toString(1 << step)));
    }
    for (int row = 0; row < bars.size(); row++) {
      svg.append(bar(bars.get(row), TOP + row * ROW));
    }
    return svg.append("</svg>\n").toString();
  }

  private static String bar(Bar bar, int top) {
    double doublings = StrictMath.log(bar.ratio()) / StrictMath.log(2);
    int end = AXIS + (int) Math.round(Math.clamp(doublings, -DOUBLINGS, DOUBLINGS) * PIXELS_PER_DOUBLING);
    int direction = bar.ratio() >= 1 ? 1 : -1;
    int tip = end + (Math.abs(doublings) > DOUBLINGS ? 8 * direction : 0);
    return text(LABEL_END, top + 13, "end", bar.label())
        + format("<path class='%s' d='M%d %dH%dL%d %dL%d %dH%dZ'/>", direction > 0 ? "ahead" : "behind", AXIS, top + 3,
            end, tip, top + 9, end, top + 15, AXIS)
        + text(tip + 5 * direction, top + 13, direction > 0 ? "start" : "end", Samples.format(bar.ratio()));
  }

  private static String text(int x, int y, String anchor, String content) {
    return format("<text x='%d' y='%d' text-anchor='%s'>%s</text>", x, y, anchor,
        content.replace("&", "&amp;").replace("<", "&lt;"));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values) + "\n";
  }
}
