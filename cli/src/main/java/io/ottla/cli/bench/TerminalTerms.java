package io.ottla.cli.bench;

import io.ottla.cli.terminal.Console;
import java.util.Map;

/** Replaces the labels of a report on a terminal. Files and pipes keep the labels that scripts compare. */
final class TerminalTerms {
  private static final Map<String, String> TERMS = Map.ofEntries(Map.entry("| one forced write |", "| fsync latency |"),
      Map.entry("| processors |", "| CPUs |"), Map.entry("% of one processor", "% of one CPU"),
      Map.entry("| its settings |", "| settings |"), Map.entry(", all here |", ", on this machine |"),
      Map.entry("each caller waits for its answer", "each client waits for its response"),
      Map.entry("| work | at once |", "| workload | clients |"), Map.entry(" at once: ", " concurrent: "),
      Map.entry("| refused/s |", "| rejected/s |"), Map.entry("drain, ", "consume, "));

  private TerminalTerms() {
  }

  static String apply(Console console, String line) {
    String replaced = line;
    for (Map.Entry<String, String> term : TERMS.entrySet()) {
      replaced = replaced.replace(term.getKey(), term.getValue());
    }
    return console.wording(replaced, line);
  }
}
