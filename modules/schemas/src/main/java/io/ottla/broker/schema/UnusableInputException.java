package io.ottla.broker.schema;

import com.networknt.schema.SchemaException;

/**
 * Ends the work on a value or schema that is malformed or exceeds a limit. The message is a clause for the client. The
 * library passes a {@link SchemaException} on without logging it.
 */
public final class UnusableInputException extends SchemaException {
  private static final long serialVersionUID = 1L;

  private enum Kind {
    INVALID,
    SYNTAX_ERROR,
    LIMIT
  }

  private final Kind kind;

  UnusableInputException(String reason) {
    this(reason, Kind.INVALID);
  }

  private UnusableInputException(String reason, Kind kind) {
    super(reason);
    this.kind = kind;
  }

  static UnusableInputException notJson(String reason) {
    return new UnusableInputException("it is not JSON (" + reason + ")", Kind.SYNTAX_ERROR);
  }

  static UnusableInputException limit(String reason) {
    return new UnusableInputException(reason, Kind.LIMIT);
  }

  boolean isSyntaxError() {
    return kind == Kind.SYNTAX_ERROR;
  }

  /** Returns whether a limit on work, memory or depth ended the work on a value that may be valid. */
  public boolean isLimit() {
    return kind == Kind.LIMIT;
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
