package io.ottla.common.error;

import java.util.Map;

/**
 * An expected failure that is returned to the caller. It has no stack trace, because it does not indicate a bug. Users
 * read the message, so it must state what to do and must not contain internals.
 */
public class OttlaException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final transient Map<String, Object> details;

  public OttlaException(ErrorCode code, String message) {
    this(code, message, Map.of());
  }

  /** @param details strings and integers that a program can use to recover, such as the offset of a record */
  public OttlaException(ErrorCode code, String message, Map<String, Object> details) {
    super(message, null, false, false);
    this.code = code;
    this.details = details;
  }

  public final ErrorCode code() {
    return code;
  }

  public final Map<String, Object> details() {
    return details;
  }

  @Override
  public String getMessage() {
    String message = super.getMessage();
    return message == null ? code.name() : message;
  }
}
