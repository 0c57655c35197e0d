package io.ottla.broker.registry.format.compatibility.jsonschema;

import org.jspecify.annotations.Nullable;

/** A JSON Pointer as a linked list, so that the locations in a document share their prefixes. */
public record Location(@Nullable Location parent, String segment) {
  private static final int MAX_SEGMENT_LENGTH = 100;

  /** @param name the name of the reference, or an empty string for the schema itself */
  public static Location ofDocument(String name) {
    return new Location(null, shorten(name) + "#");
  }

  public Location child(String name) {
    return new Location(this, name);
  }

  /** Limits a name or value of a schema for use in a message. */
  public static String shorten(String text) {
    return text.length() <= MAX_SEGMENT_LENGTH ? text
        : text.substring(0, text.offsetByCodePoints(MAX_SEGMENT_LENGTH, -1)) + "...";
  }

  @Override
  public String toString() {
    return parent == null ? segment : parent + "/" + shorten(segment).replace("~", "~0").replace("/", "~1");
  }
}
