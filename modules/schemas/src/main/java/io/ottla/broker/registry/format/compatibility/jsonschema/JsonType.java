package io.ottla.broker.registry.format.compatibility.jsonschema;

import java.util.Locale;

/** A partition of all JSON values. JSON Schema's {@code number} is INTEGER and FRACTION together. */
public enum JsonType {
  NULL,
  BOOLEAN,
  INTEGER,
  FRACTION,
  STRING,
  ARRAY,
  OBJECT;

  /** Returns the name for the keyword {@code type}. */
  public String keyword() {
    return this == FRACTION ? "number" : name().toLowerCase(Locale.ROOT);
  }
}
