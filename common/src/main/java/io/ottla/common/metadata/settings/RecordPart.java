package io.ottla.common.metadata.settings;

/** The two parts of a record that can have a schema from the registry. */
public enum RecordPart {
  KEY("key"),
  VALUE("value");

  private final String label;

  RecordPart(String label) {
    this.label = label;
  }

  /** Returns the word for this part in the names of settings, subjects and fields. */
  public String label() {
    return label;
  }
}
