package io.ottla.cli.local;

import java.util.Locale;

/** The state of a node, as observed from its process and its readiness probe. */
public enum NodeState {
  /** The readiness probe succeeds. */
  READY,
  /** The node responds but must not receive requests, because it is starting, recovering, fenced or draining. */
  NOT_READY,
  /** The process is running, but is not yet listening on its management port. */
  STARTING,
  /** The process is running but does not respond, because it is suspended or stuck. */
  UNRESPONSIVE,
  /** The node has no running process. */
  STOPPED;

  /** Returns the state's name in tables and in JSON output. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
