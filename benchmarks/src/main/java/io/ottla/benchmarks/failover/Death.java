package io.ottla.benchmarks.failover;

/** The way in which a benchmark makes a leader fail. */
enum Death {
  /** The process exits immediately, and its connections are closed. */
  KILL("killed"),
  /** The process is suspended with its connections open. It is resumed after another node has become the leader. */
  STOP("stopped, connections open"),
  /** The process shuts down gracefully. */
  TERM("asked to end");

  private final String description;

  Death(String description) {
    this.description = description;
  }

  String signal() {
    return name();
  }

  String description() {
    return description;
  }
}
