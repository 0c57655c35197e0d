package io.ottla.cluster.faults.soak;

import java.util.Locale;

/** @param series the node, or the protocol and the percentile */
record Sample(double minute, Measure measure, String series, double value) {
  static final String CSV_HEADER = "minute,measure,series,value";

  enum Measure {
    LATENCY("Latency of acknowledged records (ms)", Double.MAX_VALUE),
    HEAP("Live heap (MiB)", 8),
    /** Is only plotted, because the idle threads of the pools follow the recent peaks of the load. */
    ALL_THREADS("Threads", Double.MAX_VALUE),
    THREADS("Threads in use", 10),
    DESCRIPTORS("File descriptors", 100),
    DISK("Disk use (MiB)", 32);

    final String title;
    /** The growth that does not count. The checks need every record and idempotency key, so live data grows too. */
    final double tolerance;

    Measure(String title, double tolerance) {
      this.title = title;
      this.tolerance = tolerance;
    }
  }

  String csv() {
    return String.format(Locale.ROOT, "%.2f,%s,%s,%.1f", minute, measure, series, value);
  }
}
