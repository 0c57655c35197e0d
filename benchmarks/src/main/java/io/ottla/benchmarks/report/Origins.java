package io.ottla.benchmarks.report;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Deduplicates the lines that name each table's command, build and machine. The line that most tables share is stored
 * once, in the section {@value #SECTION}, and those tables name only their workload. Any other table keeps its lines.
 */
final class Origins {
  static final String SECTION = "origin";
  static final String COMMAND = "Command: ";
  private static final String PROGRAM = "benchmarks/run";

  private Origins() {
  }

  /** Returns the page with the complete line below every table. */
  static Page expand(Page page) {
    String shared = page.section(SECTION).strip();
    Page expanded = page;
    for (String workload : workloads(page)) {
      expanded = replace(expanded, workload, shortLine(workload), withWorkload(shared, workload));
    }
    return expanded;
  }

  /** The inverse of {@link #expand}. */
  static Page collapse(Page page) {
    Map<String, String> lines = new LinkedHashMap<>();
    for (String workload : workloads(page)) {
      List<String> commands = page.section(workload).lines().filter(line -> line.startsWith(COMMAND)).toList();
      if (commands.size() == 1) {
        lines.put(workload, commands.getFirst().replaceFirst(PROGRAM + " \\Q" + workload + "\\E", PROGRAM));
      }
    }
    String shared = lines.values().stream().collect(groupingBy(line -> line, LinkedHashMap::new, counting())).entrySet()
        .stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey).orElse("");
    Page collapsed = page.with(SECTION, shared);
    for (Map.Entry<String, String> line : lines.entrySet()) {
      String workload = line.getKey();
      if (line.getValue().equals(shared)) {
        collapsed = replace(collapsed, workload, withWorkload(shared, workload), shortLine(workload));
      }
    }
    return collapsed;
  }

  static List<String> workloads(Page page) {
    return page.names().stream().filter(name -> !name.equals(SECTION)).toList();
  }

  private static String shortLine(String workload) {
    return "Workload: `" + workload + "`.";
  }

  private static String withWorkload(String line, String workload) {
    return line.replaceFirst(PROGRAM, "$0 " + workload);
  }

  private static Page replace(Page page, String workload, String line, String replacement) {
    String section = page.section(workload);
    return section.contains(line) ? page.with(workload, section.replace(line, replacement)) : page;
  }
}
