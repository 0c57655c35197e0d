package io.ottla.cluster.faults.soak;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Attributes the warnings and errors in the nodes' logs to injected faults. A line is explained only if
 * {@link WarningCauses} names a fault for it, and such a fault was active or had just been healed.
 */
final class LogWarnings {
  /** How long the recovery from a fault may take. Six JVMs that start together on two cores need most of it. */
  static final Duration AFTERMATH = Duration.ofMinutes(2);
  private static final Duration PROBE_AFTERMATH = Duration.ofSeconds(15);
  private static final Pattern LINE = Pattern.compile("(\\S+Z) (WARN|ERROR) +\\[[^\\]]*\\] (\\S+) (.*)");
  private static final Pattern EVENT = Pattern.compile("event=(\\w+(?: kind=\\w+)?)");

  private final List<Injected> faults;
  private final Map<String, Kind> kinds = new TreeMap<>();

  record Injected(String kind, Instant start, Instant end) {
    boolean affects(Instant time) {
      return !time.isBefore(start)
          && !time.isAfter(end.plus(kind.equals(WarningCauses.HEAP_PROBE) ? PROBE_AFTERMATH : AFTERMATH));
    }
  }

  private static final class Kind {
    private final List<String> examples = new ArrayList<>();
    private long lines;
    private long unexplained;
  }

  LogWarnings(List<Injected> faults) {
    this.faults = faults;
  }

  void add(String file, String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      return;
    }
    Instant time = Instant.parse(parts.group(1));
    String message = parts.group(4);
    Matcher event = EVENT.matcher(message);
    Kind kind = kinds.computeIfAbsent(parts.group(2) + " " + (event.lookingAt() ? event.group(1) : parts.group(3)),
        _ -> new Kind());
    kind.lines++;
    List<String> active = faults.stream().filter(fault -> fault.affects(time)).map(Injected::kind).distinct().toList();
    if (!WarningCauses.explain(message, active) && kind.unexplained++ < 3) {
      kind.examples.add(file + " after " + active + ": " + line);
    }
  }

  /** Returns the first unexplained lines of each kind. */
  List<String> unexplained() {
    return kinds.values().stream().flatMap(kind -> kind.examples.stream()).toList();
  }

  List<String> summary() {
    List<String> lines = new ArrayList<>();
    kinds.forEach((name, kind) -> {
      lines.add(name + ": " + kind.lines + " lines, " + kind.unexplained + " without an injected cause");
      kind.examples.forEach(example -> lines.add("  " + example));
    });
    return lines;
  }
}
