package io.ottla.broker.log;

/** What a start does with records that it can read and of which nothing proves that they were ever forced. */
public enum Remains {
  /**
   * Writes them anew, so that they are on disk even if earlier forces failed. It is little where forces are frequent.
   */
  COPY,
  /**
   * Forces the file they are in. That proves nothing after a force that failed, and is for logs whose records are
   * trusted to the page cache.
   */
  FORCE
}
