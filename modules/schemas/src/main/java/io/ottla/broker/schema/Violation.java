package io.ottla.broker.schema;

/**
 * One reason why a value does not match a schema. Both texts can quote user input, so their length is limited.
 *
 * @param path a JSON Pointer into the value; empty for the value as a whole
 */
public record Violation(String path, String message) {
  /** The most violations that are reported for one value or one request. */
  public static final int MAX_REPORTED = 10;
  private static final int MAX_LENGTH = 300;

  public Violation {
    path = path.length() <= MAX_LENGTH ? path : path.substring(0, path.lastIndexOf('/', MAX_LENGTH));
    message = shorten(message, MAX_LENGTH);
  }

  static String shorten(String text, int length) {
    return text.length() <= length ? text
        : text.substring(0, Character.isHighSurrogate(text.charAt(length - 1)) ? length - 1 : length) + "...";
  }

  /** Returns the error message for a record that is rejected because of this violation. */
  public String describe() {
    return "The value does not match the topic's schema" + location() + ".";
  }

  /** Returns the path and the message, to follow the start of a sentence. */
  public String location() {
    return (path.isEmpty() ? "" : " at " + path) + ": " + message;
  }
}
