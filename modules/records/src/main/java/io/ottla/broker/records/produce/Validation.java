package io.ottla.broker.records.produce;

/** Specifies whether an invalid record fails only itself or the whole produce request. */
public enum Validation {
  /** An invalid record fails, and the other records are written. */
  EACH_RECORD,
  /** Like {@link #EACH_RECORD}, but a missing schema fails the whole request, because failed records are dropped. */
  SKIP_INVALID,
  /** A value that violates the topic's schema fails the whole request. Any other invalid record fails only itself. */
  SCHEMA_FIRST,
  /** Any invalid record that the receiving broker can detect fails the whole request before anything is written. */
  ALL_FIRST,
  /** Like {@link #EACH_RECORD}, but no schema applies, and the records keep their bytes. Used for dead letters. */
  WITHOUT_SCHEMA
}
