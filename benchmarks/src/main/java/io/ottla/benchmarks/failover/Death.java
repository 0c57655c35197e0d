package io.ottla.benchmarks.failover;

/** How a leader goes. */
enum Death {
  /** The process is gone at once, its connections with it. */
  KILL("killed"),
  /** The process stands still, its connections stay open; it wakes up when another leads. */
  STOP("stopped, connections open"),
  /** The process is asked to end. */
  TERM("asked to end");

  private final String words;

  Death(String words) {
    this.words = words;
  }

  String signal() {
    return name();
  }

  String words() {
    return words;
  }
}
