package io.ottla.broker.registry.format;

import io.ottla.formats.json.Utf8;

/** The limits and checks that apply to the text of a schema in every format. */
public final class SchemaText {
  public static final int MAX_BYTES = 1 << 20;
  /** The most levels of nested types. */
  public static final int MAX_DEPTH = 100;
  static final int MAX_MESSAGE_LENGTH = 1_000;

  private SchemaText() {
  }

  /**
   * Returns the text without a byte order mark.
   *
   * @throws InvalidSchemaException if the text is blank, too large, or cannot be stored as UTF-8
   */
  public static String checked(String text) {
    String content = text.startsWith("\uFEFF") ? text.substring(1) : text;
    if (content.length() > MAX_BYTES) {
      throw tooLarge();
    }
    byte[] bytes = Utf8.encode(content);
    if (bytes == null) {
      throw new InvalidSchemaException("The schema contains an unpaired surrogate, which is not valid Unicode.");
    }
    if (bytes.length > MAX_BYTES) {
      throw tooLarge();
    }
    if (content.isBlank()) {
      throw new InvalidSchemaException("The schema is empty.");
    }
    return content;
  }

  private static InvalidSchemaException tooLarge() {
    return InvalidSchemaException
        .tooLarge("The schema is larger than 1 MiB. Move some of its types to schemas that it refers to.");
  }

  /** Shortens user input that a message quotes. */
  public static String shorten(String text, int length) {
    return text.length() <= length ? text
        : text.substring(0, Character.isHighSurrogate(text.charAt(length - 1)) ? length - 1 : length) + "...";
  }
}
