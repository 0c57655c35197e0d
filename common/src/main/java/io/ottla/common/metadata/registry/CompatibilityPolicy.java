package io.ottla.common.metadata.registry;

/** How strictly JSON Schemas are compared. */
public enum CompatibilityPolicy {
  STRICT,
  /** Allows adding and removing optional properties, and closing an object. */
  LENIENT
}
