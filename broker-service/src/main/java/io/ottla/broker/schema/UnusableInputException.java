package io.ottla.broker.schema;

import com.networknt.schema.SchemaException;

/**
 * Ends the work on a value or schema that is malformed or exceeds a limit. The message is a clause for the client. The
 * library passes a {@link SchemaException} on without logging it.
 */
public final class UnusableInputException extends SchemaException {
  private static final long serialVersionUID = 1L;

  private final boolean syntaxError;

  UnusableInputException(String reason) {
    this(reason, false);
  }

  private UnusableInputException(String reason, boolean syntaxError) {
    super(reason);
    this.syntaxError = syntaxError;
  }

  static UnusableInputException notJson(String reason) {
    return new UnusableInputException("it is not JSON (" + reason + ")", true);
  }

  boolean isSyntaxError() {
    return syntaxError;
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
