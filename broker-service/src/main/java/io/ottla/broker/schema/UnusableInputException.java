package io.ottla.broker.schema;

import com.networknt.schema.SchemaException;

/**
 * Ends the work on a value or schema that is malformed or exceeds a limit. The message is a clause for the client. The
 * library passes a {@link SchemaException} on without logging it.
 */
final class UnusableInputException extends SchemaException {
  private static final long serialVersionUID = 1L;

  UnusableInputException(String reason) {
    super(reason);
  }

  String reason() {
    return String.valueOf(getMessage());
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
