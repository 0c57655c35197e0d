package io.ottla.common.metadata.registry;

/** The changes that a subject or the whole registry accepts. */
public enum RegistryMode {
  READWRITE,
  READONLY,
  /** The client chooses the id of each new schema, and compatibility is not checked. */
  IMPORT
}
