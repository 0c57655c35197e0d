package io.ottla.controller.runtime;

/**
 * Stops the node after a storage failure or a violated invariant, because the node's responses can no longer be
 * trusted. It is called at most once.
 */
@FunctionalInterface
public interface FatalHandler {
  /** Stops the node because of a failure that the named thread detected. */
  void fatal(String thread, Throwable cause);
}
