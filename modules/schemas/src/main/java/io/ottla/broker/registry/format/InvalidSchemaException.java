package io.ottla.broker.registry.format;

/** Rejects a schema that is invalid or exceeds a limit. The message consists of sentences for the client. */
public final class InvalidSchemaException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean tooLarge;

  public InvalidSchemaException(String message) {
    this(message, false);
  }

  private InvalidSchemaException(String message, boolean tooLarge) {
    super(SchemaText.shorten(message, SchemaText.MAX_MESSAGE_LENGTH));
    this.tooLarge = tooLarge;
  }

  public static InvalidSchemaException tooLarge(String message) {
    return new InvalidSchemaException(message, true);
  }

  public boolean isTooLarge() {
    return tooLarge;
  }
}
