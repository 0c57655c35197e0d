package io.ottla.broker.registry.format;

/**
 * One reason why a reader's schema cannot read all data of a writer's schema.
 *
 * @param path the location in the schema; empty for the schema as a whole
 * @param rule the name of the violated rule, such as {@code TYPE_MISMATCH}
 * @param message a clause about "the reader" and "the writer"
 */
public record Incompatibility(String path, String rule, String message) {
  /** The most incompatibilities that one comparison reports. */
  public static final int MAX_REPORTED = 20;

  public Incompatibility {
    path = SchemaText.shorten(path, SchemaText.MAX_MESSAGE_LENGTH);
    message = SchemaText.shorten(message, SchemaText.MAX_MESSAGE_LENGTH);
  }

  public String describe() {
    return rule + " at " + (path.isEmpty() ? "/" : path) + ": " + message;
  }
}
