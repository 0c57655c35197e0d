package io.ottla.cluster.ageing;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the output of {@code jcmd Thread.print}. */
final class ThreadDump {
  private static final Pattern NAME = Pattern.compile("^\"([^\"]*)\"", Pattern.MULTILINE);
  /** A pool's thread calls {@code poll} only if it exits after a timeout, and {@code take} otherwise. */
  private static final Pattern EXPIRING =
      Pattern.compile("\\.poll\\(.*\\n\\s*at java\\.util\\.concurrent\\.ThreadPoolExecutor\\.getTask");

  private ThreadDump() {
  }

  /** Counts the threads by name, with "N" for each number. Omits idle threads that exit unless they get a task. */
  static Map<String, Integer> inUse(String dump) {
    Map<String, Integer> counts = new TreeMap<>();
    for (String thread : dump.split("\n\n")) {
      Matcher name = NAME.matcher(thread);
      if (name.find() && !EXPIRING.matcher(thread).find()) {
        counts.merge(name.group(1).replaceAll("\\d+", "N"), 1, Integer::sum);
      }
    }
    return counts;
  }
}
