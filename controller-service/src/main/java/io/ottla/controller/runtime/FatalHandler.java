package io.ottla.controller.runtime;

/**
 * Stops the node after a storage failure or a violated invariant, because the node's responses can no longer be
 * trusted. It is called at most once.
 */
@FunctionalInterface
public interface FatalHandler {
  /**
   * @param thread the name of the thread that detected the failure
   */
  void fatal(String thread, Throwable cause);
}
