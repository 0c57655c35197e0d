package io.ottla.broker.registry.format;

import io.ottla.broker.schema.Violation;
import java.util.ArrayList;

/**
 * Rejects one key or value. The message is a lower-case clause for the client. A codec adds the location while the
 * stack unwinds, so that valid values do not pay for tracking it. The exception has no stack trace.
 */
public final class InvalidPayloadException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_SEGMENT_LENGTH = 200;

  private final String reason;
  private final String innermostPointer;
  private final boolean limit;
  /** The enclosing members and indexes, innermost first. */
  private final ArrayList<String> enclosing = new ArrayList<>();

  /** @param jsonPointer the location in the value's JSON form; empty for the value as a whole */
  public InvalidPayloadException(String jsonPointer, String message) {
    this(jsonPointer, message, false);
  }

  private InvalidPayloadException(String jsonPointer, String message, boolean limit) {
    super(message, null, false, false);
    this.reason = message;
    this.innermostPointer = jsonPointer;
    this.limit = limit;
  }

  /** Returns the exception for a value that exceeds a limit on work, memory, depth or size. */
  public static InvalidPayloadException limit(String message) {
    return new InvalidPayloadException("", message, true);
  }

  /** Returns whether a limit ended the work, which leaves open whether the value matches the schema. */
  public boolean isLimit() {
    return limit;
  }

  /** Prepends a member's name to the location, and returns this exception. */
  public InvalidPayloadException within(String member) {
    enclosing.add(SchemaText.shorten(member, MAX_SEGMENT_LENGTH));
    return this;
  }

  /** Prepends an array index to the location, and returns this exception. */
  public InvalidPayloadException within(int index) {
    return within(Integer.toString(index));
  }

  /** Returns the number of members and indexes that have been prepended. */
  public int depth() {
    return enclosing.size();
  }

  public String jsonPointer() {
    StringBuilder pointer = new StringBuilder();
    enclosing.reversed().forEach(segment -> pointer.append('/').append(segment.replace("~", "~0").replace("/", "~1")));
    return pointer.append(innermostPointer).toString();
  }

  @Override
  public String getMessage() {
    return reason;
  }

  public Violation violation() {
    return new Violation(jsonPointer(), reason);
  }
}
