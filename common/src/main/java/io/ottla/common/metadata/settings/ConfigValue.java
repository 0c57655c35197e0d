package io.ottla.common.metadata.settings;

/** The effective value of a topic setting and its source. {@code name} is always the topic-level name. */
public record ConfigValue(String name, String value, Source source) {
  /** The source of a value, in descending order of precedence. */
  public enum Source {
    /** A topic-level override. */
    TOPIC,
    /** A cluster-wide default. */
    CLUSTER,
    /** The built-in default. */
    DEFAULT
  }
}
